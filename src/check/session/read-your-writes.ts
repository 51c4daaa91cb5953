import type { Anomaly } from '../../api/anomaly.js';
import {
  companions,
  type Explainer,
  type Narrative,
  olderValue,
  openingActor,
  orderOfConclusion,
  theActor,
  withOrder,
} from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { defineReadChecker } from '../register/register-checker.js';
import { isOlder, type Read, type Registers, type Version } from '../register/registers.js';

/**
 * Read your writes (Terry et al., "Session guarantees for weakly consistent replicated data", PDIS 1994): once a
 * session's write to a key has been acknowledged, its reads of the key return that version or one that is not older. A
 * session is a process; versions are ordered by real time.
 *
 *     p1  ├─ write x 1 ─┤  ├─ read x: null ─┤
 */
export const readYourWrites = defineReadChecker({
  guarantee: 'read-your-writes',
  title: 'Read your writes',
  position: [3.9, 4],
  meaning: 'A client never reads something older than its own acknowledged write.',
  summary: 'a session never reads something older than its own acknowledged write',
  what: 'reads after an own acknowledged write of the key',
  find(registers) {
    const { missed, checked } = findMissedWrites(registers, ({ process }) => process);
    return { anomalies: missed.map(violation), checked };
  },
  anomalies: {
    'read-your-writes-violation': {
      headline: (key) => `Read your writes violated on ${key}`,
      explain: ownWriteMissed,
    },
  },
});

function violation({ read: { operation, register }, returned, written }: MissedWrite): Anomaly {
  return new Witness()
    .older(returned, written)
    .add(operation)
    .relate(written.write, operation, 'session order')
    .relate(returned.write, operation, 'wr')
    .relate(operation, written.write, 'rw')
    .anomaly({
      kind: 'read-your-writes-violation',
      guarantee: 'read-your-writes',
      register,
      versionOrder: 'real time',
      facts: { returned: returned.value, expected: written.value },
    });
}

/**
 * Read your writes across the devices of a user (Kleppmann, "Designing Data-Intensive Applications", 2017, chapter 5,
 * "Reading your own writes"): once a user's write has been acknowledged on any device, reads that the user begins later
 * return that version or one that is not older, on any device. A process without a user counts as a user with one
 * device. Versions are ordered by real time.
 *
 *     p1 of ada  ├─ write x 1 ─┤
 *     p2 of ada                  ├─ read x: null ─┤
 */
export const userReadYourWrites = defineReadChecker({
  guarantee: 'user-read-your-writes',
  title: 'Read your writes on all devices',
  position: [3.9, 2.5],
  meaning: 'A user never reads something older than what was acknowledged before, on any of their devices.',
  summary:
    'a user never reads something older than an own write that was acknowledged on any of their devices',
  implies: ['read-your-writes'],
  what: 'reads after an acknowledged write of the key by the same user',
  appliesTo: ({ operations }) => operations.some(({ user }) => user !== undefined),
  find(registers) {
    const { missed, checked } = findMissedWrites(registers, userOf);
    return { anomalies: missed.map(userViolation), checked };
  },
  anomalies: {
    /** A user's read did not return the user's own acknowledged write, perhaps from another device. */
    'user-write-missed': {
      headline: (key) => `A user’s own write to ${key} missed`,
      explain(explainer) {
        const { conclusion } = explainer;
        if (!conclusion || conclusion.newer.process === conclusion.read.process)
          return ownWriteMissed(explainer);
        const { read, newer: write } = conclusion;
        return {
          sentence: say`${openingActor(write)}, a device of ${explainer.value(explainer.fact('user'))}, wrote ${explainer.pair(write.input, write)} (${explainer.acknowledged(write)}). At ${explainer.at(read.invokedAt)} ${theActor(read)}, of the same user, read ${explainer.key}${companions(read, explainer.anomaly.key)} and got ${olderValue(explainer, read)}: ${strong('the user’s own write had vanished.')}`,
          ...withOrder(orderOfConclusion(explainer)),
        };
      },
    },
  },
});

/** Returns the user to whom an operation belongs: the user's name, or the process if it has no user. */
export function userOf({ user, process }: Operation): string | number {
  return user ?? process;
}

function userViolation({ read: { operation, register }, returned, written }: MissedWrite): Anomaly {
  const isSameDevice = written.write?.process === operation.process;
  return new Witness()
    .older(returned, written)
    .add(operation)
    .relate(written.write, operation, isSameDevice ? 'session order' : 'real time')
    .relate(returned.write, operation, 'wr')
    .relate(operation, written.write, 'rw')
    .anomaly({
      kind: 'user-write-missed',
      guarantee: 'user-read-your-writes',
      register,
      versionOrder: 'real time',
      facts: { user: userOf(operation), returned: returned.value, expected: written.value },
    });
}

/** The write of a register that each session invoked last, among those that are acknowledged so far. */
type BySession = Map<number | string, Version>;

/** A read of a version that is older than a write of its own session. */
export interface MissedWrite {
  readonly read: Read;
  readonly returned: Version;
  readonly written: Version;
}

/**
 * Finds reads of versions older than a write of their own session that had been acknowledged before they began.
 * @param sessionOf returns the session of an operation; several processes of one session may run at the same time
 * @returns the missed writes, and the number of reads before which there was such a write
 */
export function findMissedWrites(
  { byKey, versions, reads }: Registers,
  sessionOf: (operation: Operation) => number | string,
): { readonly missed: readonly MissedWrite[]; readonly checked: number } {
  const acknowledged = versions
    .filter((version) => version.acknowledged < Infinity)
    .sort((a, b) => a.acknowledged - b.acknowledged);
  const missed: MissedWrite[] = [];
  let checked = 0;
  const own = Array.from(byKey, (): BySession => new Map());
  let noted = 0;
  for (const read of reads) {
    for (
      let next = acknowledged[noted];
      next && next.acknowledged < read.operation.index;
      next = acknowledged[++noted]
    ) {
      noteOwnWrite(own[next.register.number] as BySession, next, sessionOf(next.write as Operation));
    }
    const written = own[read.register.number]?.get(sessionOf(read.operation));
    if (!written) continue;
    checked++;
    if (read.version && isOlder(read.version, written))
      missed.push({ read, returned: read.version, written });
  }
  return { missed, checked };
}

/**
 * Remembers a session's own write. The one that was invoked last suffices, because a version older than another write
 * of the session is older than that one too.
 */
function noteOwnWrite(bySession: BySession, version: Version, session: number | string): void {
  const before = bySession.get(session);
  if (!before || before.invoked < version.invoked) bySession.set(session, version);
}

/** A client's read did not return its own acknowledged write. */
export function ownWriteMissed(explainer: Explainer): Narrative | undefined {
  const { conclusion } = explainer;
  if (!conclusion) return undefined;
  const { read, newer: write } = conclusion;
  return {
    sentence: say`${openingActor(write)} wrote ${explainer.pair(write.input, write)} (${explainer.acknowledged(write)}). At ${explainer.at(read.invokedAt)} it read ${explainer.key}${companions(read, explainer.anomaly.key)} and got ${olderValue(explainer, read)}: ${strong('its own write had vanished.')}`,
    ...withOrder(orderOfConclusion(explainer)),
  };
}
