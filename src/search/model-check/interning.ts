// Maps messages and histories to small integers, so that a system state is just an array of numbers.

import type { Body, Message } from '../../api/message.js';
import { getOrInsert } from '../../base/collections.js';
import { freezeDeep } from '../../cluster/simulation/disk.js';
import type { HistoryEvent } from '../../history/event.js';

/** Interns messages. Messages with the same sender, receiver and body get the same number. */
export class Messages {
  readonly #numbers = new Map<string, number>();
  readonly #all: Message[] = [];
  /** Maps a message to its orphaned copy, whose sender has crashed. */
  readonly #orphans = new Map<number, number>();
  /** Maps each number to that of the original message. */
  readonly #originals: number[] = [];

  /** Returns the number of a message. The body is stored as the receiver would see it, after a JSON round trip. */
  number(src: string, dest: string, body: Body): number {
    const json = JSON.stringify(body);
    return getOrInsert(this.#numbers, `${src} ${dest} ${json}`, () => {
      this.#originals.push(this.#all.length);
      return this.#all.push({ src, dest, body: freezeDeep(JSON.parse(json) as Body) }) - 1;
    });
  }

  /** Returns the number that a message has once its sender has crashed. */
  orphan(number: number): number {
    const original = this.original(number);
    return getOrInsert(this.#orphans, original, () => {
      this.#originals.push(original);
      return this.#all.push(this.get(original)) - 1;
    });
  }

  /** Returns the number that a message had before its sender crashed. */
  original(number: number): number {
    return this.#originals[number] as number;
  }

  /** Returns whether the sender has crashed since sending the message. */
  isOrphan(number: number): boolean {
    return this.#originals[number] !== number;
  }

  get(number: number): Message {
    return this.#all[number] as Message;
  }
}

/** A history, stored as a link to a shorter one plus a final run of events. */
interface Prefix {
  readonly before: number;
  /** The events of the final run, in ascending order. They are either all invocations or all completions. */
  readonly last: readonly number[];
  readonly begins: boolean;
}

const NONE: Prefix = { before: 0, last: [], begins: true };

/**
 * Interns histories. Two histories get the same number if they have the same results and the same real-time order.
 * The order of adjacent invocations, or of adjacent completions, is irrelevant.
 */
export class Histories {
  readonly #all: Prefix[] = [NONE];
  readonly #known = new Map<string, number>();
  readonly #events: HistoryEvent[] = [];
  readonly #numbers = new Map<string, number>();
  /** Caches the numbers of event objects. */
  readonly #seen = new WeakMap<HistoryEvent, number>();

  /** Returns the number of a history extended by an event. */
  with(history: number, event: HistoryEvent): number {
    const number = this.#numberOf(event);
    const prefix = this.#all[history] as Prefix;
    const begins = event.type === 'invoke';
    const isSameRun = begins === prefix.begins;
    const last = isSameRun ? [...prefix.last, number].sort((a, b) => a - b) : [number];
    const before = isSameRun ? prefix.before : history;
    return getOrInsert(
      this.#known,
      `${before} ${last.join()}`,
      () => this.#all.push({ before, last, begins }) - 1,
    );
  }

  /** Returns the events of a history, one millisecond apart. */
  events(history: number): readonly HistoryEvent[] {
    return this.#numbersIn(history).map((number, index) => ({
      ...(this.#events[number] as HistoryEvent),
      index,
      time: index * 1e6,
    }));
  }

  /** Returns the events that a history adds to one of its prefixes. Their indexes and times are meaningless. */
  eventsSince(prefix: number, history: number): readonly HistoryEvent[] {
    const added = this.#numbersIn(history);
    for (const number of this.#numbersIn(prefix)) added.splice(added.indexOf(number), 1);
    return added.map((number) => this.#events[number] as HistoryEvent);
  }

  #numbersIn(history: number): number[] {
    const numbers: number[] = [];
    for (let link = this.#all[history] as Prefix; link !== NONE; link = this.#all[link.before] as Prefix) {
      numbers.unshift(...link.last);
    }
    return numbers;
  }

  #numberOf(event: HistoryEvent): number {
    const seen = this.#seen.get(event);
    if (seen !== undefined) return seen;
    const text = JSON.stringify({ ...event, index: 0, time: 0 });
    const number = getOrInsert(this.#numbers, text, () => this.#events.push(event) - 1);
    this.#seen.set(event, number);
    return number;
  }
}
