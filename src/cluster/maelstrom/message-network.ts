import type { Link } from '../../api/cluster.js';
import type { NetworkPlan } from '../../api/plan.js';
import { type DrawsOf, stream } from '../../base/random.js';
import type { RealTime } from '../real-time.js';
import type { Troubles } from '../simulation/link-trouble.js';
import type { Loss } from '../simulation/message-trace.js';
import { Network } from '../simulation/network.js';
import { isClient, type NodeMessage } from './node-message.js';

/** A message and its fate. Times are nanoseconds of the cluster's clock. */
export interface Carried {
  readonly message: NodeMessage;
  readonly sentAt: number;
  /** Time at which the message arrived; absent if it was lost when it was sent. */
  readonly arrivedAt?: number;
  readonly lost?: Loss;
}

/** Options of a network for messages. */
export interface MessageNetworkOptions {
  readonly seed: string;
  readonly plan: NetworkPlan;
  readonly nodes: readonly string[];
  readonly time: RealTime;
  /** Delivers a message. Returns false if its receiver does not run. */
  readonly deliver: (message: NodeMessage) => boolean;
  readonly onCarried: (carried: Carried) => void;
}

interface OnItsWay {
  readonly message: NodeMessage;
  readonly sentAt: number;
}

/**
 * Delivers messages in real time over a simulation's network. Latencies, losses and duplicates are drawn from the seed,
 * and faults act on the links. The links to services have no faults.
 */
export class MessageNetwork {
  readonly #options: MessageNetworkOptions;
  readonly #nodes: ReadonlySet<string>;
  readonly #links: Network<OnItsWay>;
  /** Links to and from services, which have no faults. */
  readonly #serviceLinks: Network<OnItsWay>;

  constructor(options: MessageNetworkOptions) {
    const { seed, plan, nodes } = options;
    this.#options = options;
    this.#nodes = new Set(nodes);
    const drawsOf: DrawsOf = (label) => stream(seed, label);
    this.#links = new Network(drawsOf, plan, nodes);
    this.#serviceLinks = new Network(drawsOf, plan, nodes);
  }

  send(message: NodeMessage): void {
    const { time, onCarried } = this.#options;
    const { from, to } = message;
    const sentAt = time.now();
    const link = this.#linkOf(message);
    // A client has a connection, and a node's messages to itself always arrive.
    const isBetweenNodes = this.#nodes.has(from) && this.#nodes.has(to) && from !== to;
    if (isBetweenNodes && link.loses()) {
      onCarried({ message, sentAt, lost: 'dropped' });
      return;
    }
    this.#carry({ message, sentAt });
    if (isBetweenNodes && link.doubles()) this.#carry({ message, sentAt });
  }

  /** Changes the faults of links. */
  change(links: readonly Link[], change: Partial<Troubles>): void {
    for (const [from, to] of links) {
      const { clogged } = this.#links.link(from, to).trouble;
      for (const held of this.#links.change(from, to, change)) {
        if (clogged === 'spread') this.#carry(held);
        else this.#arrive(held);
      }
    }
  }

  #linkOf({ from, to }: NodeMessage) {
    const isKnown = (name: string): boolean => this.#nodes.has(name) || isClient(name);
    return (isKnown(from) && isKnown(to) ? this.#links : this.#serviceLinks).link(from, to);
  }

  #carry(one: OnItsWay): void {
    const { time } = this.#options;
    const now = time.now();
    time.after((this.#linkOf(one.message).arrival(now) - now) / 1e6, () => this.#arrive(one));
  }

  #arrive(one: OnItsWay): void {
    const { time, deliver, onCarried } = this.#options;
    const { message } = one;
    const { trouble } = this.#linkOf(message);
    const arrivedAt = time.now();
    if (trouble.cut && message.from !== message.to) onCarried({ ...one, arrivedAt, lost: 'cut' });
    else if (trouble.clogged) trouble.held.push(one);
    else {
      // The delivery may cause other messages to be sent before it returns.
      const isDelivered = deliver(message);
      onCarried({ ...one, arrivedAt, ...(!isDelivered && { lost: 'down' }) });
    }
  }
}
