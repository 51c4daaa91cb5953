import type { PlantedBug } from 'splitbrain';

const definitions = [
  {
    name: 'send-before-fsync',
    summary: 'a write is sent to others before the disk of its leader has synced it',
    causes: ['diverged-replicas'],
  },
  {
    name: 'drop-buffered-writes',
    summary: 'a write that must wait for others is dropped',
    causes: ['diverged-replicas'],
  },
  {
    name: 'reset-sequence',
    summary: 'a leader that restarts numbers its writes from 1 again',
    causes: ['diverged-replicas'],
  },
  {
    name: 'no-tie-break',
    summary: 'of two writes with equal times each leader keeps the one that it had first',
    causes: ['unequal-replicas', 'diverged-replicas'],
  },
  {
    name: 'newest-only',
    summary: 'a leader sends only the newest of several new writes',
    causes: ['diverged-replicas'],
  },
  {
    name: 'join-without-context',
    summary: 'a leader that joins a state with its own keeps what the other one had replaced',
    causes: ['resurrected-element', 'diverged-replicas'],
    options: { exchange: 'states' },
    workload: 'cart',
  },
  {
    name: 'drop-sibling',
    summary: 'of more than two writes that did not know of each other only the last two stay',
    causes: ['uninformed-overwrite', 'diverged-replicas'],
    options: { conflicts: 'keep-all' },
    workload: 'wiki',
  },
  {
    name: 'drop-counter-entry',
    summary: 'a counter drops the total of one leader when that of another one grows',
    causes: ['lost-increment', 'diverged-replicas'],
    workload: 'counter',
  },
  {
    name: 'forget-removals',
    summary: 'a leader that restarts forgets what was removed from sets',
    causes: ['resurrected-element', 'diverged-replicas'],
    workload: 'cart',
  },
  {
    name: 'id-increment-too-small',
    summary: 'ids grow by one less than there are leaders, so that two of them give out the same',
    causes: ['duplicate-id', 'foreign-row'],
    workload: 'auto-increment',
  },
  {
    name: 'skip-booking-check',
    summary: 'a leader books a room without looking at its bookings',
    causes: ['double-booking'],
    options: { writes: 'home' },
    workload: 'bookings',
  },
  {
    name: 'partial-erase',
    summary: 'of an erased word the first letter stays',
    causes: ['broken-word', 'returned-word'],
    workload: 'text',
  },
  {
    name: 'ack-before-fsync',
    summary: 'a leader acknowledges a write before its disk has synced it',
    causes: ['causality-violation', 'divergent-order', 'lost-increment', 'lost-element'],
    workload: 'counter',
  },
  {
    name: 'ignore-remote-clocks',
    summary: 'the hybrid clock does not learn from the writes of others',
    causes: ['causality-violation', 'divergent-order', 'disordered-memory', 'non-monotonic-writes'],
    faults: ['clock'],
  },
  {
    name: 'replace-unseen',
    summary: 'a save replaces all that its leader knows, not only what its client has opened',
    causes: ['uninformed-overwrite'],
    options: { conflicts: 'keep-all' },
    workload: 'wiki',
  },
  {
    name: 'double-count',
    summary: 'a leader adds to the total of whoever counted last, and not to its own',
    causes: ['surplus-increment', 'lost-increment', 'diverged-replicas'],
    workload: 'counter',
  },
  {
    name: 'ids-in-memory',
    summary: 'a leader that restarts gives out ids from the first one on',
    causes: ['duplicate-id', 'foreign-row'],
    workload: 'auto-increment',
  },
  {
    name: 'one-hop',
    summary: 'a leader in a circle sends on only what comes from the one before it',
    causes: ['diverged-replicas'],
    options: { topology: 'ring' },
  },
  {
    name: 'forget-followers',
    summary: 'a leader sends its followers only what it has written itself',
    causes: ['diverged-replicas'],
    options: { followers: 1 },
  },
  {
    name: 'single-approval',
    summary: 'a leader writes as soon as one other has agreed',
    causes: ['double-booking'],
    options: { writes: 'unanimous' },
    workload: 'bookings',
  },
] as const satisfies readonly PlantedBug[];

/** Name of a planted bug. */
export type MultiLeaderBug = (typeof definitions)[number]['name'];

/** Planted bugs of the store, each against one of its mechanisms. */
export const bugs: readonly (PlantedBug & { readonly name: MultiLeaderBug })[] = definitions;
