// The replicated data types, except for text. Most are CRDTs from Shapiro et al., "A comprehensive study of convergent
// and commutative replicated data types", 2011. The options also select variants that lose updates or diverge.

import { ErrorCode } from 'splitbrain/replica';
import { formatDot, hasDot, includes, incrementOf, sortedSet } from '../parts/crdt.js';
import { errorResponse } from '../parts/replica-context.js';
import { conflictRules, type Resolve } from './conflict-rules.js';
import type { DataType } from './objects.js';
import type { Context, MultiLeaderOptions } from './options.js';
import { text } from './text.js';
import { compareWrites, type Write } from './write.js';

/**
 * Returns all data types of a leader.
 * @param customRule a user-defined conflict rule for registers
 */
export const dataTypes = (context: Context, customRule?: Resolve): readonly DataType[] => [
  register(context, customRule),
  counter(context),
  set(context.options),
  list,
  table(context),
  bookings(context),
  text(context),
];

const happenedBefore = (earlier: Write, later: Write): boolean => includes(later.after, earlier);

const valuesOf = (writes: readonly Write[]): unknown[] => writes.map(({ value }) => value);

/** Returns a last-write-wins register, or a multi-value register whose siblings a conflict rule resolves on each read. */
function register({ host, options: { conflicts }, bugs }: Context, customRule?: Resolve): DataType {
  const operations = ['write', 'save', 'delete'];
  if (conflicts === 'last-write-wins' || conflicts === 'last-arrival') {
    const wins = (write: Write, current: Write): boolean => {
      if (conflicts === 'last-arrival') return true;
      return bugs.has('no-tie-break') ? write.stamp > current.stamp : compareWrites(write, current) > 0;
    };
    return {
      operations,
      effect: (live, write) => (live[0] && !wins(write, live[0]) ? live : [write]),
      value: (live) => live[0]?.value ?? null,
    };
  }
  const resolve = customRule ?? conflictRules[conflicts];
  const supersedes = (later: Write, earlier: Write): boolean =>
    later.replaces ? later.replaces.includes(formatDot(earlier)) : happenedBefore(earlier, later);
  // A write wins over a concurrent deletion.
  const withoutDeletions = (live: readonly Write[]): Write[] => live.filter(({ f }) => f !== 'delete');
  return {
    operations,
    effect(live, write) {
      if (hasDot(live, write) || live.some((sibling) => supersedes(sibling, write))) return live;
      const concurrent = live.filter(
        (sibling) =>
          !supersedes(write, sibling) && !(bugs.has('replace-unseen') && happenedBefore(sibling, write)),
      );
      return [...(bugs.has('drop-sibling') ? concurrent.slice(-1) : concurrent), write];
    },
    value(live) {
      const siblings = withoutDeletions(live);
      return siblings.length === 0 ? null : resolve(siblings, host.nodes);
    },
    ...(conflicts === 'keep-all' && { siblings: (live) => valuesOf(withoutDeletions(live)) }),
  };
}

/**
 * Returns a counter. With `totals` it is a G-counter: a write carries its leader's running total, so duplicates and
 * reordering are harmless. With `deltas` a write carries only the increment and must be applied exactly once.
 */
function counter({ host, options, bugs }: Context): DataType {
  const operations = ['increment'];
  const sum = (writes: readonly Write[]): number =>
    writes.reduce((total, { value }) => total + (value as number), 0);
  if (options.counters === 'deltas') {
    return {
      operations,
      prepare: (_live, _f, amount) => ({ value: incrementOf(amount) }),
      effect: (live, write) => [{ ...write, value: sum([...live, write]) }],
      value: sum,
    };
  }
  return {
    operations,
    prepare(live, _f, amount) {
      const entry = bugs.has('double-count') ? live.at(-1) : live.find(({ origin }) => origin === host.id);
      return { value: ((entry?.value as number | undefined) ?? 0) + incrementOf(amount) };
    },
    effect(live, write) {
      const previous = live.find(({ origin }) => origin === write.origin);
      if (previous && previous.number >= write.number) return live;
      const rest = live.filter((entry) => entry !== previous);
      return [...(bugs.has('drop-counter-entry') ? rest.slice(1) : rest), write];
    },
    value: sum,
  };
}

