import { type Body, type Host, RecordLog } from 'splitbrain/replica';

/** An operator's order: the leaders among which writes travel. Orders with a lower number are out of date. */
interface Order {
  readonly nodes: readonly string[];
  readonly number: number;
}

/**
 * Remembers which leaders an operator wants to exchange writes, so that they can be led around one that has failed. An
 * order is done when all of these leaders know it.
 */
export class Members {
  readonly #host: Host;
  readonly #connect: (members: readonly string[]) => void;
  readonly #log: RecordLog<Order>;
  #order: Order;
  /** Leaders that know the order. */
  #informed = new Set<string>();

  /** @param connect called with the leaders when they change */
  constructor(host: Host, connect: (members: readonly string[]) => void) {
    this.#host = host;
    this.#connect = connect;
    this.#log = new RecordLog(host, 'members');
    this.#order = this.#log.recover().at(-1) ?? { nodes: host.nodes, number: 0 };
    if (this.#order.number > 0) connect(this.#order.nodes);
  }

  /** Handles a message about members; returns false if it is about something else. */
  receive(from: string, body: Body, reply: (answer: Body) => void): boolean {
    const order = body as unknown as Order;
    switch (body.type) {
      case 'members':
        this.#adopt(order, () => {
          const asked = this.#order.nodes.filter(
            (node) => node !== this.#host.id && !this.#informed.has(node),
          );
          if (asked.length === 0) reply({ type: 'members_ok' });
          for (const node of asked) this.#host.send(node, { type: 'members-are', ...this.#order });
        });
        return true;
      case 'members-are':
        this.#adopt(order, () => this.#host.send(from, { type: 'knows-members', number: order.number }));
        return true;
      case 'knows-members':
        if (order.number === this.#order.number) this.#informed.add(from);
        return true;
      default:
        return false;
    }
  }

  #adopt({ nodes, number }: Order, done: () => void): void {
    if (number > this.#order.number) {
      this.#order = { nodes, number };
      this.#informed = new Set();
      this.#log.append(this.#order);
      this.#connect(nodes);
    }
    this.#log.sync(done);
  }
}
