// Records selected messages of a simulation with their causes, for the diagrams in reports.

import type { Body } from '../../api/message.js';
import type { SimulatedEvent } from './events.js';

/** Why a message was not received: a partition, random loss, corruption, a connection reset, or a receiver that was down. */
export type Loss = 'cut' | 'dropped' | 'damaged' | 'reset' | 'down';

/** A message in a simulation. Times are virtual nanoseconds. */
export interface TracedMessage {
  readonly kind: 'request' | 'reply' | 'message';
  readonly from: string;
  readonly to: string;
  /** The type of the message's body. */
  readonly type: string;
  /** The key in the body, or in the request that the message responds to. */
  readonly key?: string;
  readonly sentAt: number;
  /**
   * When the message arrived, whether or not it was received. Absent if it did not arrive within the recorded period.
   */
  readonly arrivedAt?: number;
  /** Why the message was not received. Absent if it was received or is still in flight. */
  readonly lost?: Loss;
  /** The `Operation.index` of the operation whose request this is, or whose request caused it before completing. */
  readonly operation?: number;
  /** When the receiver applied writes as a result of this message. */
  readonly brought: readonly number[];
}

type MutableMessage = { -readonly [Field in keyof TracedMessage]: TracedMessage[Field] } & {
  brought: number[];
};

/** Selects the messages to record. */
export interface WantedMessages {
  /** The end of the recorded period. It is fixed so that the trace does not depend on how long the run continues. */
  readonly until: number;
  /** Returns the operation for which a client is sending a request, or undefined if its messages are not wanted. */
  operationOf(client: string, now: number): { readonly index: number; readonly until: number } | undefined;
  /** Returns whether to record messages that deliver writes to this node at this time. */
  wantsArrival(node: string, now: number): boolean;
}

/** A client request. The messages that it causes belong to its operation until it completes or times out. */
interface Request {
  readonly operation: number;
  until: number;
}

/**
 * The cause of a scheduled event: the message that it delivers or follows from, and the client request behind that.
 * An event that a node schedules for itself follows from the message that the node was handling.
 */
interface Cause {
  readonly message: MutableMessage | undefined;
  readonly request: Request | undefined;
}

/**
 * Records the messages that belong to selected operations or deliver writes to replicas, along with their outcomes. A
 * message belongs to the request that its sender was handling, even across an fsync or a timer. Writes that a timer
 * applies are not attributed to any message. Memory use does not grow with the length of the run.
 */
export class MessageTrace {
  readonly #wanted: WantedMessages;
  readonly #recorded = new Set<MutableMessage>();
  /** The map is weak because canceled timers never fire. */
  readonly #causes = new WeakMap<SimulatedEvent, Cause>();
  /** Selected requests by message ID. */
  readonly #requests = new Map<number, Request>();
  #current: Cause | undefined;

  constructor(wanted: WantedMessages) {
    this.#wanted = wanted;
  }

  /** The recorded messages in send order. */
  get messages(): readonly TracedMessage[] {
    return [...this.#recorded].sort((a, b) => a.sentAt - b.sentAt);
  }

  /** Records the cause of an event that has just been scheduled. */
  scheduled(event: SimulatedEvent, now: number): void {
    if (now > this.#wanted.until) return;
    const cause = this.#causeOf(event, now);
    if (cause) this.#causes.set(event, cause);
  }

  #causeOf({ group, type, body = { type } }: SimulatedEvent, now: number): Cause | undefined {
    const { kind, to, from } = group;
    switch (kind) {
      case 'request':
      case 'reply':
      case 'message':
        // A message from a node to itself does not cross the network.
        return from === to ? this.#current : this.#send(kind, from, to, body, now);
      case 'sync':
        return this.#current;
      case 'timer':
        return this.#current?.request && { message: undefined, request: this.#current.request };
      default:
        return undefined;
    }
  }

  /** Makes the current event the cause of all events that it schedules. */
  happened(event: SimulatedEvent): void {
    this.#current = this.#causes.get(event);
    const message = this.#arriving(event);
    if (message && event.at <= this.#wanted.until) message.arrivedAt = event.at;
  }

  /** Returns the message that an event delivers, if any. */
  #arriving({ group: { kind, from, to } }: SimulatedEvent): MutableMessage | undefined {
    const isMessage = kind === 'request' || kind === 'reply' || kind === 'message';
    return isMessage && from !== to ? this.#current?.message : undefined;
  }

  /** Records that a message arrived but was not received. */
  lost(event: SimulatedEvent, reason: Loss): void {
    const message = this.#arriving(event);
    if (message?.arrivedAt !== undefined) message.lost = reason;
  }

  /** Records a message that was dropped or irreparably corrupted when it was sent. */
  lostOnSend(from: string, to: string, body: Body, now: number, reason: Loss): void {
    if (now > this.#wanted.until) return;
    const { message } = this.#send('message', from, to, body, now);
    if (message) message.lost = reason;
  }

  /** Records that a clogged link is holding a message. A later event will deliver it. */
  held(event: SimulatedEvent): void {
    const message = this.#arriving(event);
    if (message) delete message.arrivedAt;
  }

  /**
   * Wraps an action that a paused or slow node defers. The action keeps its cause, and its message counts as received
   * when the action runs.
   * @param now returns the virtual time
   */
  defer(action: () => void, now: () => number): () => void {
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

  /** Transfers the cause of a held message to the event that finally delivers it. */
  moved(event: SimulatedEvent, later: SimulatedEvent): void {
    const cause = this.#causes.get(event);
    if (cause) this.#causes.set(later, cause);
  }

  /** Records that a node is applying a write. */
  noteWrite(node: string, now: number): void {
    const message = this.#current?.message;
    if (!message || message.to !== node || !this.#wanted.wantsArrival(node, now)) return;
    if (message.brought.at(-1) !== now) message.brought.push(now);
    this.#recorded.add(message);
  }

  #send(kind: MutableMessage['kind'], from: string, to: string, body: Body, now: number): Cause {
    const request = this.#causingRequest(kind, from, body, now);
    const key = this.#keyOf(body);
    const message: MutableMessage = {
      kind,
      from,
      to,
      type: body.type,
      ...(key !== undefined && { key }),
      sentAt: now,
      ...(request && { operation: request.operation }),
      brought: [],
    };
    if (request) this.#recorded.add(message);
    return { message, request };
  }

  /** Returns the client request that caused a message. A reply identifies it by `in_reply_to`. */
  #causingRequest(kind: MutableMessage['kind'], from: string, body: Body, now: number): Request | undefined {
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
