import type { Change } from './payload.js';
import { comparePositions, type Position } from '../parts/position.js';
import type { RowSource } from './row-source.js';
import type { Row } from './snapshot.js';

const TABLE = 'change-table/';

/** The changes of a transaction, as a trigger recorded them within that transaction. */
export interface CapturedChange {
  /** Number that the trigger took when it ran, before the transaction committed. */
  readonly id: number;
  readonly changes: readonly Change[];
  /** Position in the log at which the transaction committed. */
  readonly committed: Position;
}

/** Returns whether a row is in the table to which triggers write, and not in a client's. */
export const isCapture = (key: string): boolean => key.startsWith(TABLE);

/** Returns the row that a transaction's trigger writes. */
export function captureRow(id: number, changes: readonly Change[]): Change {
  return { key: `${TABLE}${id}`, row: { id, changes } as never };
}

/** Returns the greatest number that a trigger took, in committed transactions. */
export function lastCapture(rows: RowSource): number {
  let last = 0;
  for (const key of rows.keys()) if (isCapture(key)) last = Math.max(last, Number(key.slice(TABLE.length)));
  return last;
}

/**
 * Returns the changes of `SELECT … WHERE id > after ORDER BY id`. A transaction that commits later with a lower number
 * is never seen.
 */
export function capturedById(rows: Readonly<Record<string, Row>>, after: number): readonly CapturedChange[] {
  return captured(rows)
    .filter(({ id }) => id > after)
    .sort((a, b) => a.id - b.id);
}

/** Returns the same changes in the order in which their transactions committed. */
export function capturedByCommit(
  rows: Readonly<Record<string, Row>>,
  after: Position,
): readonly CapturedChange[] {
  return captured(rows)
    .filter(({ committed }) => comparePositions(committed, after) > 0)
    .sort((a, b) => comparePositions(a.committed, b.committed));
}

function captured(rows: Readonly<Record<string, Row>>): CapturedChange[] {
  return Object.entries(rows).flatMap(
    ([
      key,
      {
        value,
        version: [term, at],
      },
    ]) =>
      isCapture(key)
        ? [{ ...(value as unknown as Pick<CapturedChange, 'id' | 'changes'>), committed: { term, at } }]
        : [],
  );
}
