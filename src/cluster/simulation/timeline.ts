import type { Body } from '../../api/message.js';
import { EventQueue } from './event-queue.js';
import type { MessageTrace } from './message-trace.js';
import { RollingHash } from './rolling-hash.js';
import { type Action, type EventGroup, SimulatedEvent } from './simulated-event.js';
import type { Trace } from './trace.js';

/** Number of events between two checkpoints of the hash. */
export const EVENTS_PER_CHECKPOINT = 1_000;

/** The rolling hash at some moment of a run. */
export interface Checkpoint {
  /** Virtual time in nanoseconds. */
  readonly at: number;
  readonly hash: string;
}

/** Virtual time, with a queue of planned events and a hash of all past ones. Only events advance time. */
export class Timeline {
  readonly #queue = new EventQueue<SimulatedEvent>();
  readonly #hash = new RollingHash();
  readonly #checkpoints: Checkpoint[] = [];
  readonly #trace: Trace | undefined;
  readonly #messages: MessageTrace | undefined;
  #now = 0;
  #sequence = 0;
  #events = 0;

  /**
   * @param trace records every event
   * @param messages records some of the messages
   */
  constructor(trace: Trace | undefined, messages: MessageTrace | undefined) {
    this.#trace = trace;
    this.#messages = messages;
  }

  /** Virtual time in nanoseconds. */
  get now(): number {
    return this.#now;
  }

  /** Number of events that have happened. */
  get events(): number {
    return this.#events;
  }

  /** Hash of all past events as 16 hexadecimal digits. */
  get hash(): string {
    return this.#hash.digest();
  }

  /** Rolling hash before every thousandth event. */
  get checkpoints(): readonly Checkpoint[] {
    return this.#checkpoints;
  }

  /**
   * Plans an event `delayNs` from now.
   * @param life incarnation of the node for which the event is meant
   */
  schedule(delayNs: number, group: EventGroup, action: Action, body?: Body, life = 0): SimulatedEvent {
    const event = new SimulatedEvent(this.#now + delayNs, this.#sequence++, group, action, body, life);
    this.#queue.push(event);
    this.#messages?.planned(event, this.#now);
    return event;
  }

  /** Plans a second arrival for a message that was held back when it arrived. */
  reschedule(delayNs: number, held: SimulatedEvent): void {
    const { group, action, body, life } = held;
    if (!action) return;
    const event = new SimulatedEvent(this.#now + delayNs, this.#sequence++, group, action, body, life);
    this.#queue.push(event);
    this.#messages?.moved(held, event);
  }

  /**
   * Removes the next event from the queue and advances time to it. Returns the event.
   * @throws Error if no event is planned any more
   */
  next(): SimulatedEvent {
    for (;;) {
      const event = this.#queue.pop();
      if (!event) throw new Error('The simulation has run out of events before the run was finished.');
      if (!event.action) continue;
      this.#now = event.at;
      this.#note(event);
      this.#messages?.happened(event);
      return event;
    }
  }

  #note(event: SimulatedEvent): void {
    const hash = this.#hash;
    const { at, group, body } = event;
    if (++this.#events % EVENTS_PER_CHECKPOINT === 1) this.#checkpoints.push({ at, hash: hash.digest() });
    hash.add(group.word);
    if (body) hash.addName(body.type);
    hash.addTime(at);
    this.#trace?.add(event, hash.word);
  }
}
