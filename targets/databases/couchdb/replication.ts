import type { ServerContext } from 'splitbrain';
import { ask, type Place, type Question } from '../http.js';
import { DATABASE } from './documents.js';

/** Name and password of the administrator, without whom CouchDB does not start. */
const ADMINISTRATOR = 'admin:admin';

/** Path of the database whose documents are links by which the node copies. */
const LINKS = '/_replicator';

/** Statuses of answers that say that a document or a database is there already. */
const IS_THERE = [409, 412];

/** Maximum milliseconds until a node has done what it is told. */
const DONE_WITHIN_MS = 10_000;

/** Tells a node to make something or to do something, as its administrator. */
async function order(
  place: Place,
  method: Question['method'],
  path: string,
  body: object = {},
): Promise<void> {
  const signal = AbortSignal.timeout(DONE_WITHIN_MS);
  const { status, answer } = await ask(place, { method, path, body, signal, auth: ADMINISTRATOR });
  if (status >= 400 && !IS_THERE.includes(status))
    throw new Error(`HTTP ${status}: ${JSON.stringify(answer)}`);
}

/** Returns whether a node serves, and has the databases for documents and for links, which it makes if they are missing. */
export async function serves(place: ServerContext): Promise<boolean> {
  try {
    // The node alone has them, each in one piece.
    for (const database of [DATABASE, LINKS]) await order(place, 'PUT', `${database}?n=1&q=1`);
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns whether a node has all that the others have. It gets a link from each of them by which it copies from then on. A link that broke is
 * made again by CouchDB, but that may take its time, so the node is also told to copy at once.
 */
export async function hasJoined({ id, nodes, ...place }: ServerContext): Promise<boolean> {
  const urls = new Map(nodes.map((node) => [node.id, `http://${node.address}${DATABASE}`]));
  const target = urls.get(id);
  urls.delete(id);
  await Promise.all(
    [...urls].map(async ([other, source]) => {
      await order(place, 'PUT', `${LINKS}/${other}`, { source, target, continuous: true });
      await order(place, 'POST', '/_replicate', { source, target });
    }),
  );
  return true;
}
