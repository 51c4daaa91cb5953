import type { Write } from '../write.js';
import type { KindContext, ObjectKind } from './object-kind.js';

/**
 * A counter. With `totals` a write carries the sum of all that its leader has ever added, which replaces the sum before:
 * it may arrive again, or late (a state-based counter; Shapiro and others, "A comprehensive study of convergent and
 * commutative replicated data types", 2011). With `additions` it carries the addition alone, and must arrive exactly once.
 */
export function counter({ node, options, bugs }: KindContext): ObjectKind {
  const changes = ['increment'];
  const amountOf = (value: unknown): number => (typeof value === 'number' ? value : 1);
  const value = (held: readonly Write[]): number =>
    held.reduce((sum, write) => sum + (write.value as number), 0);
  if (options.counters === 'deltas') {
    return {
      changes,
      prepare: (_held, _f, amount) => ({ value: amountOf(amount) }),
      take: (held, write) => [{ ...write, value: value(held) + (write.value as number) }],
      value,
    };
  }
  return {
    changes,
    prepare: (held, _f, amount) => {
      const own = bugs.has('double-count') ? held.at(-1) : held.find(({ origin }) => origin === node);
      return { value: ((own?.value as number | undefined) ?? 0) + amountOf(amount) };
    },
    take: (held, write) => {
      const before = held.find(({ origin }) => origin === write.origin);
      if (before && before.number >= write.number) return held;
      const others = held.filter((one) => one !== before);
      return bugs.has('drop-counter-entry') ? [...others.slice(1), write] : [...others, write];
    },
    value,
  };
}
