import { showName } from '../../../src/base/escape.js';
import type { GroundTruthEvent } from '../../../src/history/ground-truth.js';
import { metricsByPart, type ReplicaMetric } from '../../logs/replica-metrics.js';
import { behindByPositions, behindByTruth } from './behind.js';
import type { PageBehind, PageMetrics } from './columns.js';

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
