import type { RunOptions } from '../api/cluster.js';
import { TimerQueue } from './replica/timer-queue.js';

/** Milliseconds between two calls of `onSlice`. */
const SLICE_MS = 100;

/** Note in each node's log at the time when the history's first operations may begin. */
export const OPERATIONS_BEGIN = 'operations begin';

interface Run {
  /** Ends the run and cancels its timers, then calls `settle`. */
  end(settle: () => void): void;
  readonly fail: (reason: Error) => void;
}

/** Time and timers of a cluster that runs in real time. */
export class RealTime {
  readonly #beganAt = performance.now();
  readonly #timers = new TimerQueue(() => performance.now());
  #run: Run | undefined;
  #closed = false;

  /** Returns the nanoseconds since this object was made. They never run backwards. */
  now(): number {
    return Math.round((performance.now() - this.#beganAt) * 1e6);
  }

  /** Runs `action` no earlier than `delayMs` from now. Returns a function that cancels it. */
  after(delayMs: number, action: () => void): () => void {
    if (this.#closed) return () => {};
    const timer = this.#timers.after(delayMs, this.guard(action));
    return () => timer.cancel();
  }

  /** Cancels all timers, and ignores later ones, because the cluster has been stopped. */
  close(): void {
    this.#closed = true;
    this.#timers.clear();
  }

  /**
   * Wraps a callback so that an error thrown by it rejects the present run, and so that it does nothing after that run
   * has ended. Returns the callback unchanged if no run is under way.
   */
  guard<Arguments extends unknown[]>(action: (...given: Arguments) => void): (...given: Arguments) => void {
    const run = this.#run;
    if (!run) return action;
    return (...given) => {
      if (this.#run !== run) return;
      try {
        action(...given);
      } catch (error) {
        run.fail(error as Error);
      }
    };
  }

  /** Rejects the present run, if there is one. */
  fail(reason: Error): void {
    this.#run?.fail(reason);
  }

  /** Does what `Cluster.run` describes. All timers are cancelled when the run ends, whatever the reason. */
  run(main: (finish: () => void) => void, { signal, onSlice }: RunOptions = {}): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#run) throw new Error('A run is under way already; wait for its end before the next.');
      signal?.throwIfAborted();
      // The interval also keeps the process alive while nothing else does.
      const slices = setInterval(() => this.guard(() => onSlice?.())(), SLICE_MS);
      const run: Run = {
        end: (settle) => {
          if (this.#run !== run) return;
          this.#run = undefined;
          this.#timers.clear();
          clearInterval(slices);
          signal?.removeEventListener('abort', abort);
          settle();
        },
        fail: (reason) => run.end(() => reject(reason)),
      };
      const abort = (): void => run.fail(signal?.reason as Error);
      this.#run = run;
      signal?.addEventListener('abort', abort);
      this.guard(() => main(() => run.end(resolve)))();
    });
  }
}
