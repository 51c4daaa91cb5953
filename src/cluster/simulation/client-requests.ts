import type { RequestResult } from '../../api/cluster.js';
import type { Body } from '../../api/message.js';
import { SequenceMap } from '../../base/sequence-map.js';
import type { MessageTrace } from './message-trace.js';
import type { Network } from './network.js';
import { EventGroup, type EventNode, type SimulatedEvent } from './simulated-event.js';
import type { RequestGroups, SimulatedNode } from './simulated-node.js';
import type { Timeline } from './timeline.js';

const NS_PER_MS = 1_000_000;

/** Life of a node that was down when a request was sent to it. */
const REFUSED = -1;

interface PendingRequest {
  readonly client: string;
  readonly node: string;
  readonly timeout: SimulatedEvent;
  readonly done: (result: RequestResult) => void;
}

/**
 * Returns a request with its id. The body itself gets it, unless it was sent before or cannot change: copying objects of
 * many shapes takes a tenth of a simulation.
 */
export function numbered(body: Body, id: number): Body {
  if (body.msg_id !== undefined || !Object.isExtensible(body)) return { ...body, msg_id: id };
  (body as { msg_id?: number }).msg_id = id;
  return body;
}

/** The pending requests of a simulation's clients, from sending to result. */
export class ClientRequests {
  readonly #timeline: Timeline;
  readonly #network: Network<SimulatedEvent>;
  readonly #messages: MessageTrace | undefined;
  readonly #pending = new SequenceMap<PendingRequest>();

  constructor(timeline: Timeline, network: Network<SimulatedEvent>, messages?: MessageTrace) {
    this.#messages = messages;
    this.#timeline = timeline;
    this.#network = network;
  }

  /** Id of the next request. */
  get nextId(): number {
    return this.#pending.next;
  }

  /**
   * Sends a request. `done` is called exactly once, at the latest after `timeoutMs`.
   * @param body the message, with the next id
   */
  send(
    client: string,
    node: SimulatedNode,
    body: Body,
    timeoutMs: number,
    done: (result: RequestResult) => void,
  ): void {
    const { request, timeout } = node.requestsFrom.get(client) ?? this.#groupsOf(client, node);
    const timeoutNs = Math.round(timeoutMs * NS_PER_MS);
    this.#pending.add({
      client,
      node: node.id,
      timeout: this.#timeline.schedule(timeoutNs, timeout, this.#timeOut, body),
      done,
    });
    const life = node.alive ? node.incarnation : REFUSED;
    this.#timeline.schedule(this.#delay(request), request, this.#arrive, body, life);
  }

  #groupsOf(client: string, node: SimulatedNode): RequestGroups {
    const link = this.#network.link(client, node.id);
    const groups = {
      request: new EventGroup('request', { node, from: client, link }),
      timeout: new EventGroup('timeout', { place: client, from: node.id }),
    };
    node.requestsFrom.set(client, groups);
    return groups;
  }

  /** Sends a node's answer to a client. */
  reply(replies: EventGroup, body: Body): void {
    this.#timeline.schedule(this.#delay(replies), replies, this.#hear, body);
  }

  /** Resets the connections of all clients to a node whose process has ended. */
  breakAll(node: string): void {
    for (const [id, request] of this.#pending.entries()) {
      if (request.node === node) this.#break(id, 'reset');
    }
  }

  // Requests share these functions, so that none is made for each.

  readonly #timeOut = ({ body }: SimulatedEvent): void =>
    this.#settle(body?.msg_id as number, { kind: 'timeout' });

  readonly #arrive = (event: SimulatedEvent): void => {
    const { life, body, group } = event;
    const node = group.node as EventNode;
    if (node.incarnation === life) {
      node.receive(group.from, body as Body);
      return;
    }
    this.#messages?.lost(event, 'down');
    this.#break(body?.msg_id as number, life === REFUSED ? 'refused' : 'reset');
  };

  readonly #hear = ({ body }: SimulatedEvent): void => {
    if (body?.in_reply_to !== undefined) this.#settle(body.in_reply_to, { kind: 'reply', body });
  };

  /** Tells a client that its connection was refused or reset, after the link's latency. */
  #break(id: number, kind: 'refused' | 'reset'): void {
    const request = this.#pending.get(id);
    if (!request) return;
    const { client, node } = request;
    const link = this.#network.link(node, client);
    const broken = new EventGroup(kind, { place: client, from: node, link });
    this.#timeline.schedule(this.#delay(broken), broken, () => this.#settle(id, { kind }));
  }

  #settle(id: number, result: RequestResult): void {
    const request = this.#pending.get(id);
    if (!request) return;
    this.#pending.delete(id);
    request.timeout.cancel();
    request.done(result);
  }

  #delay({ link }: EventGroup): number {
    const { now } = this.#timeline;
    return link ? link.connectionArrival(now) - now : 0;
  }
}
