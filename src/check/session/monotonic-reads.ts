import type { Anomaly } from '../../api/anomaly.js';
import {
  companions,
  type Explainer,
  type Narrative,
  olderValue,
  openingActor,
  orderOfConclusion,
  returnedBy,
  withOrder,
} from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { defineReadChecker } from '../register/register-checker.js';
import { isOlder, type Version } from '../register/registers.js';

/** The versions of a key that a session has read so far. */
interface Memory {
  /** The last version that was read, and that read. */
  last: Version;
  lastRead: Operation;
  /** The last read of each version before that; undefined if all of them are older than `newest`, as they mostly are. */
  earlier: Map<Version, Operation> | undefined;
  /** The latest acknowledgement of a version that was read. */
  acknowledged: number;
  /**
   * The version whose write was invoked last. A version that is older than any of those read is older than this one.
   */
  newest: Version;
}

/**
 * Monotonic reads (Terry et al., "Session guarantees for weakly consistent replicated data", PDIS 1994): a session's
 * reads of a key never go back. They return no version that is older by real time than one read before, and do not
 * return to a version after reading another one, whatever the order of the two is. A session is a process.
 *
 *     p1  ├─ write x 1 ─┤
 *     p2                  ├─ read x: 1 ─┤  ├─ read x: null ─┤
 */
export const monotonicReads = defineReadChecker({
  guarantee: 'monotonic-reads',
  title: 'Monotonic reads',
  position: [2.8, 4],
  meaning: 'What a client reads never goes back to something older.',
  summary: 'a session never reads something older than what it has read before',
  what: 'reads after a read of the same session had returned a written value of the key',
  find({ byKey, reads }) {
    const anomalies: Anomaly[] = [];
    let checked = 0;
    const memories = Array.from(byKey, () => new Map<number, Memory>());
    for (const { operation, register, version } of reads) {
      if (!version) continue;
      const sessions = memories[register.number] as Map<number, Memory>;
      const memory = sessions.get(operation.process);
      if (!memory) {
        sessions.set(operation.process, {
          last: version,
          lastRead: operation,
          earlier: undefined,
          acknowledged: version.acknowledged,
          newest: version,
        });
        continue;
      }
      if (memory.newest.write) checked++;
      // A read that went back is not remembered, because returning to the newer version afterwards is not a violation.
      if (isOlder(version, memory.newest)) {
        anomalies.push(goingBack(version, operation, memory));
        continue;
      }
      if (version !== memory.last && memory.earlier?.has(version)) {
        anomalies.push(returning(version, operation, memory));
        continue;
      }
      remember(memory, version, operation);
    }
    return { anomalies, checked };
  },
  anomalies: {
    /** A client read an older version than it had read before. */
    'non-monotonic-read': {
      headline: (key) => `Monotonic reads violated on ${key}`,
      explain(explainer) {
        return explainer.anomaly.versionOrder === 'session order' ? cameBack(explainer) : wentBack(explainer);
      },
    },
  },
});

function remember(memory: Memory, version: Version, read: Operation): void {
  if (memory.acknowledged < version.invoked) memory.earlier = undefined;
  else if (version !== memory.last) (memory.earlier ??= new Map()).set(memory.last, memory.lastRead);
  memory.last = version;
  memory.lastRead = read;
  if (version.acknowledged > memory.acknowledged) memory.acknowledged = version.acknowledged;
  if (version.invoked > memory.newest.invoked) memory.newest = version;
}

/** Returns the anomaly of a session that had read a version which is newer by real time. */
function goingBack(returned: Version, read: Operation, { newest, last, lastRead, earlier }: Memory): Anomaly {
  const before = newest === last ? lastRead : earlier?.get(newest);
  return new Witness()
    .older(returned, newest)
    .add(before, read)
    .relate(newest.write, before, 'wr')
    .relate(before, read, 'session order')
    .relate(returned.write, read, 'wr')
    .relate(read, before, 'rw')
    .anomaly({
      kind: 'non-monotonic-read',
      guarantee: 'monotonic-reads',
      register: returned.register,
      versionOrder: 'real time',
      facts: { returned: returned.value, expected: newest.value },
    });
}

/**
 * Returns the anomaly of a session that had read this version and then another, so that each would have to be newer
 * than the other.
 */
function returning(
  returned: Version,
  read: Operation,
  { last, lastRead: between, earlier }: Memory,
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
      guarantee: 'monotonic-reads',
      register: returned.register,
      versionOrder: 'session order',
      facts: { returned: returned.value, expected: last.value },
    });
}

function wentBack(explainer: Explainer): Narrative | undefined {
  const { conclusion } = explainer;
  if (!conclusion) return undefined;
  const { read, newer: before } = conclusion;
  const { key } = explainer.anomaly;
  const newest = returnedBy(before, key);
  return {
    sentence: say`${openingActor(read)} read ${explainer.pair(newest, before)} (answered at ${explainer.at(before.completedAt)}). At ${explainer.at(read.invokedAt)} it read ${explainer.key}${companions(read, key)} again and got ${olderValue(explainer, read)}: ${strong('what it saw went back in time.')}`,
    ...withOrder(orderOfConclusion(explainer)),
  };
}

/** The session read one version, then another, then the first again. */
function cameBack(explainer: Explainer): Narrative | undefined {
  const [first, between, again] = explainer.operations.filter(({ f }) => f !== 'write');
  if (!first || !between || !again) return undefined;
  const { key } = explainer.anomaly;
  const [one, other] = [returnedBy(first, key), returnedBy(between, key)];
  return {
    sentence: say`${openingActor(first)} read ${explainer.pair(one, first)} at ${explainer.at(first.invokedAt)}, then ${explainer.pair(other, between)} at ${explainer.at(between.invokedAt)}, and at ${explainer.at(again.invokedAt)} ${explainer.pair(one, again)} again: ${strong('it left a version and came back to it.')}`,
    order: say`No other order of versions is needed than this client's own: whichever of ${explainer.value(one)} and ${explainer.value(other)} is the newer one, one of the two steps led back.`,
  };
}
