import type { Timer } from '../../api/host.js';
import { SEEN } from './captured.js';

/** A timer that fires when the search says so. */
class LocalTimer implements Timer {
  static readonly [SEEN] = true;
  /** Time at which it is due, in milliseconds; 0 once it has fired or was cancelled. */
  due: number;
  action: (() => void) | undefined;

  constructor(due: number, action: () => void) {
    this.due = due;
    this.action = action;
  }

  cancel(): void {
    this.due = 0;
    this.action = undefined;
  }
}

/** The timers of one node or client. */
export class LocalTimers {
  #timers: LocalTimer[] = [];

  set(due: number, action: () => void): Timer {
    const timer = new LocalTimer(due, action);
    this.#timers.push(timer);
    return timer;
  }

  /** Timers that have not fired, in the order in which they will. */
  get waiting(): readonly LocalTimer[] {
    // Timers that are due at the same time fire in the order in which they were set.
    this.#timers = this.#timers.filter(({ action }) => action).sort((a, b) => a.due - b.due);
    return this.#timers;
  }

  /** Time at which the next timer is due; Infinity if there is none. */
  get nextDue(): number {
    return this.waiting[0]?.due ?? Infinity;
  }

  /** Lets the next timer fire. */
  fire(): void {
    const [next] = this.waiting;
    const action = next?.action;
    next?.cancel();
    action?.();
  }

  clear(): void {
    this.#timers = [];
  }
}
