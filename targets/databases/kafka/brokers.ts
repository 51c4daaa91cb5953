import { type NodeAddress, Refused } from 'splitbrain';
import { Connection } from '../connection.js';
import { Broker } from './protocol/broker.js';
import { metadata } from './protocol/requests.js';

type Address = Pick<NodeAddress, 'host' | 'port'>;

/** Makes a connection to a node. */
export const connect = ({ host, port }: Address): Connection<Broker> =>
  new Connection({ open: (lost) => Broker.open(host, port, lost), close: (broker) => broker.close() });

/** A client's connections to all nodes. It asks its own node who leads a topic. */
export class Brokers {
  readonly #own: Connection<Broker>;
  readonly #all: readonly Connection<Broker>[];
  /** Numbers of the leaders, by topic. */
  readonly #leaders = new Map<string, number>();

  constructor(own: Address, all: readonly Address[]) {
    this.#own = connect(own);
    this.#all = all.map(connect);
  }

  /** Returns the connection to the client's own node. */
  own(): Promise<Broker> {
    return this.#own.open();
  }

  /** Returns the connection to the node with this number, from 1 on. */
  numbered(number: number): Promise<Broker> {
    return this.#all[number - 1]?.open() ?? Promise.reject(new Error(`There is no node ${number}`));
  }

  /**
   * Calls a topic's leader. After an error the next call asks again who that is.
   * @throws Refused if none was reached
   */
  async atLeader<Answer>(topic: string, ask: (leader: Broker) => Promise<Answer>): Promise<Answer> {
    let leader: Broker | undefined;
    try {
      const number = this.#leaders.get(topic) ?? (await metadata(await this.own(), topic)).leader;
      if (number === undefined) throw new Error(`${topic} has no leader`);
      this.#leaders.set(topic, number);
      leader = await this.numbered(number);
      return await ask(leader);
    } catch (error) {
      this.#leaders.delete(topic);
      throw leader ? error : new Refused('No leader', { cause: error });
    }
  }

  /** Closes all connections for good. */
  async close(): Promise<void> {
    for (const connection of [this.#own, ...this.#all]) await connection.end();
  }
}
