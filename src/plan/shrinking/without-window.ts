import type { Plan } from '../../api/plan.js';
import { mapOperations } from './map-operations.js';

/**
 * Returns a plan without the time from `fromMs` to `toMs`: operations and faults within it are removed, and everything after
 * it comes sooner. A fault that overlaps it becomes shorter.
 */
export function withoutWindow(plan: Plan, fromMs: number, toMs: number): Plan {
  const moved = (atMs: number): number =>
    rounded(atMs <= fromMs ? atMs : Math.max(fromMs, atMs - (toMs - fromMs)));
  const isWithin = (atMs: number): boolean => atMs >= fromMs && atMs < toMs;
  const shorter = mapOperations(plan, (operation) =>
    isWithin(operation.atMs) ? undefined : { ...operation, atMs: moved(operation.atMs) },
  );
  return {
    ...shorter,
    timeLimitMs: moved(plan.timeLimitMs),
    faults: plan.faults.flatMap((fault) => {
      const endMs = moved(fault.atMs + fault.durationMs);
      const atMs = moved(fault.atMs);
      return endMs > atMs ? [{ ...fault, atMs, durationMs: rounded(endMs - atMs) }] : [];
    }),
  };
}

/** Rounds to microseconds, like all times in plans. */
const rounded = (ms: number): number => Math.round(ms * 1000) / 1000;
