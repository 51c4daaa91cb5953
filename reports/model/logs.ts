import { parseLogRecord, type RolledBackWrite } from '../../src/api/node-log.js';
import { groupBy } from '../../src/base/collections.js';
import { showName } from '../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../src/base/format.js';
import { showKey, showValue } from '../../src/history/describe.js';
import type { Value } from '../../src/history/event.js';
import { formatJson } from '../../src/history/json.js';
import type { FaultWindow, Operation } from '../../src/history/operation.js';
import type { NodeLog } from '../../src/run/record.js';
import { splitMetricName } from './metric-name.js';

/** A line of a node's log. */
export interface LogLine {
  /** Time in nanoseconds since the start of the run; absent where the line has none. */
  readonly at?: number;
  /** Text of the line without its time. */
  readonly text: string;
}

/** Returns whether a line is for programs: it holds metrics of the replica, or the count of a probe. */
export const isForPrograms = ({ text }: LogLine): boolean =>
  ['metrics', 'probe'].includes(parseLogRecord(text)?.type ?? '');

const timed = /^(\d{1,12}(?:\.\d{1,6})?) (.*)$/s;

/** Parses the lines of a log, each of which begins with its time in milliseconds. */
export function logLines({ text }: Pick<NodeLog, 'text'>): LogLine[] {
  return text
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const [, ms, said] = timed.exec(line) ?? [];
      if (ms === undefined || said === undefined) return { text: line };
      return { at: Math.round(Number(ms) * 1e6), text: said };
    });
}

/** A metric that a replica reports about itself (`Host.tell`), from some time on. */
export interface ReplicaMetric {
  readonly node: string;
  /** Time in nanoseconds. */
  readonly at: number;
  readonly name: string;
  /** Value of the metric; null when it was taken back. */
  readonly value: number | null;
}

/** Groups the values of one metric by the part of a node that they are about. */
export function metricsByPart(
  metrics: readonly ReplicaMetric[],
  name: string,
): ReadonlyMap<string, readonly ReplicaMetric[]> {
  const parts = new Map<string, ReplicaMetric[]>();
  for (const metric of metrics) {
    const { part, name: own } = splitMetricName(metric.name);
    if (own !== name) continue;
    const known = parts.get(part);
    if (known) known.push(metric);
    else parts.set(part, [metric]);
  }
  return parts;
}

/** Returns all metrics in the logs, ordered by time. Of several values at the same time only the last counts. */
export function metricsIn(logs: readonly NodeLog[]): ReplicaMetric[] {
  const metrics = logs.flatMap((log) => {
    const newest = new Map<string, ReplicaMetric>();
    for (const { at, text } of logLines(log)) {
      const record = parseLogRecord(text);
      if (at === undefined || record?.type !== 'metrics') continue;
      for (const [name, value] of Object.entries(record.data)) {
        newest.set(`${at} ${name}`, { node: log.node, at, name, value });
      }
    }
    return [...newest.values()];
  });
  return metrics.sort((a, b) => a.at - b.at);
}

/** A log line with its node and time. */
export interface TimedLogLine {
  readonly node: string;
  /** Time in nanoseconds. */
  readonly at: number;
  readonly text: string;
}

/**
 * Returns the log lines from the time of some operations, ordered by time. Where there are more than `most`, it returns
 * the first and the last ones. Reads of the final phase come long after the events that they reveal, so the time ends
 * before them, or at `until`.
 * @param until time in nanoseconds of the last known event that the operations are about
 */
export function logsDuring(
  operations: readonly Operation[],
  logs: readonly NodeLog[],
  { until = 0, most }: { readonly until?: number; readonly most: number },
): { readonly lines: readonly TimedLogLine[]; readonly left: number } {
  const early = operations.filter(({ final }) => !final);
  const about = early.length > 0 ? early : operations;
  const from = Math.min(...about.map(({ invokedAt }) => invokedAt));
  const ends = about.map(({ invokedAt, endedAt }) => (Number.isFinite(endedAt) ? endedAt : invokedAt));
  const to = Math.max(until, ...ends);
  const all = logs
    .flatMap((log) =>
      logLines(log)
        .filter((line) => !isForPrograms(line))
        .flatMap(({ at, text }) =>
          at !== undefined && at >= from && at <= to ? [{ node: log.node, at, text }] : [],
        ),
    )
    .sort((a, b) => a.at - b.at);
  if (all.length <= most) return { lines: all, left: 0 };
  const first = Math.ceil(most / 2);
  return { lines: [...all.slice(0, first), ...all.slice(first - most)], left: all.length - most };
}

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

/** A write that a node took back according to its log. */
export interface TakenBack extends RolledBackWrite {
  readonly node: string;
  /** Time in nanoseconds; absent where the log does not say. */
  readonly time?: number;
}

/** Maximum number of writes named for each node. */
const MAX_NAMED = 10;

/** Returns the writes that nodes took back, in the order of their logs. */
export function takenBackIn(logs: readonly NodeLog[]): TakenBack[] {
  return logs.flatMap((log) =>
    logLines(log).flatMap(({ at: time, text }) => {
      const record = parseLogRecord(text);
      const write = record?.type === 'rollback' ? record.data : undefined;
      return write ? [{ ...write, node: log.node, ...(time !== undefined && { time }) }] : [];
    }),
  );
}

/**
 * Says which of these operations' writes were taken back, by which nodes and when; undefined where none was.
 * @param moment formats a time
 */
export function takenBackAmong(
  operations: readonly Operation[],
  takenBack: readonly TakenBack[],
  moment: (ns: number) => string,
): string | undefined {
  const found = takenBack.filter(({ key, value }) =>
    operations.some(
      (operation) =>
        operation.f === 'write' && operation.key === key && formatJson(operation.input) === formatJson(value),
    ),
  );
  if (found.length === 0) return undefined;
  const words = [...groupBy(found, (one) => `${showName(one.node)} took ${pairOf(one)} back`)]
    .slice(0, MAX_NAMED)
    .map(([who, [first, ...again]]) => {
      const { time } = first as TakenBack;
      const when = time === undefined ? '' : moment(time);
      const often =
        again.length > 0
          ? ` ${formatCount(again.length + 1)} times${when && `, first at ${when}`}`
          : when && ` at ${when}`;
      return `${who}${often}: ${placeOf(first as TakenBack)} of its log ${again.length > 0 ? 'then had' : 'now has'} something else`;
    });
  return `${words.join('; ')}.`;
}

/** Says how many writes each node took back, and names the first of them: a sentence for each node. */
export function takenBackByNode(takenBack: readonly TakenBack[]): string[] {
  const byNode = new Map<string, TakenBack[]>();
  for (const one of takenBack) byNode.set(one.node, [...(byNode.get(one.node) ?? []), one]);
  return [...byNode].map(([node, writes]) => {
    const named = writes.slice(0, MAX_NAMED).map((write) => `${pairOf(write)} (${placeOf(write)})`);
    const more = writes.length - named.length;
    return `${showName(node)} took back ${pluralize(writes.length, 'write')}: ${named.join(', ')}${more > 0 ? ` and ${formatCount(more)} more` : ''}.`;
  });
}

const pairOf = ({ key, value }: TakenBack): string => `${showKey(key)}=${showValue(value as Value, 32)}`;

const placeOf = ({ index, term }: TakenBack): string => `place ${index} of term ${term}`;
