// Session guarantees (Terry et al., "Session guarantees for weakly consistent replicated data", PDIS 1994), as clients
// can observe them: a session is a process, and versions are ordered by real time.
//
// Reading order: this file, `monotonic-reads.ts`, `consistent-prefix.ts`. The two guarantees about writes need causal
// order, and are in `../causal/`.

import type { Anomaly } from '../../api/anomaly.js';
import type { Findings } from '../../api/checker.js';
import {
  actorName,
  capitalizedActor,
  describeOutdatedRead,
  type Explainer,
  explainMissedVersion,
  type Narrative,
} from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import {
  defineReadChecker,
  missedVersion,
  type MissedVersion,
  type MissedVersionFacts,
  valuesOf,
} from '../register/register-checker.js';
import { isOlder, type Registers, type Version } from '../register/registers.js';

declare module '../../api/anomaly.js' {
  interface AnomalyFacts {
    'read-your-writes-violation': MissedVersionFacts;
    'user-write-missed': MissedVersionFacts & { user: string | number };
  }
}

/**
 * Checks that a session reads its own acknowledged writes, or newer versions.
 *
 *     p1  ├─ write x 1 ─┤  ├─ read x: null ─┤
 */
export const readYourWrites = defineReadChecker({
  guarantee: 'read-your-writes',
  position: [3.9, 4],
  meaning: 'A client never reads a value older than its own acknowledged write.',
  what: 'reads after the same client wrote the key',
  find: (registers) =>
    findMissedWrites(
      registers,
      ({ process }) => process,
      (miss) => missedVersion('read-your-writes-violation', miss, 'session order', valuesOf(miss)),
    ),
  anomalies: {
    'read-your-writes-violation': {
      headline: (key) => `Read-your-writes violation on ${key}`,
      explain: explainMissedWrite,
    },
  },
});

/**
 * Checks read-your-writes across the devices of a user (Kleppmann, "Designing Data-Intensive Applications", 2017,
 * chapter 5). A process without a user counts as a user with one device.
 *
 *     p1 of ada  ├─ write x 1 ─┤
 *     p2 of ada                  ├─ read x: null ─┤
 */
export const userReadYourWrites = defineReadChecker({
  guarantee: 'user-read-your-writes',
  title: 'Read your writes on all devices',
  position: [3.9, 2.5],
  meaning: 'A user never reads a value older than their own acknowledged write, on any of their devices.',
  implies: ['read-your-writes'],
  what: 'reads after the same user wrote the key',
  appliesTo: ({ operations }) => operations.some(({ user }) => user !== undefined),
  find: (registers) =>
    findMissedWrites(registers, userOf, (miss) => {
      const order = miss.newer.write?.process === miss.read.process ? 'session order' : 'real time';
      return missedVersion('user-write-missed', miss, order, { user: userOf(miss.read), ...valuesOf(miss) });
    }),
  anomalies: {
    'user-write-missed': {
      headline: (key) => `Cross-device read-your-writes violation on ${key}`,
      explain: (explainer) => explainMissedWrite(explainer, explainer.facts.user),
    },
  },
});

/** Returns the user who invoked an operation, or its process if it has no user. */
export const userOf = ({ user, process }: Operation): string | number => user ?? process;

/** Finds reads of versions older than a write that their session had completed. A session may span several processes. */
function findMissedWrites(
  { byKey, versions, reads }: Registers,
  sessionOf: (operation: Operation) => number | string,
  anomalyOf: (miss: MissedVersion) => Anomaly,
): Findings {
  const acknowledged = versions
    .filter((version) => version.acknowledged < Infinity)
    .sort((a, b) => a.acknowledged - b.acknowledged);
  // The last write invoked suffices: a version older than another write of the session is older than that one, too.
  const lastWrites = Array.from(byKey, () => new Map<number | string, Version>());
  const anomalies: Anomaly[] = [];
  let checked = 0;
  let next = 0;
  for (const { operation: read, register, version: returned } of reads) {
    while ((acknowledged[next]?.acknowledged ?? Infinity) < read.index) {
      const version = acknowledged[next++] as Version;
      const bySession = lastWrites[version.register.number] as Map<number | string, Version>;
      const session = sessionOf(version.write as Operation);
      if ((bySession.get(session)?.invoked ?? -Infinity) < version.invoked) bySession.set(session, version);
    }
    const newer = lastWrites[register.number]?.get(sessionOf(read));
    if (!newer) continue;
    checked++;
    if (returned && isOlder(returned, newer)) anomalies.push(anomalyOf({ read, returned, newer }));
  }
  return { anomalies, checked };
}

function explainMissedWrite(explainer: Explainer, user: Value = null): Narrative | undefined {
  return explainMissedVersion(explainer, (read, write) => {
    const isSameClient = read.process === write.process;
    const reader = isSameClient
      ? say`it`
      : say`${actorName(read)}, another device of ${explainer.value(user)},`;
    return say`${capitalizedActor(write)} wrote ${explainer.written(write)} (${explainer.acknowledged(write)}). At ${explainer.time(read.invokedAt)}, ${reader} ${describeOutdatedRead(explainer, read)}. ${strong(isSameClient ? 'The client did not see its own write.' : 'The user did not see their own write.')}`;
  });
}
