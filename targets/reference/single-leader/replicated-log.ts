import type { Host } from 'splitbrain/replica';
import type { Position } from '../parts/position.js';
import { ReplicatedLog as LogOf } from '../parts/replicated-log.js';
import type { SingleLeaderBug } from './bugs.js';
import type { Payload } from './payload.js';
import type { Seen } from './token.js';

/** An entry of the log: one change of the data, at its position. */
export interface Entry extends Position {
  readonly payload: Payload;
  /**
   * Positions that the writer had seen in other partitions, if these are tracked. A session that sees this entry must see them, too.
   */
  readonly after?: Seen;
}

/** A node's copy of the log of this store. */
export class ReplicatedLog extends LogOf<Entry> {
  constructor(host: Host, bugs: ReadonlySet<SingleLeaderBug> = new Set()) {
    super(host, ({ payload }) => (payload.kind === 'members' ? payload.configuration : undefined), {
      ignoresErrors: bugs.has('ignore-disk-error'),
      forgetsMembers: bugs.has('restart-forgets-members'),
    });
  }
}
