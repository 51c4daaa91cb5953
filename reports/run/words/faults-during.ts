import { timeFormat } from '../../../src/base/format.js';
import type { FaultWindow, History, Operation } from '../../../src/history/operation.js';
import { describeFault } from './describe-fault.js';

/** The time that an operation took. */
type Span = Pick<Operation, 'invokedAt' | 'endedAt'>;

/**
 * Returns the faults that were active at some time between the first invocation and the last completion of some
 * operations.
 */
export function faultsDuring(operations: readonly Span[], { faults }: History): FaultWindow[] {
  const from = Math.min(...operations.map(({ invokedAt }) => invokedAt));
  const to = Math.max(
    ...operations.map(({ invokedAt, endedAt }) => (Number.isFinite(endedAt) ? endedAt : invokedAt)),
  );
  return faults.filter((fault) => fault.from <= to && fault.to >= from);
}

const NAMED = 4;

/** Names those faults in a sentence; undefined where there were none. */
export function meanwhile(operations: readonly Span[], history: History): string | undefined {
  const met = faultsDuring(operations, history);
  if (met.length === 0) return undefined;
  const times = timeFormat(met.flatMap(({ from, to }) => [from, to]));
  const named = met
    .slice(0, NAMED)
    .map(({ kind, value, from, to }) => `${describeFault(kind, value)} (${times.range(from, to)})`);
  const more = met.length > NAMED ? `; and ${met.length - NAMED} more` : '';
  return `Faults meanwhile: ${named.join('; ')}${more}.`;
}
