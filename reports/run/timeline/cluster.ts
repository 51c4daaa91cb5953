import type { Plan } from '../../../src/api/plan.js';
import { showName, showText } from '../../../src/base/escape.js';
import type { GroundTruthEvent } from '../../../src/history/ground-truth.js';
import type { FaultWindow, History } from '../../../src/history/operation.js';
import type { ReplicaMetric } from '../../logs/replica-metrics.js';
import { describeFault, describeOtherAction } from '../words/describe-fault.js';
import type { PageCluster, PageFault } from './columns.js';
import { faultEffect } from './fault-effect.js';
import { pageBehind, pageMetrics } from './metrics.js';

/** Returns a function that numbers the plan's nodes, followed by the clients. */
export function nodeNumbers(plan: Plan | undefined): (name: string) => number | undefined {
  const numbers = new Map((plan ? [...plan.nodes, 'clients'] : []).map((name, number) => [name, number]));
  return (name) => numbers.get(name);
}

/** Returns the nodes of a plan with their metrics and the writes that they received, for the page. */
export function pageCluster(
  plan: Plan,
  metrics: readonly ReplicaMetric[] = [],
  groundTruth: readonly GroundTruthEvent[] = [],
): PageCluster {
  return {
    names: [...plan.nodes, 'clients'].map((name) => showName(name, 16)),
    metrics: pageMetrics(metrics, nodeNumbers(plan)),
    behind: pageBehind(metrics, groundTruth, nodeNumbers(plan)),
    clocks: plan.nodes.map((node) => plan.clocks[node] ?? { offsetMs: 0, driftPpm: 0 }),
  };
}

/** Returns the faults for the page. Their effects on nodes are known only where there is a plan. */
export function pageFaults(faults: readonly FaultWindow[], plan: Plan | undefined): PageFault[] {
  const numberOf = nodeNumbers(plan);
  return faults.map(({ kind, value, from, to }) => {
    const effect = plan && faultEffect(kind, value, numberOf);
    return {
      kind: showText(kind, 30),
      text: describeFault(kind, value),
      from,
      to: Number.isFinite(to) ? to : null,
      ...(effect && { effect }),
    };
  });
}

/** Returns other actions of another tool's nemesis, which have a row of their own above the timeline. */
export function pageActions({ otherActions = [] }: History): PageFault[] {
  return otherActions.map((action) => ({
    kind: 'other',
    text: describeOtherAction(action),
    from: action.from,
    to: action.to,
  }));
}
