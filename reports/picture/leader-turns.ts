import { showName } from '../../src/base/escape.js';
import type { Operation } from '../../src/history/operation.js';
import { splitMetricName } from '../logs/metric-name.js';
import type { ReplicaMetric } from '../logs/replica-metrics.js';

/** A time at which a node began or ceased to believe that it is leader. */
export interface LeaderTurn {
  readonly node: string;
  /** Time in nanoseconds. */
  readonly at: number;
  readonly text: string;
}

const MAX_TURNS = 8;

/**
 * Returns changes of leadership during some operations, from the metrics that nodes reported, and who led when the first
 * began. Empty where there are too many to be readable.
 * @param steps writes that replicas received in the meantime; the period ends with the last of them
 */
export function leaderTurns(
  operations: readonly Operation[],
  steps: readonly { readonly at: number }[],
  metrics: readonly ReplicaMetric[],
): LeaderTurn[] {
  const from = Math.min(...operations.map(({ invokedAt }) => invokedAt));
  const early = operations.filter(({ final }) => !final);
  const to = Math.max(...[...early.map(({ invokedAt }) => invokedAt), ...steps.map(({ at }) => at)]);
  const leading = new Map<string, ReplicaMetric>();
  const turn = ({ node, name, value }: ReplicaMetric, when: number): LeaderTurn => {
    const { part } = splitMetricName(name);
    const what = part && ` ${showName(part, 20)}`;
    return {
      node,
      at: when,
      text: value === null ? `leads${what} no more` : `leads${what}, term ${value}`,
    };
  };
  const turns: LeaderTurn[] = [];
  let before: LeaderTurn[] | undefined;
  for (const metric of metrics) {
    const { node, at, name, value } = metric;
    if (splitMetricName(name).name !== 'leads' || at > to) continue;
    if (at >= from) before ??= [...leading.values()].map((other) => turn(other, from));
    const replica = JSON.stringify([node, name]);
    const led = leading.has(replica);
    if (value === null) leading.delete(replica);
    else leading.set(replica, metric);
    if (at >= from && (led || value !== null)) turns.push(turn(metric, at));
  }
  return turns.length > 0 && turns.length <= MAX_TURNS ? [...(before ?? []), ...turns] : [];
}
