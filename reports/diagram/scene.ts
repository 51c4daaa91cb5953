import type { Anomaly } from '../../src/api/anomaly.js';
import { Explainer } from '../../src/api/explainer.js';
import { compareNames, groupBy } from '../../src/base/collections.js';
import { showName, truncate } from '../../src/base/escape.js';
import type { TracedMessage } from '../../src/cluster/simulation/message-trace.js';
import { formatKeyValue, keysOf } from '../../src/history/describe.js';
import type { Value } from '../../src/history/event.js';
import type { GroundTruthEvent } from '../../src/history/ground-truth.js';
import { formatJson } from '../../src/history/json.js';
import type { History, Operation } from '../../src/history/operation.js';
import type { NodeLog, RunRecord } from '../../src/run/record.js';
import { anomalyGroups } from '../model/anomalies.js';
import { metricsIn, type ReplicaMetric, type TakenBack, takenBackIn } from '../model/logs.js';
import { splitMetricName } from '../model/metric-name.js';

/** Data about a run that all of its anomalies are explained and drawn with. */
export interface Scene {
  readonly history: History;
  readonly groundTruth: TruthByKey;
  readonly logs: readonly NodeLog[];
  readonly metrics: readonly ReplicaMetric[];
  readonly messages: readonly TracedMessage[];
  readonly takenBack: readonly TakenBack[];
  /** True where guarantees were asked for instead of promised. */
  readonly asked: boolean;
}

/** Prepares this data once for all anomalies of a run. */
export function sceneOf({ verdict, history, groundTruth, logs = [], messages = [] }: RunRecord): Scene {
  return {
    history,
    logs,
    messages,
    metrics: metricsIn(logs),
    takenBack: takenBackIn(logs),
    groundTruth: truthByKey(groundTruth),
    asked: verdict.asked ?? false,
  };
}

/** Maximum number of anomalies of each kind that get a picture. */
export const PICTURED = 5;

/** The operations and times in the pictures of a report. They tell which messages to record when the plan runs again. */
export interface PicturedMoments {
  /** The operations, each once. */
  readonly operations: readonly Operation[];
  /** Times at which replicas received writes. */
  readonly arrivals: readonly ReplicaStep[];
}

/** Returns the operations and times in the pictures of a report. */
export function picturedMoments(run: RunRecord): PicturedMoments {
  const groups = anomalyGroups(run.verdict);
  return momentsOf(
    groups.flatMap(({ anomalies }) => anomalies.slice(0, PICTURED)),
    run,
  );
}

/** Returns the operations and times in the pictures of these anomalies. */
export function momentsOf(
  anomalies: readonly Anomaly[],
  { history, groundTruth }: Pick<RunRecord, 'history' | 'groundTruth'>,
): PicturedMoments {
  const byKey = truthByKey(groundTruth);
  const told = anomalies.map((anomaly) => new Explainer(anomaly, history).operations);
  return {
    operations: [...new Map(told.flat().map((one) => [one.index, one])).values()],
    arrivals: told.flatMap((some) => replicaSteps(some, byKey)),
  };
}

/** A time at which a replica began to show another value of a key. */
export interface ReplicaStep {
  readonly node: string;
  /** Time in nanoseconds. */
  readonly at: number;
  /** The new value, such as `x=17`. */
  readonly text: string;
  /** `Operation.index` of the write with this value. */
  readonly write?: number;
  /** True if the replica had shown this value before, and another one since. */
  readonly back: boolean;
}

/** A time at which a replica began to show another value of a key than before. */
interface Change {
  readonly node: string;
  readonly at: number;
  readonly holds: Value;
  /** Texts that identify this value and the one before. Values may be large, and are compared often. */
  readonly shows: string;
  readonly was: string | undefined;
  /** True if the replica had shown this value before. */
  readonly back: boolean;
}

/** Changes that the replicas revealed: by key, in order of time. */
export type TruthByKey = ReadonlyMap<string, readonly Change[]>;

/** Results by input: finding the changes of a long run takes seconds, and several parts of a report need them. */
const known = new WeakMap<readonly GroundTruthEvent[], TruthByKey>();

/** Groups the changes that replicas revealed by key. */
export function truthByKey(groundTruth: readonly GroundTruthEvent[] = []): TruthByKey {
  let changes = known.get(groundTruth);
  if (!changes) known.set(groundTruth, (changes = changesIn(groundTruth)));
  return changes;
}

function changesIn(groundTruth: readonly GroundTruthEvent[]): TruthByKey {
  const byKey = new Map<string, Change[]>();
  const replicas = new Map<string, { was: string | undefined; readonly seen: Set<string> }>();
  for (const { key, node, at, holds } of groundTruth) {
    const name = formatJson([key, node]);
    let replica = replicas.get(name);
    if (!replica) replicas.set(name, (replica = { was: undefined, seen: new Set() }));
    const { was, seen } = replica;
    const shows = formatJson(holds);
    if (shows === was) continue;
    const change = { node, at, holds, shows, was, back: seen.has(shows) };
    replica.was = shows;
    seen.add(shows);
    const changes = byKey.get(key);
    if (changes) changes.push(change);
    else byKey.set(key, [change]);
  }
  return byKey;
}

const MAX_REPLICAS = 7;
const MAX_STEPS = 5;

/**
 * Returns the times at which replicas received or lost what some operations wrote and read, at most a few for each
 * replica.
 */
export function replicaSteps(operations: readonly Operation[], groundTruth: TruthByKey): ReplicaStep[] {
  const from = Math.min(...operations.map(({ invokedAt }) => invokedAt));
  const to = Math.max(
    ...operations.map(({ invokedAt, endedAt }) => (Number.isFinite(endedAt) ? endedAt : invokedAt)),
  );
  const ofKey = groupBy(
    operations.filter(({ f }) => f === 'write' || f === 'read'),
    ({ key }) => key,
  );
  const steps = [...new Set(operations.flatMap((operation) => keysOf(operation)))].flatMap((key) => {
    const values = new Map<string, number | undefined>();
    for (const { f, input, output, index } of ofKey.get(key) ?? []) {
      if (f === 'write') values.set(formatJson(input), index);
      else if (!values.has(formatJson(output))) values.set(formatJson(output), undefined);
    }
    return between(groundTruth.get(key) ?? [], from, to)
      .filter(({ shows, was }) => values.has(shows) || (was !== undefined && values.has(was)))
      .map(({ node, at, holds, shows, back }): ReplicaStep => {
        const write = values.get(shows);
        const text = truncate(formatKeyValue(key, holds, 12), 30);
        return { node, at, text, ...(write !== undefined && { write }), back };
      });
  });
  const ofNode = groupBy(steps, ({ node }) => node);
  if (ofNode.size > MAX_REPLICAS) return [];
  return [...ofNode.values()]
    .flatMap((all) => all.sort((a, b) => a.at - b.at).slice(0, MAX_STEPS))
    .sort((a, b) => compareNames(a.node, b.node) || a.at - b.at);
}

/** Returns the changes within a range of time. The first is found by binary search. */
function between(changes: readonly Change[], from: number, to: number): readonly Change[] {
  let start = 0;
  let high = changes.length;
  while (start < high) {
    const middle = (start + high) >>> 1;
    if ((changes[middle] as Change).at < from) start = middle + 1;
    else high = middle;
  }
  let end = start;
  while (end < changes.length && (changes[end] as Change).at <= to) end++;
  return changes.slice(start, end);
}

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
