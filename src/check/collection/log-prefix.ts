import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { capitalizedActor } from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import type { History, Operation } from '../../history/operation.js';
import { scalarOf } from '../core/values.js';
import { Witness } from '../core/witness.js';
import { elementsOf, isSetHistory } from './set-elements.js';

const appending = ['append'];
const reading = ['read', 'get'];

/**
 * A log has one history: of any two reads, one shows a prefix of the other, however old they are. Each read is compared
 * with the longest one, because two prefixes of the same log are prefixes of each other.
 *
 *     p1  ├─ read [1 2] ─┤
 *     p2                    ├─ read [1 3 4] ─┤
 *
 * Each key is a separate log.
 */
export const logPrefix = defineChecker({
  guarantee: 'log-prefix',
  title: 'One log',
  meaning: 'Of any two reads of a log one shows a beginning of the other.',
  operations: [...appending, ...reading],
  dataTypes: ['append-log'],
  appliesTo: isSetHistory,
  what: 'reads of a log that was read before',
  find({ operations }: History): Findings {
    const logs = new Map<string | undefined, Operation[]>();
    for (const operation of operations) {
      const { f, type, key } = operation;
      if (type !== 'ok' || !reading.includes(f) || elementsOf(operation).length === 0) continue;
      const reads = logs.get(key);
      if (reads) reads.push(operation);
      else logs.set(key, [operation]);
    }
    const all = [...logs.values()];
    return {
      anomalies: all.flatMap(divergences),
      checked: all.reduce((sum, reads) => sum + reads.length - 1, 0),
    };
  },
  anomalies: {
    /** Two reads of a log returned different entries at the same position. */
    'diverged-log': {
      object: 'the log',
      headline: (key) => `Two reads of ${key} contradict each other`,
      explain(explainer) {
        const [first, second] = explainer.operations;
        const place = explainer.fact('place');
        if (!first || !second || typeof place !== 'number') return undefined;
        return {
          sentence: say`${capitalizedActor(first)} read ${explainer.key}, answered at ${explainer.at(first.completedAt)}, and entry ${String(place + 1)} was ${explainer.value(explainer.fact('here'))}. ${capitalizedActor(second)} began to read it at ${explainer.at(second.invokedAt)}, and there it was ${explainer.value(explainer.fact('there'))}: ${strong('the log has two histories.')}`,
        };
      },
    },
  },
});

function divergences(reads: readonly Operation[]): Anomaly[] {
  const [first] = reads as [Operation];
  const longest = reads.reduce(
    (most, read) => (elementsOf(read).length > elementsOf(most).length ? read : most),
    first,
  );
  const log = elementsOf(longest).map(scalarOf);
  return reads.flatMap((read) => {
    const place = elementsOf(read).findIndex((value, index) => scalarOf(value) !== log[index]);
    return place < 0 ? [] : [divergence(read, longest, place)];
  });
}

function divergence(read: Operation, longest: Operation, place: number): Anomaly {
  const [first, second] = read.index < longest.index ? [read, longest] : [longest, read];
  const at = (operation: Operation): Value => elementsOf(operation)[place] ?? null;
  return new Witness()
    .add(first, second)
    .inRealTime(first, second)
    .anomaly({
      kind: 'diverged-log',
      guarantee: 'log-prefix',
      ...(read.key !== undefined && { key: read.key }),
      facts: { place, here: at(first), there: at(second) },
    });
}
