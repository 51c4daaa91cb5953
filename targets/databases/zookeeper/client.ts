import { createConnection } from 'node:net';
import { type OpenClient, Refused, type Value } from 'splitbrain';
import { type Address, CONNECT_TIMEOUT_MS, Connection } from '../connection.js';
import { type Entry, inspection, parseValue } from '../database.js';
import { FALSE, int, type JuteReader, lengthPrefixed, type Reply, Session } from './session.js';

const OpCode = { create: 1, getData: 4, setData: 5, getChildren: 8, sync: 9 } as const;
/** Error codes that mean that the request had no effect. All others are indeterminate. */
const DefiniteError = { badArguments: -8, noNode: -101, noAuth: -102, badVersion: -103, nodeExists: -110 };

const ROOT = lengthPrefixed('/');
const ANY_VERSION = int(-1);
const NO_WATCH = FALSE;
const OPEN_ACL_UNSAFE = Buffer.concat([int(1), int(31), lengthPrefixed('world'), lengthPrefixed('anyone')]);
const PERSISTENT = int(0);

/** Creates a connection to one server. Each new session starts from the last zxid that the previous one saw. */
export function connect({ host, port }: Address): Connection<Session> {
  let previous: Session | undefined;
  return new Connection<Session>({
    async open(onLost) {
      const socket = createConnection({ host, port });
      // Any of these events may come first, and the next request must not use a dead session.
      for (const event of ['end', 'error', 'close']) socket.on(event, onLost);
      const timeout = setTimeout(() => socket.destroy(), CONNECT_TIMEOUT_MS);
      previous = await Session.create(socket, previous?.lastZxidSeen ?? 0n).finally(() =>
        clearTimeout(timeout),
      );
      return previous;
    },
    close: (session) => session.close(),
  });
}

function bodyOf({ err, body }: Reply): JuteReader {
  if (err === 0) return body;
  const message = `ZooKeeper returned error ${err}`;
  throw Object.values(DefiniteError).includes(err) ? new Refused(message) : new Error(message);
}

/** Waits until the session's server has caught up with the leader. */
export async function sync(session: Session): Promise<void> {
  bodyOf(await session.request(OpCode.sync, ROOT));
}

/** Opens a ZooKeeper client, which talks only to its own node. Each key is a child of the root znode. */
export const openClient: OpenClient = (node) => {
  const { reads } = node.options;
  const connection = connect(node);
  const request = async (opCode: number, ...fields: readonly Buffer[]): Promise<Reply> =>
    (await connection.open()).request(opCode, ...fields);

  async function getData(key: string): Promise<Value> {
    const reply = await request(OpCode.getData, lengthPrefixed(`/${key}`), NO_WATCH);
    return reply.err === DefiniteError.noNode ? null : parseValue(bodyOf(reply).string());
  }

  return {
    async read(key) {
      if (reads === 'sync') await sync(await connection.open());
      // Unlike sync, a write needs a quorum.
      if (reads === 'write') bodyOf(await request(OpCode.setData, ROOT, lengthPrefixed(''), ANY_VERSION));
      return getData(key);
    },
    async write(key, value) {
      const [path, data] = [lengthPrefixed(`/${key}`), lengthPrefixed(JSON.stringify(value))];
      let reply = await request(OpCode.setData, path, data, ANY_VERSION);
      if (reply.err === DefiniteError.noNode)
        reply = await request(OpCode.create, path, data, OPEN_ACL_UNSAFE, PERSISTENT);
      // Another client created it first.
      if (reply.err === DefiniteError.nodeExists)
        reply = await request(OpCode.setData, path, data, ANY_VERSION);
      bodyOf(reply);
    },
    async inspect() {
      const body = bodyOf(await request(OpCode.getChildren, ROOT, NO_WATCH));
      const children = Array.from({ length: body.int() }, () => body.string());
      const entries: Entry[] = [];
      for (const key of children) if (key !== 'zookeeper') entries.push([key, await getData(key)]);
      return inspection(entries);
    },
    close: () => connection.close(),
  };
};
