import type { Value } from '../event.js';

/** An operation that its source has as one record with two times. */
export interface OperationRow {
  readonly line: number;
  /** Nanoseconds. */
  readonly start: number;
  /** Nanoseconds; equals `start` if the end is unknown. */
  readonly end: number;
  readonly type: 'ok' | 'fail' | 'info';
  readonly process: Value | undefined;
  readonly f: Value | undefined;
  readonly key: Value | undefined;
  readonly input: Value | undefined;
  readonly output: Value | undefined;
  readonly error: Value | undefined;
  readonly node: Value | undefined;
  readonly user: Value | undefined;
}
