import type { Body } from '../../api/message.js';
import type { ClientRequests } from './client-requests.js';
import { damaged } from './damage.js';
import type { MessageTrace } from './message-trace.js';
import type { NetworkLink } from './network-link.js';
import type { Network } from './network.js';
import { EventGroup, type SimulatedEvent } from './simulated-event.js';
import type { SimulatedNode } from './simulated-node.js';
import type { Timeline } from './timeline.js';

/** The parts of a simulation by which messages travel. */
export interface MessageWays {
  readonly timeline: Timeline;
  readonly network: Network<SimulatedEvent>;
  readonly requests: ClientRequests;
  readonly nodes: ReadonlyMap<string, SimulatedNode>;
  readonly messages: MessageTrace | undefined;
}

/** The messages that nodes send: to each other, to themselves, and as answers to clients. */
export class NodeMessages {
  readonly #ways: MessageWays;

  constructor(ways: MessageWays) {
    this.#ways = ways;
  }

  /** Sends a message, which may be lost, damaged or doubled on its way to another node. */
  send(from: SimulatedNode, to: string, body: Body): void {
    const { timeline, requests, messages } = this.#ways;
    const group = from.messagesTo.get(to) ?? this.#between(from, to);
    const { node, link } = group;
    if (!node) requests.reply(group, body);
    else if (!link) timeline.schedule(0, group, this.#deliver, body);
    else if (link.loses()) messages?.lostAtOnce(from.id, to, body, timeline.now, 'dropped');
    else {
      this.#transmit(group, link, body);
      if (link.doubles()) this.#transmit(group, link, body);
    }
  }

  /** Returns the group of all messages from a node to another one, to itself or to a client. */
  #between(sender: SimulatedNode, to: string): EventGroup {
    const { nodes, network } = this.#ways;
    const node = nodes.get(to);
    const link = node === sender ? undefined : network.link(sender.id, to);
    const group = new EventGroup(node ? 'message' : 'reply', { place: to, node, from: sender.id, link });
    sender.messagesTo.set(to, group);
    return group;
  }

  #transmit(group: EventGroup, link: NetworkLink<SimulatedEvent>, body: Body): void {
    const { timeline, messages } = this.#ways;
    const { now } = timeline;
    const { trouble } = link;
    const delay = link.arrival(now) - now;
    const heard = trouble.corrupts() ? heardOf(group, body, trouble.random.unit) : body;
    if (heard) timeline.schedule(delay, group, this.#deliver, heard);
    else messages?.lostAtOnce(group.from, group.place, body, now, 'damaged');
  }

  /** Delivers a message between nodes. Most events are such messages, so they share one function. */
  readonly #deliver = (event: SimulatedEvent): void => {
    const { node, from } = event.group;
    if (node?.alive) node.receive(from, event.body as Body);
    else this.#ways.messages?.lost(event, 'down');
  };
}

/** Returns the damaged message that a node receives; undefined if the node would notice the damage by a checksum. */
const heardOf = ({ node }: EventGroup, body: Body, unit: () => number): Body | undefined =>
  node?.hearsDamaged ? damaged(body, unit) : undefined;
