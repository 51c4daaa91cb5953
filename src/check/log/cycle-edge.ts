import type { Value } from '../../history/event.js';

/** A kind of dependency: write-write, write-read or real-time. */
export type DependencyType = 'ww' | 'wr' | 'rt';

/** An edge of a cycle as it is stored in the facts of an anomaly. For ww, `next` is the message that follows. */
export type CycleEdge = {
  readonly type: DependencyType;
  readonly key?: string;
  readonly message?: Value;
  readonly next?: Value;
};
