import { type OpenClient, Refused, type ServerContext, type Value } from 'splitbrain';
import { ask, type Place, type Question } from '../http.js';

/** Maximum milliseconds until all pages of a browser have heard from the server. */
const HEARD_WITHIN_MS = 5_000;

async function request<Answer>(place: Place, question: Question): Promise<Answer> {
  const { status, answer } = await ask(place, question);
  if (status !== 200) throw new Error(String(answer));
  return answer as Answer;
}

/** Returns whether all pages of a node's browser are connected. */
export const isConnected = (place: ServerContext): Promise<boolean> =>
  request(place, { method: 'POST', path: '/', body: {}, signal: AbortSignal.timeout(HEARD_WITHIN_MS) });

/** Opens the client of a process: a user of the node's browser. */
export const openClient: OpenClient = ({ host, port }) => {
  const place = { host, port };
  const pathOf = (key: string): string => `/${encodeURIComponent(key)}`;
  const edit = async (key: string, value: Value, signal: AbortSignal): Promise<string> => {
    const question: Question = { method: 'POST', path: pathOf(key), body: value as object, signal };
    const answer = await request<{ readonly done: string } | { readonly refused: string }>(place, question);
    if ('refused' in answer) throw new Refused(answer.refused);
    return answer.done;
  };
  return {
    read: (key, _, { signal }) => request(place, { method: 'GET', path: pathOf(key), signal }),
    type: (key, value, { signal }) => edit(key, value, signal),
    erase: (key, value, { signal }) => edit(key, value, signal),
    inspect: (_, __, { signal }) => request(place, { method: 'GET', path: '/', signal }),
  };
};
