import { latenciesOf } from '../check/collection/latencies.js';
import type { Carried } from '../cluster/maelstrom/message-network.js';
import { isClient } from '../cluster/maelstrom/node-message.js';
import { type HistoryEvent, NEMESIS, type Value } from '../history/event.js';

/** Numbers of messages: all, those between nodes or nodes and services, and those between clients and nodes. */
export type MessageCounts = {
  readonly all: number;
  readonly servers: number;
  readonly clients: number;
};

/** Figures of a run in which the harness carried the messages. */
export type Figures = {
  /** Share of the operations that succeeded, in [0, 1]. */
  readonly availability: number;
  /** Latencies of successful operations, in milliseconds: `p50`, `p95`, `p99` and `max`. */
  readonly latencyMs: Value;
  readonly messages: MessageCounts;
  /** The same figures for each kind of operation. */
  readonly messagesPerOperation: MessageCounts;
};

/** Counts the messages and operations of a run. */
export class FigureCount {
  readonly #invokedAt = new Map<HistoryEvent['process'], number>();
  readonly #latencies: number[] = [];
  #operations = 0;
  #servers = 0;
  #clients = 0;

  happened({ process, type, time }: HistoryEvent): void {
    if (process === NEMESIS) return;
    if (type === 'invoke') {
      this.#operations++;
      this.#invokedAt.set(process, time);
    } else if (type === 'ok') this.#latencies.push(time - (this.#invokedAt.get(process) ?? time));
  }

  carried({ message: { from, to } }: Carried): void {
    if (isClient(from) || isClient(to)) this.#clients++;
    else this.#servers++;
  }

  /** Returns the figures; undefined if no message was carried. */
  get figures(): Figures | undefined {
    const messages = { all: this.#servers + this.#clients, servers: this.#servers, clients: this.#clients };
    const operations = this.#operations;
    if (messages.all === 0 || operations === 0) return undefined;
    const each = (count: number): number => Number((count / operations).toFixed(2));
    return {
      availability: Number((this.#latencies.length / operations).toFixed(5)),
      latencyMs: latenciesOf(this.#latencies),
      messages,
      messagesPerOperation: {
        all: each(messages.all),
        servers: each(messages.servers),
        clients: each(messages.clients),
      },
    };
  }
}
