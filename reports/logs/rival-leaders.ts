import { showName } from '../../src/base/escape.js';
import { formatDuration } from '../../src/base/format.js';
import type { FaultWindow, Operation } from '../../src/history/operation.js';
import { metricsByPart, type ReplicaMetric } from './replica-metrics.js';

/**
 * Says that several nodes believed to be leader at the same time during some operations, according to the metrics that
 * they reported; undefined where that was not so. A node that is down leads nothing.
 * @param moment formats a time
 */
export function rivalLeaders(
  operations: readonly Operation[],
  metrics: readonly ReplicaMetric[],
  faults: readonly FaultWindow[],
  moment: (ns: number) => string,
): string | undefined {
  const sentences = [...metricsByPart(metrics, 'leads')].flatMap(
    ([part, turns]) => rivalsOf(part, operations, turns, faults, moment) ?? [],
  );
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

/** Says the same about one part of the nodes. */
function rivalsOf(
  part: string,
  operations: readonly Operation[],
  metrics: readonly ReplicaMetric[],
  faults: readonly FaultWindow[],
  moment: (ns: number) => string,
): string | undefined {
  const from = Math.min(...operations.map(({ invokedAt }) => invokedAt));
  const to = Math.max(...operations.map(({ invokedAt }) => invokedAt));
  const kills = faults
    .filter(({ kind }) => kind === 'kill')
    .flatMap(({ value, from: at }) =>
      nodesIn(value).map((node): ReplicaMetric => ({ node, at, name: 'leads', value: null })),
    );
  const turns = [...metrics, ...kills].sort((a, b) => a.at - b.at);
  const leading = new Map<string, number>();
  for (const [place, { node, at, value }] of turns.entries()) {
    if (at > to) break;
    if (value === null) leading.delete(node);
    else leading.set(node, value);
    if (leading.size < 2) continue;
    const end = turns.slice(place + 1).find((next) => leading.has(next.node))?.at ?? Infinity;
    if (end < from) continue;
    const names = [...leading].map(([name, term]) => `${showName(name)} (term ${term})`);
    const until = end > to ? '' : `, for ${formatDuration(end - at)}`;
    return `From ${moment(at)} on ${leading.size} nodes believed to lead${part && ` ${showName(part)}`} at once: ${new Intl.ListFormat('en-GB').format(names)}${until}.`;
  }
  return undefined;
}

function nodesIn(value: FaultWindow['value']): string[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [];
  const { nodes } = value as { readonly nodes?: unknown };
  return Array.isArray(nodes) ? nodes.filter((node) => typeof node === 'string') : [];
}
