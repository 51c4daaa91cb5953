import type { RunOptions } from '../../api/cluster.js';
import { TimerQueue } from '../replica/timers.js';

/** The interval between calls of `onSlice`. */
const SLICE_MS = 100;

interface Run {
  /** Ends the run, cancels its timers, and calls `settle`. */
  end(settle: () => void): void;
  readonly fail: (reason: Error) => void;
}

/** The clock, timers and run loop of a real cluster. */
export class RealTime {
  readonly #createdAt = performance.now();
  readonly #timers = new TimerQueue(() => performance.now());
  #run: Run | undefined;
  #isClosed = false;

  /** Returns the monotonic time in nanoseconds since this object was created. */
  readonly now = (): number => Math.round((performance.now() - this.#createdAt) * 1e6);

  /** Runs `action` after at least `delayMs`. Returns a function that cancels it. */
  readonly after = (delayMs: number, action: () => void): (() => void) => {
    if (this.#isClosed) return () => {};
    const timer = this.#timers.after(delayMs, this.guard(action));
    return () => timer.cancel();
  };

  /** Cancels all timers and ignores later ones. */
  close(): void {
    this.#isClosed = true;
    this.#timers.clear();
  }

  /**
   * Ties a callback to the current run, if there is one. An error in the callback then rejects the run, and the callback
   * is skipped once the run has ended.
   */
  guard<Args extends unknown[]>(action: (...args: Args) => void): (...args: Args) => void {
    const run = this.#run;
    if (!run) return action;
    return (...args) => {
      if (this.#run !== run) return;
      try {
        action(...args);
      } catch (error) {
        run.fail(error as Error);
      }
    };
  }

  /** Rejects the current run, if there is one. */
  fail(reason: Error): void {
    this.#run?.fail(reason);
  }

  /** Implements `Cluster.run`. All timers are canceled when the run ends, for whatever reason. */
  run(main: (finish: () => void) => void, { signal, onSlice }: RunOptions = {}): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#run) throw new Error('A run is already in progress.');
      signal?.throwIfAborted();
      // The interval also keeps the process alive.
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
