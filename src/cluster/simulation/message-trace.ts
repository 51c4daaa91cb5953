import type { Body } from '../../api/message.js';
import type { SimulatedEvent } from './simulated-event.js';

/**
 * Reason why a message was not received: a partition, the network's loss, damage on the way, or a receiver that was
 * down.
 */
export type Loss = 'cut' | 'dropped' | 'damaged' | 'down';

/** A message of a simulated cluster. Times are virtual nanoseconds. */
export interface TracedMessage {
  readonly kind: 'request' | 'reply' | 'message';
  /** Names of the sender and the receiver; a client has the name under which it sends. */
  readonly from: string;
  readonly to: string;
  /** Type of the message's body. */
  readonly type: string;
  /** Key in the message's body, or in the message that it answers; absent if neither has one. */
  readonly key?: string;
  readonly sentAt: number;
  /**
   * Virtual time at which the message arrived, received or not. Absent if it never arrived, or arrived after the
   * recorded time.
   */
  readonly arrivedAt?: number;
  /** Reason why the message was not received; absent if it was received or may still be. */
  readonly lost?: Loss;
  /**
   * `Operation.index` of the operation that the message belongs to: as its request, or sent because of it before it was
   * answered.
   */
  readonly operation?: number;
  /** Virtual times at which writes arrived at the receiver because of the message. */
  readonly brought: readonly number[];
}

type Growing = { -readonly [Field in keyof TracedMessage]: TracedMessage[Field] } & { brought: number[] };

/** Conditions that decide which messages are recorded. */
export interface WantedMessages {
  /**
   * End of the recorded time, in virtual nanoseconds. It is fixed, so that the record does not depend on how long a run
   * goes on.
   */
  readonly until: number;
  /** Returns the operation for which a client sends a request now; undefined if its messages are not wanted. */
  operationOf(client: string, now: number): { readonly index: number; readonly until: number } | undefined;
  /** Returns true if messages that bring writes to this node now are wanted. */
  wantsArrival(node: string, now: number): boolean;
}

/** A client's request. Messages sent because of it belong to its operation until it is answered or times out. */
interface Request {
  readonly operation: number;
  until: number;
}

/**
 * Cause of a planned event: the message that it is or results from, and the request that it belongs to. An event that a
 * node sends to itself results from the message that the node received before.
 */
interface Cause {
  readonly message: Growing | undefined;
  readonly request: Request | undefined;
}

/**
 * Records the messages of a run that belong to wanted operations or bring writes to replicas, and what happens to them.
 * If a node sends a message while it handles another, or after a sync or a timer that it began meanwhile, the new
 * message belongs to the same request. Writes that arrive during a timer's action were brought by no message. The
 * memory used does not grow with the length of the run.
 */
export class MessageTrace {
  readonly #wanted: WantedMessages;
  readonly #kept = new Set<Growing>();
  /** Causes by event. The map is weak because cancelled timers never happen. */
  readonly #causes = new WeakMap<SimulatedEvent, Cause>();
  /** Wanted requests without an answer, by message id. */
  readonly #requests = new Map<number, Request>();
  #current: Cause | undefined;

  constructor(wanted: WantedMessages) {
    this.#wanted = wanted;
  }

