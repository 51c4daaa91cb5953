import { connect as dial } from 'node:net';
import type { NodeAddress, Value } from 'splitbrain';
import { Connection, OPEN_WITHIN_MS } from '../connection.js';
import { Code, expectOk } from './outcome.js';
import { int, sized } from './records.js';
import { type Answer, Session } from './session.js';

/** Numbers of requests in ZooKeeper's protocol. */
const Request = { create: 1, getData: 4, setData: 5, getChildren: 8, sync: 9 } as const;

const ANY_VERSION = int(-1);
const NO_WATCH = Buffer.from([0]);
/** Lets everybody do everything with a znode, which stays when its creator has gone. */
const OPEN_TO_ALL = Buffer.concat([int(1), int(31), sized('world'), sized('anyone'), int(0)]);

/** The znodes of a node, as one client sees them. Each object is a znode below the root. */
export class Znodes {
  readonly #connection: Connection<Session>;

  constructor({ host, port }: Pick<NodeAddress, 'host' | 'port'>) {
    let last: Session | undefined;
    this.#connection = new Connection<Session>({
      async open(lost) {
        const socket = dial({ host, port });
        // Any of them may come first, and the next request must not go to a session that is over.
        for (const event of ['end', 'error', 'close']) socket.on(event, lost);
        const patience = setTimeout(() => socket.destroy(), OPEN_WITHIN_MS);
        try {
          return (last = await Session.begin(socket, last?.seen ?? 0n));
        } finally {
          clearTimeout(patience);
        }
      },
      close: (session) => session.close(),
    });
  }

  /** Returns the value of an object, or null if there is none. */
  async read(key: string): Promise<Value> {
    const { code, fields } = await this.#request(Request.getData, sized(`/${key}`), NO_WATCH);
    if (code === Code.noNode) return null;
    expectOk(code);
    return JSON.parse(fields.text()) as Value;
  }

  /** Gives an object a value. */
  async write(key: string, value: Value): Promise<void> {
    const path = sized(`/${key}`);
    const data = sized(JSON.stringify(value));
    let { code } = await this.#request(Request.setData, path, data, ANY_VERSION);
    if (code === Code.noNode) ({ code } = await this.#request(Request.create, path, data, OPEN_TO_ALL));
    // Another client was faster to create it.
    if (code === Code.nodeExists) ({ code } = await this.#request(Request.setData, path, data, ANY_VERSION));
    expectOk(code);
  }

  /** Returns the keys of all objects. */
  async keys(): Promise<readonly string[]> {
    const { code, fields } = await this.#request(Request.getChildren, sized('/'), NO_WATCH);
    expectOk(code);
    const names = Array.from({ length: fields.int() }, () => fields.text());
    return names.filter((name) => name !== 'zookeeper');
  }

  /** Lets the node catch up with the leader. */
  async sync(): Promise<void> {
    expectOk((await this.#request(Request.sync, sized('/'))).code);
  }

  /** Writes to the root, which has no value, so that a majority confirms that the node has all that was written before. */
  async touch(): Promise<void> {
    expectOk((await this.#request(Request.setData, sized('/'), sized(''), ANY_VERSION)).code);
  }

  close(): Promise<void> {
    return this.#connection.close();
  }

  async #request(type: number, ...fields: readonly Buffer[]): Promise<Answer> {
    return (await this.#connection.open()).request(type, ...fields);
  }
}
