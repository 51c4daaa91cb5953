import type { HistoryEvent } from '../../history/event.js';

/** An event without its index and time. Undefined fields are left out. */
export interface EventDraft extends Pick<HistoryEvent, 'process' | 'type' | 'f' | 'value'> {
  readonly key?: HistoryEvent['key'] | undefined;
  readonly node?: HistoryEvent['node'] | undefined;
  readonly user?: HistoryEvent['user'] | undefined;
  readonly error?: HistoryEvent['error'] | undefined;
  readonly final?: HistoryEvent['final'] | undefined;
}

/** Gives events their indexes and times, and passes each on as it happens. */
export class Recorder {
  readonly #now: () => number;
  readonly #onEvent: (event: HistoryEvent) => void;
  #index = 0;
  #held: HistoryEvent[] | undefined;

  /** @param now returns nanoseconds since the run began */
  constructor(now: () => number, onEvent: (event: HistoryEvent) => void) {
    this.#now = now;
    this.#onEvent = onEvent;
  }

  /** Number of events recorded so far. */
  get count(): number {
    return this.#index;
  }

  record({ process, type, f, key, value, node, user, error, final }: EventDraft): void {
    // Fields are set one by one, because spreading objects for optional fields takes several times as long. Almost all events
    // have a key and a node, and those without have the same shape: V8 reads objects of few shapes much faster.
    const event: { -readonly [Field in keyof HistoryEvent]: HistoryEvent[Field] } = {
      index: this.#index++,
      process,
      type,
      f,
      value,
      time: this.#now(),
      key,
      node,
    };
    if (user !== undefined) event.user = user;
    if (error) event.error = error;
    if (final) event.final = final;
    if (this.#held) this.#held.push(event);
    else this.#onEvent(event);
  }

  /** Holds events back until `release`: whether a poll is the final one is known only when it is over. */
  hold(): void {
    this.#held ??= [];
  }

  /** Passes on the events that were held back; unless `final` is true, they lose their `final` flag. */
  release({ final }: { readonly final: boolean }): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const event of held) {
      const { final: _, ...ordinary } = event;
      this.#onEvent(final ? event : ordinary);
    }
  }
}
