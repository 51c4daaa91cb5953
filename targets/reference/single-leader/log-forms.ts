import type { Host } from 'splitbrain/replica';
import { isSequence } from './commands.js';
import { type SingleLeaderOptions, storageVersion } from './options.js';
import { pageImages } from './pages.js';
import type { Change, Payload, Statement } from './payload.js';
import type { Surroundings } from './surroundings.js';
import type { UnshownRows } from './unshown-rows.js';

/** The execution of a statement by the leader. */
export interface Execution {
  readonly statement: Statement;
  /** The values that its functions returned. */
  readonly surroundings: Surroundings;
  readonly changes: readonly Change[];
  /** The data before the statement. */
  readonly rows: UnshownRows;
}

/** Returns the log entry for a statement, in the form that the options choose. */
export function payloadOf(
  options: SingleLeaderOptions,
  host: Pick<Host, 'id' | 'nodes'>,
  { statement, surroundings, changes, rows }: Execution,
): Payload {
  const { now, sysdate, random, uuid } = surroundings;
  switch (options.logFormat) {
    case 'rows':
      return rowsOf(options, changes, rows);
    case 'pages': {
      const storage = storageVersion(options, host);
      return { kind: 'pages', storage, pages: pageImages(changes, rows) };
    }
    case 'statements':
      return { kind: 'statement', statement };
    case 'seeded-statements':
      return { kind: 'statement', statement, fixed: { now, random } };
    case 'fixed-statements':
      return { kind: 'statement', statement, fixed: { now, sysdate, random, uuid } };
  }
}

function rowsOf(
  { rowIdentity, sequences }: SingleLeaderOptions,
  changes: readonly Change[],
  rows: UnshownRows,
): Payload {
  const shipped = sequences === 'shipped' ? changes : changes.filter(({ key }) => !isSequence(key));
  if (rowIdentity === 'key') return { kind: 'rows', changes: shipped };
  return {
    kind: 'images',
    images: shipped.map((change) => {
      const old = rows.value(change.key);
      // A new row is logged completely.
      return old === null ? change : { old, row: change.row };
    }),
  };
}
