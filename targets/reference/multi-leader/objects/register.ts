import { includes, nameOf } from '../../parts/version-vector.js';
import { compareWrites, isAmong, type Write } from '../write.js';
import { type ConflictRule, conflictRules } from './conflict-rules.js';
import type { KindContext, ObjectKind } from './object-kind.js';

const DELETE = 'delete';

/**
 * A register. Under most rules it keeps all writes that did not know of each other, and makes one value of them; a write
 * replaces those that were known to its leader or, if it saves what a client had opened, those that the client saw.
 * @param own a project's own rule
 */
export function register({ options, nodes, bugs }: KindContext, own?: ConflictRule): ObjectKind {
  const changes = ['write', 'save', DELETE];
  const { conflicts } = options;
  if (!own && (conflicts === 'last-write-wins' || conflicts === 'last-arrival')) {
    const wins = (write: Write, held: Write): boolean => {
      if (conflicts === 'last-arrival') return true;
      return bugs.has('no-tie-break') ? write.stamp > held.stamp : compareWrites(write, held) > 0;
    };
    return {
      changes,
      take: (held, write) => (held[0] && !wins(write, held[0]) ? held : [write]),
      value: (held) => held[0]?.value ?? null,
    };
  }
  const rule = own ?? conflictRules[conflicts as keyof typeof conflictRules];
  return {
    changes,
    take: (held, write) => {
      const isReplaced = (one: Write): boolean =>
        replaces(write, one) || (bugs.has('replace-unseen') && includes(write.after, one));
      const concurrent = held.filter((one) => !isReplaced(one));
      const kept = bugs.has('drop-sibling') ? concurrent.slice(-1) : concurrent;
      const isOld = isAmong(held, write) || held.some((one) => replaces(one, write));
      return isOld ? held : [...kept, write];
    },
    value: (held) => {
      const present = held.filter(isPresent);
      return present.length === 0 ? null : rule.resolve(present, nodes);
    },
    ...(rule === conflictRules['keep-all'] && {
      versions: (held) => held.filter(isPresent).map(({ value }) => value),
    }),
  };
}

/** Returns whether a write left something. One that did not know of a deletion wins over it. */
const isPresent = ({ f }: Write): boolean => f !== DELETE;

/** Returns whether a write takes the place of another one. */
const replaces = ({ replaces: seen, after }: Write, other: Write): boolean =>
  seen ? seen.includes(nameOf(other)) : includes(after, other);
