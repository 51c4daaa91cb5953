import { requirementsIn } from '../checkers/requirements.js';
import type { Plan } from '../plan/plan.js';
import { builtIn, type Catalogue } from '../run/catalogue.js';
import { drawPlan } from '../run/draw-plan.js';
import type { RunSettings } from '../run/settings.js';
import { drawSwarm } from './swarm.js';

/** The settings that a plan was drawn from. Other seeds give new plans of the same settings. */
export interface Origin {
  readonly settings: Omit<RunSettings, 'seed'>;
  /** True if faults, rates and clients were drawn around the settings. */
  readonly swarm: boolean;
}

/** Draws a new plan from the same settings, for simulation even where the original ran on a cluster. */
export function freshPlan({ settings, swarm }: Origin, seed: string, catalogue: Catalogue = builtIn): Plan {
  const own: RunSettings = { ...settings, cluster: 'simulation', seed };
  return drawPlan(swarm ? drawSwarm(own, catalogue) : own, catalogue);
}

/** Returns the settings that a plan was drawn from; undefined when it was changed since, as by shrinking. */
export function originOf(plan: Plan, catalogue: Catalogue = builtIn): Origin | undefined {
  const {
    target,
    workload,
    options,
    bugs,
    timeLimitMs,
    operationTimeoutMs,
    quietMs,
    minEvidence,
    required,
    containerMemoryMb,
  } = plan;
  const { rate, concurrency, faults, faultIntervalMs, faultDurationMs, knobs } = plan.settings;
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
    knobs,
    bugs,
    faultIntervalMs,
    faultDurationMs,
    operationTimeoutMs,
    quietMs,
    minEvidence,
    ...(containerMemoryMb !== undefined && { containerMemoryMb }),
    ...requirementsIn(plan),
    ...(required && { require: required }),
    ...(plan.allowUnchecked && { allowUnchecked: plan.allowUnchecked }),
  };
  const origin: Origin = { settings, swarm: false };
  return JSON.stringify(freshPlan(origin, plan.seed, catalogue)) === JSON.stringify(plan)
    ? origin
    : undefined;
}
