import { measureStaleness } from '../../check/staleness/measure.js';
import type { Operation } from '../../history/operation.js';
import { pair } from '../../history/pair.js';
import type { Catalog } from '../../run/catalog.js';
import { simulate } from '../../run/controller/simulate.js';
import { drawPlan } from '../../run/draw-plan.js';
import { type RunSettings, SettingsError } from '../../run/settings.js';

/** The availability and latency of one kind of operation. */
export interface Service {
  readonly invoked: number;
  /** The number of operations that succeeded. */
  readonly succeeded: number;
  /** Their median latency in milliseconds; absent if there were none. */
  readonly medianMs?: number;
}

/** The availability, latency and stale reads for one pair of quorum sizes. */
export interface QuorumStatistics {
  /** The write quorum. */
  readonly w: number;
  /** The read quorum. */
  readonly r: number;
  readonly writes: Service;
  readonly reads: Service;
  /** The number of successful reads that missed an acknowledged write. */
  readonly stale: number;
}

/** Returns the quorum sizes to compare: one, a majority, and all replicas. */
export function comparedSizes(replicas: number): readonly (readonly [w: number, r: number])[] {
  const sizes = [...new Set([1, Math.floor(replicas / 2) + 1, replicas])];
  return sizes.flatMap((w) => sizes.map((r) => [w, r] as const));
}

/**
 * Runs the same plans with different quorum sizes, and measures availability, latency and staleness.
 * @param seeds number of plans
 * @param onResult called after each pair of quorum sizes
 * @throws SettingsError if the target has no configurable quorums
 */
export async function measureQuorums(
  settings: RunSettings,
  seeds: number,
  catalog: Catalog,
  { signal, onResult }: { signal: AbortSignal; onResult: (statistics: QuorumStatistics) => void },
): Promise<readonly QuorumStatistics[]> {
  const target = catalog.target(settings.target);
  const known = target.quorum?.(drawPlan(settings, catalog).options, settings.nodes);
  if (!known) {
    const supporting = catalog.targets.filter((target) => 'quorum' in target).map(({ name }) => name);
    throw new SettingsError(
      `Target ${target.name} has no configurable quorums. Targets that do: ${supporting.join(', ')}.`,
    );
  }
  const chosen = ['w', 'r'].filter((name) => name in settings.options);
  if (chosen.length > 0) {
    throw new SettingsError(`--compare-quorums sets w and r itself. Remove -o ${chosen.join(' and -o ')}.`);
  }
  const { name, operations } = catalog.workload(settings.workload);
  if (!operations.includes('read') || !operations.includes('write')) {
    throw new SettingsError(
      `Comparing quorums requires reads and writes, which workload ${name} does not have. Use --workload register, for example.`,
    );
  }
  const all: QuorumStatistics[] = [];
  for (const [w, r] of comparedSizes(known.n)) {
    const writes: Operation[] = [];
    const reads: Operation[] = [];
    let stale = 0;
    for (let seed = 0; seed < seeds; seed++) {
      const options = { ...target.quorumOnlyOptions, ...settings.options, w, r };
      const plan = drawPlan({ ...settings, options, seed: `${settings.seed}-${seed}` }, catalog);
      const { events } = await simulate(plan, target, { signal, faults: catalog });
      const history = pair(events);
      const invoked = history.operations.filter(({ final }) => !final);
      writes.push(...invoked.filter(({ f }) => f === 'write'));
      reads.push(...invoked.filter(({ f }) => f === 'read'));
      stale += measureStaleness(history, { maxKeys: 0 })?.stale ?? 0;
    }
    const statistics = { w, r, writes: serviceOf(writes), reads: serviceOf(reads), stale };
    all.push(statistics);
    onResult(statistics);
  }
  return all;
}

function serviceOf(operations: readonly Operation[]): Service {
  const durations = operations
    .filter(({ type }) => type === 'ok')
    .map(({ invokedAt, completedAt }) => (completedAt - invokedAt) / 1e6)
    .sort((a, b) => a - b);
  const medianMs = durations[Math.floor(durations.length / 2)];
  return {
    invoked: operations.length,
    succeeded: durations.length,
    ...(medianMs !== undefined && { medianMs }),
  };
}
