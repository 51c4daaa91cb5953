import type { Anomaly } from '../../api/anomaly.js';
import {
  capitalizedActor,
  describeOutdatedRead,
  type Explainer,
  explainMissedVersion,
  type Narrative,
} from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import {
  defineReadChecker,
  missedVersion,
  type MissedVersionFacts,
  valuesOf,
} from '../register/register-checker.js';
import { isOlder, type Version } from '../register/registers.js';

declare module '../../api/anomaly.js' {
  interface AnomalyFacts {
    'non-monotonic-read': MissedVersionFacts;
  }
}

/** The versions of one key that a session has read. */
interface Observed {
  last: Version;
  lastRead: Operation;
  /** The last read of each earlier version. Undefined in the common case that all are older than `newest`. */
  earlier: Map<Version, Operation> | undefined;
  /** The latest acknowledgment among the versions. */
  acknowledged: number;
  /** The version invoked last. A version older than any of the others is also older than this one. */
  newest: Version;
}

/**
 * Checks that a session never reads a version older than one it has read, and never returns to a version after reading
 * another one, whichever is newer.
 *
 *     p1  ├─ write x 1 ─┤
 *     p2                  ├─ read x: 1 ─┤  ├─ read x: null ─┤
 */
export const monotonicReads = defineReadChecker({
  guarantee: 'monotonic-reads',
  position: [2.8, 4],
  meaning: 'A client never reads a value older than one it has already read.',
  what: 'reads after the same client had read a written value of the key',
  find({ byKey, reads }) {
    const anomalies: Anomaly[] = [];
    let checked = 0;
    const sessionsByRegister = Array.from(byKey, () => new Map<number, Observed>());
    for (const { operation: read, register, version } of reads) {
      if (!version) continue;
      const sessions = sessionsByRegister[register.number] as Map<number, Observed>;
      const observed = sessions.get(read.process);
      if (!observed) {
        const { acknowledged } = version;
        sessions.set(read.process, {
          last: version,
          lastRead: read,
          earlier: undefined,
          acknowledged,
          newest: version,
        });
        continue;
      }
      if (observed.newest.write) checked++;
      // An anomalous read is not recorded, because returning to the newer version afterward is not a second violation.
      if (isOlder(version, observed.newest)) anomalies.push(regression(version, read, observed));
      else if (version !== observed.last && observed.earlier?.has(version))
        anomalies.push(flipFlop(version, read, observed));
      else record(observed, version, read);
    }
    return { anomalies, checked };
  },
  anomalies: {
    'non-monotonic-read': {
      headline: (key) => `Non-monotonic read of ${key}`,
      explain(explainer) {
        if (explainer.anomaly.versionOrder === 'session order') return explainFlipFlop(explainer);
        return explainMissedVersion(
          explainer,
          (read, before) =>
            say`${capitalizedActor(read)} had read ${explainer.returned(before)} by ${explainer.time(before.completedAt)}. At ${explainer.time(read.invokedAt)}, it ${describeOutdatedRead(explainer, read)}. ${strong('Its reads went back in time.')}`,
        );
      },
    },
  },
});

function record(observed: Observed, version: Version, read: Operation): void {
  if (observed.acknowledged < version.invoked) observed.earlier = undefined;
  else if (version !== observed.last) (observed.earlier ??= new Map()).set(observed.last, observed.lastRead);
  observed.last = version;
  observed.lastRead = read;
  if (version.acknowledged > observed.acknowledged) observed.acknowledged = version.acknowledged;
  if (version.invoked > observed.newest.invoked) observed.newest = version;
}

/** The session had read a version that is newer in real time. */
function regression(
  returned: Version,
  read: Operation,
  { newest, last, lastRead, earlier }: Observed,
): Anomaly {
  const miss = { read, returned, newer: newest, observer: newest === last ? lastRead : earlier?.get(newest) };
  return missedVersion('non-monotonic-read', miss, 'session order', valuesOf(miss));
}

/** The session read this version, then another, and then this one again. */
function flipFlop(
  returned: Version,
  read: Operation,
  { last, lastRead: between, earlier }: Observed,
): Anomaly {
  const first = earlier?.get(returned);
  return new Witness()
    .add(returned.write, last.write, first, between, read)
    .relate(returned.write, first, 'wr')
    .relate(first, between, 'session order')
    .relate(last.write, between, 'wr')
    .relate(between, read, 'session order')
    .relate(returned.write, read, 'wr')
    .anomaly({
      kind: 'non-monotonic-read',
      register: returned.register,
      versionOrder: 'session order',
      facts: { returned: returned.value, expected: last.value },
    });
}

function explainFlipFlop(explainer: Explainer): Narrative | undefined {
  const reads = explainer.operations.filter(({ f }) => f !== 'write');
  const [first, between, again] = reads.map(
    (read) => say`${explainer.returned(read)} at ${explainer.time(read.invokedAt)}`,
  );
  if (!reads[0] || !first || !between || !again) return undefined;
  return {
    sentence: say`${capitalizedActor(reads[0])} read ${first}, then ${between}, and then ${again}. ${strong('It returned to a version that it had moved past.')}`,
    order: say`This holds for every version order: whichever version is newer, one of the two steps goes backward.`,
  };
}
