import type { Anomaly } from '../../api/checker.js';
import { companions, openingActor, theActor } from '../../api/explainer.js';
import { olderValue, orderOfConclusion, withOrder } from '../../api/version-order.js';
import { say, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { defineReadChecker } from '../register/define-register-checker.js';
import { findMissedWrites, type MissedWrite, ownWriteMissed } from '../register/own-writes.js';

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
  suits: ({ operations }) => operations.some(({ user }) => user !== undefined),
  find(registers) {
    const { missed, checked } = findMissedWrites(registers, userOf);
    return { anomalies: missed.map(violation), checked };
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

function violation({ read: { operation, register }, returned, written }: MissedWrite): Anomaly {
  const isSameDevice = written.write?.process === operation.process;
  return new Witness()
    .older(returned, written)
    .add(operation)
    .relate(written.write, operation, isSameDevice ? 'session order' : 'real time')
    .relate(returned.write, operation, 'reads from')
    .relate(operation, written.write, 'older version')
    .anomaly({
      kind: 'user-write-missed',
      guarantee: 'user-read-your-writes',
      register,
      versionOrder: 'real time',
      facts: { user: userOf(operation), returned: returned.value, expected: written.value },
    });
}
