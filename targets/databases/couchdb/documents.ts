import { Refused, type Value } from 'splitbrain';
import { ask, type Place } from '../http.js';

/** Path of the database that has all documents. */
export const DATABASE = '/objects';

/** A version of a document that no other one has replaced. */
export interface Version {
  /** Its revision: how many came before it in its branch, and a checksum. */
  readonly _rev: string;
  readonly value: Value;
}

const pathOf = (key: string, query = ''): string => `${DATABASE}/${encodeURIComponent(key)}${query}`;

/** Returns an answer's content if its status is a good one. */
function expected(status: number, answer: unknown): unknown {
  if (status >= 400) throw new Error(`HTTP ${status}: ${JSON.stringify(answer)}`);
  return answer;
}

/** Returns the version of a document that CouchDB has picked; none if there is no document. */
export async function picked(place: Place, key: string, signal: AbortSignal): Promise<readonly Version[]> {
  const { status, answer } = await ask(place, { method: 'GET', path: pathOf(key), signal });
  return status === 404 ? [] : [expected(status, answer) as Version];
}

/** Returns all versions of a document between which there is a conflict. */
export async function all(place: Place, key: string, signal: AbortSignal): Promise<readonly Version[]> {
  const path = pathOf(key, '?open_revs=all');
  const { status, answer } = await ask(place, { method: 'GET', path, signal });
  if (status === 404) return [];
  const leaves = expected(status, answer) as readonly {
    readonly ok: Version & { readonly _deleted?: true };
  }[];
  return leaves.map(({ ok }) => ok).filter(({ _deleted }) => !_deleted);
}

/**
 * Saves a new version in place of others, and returns its revision.
 * @throws Refused if the first of them was replaced already, or the node refused the version for another reason
 */
export async function replace(
  place: Place,
  key: string,
  [first, ...others]: readonly string[],
  value: Value,
  signal: AbortSignal,
): Promise<string> {
  const body = { ...(first !== undefined && { _rev: first }), value };
  const { status, answer } = await ask(place, { method: 'PUT', path: pathOf(key), body, signal });
  // A node that answers so has stored nothing.
  if (status >= 400 && status < 500) throw new Refused(`HTTP ${status}: ${JSON.stringify(answer)}`);
  const { rev } = expected(status, answer) as { readonly rev: string };
  // From here on it is saved, whatever happens. A version that cannot be removed, or that somebody else has replaced meanwhile, stays in conflict.
  for (const other of others) {
    const path = pathOf(key, `?rev=${other}`);
    await ask(place, { method: 'DELETE', path, signal }).catch(() => {});
  }
  return rev;
}

/** Returns the version of each document that a node has picked, by key. */
export async function inspect(
  place: Place,
  signal: AbortSignal,
): Promise<Record<string, { readonly value: Value }>> {
  const path = `${DATABASE}/_all_docs?include_docs=true`;
  const { status, answer } = await ask(place, { method: 'GET', path, signal });
  const { rows } = expected(status, answer) as {
    readonly rows: readonly { readonly id: string; readonly doc: Version }[];
  };
  return Object.fromEntries(rows.map(({ id, doc: { value } }) => [id, { value }]));
}
