import { createContext, Script } from 'node:vm';
import type { Deadline } from '../api/checker.js';

/** The largest timeout that `node:vm` accepts, in milliseconds. */
const MAX_TIMEOUT_MS = 2 ** 32 - 1;

/**
 * Returns a deadline for checking, such as `check(history, { deadline: deadlineIn(5_000) })`. It uses the watchdog of
 * `node:vm`, which can terminate synchronous code at any point and cannot be caught by it.
 */
export function deadlineIn(timeoutMs: number): Deadline {
  const script = new Script('work()');
  const context = createContext();
  let endMs = performance.now() + timeoutMs;
  const remainingMs = (): number => Math.max(0, endMs - performance.now());
  return {
    remainingMs,
    run<T>(work: () => T, graceMs = 0): T | undefined {
      const leftMs = remainingMs();
      if (leftMs === 0) return undefined;
      const timeout = Math.min(Math.ceil(leftMs + graceMs), MAX_TIMEOUT_MS);
      context['work'] = work;
      try {
        return script.runInContext(context, { timeout, displayErrors: false }) as T;
      } catch (error) {
        if ((error as { readonly code?: unknown } | null)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT')
          throw error;
        // The watchdog has its own clock, which may be slightly ahead.
        endMs = -Infinity;
        return undefined;
      }
    },
  };
}

/** Starts the checkers' time limit, if there is one. */
export const startTimeout = (timeoutMs: number | undefined): Deadline | undefined =>
  timeoutMs === undefined ? undefined : deadlineIn(timeoutMs);
