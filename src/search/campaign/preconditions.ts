// A smaller plan is a counterexample only if a correct system would pass it. No edit of the shrinker touches the quiescence
// period, the client timeout, the required guarantees or the rounds of final reads. The conditions here are those that an
// edit can break as a side effect: they keep a candidate within what could have been generated for the same claims.
import fc from 'fast-check';
import type { Guarantee } from '../../api/checker.js';
import type { Plan, PlannedFault } from '../../api/plan.js';
import { nodesByRegion } from '../../api/regions.js';
import type { Catalog } from '../../run/catalog.js';

/** Number of draws from which the most nodes that a fault can affect is estimated. Too low an estimate only shrinks less. */
const FAULT_SAMPLES = 200;

/** Plans have times in whole microseconds, so smaller differences are rounding errors. */
const EPSILON_MS = 0.0005;

/** A failing plan, and the claim that it violates. */
export interface FailingPlan {
  readonly plan: Plan;
  readonly guarantee: Guarantee;
  /** True if candidates run in real time, where short timeouts between replicas expire without any bug. */
  readonly realTime: boolean;
}

/** Returns a predicate that accepts the candidates under which the violated claim is still made. */
export function preconditionsOf(
  { plan: original, guarantee, realTime }: FailingPlan,
  catalog: Catalog,
): (candidate: Plan) => boolean {
  const target = catalog.target(original.target);
  const optionsOf = ({ nodes, options }: Plan) => target.options(nodes.length).parse(options);
  const claimsOf = (plan: Plan): Guarantee[] =>
    target.claims(optionsOf(plan), plan.nodes.length, plan.workload).map((claim) => claim.guarantee);
  const claims = claimsOf(original);
  const { operations } = catalog.workload(original.workload);
  const orders = original.faults.flatMap(({ kind }) => catalog.fault(kind).adminCommand ?? []);
  const fixedOptions = realTime || original.regions ? (target.timeouts ?? []) : [];

  const keepsConfiguration = memoized((plan): boolean => {
    if (configurationOf(plan) === configurationOf(original)) return true;
    // The user required the guarantee of this configuration. Nothing says that another one should provide it.
    if (original.required?.includes(guarantee) || guarantee === 'availability') return false;
    if (fixedOptions.some((name) => plan.options[name] !== original.options[name])) return false;
    if (target.validate?.(optionsOf(plan), plan.nodes, orders, operations) !== undefined) return false;
    const kept = claimsOf(plan);
    return claims.every((claim) => kept.includes(claim));
  });

  /** For each kind of fault, fields that could be generated for a configuration. */
  const samplesFor = memoized(() => new Map<string, readonly object[]>());
  /** Two failed nodes are a minority of five, but not of four. */
  const fitsCluster = (plan: Plan, fault: PlannedFault): boolean => {
    const samples = samplesFor(plan);
    if (!samples.has(fault.kind)) samples.set(fault.kind, sampleFault(plan, fault.kind));
    const drawn = samples.get(fault.kind) ?? [];
    return drawn.some((fields) => countNodes(fields, plan) >= countNodes(fault, plan));
  };
  const sampleFault = (plan: Plan, kind: string): readonly object[] => {
    const fault = catalog.fault(kind);
    const { nodes } = plan;
    const quorum = fault.atEnd && (target.quorumSize?.(optionsOf(plan), nodes.length) ?? nodes.length);
    const regions = (plan.regions && nodesByRegion(plan.regions))
      ?.map((region) => region.filter((node) => nodes.includes(node)))
      .filter((region) => region.length > 0);
    try {
      const fields = fault.draw(nodes, quorum, regions);
      return fc.sample(fields, { seed: 1, numRuns: FAULT_SAMPLES, unbiased: true });
    } catch {
      // The fault is not defined for so few nodes.
      return [];
    }
  };

  // Availability is a share of this load. Without the operations that succeed, any system would fall short.
  const loadOf = ({ timeLimitMs, clients }: Plan): string =>
    JSON.stringify([timeLimitMs, clients.map(({ operations: own }) => own.map(({ node, f }) => [node, f]))]);
  const load = guarantee === 'availability' ? loadOf(original) : undefined;

  // Session guarantees are often claimed only for clients that stay with one node.
  const mustBeSticky = isSticky(original);

  const maxConflicts = scheduleConflicts(original, catalog);
  return (plan) =>
    (load === undefined || loadOf(plan) === load) &&
    (!mustBeSticky || isSticky(plan)) &&
    keepsConfiguration(plan) &&
    scheduleConflicts(plan, catalog) <= maxConflicts &&
    (configurationOf(plan) === configurationOf(original) ||
      plan.faults.every((fault) => fitsCluster(plan, fault)));
}

/** Returns whether each client sends all of its operations to one node. */
const isSticky = ({ clients }: Plan): boolean =>
  clients.every(({ operations }) => operations.every(({ node }) => node === operations[0]?.node));

const configurationOf = ({ nodes, options }: Plan): string => JSON.stringify([nodes, options]);

/** Caches a function of a plan's nodes and options, which thousands of candidates share. */
function memoized<T>(compute: (plan: Plan) => T): (plan: Plan) => T {
  const results = new Map<string, T>();
  return (plan) => {
    const key = configurationOf(plan);
    if (!results.has(key)) results.set(key, compute(plan));
    return results.get(key) as T;
  };
}

/** Counts the nodes that a fault's fields name directly or in flat lists. Links do not count. */
function countNodes(fields: object, { nodes }: Plan): number {
  const values: unknown[] = Object.values(fields).flat();
  return nodes.filter((node) => values.includes(node)).length;
}

/**
 * Counts the faults that the generator would not have scheduled: faults of one kind never overlap, all end within the time
 * limit, and a final fault starts at the time limit and lasts long enough for the other nodes to recover. Generated plans
 * have none; handwritten plans may.
 */
function scheduleConflicts({ faults, timeLimitMs }: Plan, catalog: Catalog): number {
  const freeFrom = new Map<string, number>();
  let conflicts = 0;
  for (const { kind, atMs, durationMs } of faults.toSorted((a, b) => a.atMs - b.atMs)) {
    const { atEnd } = catalog.fault(kind);
    const [fromMs, toMs] = [freeFrom.get(kind) ?? 0, atMs + durationMs];
    const fits = atEnd
      ? atMs >= timeLimitMs - EPSILON_MS && durationMs >= atEnd.durationMs - EPSILON_MS
      : atMs >= fromMs - EPSILON_MS && toMs <= timeLimitMs + EPSILON_MS;
    if (!fits) conflicts++;
    freeFrom.set(kind, Math.max(fromMs, toMs));
  }
  return conflicts;
}