  /** Recorded messages in the order in which they were sent. */
  get messages(): readonly TracedMessage[] {
    return [...this.#kept].sort((a, b) => a.sentAt - b.sentAt);
  }

  /** Records the cause of an event that was planned just now. */
  planned(event: SimulatedEvent, now: number): void {
    if (now > this.#wanted.until) return;
    const cause = this.#causeOf(event, now);
    if (cause) this.#causes.set(event, cause);
  }

  #causeOf({ group, type, body = { type } }: SimulatedEvent, now: number): Cause | undefined {
    const { kind, place: to, from } = group;
    switch (kind) {
      case 'request':
      case 'reply':
      case 'message':
        // A message that a node sends to itself does not travel.
        return from === to ? this.#current : this.#send(kind, from, to, body, now);
      case 'sync':
        return this.#current;
      case 'timer':
        return this.#current?.request && { message: undefined, request: this.#current.request };
      default:
        return undefined;
    }
  }

  /** Makes an event that happens now the cause of all events planned during it. */
  happened(event: SimulatedEvent): void {
    this.#current = this.#causes.get(event);
    const message = this.#arriving(event);
    if (message && event.at <= this.#wanted.until) message.arrivedAt = event.at;
  }

  /** Returns the message that arrives with an event; undefined if no message arrives. */
  #arriving({ group: { kind, from, place } }: SimulatedEvent): Growing | undefined {
    const isMessage = kind === 'request' || kind === 'reply' || kind === 'message';
    return isMessage && from !== place ? this.#current?.message : undefined;
  }

  /** Records that a message arrived but was not received. */
  lost(event: SimulatedEvent, why: Loss): void {
    const message = this.#arriving(event);
    if (message?.arrivedAt !== undefined) message.lost = why;
  }

  /** Records a message that was dropped when it was sent, or damaged beyond use. */
  lostAtOnce(from: string, to: string, body: Body, now: number, why: Loss): void {
    if (now > this.#wanted.until) return;
    const { message } = this.#send('message', from, to, body, now);
    if (message) message.lost = why;
  }

  /** Records that a message waits at a clogged link. It will arrive as another event. */
  held(event: SimulatedEvent): void {
    const message = this.#arriving(event);
    if (message) delete message.arrivedAt;
  }

  /**
   * Wraps an action that a node postpones because it is paused or slow. The action keeps its cause, and its message
   * counts as received when the action runs.
   * @param now returns the virtual time
   */
  putOff(action: () => void, now: () => number): () => void {
    const cause = this.#current;
    const { message } = cause ?? {};
    const { arrivedAt } = message ?? {};
    if (arrivedAt === now()) delete message?.arrivedAt;
    return () => {
      this.#current = cause;
      if (message && arrivedAt !== undefined && now() <= this.#wanted.until) message.arrivedAt ??= now();
      action();
    };
  }

  /** Passes the cause of a message that a link held back on to the event with which it arrives. */
  moved(event: SimulatedEvent, later: SimulatedEvent): void {
    const cause = this.#causes.get(event);
    if (cause) this.#causes.set(later, cause);
  }

  /** Records that a write arrives at a node now. */
  noteWrite(node: string, now: number): void {
    const message = this.#current?.message;
    if (!message || message.to !== node || !this.#wanted.wantsArrival(node, now)) return;
    if (message.brought.at(-1) !== now) message.brought.push(now);
    this.#kept.add(message);
  }

  #send(kind: Growing['kind'], from: string, to: string, body: Body, now: number): Cause {
    const request = this.#requestBehind(kind, from, body, now);
    const key = this.#keyOf(body);
    const message: Growing = {
      kind,
      from,
      to,
      type: body.type,
      ...(key !== undefined && { key }),
      sentAt: now,
      ...(request && { operation: request.operation }),
      brought: [],
    };
    if (request) this.#kept.add(message);
    return { message, request };
  }

  /** Returns the request that a message is sent for. A reply names it in `in_reply_to`. */
  #requestBehind(kind: Growing['kind'], from: string, body: Body, now: number): Request | undefined {
    const { msg_id = NaN, in_reply_to = NaN } = body;
    if (kind === 'request') {
      const operation = this.#wanted.operationOf(from, now);
      if (!operation) return undefined;
      const request = { operation: operation.index, until: operation.until };
      this.#requests.set(msg_id, request);
      return request;
    }
    if (kind === 'reply') {
      const request = this.#requests.get(in_reply_to);
      if (request) request.until = now;
      return request;
    }
    const request = this.#current?.request;
    return request && request.until >= now ? request : undefined;
  }

  #keyOf({ key, in_reply_to }: Body): string | undefined {
    if (typeof key === 'string') return key;
    return in_reply_to === undefined ? undefined : this.#current?.message?.key;
  }
}