/** Returns a set. Removing an absent element is an error. */
function set(options: MultiLeaderOptions): DataType {
  const isUnion = options.sets === 'union';
  const elementsOf = (live: readonly Write[]): readonly unknown[] => {
    if (isUnion) return sortedSet(valuesOf(live).flat());
    const removed = new Set(valuesOf(live.filter(({ f }) => f === 'remove')));
    return sortedSet(valuesOf(live).filter((element) => !removed.has(element)));
  };
  return {
    operations: ['add', 'remove'],
    prepare(live, f, element) {
      if (f === 'remove' && !elementsOf(live).includes(element)) {
        return errorResponse(ErrorCode.keyDoesNotExist, 'the element is not in the set');
      }
      if (!isUnion) return { value: element };
      const rest = elementsOf(live).filter((member) => member !== element);
      return { value: f === 'add' ? [...rest, element] : rest, result: element };
    },
    effect: (live, write) => (hasDot(live, write) ? live : applyToSet(live, write, options)),
    value: elementsOf,
  };
}

function applyToSet(
  live: readonly Write[],
  write: Write,
  { sets, tombstoneMs }: MultiLeaderOptions,
): readonly Write[] {
  switch (sets) {
    case 'add-wins':
    case 'remove-wins': {
      // A write supersedes the writes of its element that it observed. Under add-wins that is all a removal does
      // (OR-set). Under remove-wins the removal also stays as a tombstone, which hides concurrent adds.
      const rest = live.filter((earlier) => earlier.value !== write.value || !happenedBefore(earlier, write));
      return sets === 'add-wins' && write.f === 'remove' ? rest : [...rest, write];
    }
    case 'last-write-wins': {
      const previous = live.find(({ value }) => value === write.value);
      if (previous && compareWrites(previous, write) > 0) return live;
      const isExpired = ({ f, stamp }: Write): boolean =>
        tombstoneMs > 0 && f === 'remove' && stamp + tombstoneMs < write.stamp;
      return [...live.filter((earlier) => earlier !== previous && !isExpired(earlier)), write];
    }
    case 'union':
      // Each write carries the whole set, as in Dynamo's shopping cart.
      return [...live.filter((earlier) => !happenedBefore(earlier, write)), write];
  }
}

/** An append-only list, sorted by timestamp. */
const list: DataType = {
  operations: ['append'],
  effect: (live, write) =>
    live.toSpliced(live.findLastIndex((element) => compareWrites(element, write) <= 0) + 1, 0, write),
  value: valuesOf,
};

/**
 * Returns a table with auto-increment ids. With `ids=interleaved`, the second of three leaders assigns 2, 5, 8 and so on,
 * like MySQL with `auto_increment_offset` and `auto_increment_increment`.
 */
function table({ host: { id: node, nodes }, options, bugs }: Context): DataType {
  const rowOf = ({ value }: Write) => value as { readonly id: number; readonly row: unknown };
  const offset = nodes.indexOf(node) + 1;
  const increment = bugs.has('id-increment-too-small') ? Math.max(1, nodes.length - 1) : nodes.length;
  let lastAssigned = 0;
  return {
    operations: ['insert'],
    prepare(live, _f, row) {
      const highest = live.reduce((max, write) => Math.max(max, rowOf(write).id), 0);
      const next = (bugs.has('ids-in-memory') ? lastAssigned : highest) + 1;
      const interleaved = offset + Math.max(0, Math.ceil((next - offset) / increment)) * increment;
      lastAssigned = options.ids === 'sequential' ? next : interleaved;
      return { value: { id: lastAssigned, row }, result: lastAssigned };
    },
    effect(live, write) {
      const duplicate = live.find((existing) => rowOf(existing).id === rowOf(write).id);
      if (duplicate && compareWrites(write, duplicate) <= 0) return live;
      return [...live.filter((existing) => existing !== duplicate), write];
    },
    value: (live) => Object.fromEntries(live.map(rowOf).map(({ id, row }) => [id, row])),
  };
}

/** A half-open time interval, or null for a permanent claim such as a user name. */
type Booking = { readonly from: number; readonly to: number } | null;

const overlap = (a: Booking, b: Booking): boolean => !a || !b || (a.from < b.to && b.from < a.to);

/**
 * Returns the bookings of a room. A leader rejects a booking that overlaps one it knows. Concurrent bookings are separate
 * rows, so replication detects no conflict between them.
 */
const bookings = ({ bugs }: Context): DataType => ({
  operations: ['book'],
  prepare(live, _f, value) {
    const isBooked = live.some((write) => overlap(write.value as Booking, value as Booking));
    if (!isBooked || bugs.has('skip-booking-check')) return { value };
    return errorResponse(ErrorCode.keyAlreadyExists, 'already booked');
  },
  effect: (live, write) => (hasDot(live, write) ? live : [...live, write].sort(compareWrites)),
  value: valuesOf,
});
