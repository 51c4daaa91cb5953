import type { OpenClient, ServerContext, Value } from 'splitbrain';
import { ask, type Place, type Question } from '../http.js';

/** Maximum milliseconds until a clone says what it has. */
const ANSWER_WITHIN_MS = 5_000;

/** Hash of all files in a clone's last commit, and all logs that its users see. */
interface Contents {
  readonly tree: string;
  readonly logs: Readonly<Record<string, readonly Value[]>>;
}

async function request<Answer>(place: Place, question: Question): Promise<Answer> {
  const { status, answer } = await ask(place, question);
  if (status !== 200) throw new Error(String(answer));
  return answer as Answer;
}

const contentsOf = (place: Place, signal: AbortSignal): Promise<Contents> =>
  request(place, { method: 'GET', path: '/', signal });

/** Returns whether all clones have committed the same files. */
export async function agree({ nodes }: ServerContext): Promise<boolean> {
  const signal = AbortSignal.timeout(ANSWER_WITHIN_MS);
  const contents = await Promise.all(nodes.map((node) => contentsOf(node, signal)));
  return new Set(contents.map(({ tree }) => tree)).size === 1;
}

/** Opens the client of a process: a user of one clone. */
export const openClient: OpenClient = ({ host, port }) => {
  const place = { host, port };
  const pathOf = (key: string): string => `/${encodeURIComponent(key)}`;
  return {
    read: (key, _, { signal }) => request(place, { method: 'GET', path: pathOf(key), signal }),
    async append(key, value, { signal }) {
      await request(place, { method: 'POST', path: pathOf(key), body: value as never, signal });
    },
    async inspect(_, __, { signal }) {
      const { logs } = await contentsOf(place, signal);
      return Object.fromEntries(Object.entries(logs).map(([key, value]) => [key, { value }]));
    },
  };
};
