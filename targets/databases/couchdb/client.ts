import { type OpenClient, Refused, type Value } from 'splitbrain';
import { inspection } from '../database.js';
import { type HttpRequest, type HttpResponse, pathOf, sendHttp } from '../http.js';

/** Path of the database that stores all documents. */
export const DATABASE = '/objects';

/** A leaf revision of a document. */
interface Revision {
  readonly _rev: string;
  readonly _deleted?: true;
  readonly value: Value;
}

const describe = ({ status, body }: HttpResponse): string => `HTTP ${status}: ${JSON.stringify(body)}`;

/** Returns the body of a response, or throws if its status is an error. */
export function bodyOf(response: HttpResponse): unknown {
  if (response.status >= 400) throw new Error(describe(response));
  return response.body;
}

const idsOf = (revisions: readonly Revision[]): readonly string[] => revisions.map(({ _rev }) => _rev);

/** Opens a CouchDB client, which talks only to its own node. */
export const openClient: OpenClient = (context) => {
  /** The revisions of each document that this client saw last. */
  const seen = new Map<string, readonly string[]>();
  const send = (method: HttpRequest['method'], path: string, signal: AbortSignal, body?: object) =>
    sendHttp(context, { method, path: DATABASE + path, body, signal });

  /** Returns the winning revision, or an empty list if the document does not exist. */
  async function winner(key: string, signal: AbortSignal): Promise<readonly Revision[]> {
    const response = await send('GET', pathOf(key), signal);
    return response.status === 404 ? [] : [bodyOf(response) as Revision];
  }

  /** Returns the winning revision and all that conflict with it. */
  async function leaves(key: string, signal: AbortSignal): Promise<readonly Revision[]> {
    const response = await send('GET', `${pathOf(key)}?open_revs=all`, signal);
    if (response.status === 404) return [];
    return (bodyOf(response) as { ok: Revision }[]).map(({ ok }) => ok).filter(({ _deleted }) => !_deleted);
  }

  /** Saves a child of the first revision, deletes the other revisions, and returns the new revision ID. */
  async function replace(
    key: string,
    [parent, ...conflicts]: readonly string[],
    value: Value,
    signal: AbortSignal,
  ): Promise<string> {
    const response = await send('PUT', pathOf(key), signal, { _rev: parent, value });
    // A 4xx status, such as 409 for an outdated parent, means that nothing was stored.
    if (response.status >= 400 && response.status < 500) throw new Refused(describe(response));
    const { rev } = bodyOf(response) as { readonly rev: string };
    // The write has succeeded. A revision that cannot be deleted remains as a conflict.
    for (const conflict of conflicts)
      await send('DELETE', `${pathOf(key)}?rev=${conflict}`, signal).catch(() => {});
    return rev;
  }

  return {
    async open(key, _, { signal }) {
      const revisions = await (context.options['conflicts'] === 'merged' ? leaves : winner)(key, signal);
      seen.set(key, idsOf(revisions));
      return revisions.map(({ value }) => value);
    },
    async save(key, value, { signal }) {
      seen.set(key, [await replace(key, seen.get(key) ?? [], value, signal)]);
    },
    read: async (key, _, { signal }) => (await winner(key, signal))[0]?.value ?? null,
    async write(key, value, { signal }) {
      await replace(key, idsOf(await winner(key, signal)), value, signal);
    },
    async inspect(_, __, { signal }) {
      const response = await send('GET', '/_all_docs?include_docs=true', signal);
      const { rows } = bodyOf(response) as { rows: { id: string; doc: Revision }[] };
      return inspection(rows.map(({ id, doc }) => [id, doc.value]));
    },
  };
};
