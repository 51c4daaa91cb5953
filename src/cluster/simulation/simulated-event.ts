import type { Body } from '../../api/message.js';
import type { Scheduled } from './event-queue.js';
import type { NetworkLink } from './network-link.js';
import { wordOf } from './rolling-hash.js';

/** Kind of an event, for the hash and the trace. */
export type EventKind =
  | 'message'
  | 'request'
  | 'reply'
  | 'refused'
  | 'reset'
  | 'timeout'
  | 'timer'
  | 'sync'
  | 'work'
  | 'controller';

/** A node as its events see it. */
export interface EventNode {
  readonly id: string;
  readonly alive: boolean;
  readonly paused: boolean;
  /** Number that changes with each start and crash. */
  readonly incarnation: number;
  readonly hearsDamaged: boolean;
  /** Actions postponed while the node is paused, in order. */
  readonly backlog: (() => void)[];
  receive(from: string, body: Body): void;
}

/** The ends between which events happen. */
export interface EventEnds {
  /** Name of the node or client where the events happen; empty for the controller. */
  readonly place?: string;
  /** The node where the events happen; absent for clients and the controller. */
  readonly node?: EventNode | undefined;
  /** Sender of the messages; empty if the events are no messages. */
  readonly from?: string;
  /** The link over which the events travel; absent if they travel over none. */
  readonly link?: NetworkLink<SimulatedEvent> | undefined;
}

/**
 * Everything that events of one kind between the same ends have in common. They share one such object, so that nothing has to
 * be looked up for each of them.
 */
export class EventGroup {
  readonly kind: EventKind;
  readonly place: string;
  readonly node: EventNode | undefined;
  readonly from: string;
  readonly link: NetworkLink<SimulatedEvent> | undefined;
  /** The group in the hash of a run. */
  readonly word: number;

  constructor(kind: EventKind, { node, place = node?.id ?? '', from = '', link }: EventEnds = {}) {
    this.kind = kind;
    this.place = place;
    this.node = node;
    this.from = from;
    this.link = link;
    this.word = wordOf(`${kind} ${place} ${from}`);
  }
}

/** An event's action. It is given the event, so that all messages can share one function. */
export type Action = (event: SimulatedEvent) => void;

/** An event of a simulation, which has a virtual time. */
export class SimulatedEvent implements Scheduled<SimulatedEvent> {
  readonly at: number;
  readonly sequence: number;
  readonly group: EventGroup;
  action: Action | undefined;
  /** Body of the message; undefined if the event is no message. */
  readonly body: Body | undefined;
  /** Incarnation of the node for which the event is meant; 0 if that makes no difference. */
  readonly life: number;
  next: SimulatedEvent | undefined = undefined;

  constructor(
    at: number,
    sequence: number,
    group: EventGroup,
    action: Action,
    body: Body | undefined,
    life: number,
  ) {
    this.at = at;
    this.sequence = sequence;
    this.group = group;
    this.action = action;
    this.body = body;
    this.life = life;
  }

  /** Type of the message; empty if the event is no message. */
  get type(): string {
    return this.body?.type ?? '';
  }

  cancel(): void {
    this.action = undefined;
  }
}
