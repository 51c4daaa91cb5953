import type { OpenClient, ServerContext, Value } from 'splitbrain';
import type { ZookeeperOptions } from './options.js';
import { Znodes } from './znodes.js';

/** Maximum milliseconds until a node that is asked whether it has joined must have answered. */
const ANSWERS_WITHIN_MS = 1_000;

/** Returns whether a node follows a leader, or leads. Alone it begins no session. */
export async function isJoined(place: ServerContext): Promise<boolean> {
  const znodes = new Znodes(place);
  const patience = setTimeout(() => void znodes.close(), ANSWERS_WITHIN_MS);
  try {
    await znodes.sync();
    return true;
  } finally {
    clearTimeout(patience);
    await znodes.close();
  }
}

/** Opens the client of a process. It calls only its own node. */
export const openClient: OpenClient = ({ host, port, options }) => {
  const { reads } = options as ZookeeperOptions;
  const znodes = new Znodes({ host, port });
  return {
    async read(key) {
      if (reads === 'sync') await znodes.sync();
      if (reads === 'write') await znodes.touch();
      return znodes.read(key);
    },
    write: (key, value) => znodes.write(key, value),
    async inspect() {
      const found: Record<string, Value> = {};
      for (const key of await znodes.keys()) found[key] = { value: await znodes.read(key) };
      return found;
    },
    close: () => znodes.close(),
  };
};
