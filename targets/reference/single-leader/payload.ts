import type { Value } from 'splitbrain';
import type { Configuration } from '../parts/configuration.js';
import type { Row } from './snapshot.js';
import type { Fixed } from './surroundings.js';

/** The new value of one row; null if it is deleted. */
export interface Change {
  readonly key: string;
  readonly row: Value;
  /** Version of a row that is part of a page but was not changed by this entry. */
  readonly version?: Row['version'] | undefined;
}

/** The change of a row without a key, which is identified by its old value. */
export interface Image {
  readonly old: Value;
  readonly row: Value;
}

/** A client's request, in the form in which it is repeated when the log is replayed. */
export interface Statement {
  readonly type: string;
  readonly key: string;
  readonly value: Value;
}

/** The content of an entry of the log. */
export type Payload =
  /** Nothing: a new leader's first entry, by which it learns what is committed (Raft, section 8). */
  | { readonly kind: 'no-op' }
  /** The members from this entry on. */
  | { readonly kind: 'members'; readonly configuration: Configuration }
  /** The changed rows with their new values: logical (row-based) replication. */
  | { readonly kind: 'rows'; readonly changes: readonly Change[] }
  /** Changes of a table without a key: new rows, and the old and new values of others. */
  | { readonly kind: 'images'; readonly images: readonly (Change | Image)[] }
  /** All changed pages with their new content, in the storage format of one version: write-ahead-log shipping. */
  | { readonly kind: 'pages'; readonly storage: number; readonly pages: readonly (readonly Change[])[] }
  /**
   * The statement itself, which every node executes. `fixed` holds values that functions returned on the leader, if the
   * options say so.
   */
  | { readonly kind: 'statement'; readonly statement: Statement; readonly fixed?: Fixed };
