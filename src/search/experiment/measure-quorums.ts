import { measureStaleness } from '../../check/staleness/measure-staleness.js';
import type { Operation } from '../../history/operation.js';
import { pair } from '../../history/pair.js';
import type { Catalog } from '../../run/catalog.js';
import { simulate } from '../../run/controller/simulate.js';
import { drawPlan } from '../../run/draw-plan.js';
import { type RunSettings, SettingsError } from '../../run/settings.js';

/** Availability and latency of one kind of operation. */
export interface Service {
  readonly asked: number;
  /** Number of operations that succeeded. */
  readonly answered: number;
  /** Median duration of those, in milliseconds; absent if there were none. */
  readonly medianMs?: number;
}

/** Availability, latency and stale reads with quorums of one size. */
export interface QuorumFigures {
  /** Number of replicas that must confirm a write. */
  readonly w: number;
  /** Number of replicas that must answer a read. */
  readonly r: number;
  readonly writes: Service;
  readonly reads: Service;
  /** Number of answered reads that missed a newer write which had been acknowledged. */
  readonly stale: number;
}

/** Returns the sizes of quorums that are compared: one, a majority, and all replicas. */
export function comparedSizes(replicas: number): readonly (readonly [w: number, r: number])[] {
  const sizes = [...new Set([1, Math.floor(replicas / 2) + 1, replicas])];
  return sizes.flatMap((w) => sizes.map((r) => [w, r] as const));
}

/**
 * Runs the same plans with quorums of different sizes, and measures what clients get.
 * @param seeds number of plans
 * @param onFigures called when all plans have run with quorums of a size
 * @throws SettingsError if the target has no quorums to choose
 */
export async function measureQuorums(
  settings: RunSettings,
  seeds: number,
  catalog: Catalog,
  { signal, onFigures }: { signal: AbortSignal; onFigures: (figures: QuorumFigures) => void },
): Promise<readonly QuorumFigures[]> {
  const target = catalog.target(settings.target);
  const known = target.quorum?.(drawPlan(settings, catalog).options, settings.nodes);
  if (!known) {
    const able = catalog.targets.filter((target) => 'quorum' in target).map(({ name }) => name);
    throw new SettingsError(
      `Clients of the target ${target.name} do not choose quorums. Targets whose clients do: ${able.join(', ')}.`,
    );
  }
  const chosen = ['w', 'r'].filter((name) => name in settings.options);
  if (chosen.length > 0) {
    throw new SettingsError(`All sizes of w and r are compared. Leave out -o ${chosen.join(' and -o ')}.`);
  }
  const { name, operations } = catalog.workload(settings.workload);
  if (!operations.includes('read') || !operations.includes('write')) {
    throw new SettingsError(
      `Quorums are compared by reads and writes, which the workload ${name} does not have. Use --workload register, for example.`,
    );
  }
  const all: QuorumFigures[] = [];
  for (const [w, r] of comparedSizes(known.n)) {
    const writes: Operation[] = [];
    const reads: Operation[] = [];
    let stale = 0;
    for (let seed = 0; seed < seeds; seed++) {
      const options = { ...target.quorumOnlyOptions, ...settings.options, w, r };
      const plan = drawPlan({ ...settings, options, seed: `${settings.seed}-${seed}` }, catalog);
      const { events } = await simulate(plan, target, { signal, faults: catalog });
      const history = pair(events);
      const asked = history.operations.filter(({ final }) => !final);
      writes.push(...asked.filter(({ f }) => f === 'write'));
      reads.push(...asked.filter(({ f }) => f === 'read'));
      stale += measureStaleness(history, { maxKeys: 0 })?.stale ?? 0;
    }
    const figures = { w, r, writes: serviceOf(writes), reads: serviceOf(reads), stale };
    all.push(figures);
    onFigures(figures);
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
    asked: operations.length,
    answered: durations.length,
    ...(medianMs !== undefined && { medianMs }),
  };
}
