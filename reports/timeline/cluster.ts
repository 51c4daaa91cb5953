import type { Plan } from '../../src/api/plan.js';
import { showName, showText } from '../../src/base/escape.js';
import type { Value } from '../../src/history/event.js';
import type { GroundTruthEvent } from '../../src/history/ground-truth.js';
import type { FaultWindow, History } from '../../src/history/operation.js';
import { describeFault, describeOtherAction } from '../model/faults.js';
import { metricsByPart, type ReplicaMetric } from '../model/logs.js';
import type { FaultEffect, PageBehind, PageCluster, PageFault, PageMetrics } from './data.js';
import { behindByPositions, behindByTruth } from './lag.js';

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

type Fields = { readonly [field: string]: Value | undefined };

/**
 * Returns the effect of a fault on nodes and links, for the picture of the cluster; undefined when it names neither.
 * @param value the fault's fields
 * @param numberOf returns a node's number, or undefined for an unknown name
 */
export function faultEffect(
  kind: string,
  value: Value,
  numberOf: (name: string) => number | undefined,
): FaultEffect | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  const fields = value as Fields;
  const numbers = (names: Value | undefined): number[] =>
    Array.isArray(names)
      ? names.flatMap((name) => (typeof name === 'string' ? (numberOf(name) ?? []) : []))
      : [];
  const listed = fields['links'];
  const links = Array.isArray(listed)
    ? (listed as readonly Value[]).map((link) => numbers(link)).filter((link) => link.length === 2)
    : [];
  const nodes = numbers(fields['nodes']);
  switch (kind) {
    case 'partition':
      return { does: 'cut', links, nodes };
    case 'clog':
    case 'slow-link':
    case 'loss':
      return { does: 'hinder', links, nodes };
    case 'kill':
      return { does: 'down', links, nodes };
    case 'pause':
      return { does: 'paused', links, nodes };
    case 'clock': {
      const number = (name: string): number => (typeof fields[name] === 'number' ? fields[name] : 0);
      return {
        does: 'clock',
        links,
        nodes,
        clock: {
          offsetMs: number('offsetMs'),
          driftPpm: number('driftPpm'),
          periodMs: number('periodMs'),
        },
      };
    }
    default:
      return nodes.length > 0 || links.length > 0 ? { does: 'trouble', links: [], nodes } : undefined;
  }
}

type NumberOf = (name: string) => number | undefined;

/** Maximum number of values, to keep the page small. Of several at almost the same time only the last is kept. */
const MAX_MOMENTS = 20_000;
const MAX_NAMES = 50;

/** Returns the metrics of nodes for the page, of at most fifty names. */
export function pageMetrics(metrics: readonly ReplicaMetric[], numberOf: NumberOf): PageMetrics {
  const names = [...new Set(metrics.map(({ name }) => name))].slice(0, MAX_NAMES);
  const known = metrics.flatMap(({ node, name, at, value }) => {
    const [number, place] = [numberOf(node), names.indexOf(name)];
    return number === undefined || place === -1 ? [] : [{ at, value, node: number, name: place }];
  });
  const kept = lastOfEach(known, ({ node, name }) => `${node} ${name}`);
  return {
    names: names.map((name) => showName(name, 24)),
    at: kept.map(({ at }) => at),
    node: kept.map(({ node }) => node),
    name: kept.map(({ name }) => name),
    value: kept.map(({ value }) => value),
  };
}

/**
 * Returns how far nodes are behind for the page: from their log positions if they report any, otherwise from what they
 * revealed.
 */
export function pageBehind(
  metrics: readonly ReplicaMetric[],
  groundTruth: readonly GroundTruthEvent[],
  numberOf: NumberOf,
): PageBehind {
  const hasLog = metricsByPart(metrics, 'position').size > 0;
  const all = (hasLog ? behindByPositions(metrics) : behindByTruth(groundTruth)).flatMap(
    ({ node, ...rest }) => {
      const number = numberOf(node);
      return number === undefined ? [] : [{ ...rest, node: number }];
    },
  );
  const kept = lastOfEach(all, ({ node }) => `${node}`);
  return {
    unit: hasLog ? 'entry' : 'key',
    at: kept.map(({ at }) => at),
    node: kept.map(({ node }) => node),
    count: kept.map(({ count }) => count),
    since: kept.map(({ since }) => since),
  };
}

/**
 * Thins out values where there are too many: of each kind only the last within each interval is kept, so that later
 * values stay right.
 */
function lastOfEach<T extends { readonly at: number }>(all: readonly T[], kindOf: (one: T) => string): T[] {
  const end = all.at(-1)?.at ?? 0;
  const kinds = Math.max(1, new Set(all.map(kindOf)).size);
  const stretch = all.length <= MAX_MOMENTS ? 0 : (end * kinds) / MAX_MOMENTS;
  if (stretch === 0) return [...all];
  const kept = new Map<string, T>();
  for (const one of all) kept.set(`${kindOf(one)} ${Math.floor(one.at / stretch)}`, one);
  return [...kept.values()].sort((a, b) => a.at - b.at);
}
