import type { HistoryEvent } from '../../history/event.js';

/** The beginning of a history. */
interface Beginning {
  readonly id: number;
  readonly before: number;
  /** Numbers of the last events, all of which begin or all of which end an operation. */
  readonly last: readonly number[];
  readonly begins: boolean;
}

const NONE: Beginning = { id: 0, before: 0, last: [], begins: true };

/**
 * Histories by number. Two of them have the same number if every operation has the same result in both, and ends before the same
 * others begin: the order of two beginnings, or of two ends, tells nothing.
 */
export class Histories {
  readonly #all: Beginning[] = [NONE];
  readonly #known = new Map<string, number>();
  readonly #events: HistoryEvent[] = [];
  readonly #numbers = new Map<string, number>();
  /** Numbers of the objects that were seen before. */
  readonly #seen = new WeakMap<HistoryEvent, number>();

  get size(): number {
    return this.#all.length;
  }

  /** Returns the number of the history that goes on with an event. */
  with(history: number, event: HistoryEvent): number {
    const number = this.#numberOf(event);
    const beginning = this.#all[history] as Beginning;
    const begins = event.type === 'invoke';
    const goesOn = begins === beginning.begins;
    const last = goesOn ? [...beginning.last, number].sort((a, b) => a - b) : [number];
    const before = goesOn ? beginning.before : history;
    const key = `${before} ${last.join()}`;
    let known = this.#known.get(key);
    if (known === undefined) {
      known = this.#all.length;
      this.#all.push({ id: known, before, last, begins });
      this.#known.set(key, known);
    }
    return known;
  }

  /** Returns the events of a history, a millisecond apart. */
  events(history: number): readonly HistoryEvent[] {
    return this.#numbersIn(history).map((number, index) => ({
      ...(this.#events[number] as HistoryEvent),
      index,
      time: index * 1e6,
    }));
  }

  /** Returns the events that a history has more than its beginning. Their indexes and times have no meaning. */
  eventsSince(beginning: number, history: number): readonly HistoryEvent[] {
    const more = this.#numbersIn(history);
    for (const number of this.#numbersIn(beginning)) more.splice(more.indexOf(number), 1);
    return more.map((number) => this.#events[number] as HistoryEvent);
  }

  #numbersIn(history: number): number[] {
    const numbers: number[] = [];
    for (let at = this.#all[history] as Beginning; at.id !== 0; at = this.#all[at.before] as Beginning) {
      numbers.unshift(...at.last);
    }
    return numbers;
  }

  #numberOf(event: HistoryEvent): number {
    const seen = this.#seen.get(event);
    if (seen !== undefined) return seen;
    const text = JSON.stringify({ ...event, index: 0, time: 0 });
    let number = this.#numbers.get(text);
    if (number === undefined) {
      number = this.#events.length;
      this.#events.push(event);
      this.#numbers.set(text, number);
    }
    this.#seen.set(event, number);
    return number;
  }
}
