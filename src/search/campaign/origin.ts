import type { Plan } from '../../api/plan.js';
import { requirementsIn } from '../../api/verdict.js';
import { builtIn, type Catalog } from '../../run/catalog.js';
import { drawPlan } from '../../run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../run/settings.js';
import { drawSwarm } from './swarm.js';

/** The settings that a plan was drawn from. Other seeds give new plans of the same settings. */
export interface Origin {
  readonly settings: Omit<RunSettings, 'seed'>;
  /** True if faults, rates and clients were drawn around the settings. */
  readonly swarm: boolean;
  /** Name of the matrix cell that had these settings, which known failures may refer to. */
  readonly cell?: string;
}

/** Draws a new plan from the same settings, for simulation even where the original ran on a cluster. */
export function freshPlan({ settings, swarm }: Origin, seed: string, catalog: Catalog = builtIn): Plan {
  const own: RunSettings = { ...settings, cluster: 'simulation', seed };
  return drawPlan(swarm ? drawSwarm(own, catalog) : own, catalog);
}

/**
 * Returns the settings that a plan was drawn from. A plan that was changed since, as by shrinking, no longer has its original
 * length, and gets at least the default one.
 */
export function originOf(plan: Plan, catalog: Catalog = builtIn): Origin {
  const {
    target,
    workload,
    options,
    bugs,
    timeLimitMs,
    operationTimeoutMs,
    quiescenceMs,
    minEvidence,
    required,
    containerMemoryMb,
  } = plan;
  const { rate, concurrency, faults, faultIntervalMs, faultDurationMs, workloadOptions } = plan.settings;
  const settings: Omit<RunSettings, 'seed'> = {
    target,
    cluster: 'simulation',
    nodes: plan.nodes.length,
    workload,
    faults,
    timeLimitMs,
    rate,
    concurrency,
    options,
    workloadOptions,
    bugs,
    faultIntervalMs,
    faultDurationMs,
    operationTimeoutMs,
    quiescenceMs,
    minEvidence,
    ...(containerMemoryMb !== undefined && { containerMemoryMb }),
    ...requirementsIn(plan),
    ...(plan.regions && { regions: countByRegion(plan) }),
    ...(plan.capacity !== undefined && { capacity: plan.capacity }),
    ...(required && { require: required }),
    ...(plan.allowUnchecked && { allowUnchecked: plan.allowUnchecked }),
  };
  const origin: Origin = { settings, swarm: false };
  return JSON.stringify(freshPlan(origin, plan.seed, catalog)) === JSON.stringify(plan)
    ? origin
    : {
        ...origin,
        settings: { ...settings, timeLimitMs: Math.max(timeLimitMs, defaultSettings.timeLimitMs) },
      };
}

function countByRegion({ nodes, regions }: Plan): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const region of nodes.flatMap((node) => regions?.nodes[node] ?? []))
    counts[region] = (counts[region] ?? 0) + 1;
  return counts;
}
