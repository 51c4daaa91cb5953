import { jsonText } from '../json-text.js';
import type { Model } from '../model.js';
import { UNKNOWN } from '../operation.js';
import { plus, type Whole } from '../whole.js';
import { describeValues } from './multi-register.js';

/** A step of a transaction: a counter is read or changed. Amounts may be negative. */
export type CounterStep = readonly ['r', string] | readonly ['inc', string, Whole];

/** A transaction on several counters. */
export interface MultiCounterInput {
  readonly steps: readonly CounterStep[];
}

/** Sums of the counters that are not 0. */
type Sums = ReadonlyMap<string, Whole>;

/** A model of counters that begin at 0, and are read and changed together. It answers a sum for each read, and else null. */
export const multiCounter: Model<Sums, MultiCounterInput, readonly (Whole | null)[]> = {
  name: 'multi-counter',
  init: () => new Map(),
  step(before, { steps }, output) {
    const state = new Map(before);
    for (const [index, [kind, key, amount = 0]] of steps.entries()) {
      const sum = plus(state.get(key) ?? 0, amount);
      if (kind === 'r' && output !== UNKNOWN && output[index] !== sum) return [];
      if (sum === 0) state.delete(key);
      else state.set(key, sum);
    }
    return [state];
  },
  readOnly: ({ steps }) => steps.every(([kind]) => kind === 'r'),
  describeOperation: ({ steps }, output) =>
    `txn ${steps.map((step) => step.join(' ')).join(', ')} → ${output === UNKNOWN ? '?' : jsonText(output)}`,
  describeState: (state) => describeValues(state, 0),
};
