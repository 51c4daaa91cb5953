import type { Value } from 'splitbrain';
import type { PlacedConfiguration } from '../parts/configuration.js';
import type { Position } from '../parts/position.js';
import type { Seen } from './token.js';

/** A row with the position of the entry that wrote it. */
export interface Row {
  readonly value: Value;
  readonly version: readonly [term: number, at: number];
  /** Positions that the row's writers had seen in other partitions, if that is tracked. */
  readonly after?: Seen;
}

/** The data at a position of the log. */
export interface Snapshot {
  /** The rows include all entries up to this position; replay continues after it. */
  readonly position: Position;
  /** Positions at which each term of the log began, up to the snapshot's position. */
  readonly terms: readonly Position[];
  /** The newest configuration up to the position, if the members ever changed. */
  readonly configuration?: PlacedConfiguration | undefined;
  readonly rows: Readonly<Record<string, Row>>;
  /**
   * Index from which the data are consistent. Present if rows were copied one after another while others were written.
   */
  readonly soundFrom?: number;
}
