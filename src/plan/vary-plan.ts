import type { Plan, PlannedFault } from '../api/plan.js';
import { stream } from '../base/random.js';
import { mapOperations } from './shrinking/map-operations.js';

/**
 * Maximum shifts of times, in milliseconds: less than a message's latency, about one, about an operation's, and longer.
 */
const SCALES_MS = [1, 4, 15, 60] as const;

/**
 * Returns a neighbour of a plan: the same operations and faults with other latencies, losses and disk times, and other
 * random choices of the replicas. Number 0 is the plan itself. Every second neighbour also shifts the times slightly.
 * Seeds are derived from the original plan's, so the neighbours of a neighbour are neighbours of the original.
 */
export function varyPlan(plan: Plan, number: number): Plan {
  if (number === 0) return plan;
  const seed = `${rootOf(plan.seed)}~${number}`;
  const other = { ...plan, seed };
  return number % 2 === 0 ? withOtherTimes(other) : other;
}

const rootOf = (seed: string): string => seed.replace(/~\d+$/, '');

function withOtherTimes(plan: Plan): Plan {
  const { unit } = stream(plan.seed, 'variation');
  const scaleMs = SCALES_MS[Math.floor(unit() * SCALES_MS.length)] as number;
  /**
   * Shifts a time by at most `scaleMs`, to a tenth of a millisecond; the result is within the run and not before
   * `leastMs`.
   */
  const moved = (atMs: number, leastMs = 0): number => {
    const wanted = Math.round((atMs + (2 * unit() - 1) * scaleMs) * 10) / 10;
    return Math.max(leastMs, Math.min(wanted, Math.max(atMs, plan.timeLimitMs - 1)));
  };
  /** End of the latest fault of each kind, after its shift. */
  const freeFrom = new Map<string, number>();
  /** Faults of one kind stay apart and within the time limit, and a final fault stays at the end: claims rely on that. */
  const movedFault = (fault: PlannedFault): PlannedFault => {
    const { kind, atMs, durationMs } = fault;
    const wantedMs = moved(atMs);
    if (atMs >= plan.timeLimitMs) return fault;
    const later = plan.faults.filter((other) => other.kind === kind && other.atMs > atMs);
    const latestMs = Math.min(plan.timeLimitMs, ...later.map((other) => other.atMs)) - durationMs;
    const fits = wantedMs >= (freeFrom.get(kind) ?? 0) && wantedMs <= latestMs;
    const startMs = fits ? wantedMs : atMs;
    freeFrom.set(kind, startMs + durationMs);
    return { ...fault, atMs: startMs };
  };
  let lastMs = 0;
  const firsts = new Set(plan.clients.map(({ operations }) => operations[0]));
  return {
    ...mapOperations(plan, (operation) => {
      lastMs = moved(operation.atMs, firsts.has(operation) ? 0 : lastMs);
      return { ...operation, atMs: lastMs };
    }),
    faults: plan.faults.map(movedFault),
  };
}
