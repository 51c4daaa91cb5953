import { type NodeAddress, Refused } from 'splitbrain';
import type { Connection } from '../connection.js';

/** A client's connection to a node. */
export interface Connected<Driver> {
  readonly at: NodeAddress;
  readonly connection: Connection<Driver>;
}

/** How a client recognises the node that takes writes. */
export interface LeaderSearch<Driver> {
  /** Nodes in the order in which they are tried at first. */
  readonly nodes: readonly NodeAddress[];
  readonly connect: (at: NodeAddress) => Connection<Driver>;
  /** Returns true if a node takes writes. */
  readonly leads: (driver: Driver) => Promise<boolean>;
  /** True if the last leader is tried before all others. */
  readonly staysWithLeader: boolean;
}

/** The connections of a client, which finds the leader by trying them one after the other. */
export class Nodes<Driver> {
  readonly #search: LeaderSearch<Driver>;
  /** Nodes in the order in which they are tried. */
  #order: readonly Connected<Driver>[];

  constructor(search: LeaderSearch<Driver>) {
    this.#search = search;
    this.#order = search.nodes.map((at) => ({ at, connection: search.connect(at) }));
  }

  /**
   * Returns the node that takes writes.
   * @throws Refused if none does
   */
  async leader(): Promise<Connected<Driver>> {
    const { leads, staysWithLeader } = this.#search;
    const errors: unknown[] = [];
    for (const node of this.#order) {
      try {
        if (!(await leads(await node.connection.open()))) throw new Error(`${node.at.id} takes no writes`);
        if (staysWithLeader) this.#order = [node, ...this.#order.filter((other) => other !== node)];
        return node;
      } catch (error) {
        errors.push(error);
      }
    }
    throw new Refused('No node takes writes', { cause: errors[0] });
  }

  async close(): Promise<void> {
    await Promise.all(this.#order.map(({ connection }) => connection.close()));
  }
}
