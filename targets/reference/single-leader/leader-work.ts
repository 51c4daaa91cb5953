import type { Host } from 'splitbrain/replica';
import type { SingleLeaderBug } from './bugs.js';
import { Leadership, type LeadershipEvents } from './leadership.js';
import { MemberChanges } from './member-changes.js';
import type { Membership } from './membership.js';
import type { SingleLeaderOptions } from './options.js';
import type { ReplicatedLog } from './replicated-log.js';
import { SnapshotCopies } from './snapshot-copies.js';
import type { Store } from './store.js';
import { Writes } from './writes.js';

/** The state with which a node begins to lead. */
export interface Led {
  readonly term: number;
  readonly log: ReplicatedLog;
  readonly store: Store;
  readonly membership: Membership;
  /** Index of the last committed entry, as far as it knows. */
  readonly committed: number;
}

/** The work of a node while it leads: it replicates its log, accepts writes, and changes the members. */
export class LeaderWork {
  readonly leadership: Leadership;
  readonly writes: Writes;
  readonly changes: MemberChanges;

  constructor(
    host: Host,
    options: SingleLeaderOptions,
    bugs: ReadonlySet<SingleLeaderBug>,
    { store, ...led }: Led,
    events: LeadershipEvents,
  ) {
    const { log, membership } = led;
    const copies = new SnapshotCopies(host, options, bugs, { log, store });
    this.leadership = new Leadership(host, options, bugs, { ...led, copies }, events);
    this.writes = new Writes(host, options, bugs, { log, store, leadership: this.leadership });
    this.changes = new MemberChanges(host, options, bugs, { log, membership, leadership: this.leadership });
  }

  /** Processes the news that the log is committed up to this index. */
  committed(at: number): void {
    this.writes.committed(at);
    this.changes.advance();
  }

  /** Ends the work, because the node no longer leads. */
  end(): void {
    this.leadership.end();
    this.writes.end();
    this.changes.end();
  }
}
