import type { Anomaly } from '../../api/checker.js';
import { Witness } from '../core/witness.js';
import { defineReadChecker } from '../register/define-register-checker.js';
import { findMissedWrites, type MissedWrite, ownWriteMissed } from '../register/own-writes.js';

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
    .relate(returned.write, operation, 'reads from')
    .relate(operation, written.write, 'older version')
    .anomaly({
      kind: 'read-your-writes-violation',
      guarantee: 'read-your-writes',
      register,
      versionOrder: 'real time',
      facts: { returned: returned.value, expected: written.value },
    });
}
