import type { PlantedBug } from 'splitbrain';

const definitions = [
  {
    name: 'send-before-fsync',
    summary: 'a leader replicates a write before its fsync',
    causes: ['diverged-replicas'],
  },
  {
    name: 'drop-buffered-writes',
    summary: 'a write whose causal dependencies are missing is dropped instead of buffered',
    causes: ['diverged-replicas'],
  },
  {
    name: 'reset-sequence',
    summary: 'a leader restarts its sequence numbers at 1 after a crash',
    causes: ['diverged-replicas'],
  },
  {
    name: 'no-tie-break',
    summary: 'when timestamps are equal, each leader keeps the write that it received first',
    causes: ['unequal-replicas', 'diverged-replicas'],
  },
  {
    name: 'newest-only',
    summary: 'a leader sends only the last write of each batch',
    causes: ['diverged-replicas'],
  },
  {
    name: 'join-without-context',
    summary: 'states are merged without the remote version vector, so superseded writes survive',
    causes: ['resurrected-element', 'diverged-replicas'],
    options: { exchange: 'states' },
    workload: 'cart',
  },
  {
    name: 'drop-sibling',
    summary: 'a register keeps at most two siblings',
    causes: ['uninformed-overwrite', 'diverged-replicas'],
    options: { conflicts: 'keep-all' },
    workload: 'wiki',
  },
  {
    name: 'drop-counter-entry',
    summary: 'updating one leader’s counter entry deletes another leader’s entry',
    causes: ['lost-increment', 'diverged-replicas'],
    workload: 'counter',
  },
  {
    name: 'forget-removals',
    summary: 'a leader skips set removals when it replays its log',
    causes: ['resurrected-element', 'diverged-replicas'],
    workload: 'cart',
  },
  {
    name: 'id-increment-too-small',
    summary: 'the auto-increment step is one less than the number of leaders, so their ids collide',
    causes: ['duplicate-id', 'foreign-row'],
    workload: 'auto-increment',
  },
  {
    name: 'skip-booking-check',
    summary: 'a leader books a room without checking for overlapping bookings',
    causes: ['double-booking'],
    options: { writes: 'home' },
    workload: 'bookings',
  },
  {
    name: 'partial-erase',
    summary: 'erasing a word leaves its first letter',
    causes: ['broken-word', 'returned-word'],
    workload: 'text',
  },
  {
    name: 'ack-before-fsync',
    summary: 'a leader acknowledges a write before its fsync',
    causes: ['causality-violation', 'divergent-order', 'lost-increment', 'lost-element'],
    workload: 'counter',
  },
  {
    name: 'ignore-remote-clocks',
    summary: 'the hybrid logical clock ignores the timestamps of remote writes',
    causes: ['causality-violation', 'divergent-order', 'disordered-memory', 'non-monotonic-writes'],
    faults: ['clock'],
  },
  {
    name: 'replace-unseen',
    summary: 'a save supersedes every write known to its leader, not only those that its client has read',
    causes: ['uninformed-overwrite'],
    options: { conflicts: 'keep-all' },
    workload: 'wiki',
  },
  {
    name: 'double-count',
    summary: 'a leader increments the most recently updated counter entry instead of its own',
    causes: ['surplus-increment', 'lost-increment', 'diverged-replicas'],
    workload: 'counter',
  },
  {
    name: 'ids-in-memory',
    summary: 'a leader restarts its auto-increment sequence after a crash',
    causes: ['duplicate-id', 'foreign-row'],
    workload: 'auto-increment',
  },
  {
    name: 'one-hop',
    summary: 'in a ring, a leader forwards only writes that originate at its predecessor',
    causes: ['diverged-replicas'],
    options: { topology: 'ring' },
  },
  {
    name: 'forget-followers',
    summary: 'a leader sends its followers only the writes that originate on it',
    causes: ['diverged-replicas'],
    options: { followers: 1 },
  },
  {
    name: 'single-approval',
    summary: 'with writes=unanimous, a leader writes after the first approval',
    causes: ['double-booking'],
    options: { writes: 'unanimous' },
    workload: 'bookings',
  },
] as const satisfies readonly PlantedBug[];

/** The name of a planted bug. */
export type MultiLeaderBug = (typeof definitions)[number]['name'];

/** The planted bugs of the store. Each one breaks a single mechanism. */
export const bugs: readonly (PlantedBug & { readonly name: MultiLeaderBug })[] = definitions;
