import type { Change } from './payload.js';
import type { RowSource } from './row-source.js';
import type { Row } from './snapshot.js';

/** Number of pages over which all rows are spread. */
const PAGES = 2;

/** Returns the page of a row. */
function pageOf(key: string): number {
  let sum = 0;
  for (let i = 0; i < key.length; i++) sum += key.charCodeAt(i);
  return sum % PAGES;
}

/** Returns the pages of these rows as they are after the changes, with all other rows on them. */
export function pageImages(
  changes: readonly Change[],
  rows: RowSource & { row(key: string): Row | undefined },
): readonly (readonly Change[])[] {
  const changed = new Map(changes.map((change) => [change.key, change]));
  const written = new Set(changes.map(({ key }) => pageOf(key)));
  const keys = [...new Set([...rows.keys(), ...changed.keys()])];
  return [...written].map((page) =>
    keys
      .filter((key) => pageOf(key) === page)
      .map((key) => changed.get(key) ?? imageOf(key, rows.row(key) as Row)),
  );
}

const imageOf = (key: string, { value, version }: Row): Change => ({ key, row: value, version });
