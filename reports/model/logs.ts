// Extracts what reports need from node logs: the lines around an anomaly, metrics, concurrent leaders and rollbacks.

import { parseLogRecord, type RolledBackWrite } from '../../src/api/node-log.js';
import { groupBy } from '../../src/base/collections.js';
import { showName } from '../../src/base/escape.js';
import { formatCount, formatDuration, pluralize } from '../../src/base/format.js';
import { formatKeyValue } from '../../src/history/describe.js';
import type { Value } from '../../src/history/event.js';
import { formatJson } from '../../src/history/json.js';
import type { FaultWindow, Operation } from '../../src/history/operation.js';
import type { NodeLog } from '../../src/run/record.js';
import { fieldsOf, timeSpanOf } from './faults.js';
import { metricsByShard, type ReplicaMetric } from './metrics.js';
import { listAll, listSome, present } from './phrases.js';

/** A line of a node's log. */
export interface LogLine {
  readonly node: string;
  /** Nanoseconds since the start of the run. Absent if the line has no timestamp. */
  readonly time?: number;
  /** The line without its timestamp. */
  readonly text: string;
}

/** A write that a node rolled back, according to its log. */
export type Rollback = RolledBackWrite & Pick<LogLine, 'node' | 'time'>;

type FormatTime = (ns: number) => string;

const MAX_NAMED_ROLLBACKS = 10;
const TIMESTAMPED = /^(\d{1,12}(?:\.\d{1,6})?) (.*)$/s;

/** Parses a log whose lines start with a timestamp in milliseconds. */
export function logLines({ node, text: log }: NodeLog): LogLine[] {
  return present(log.split('\n')).map((line) => {
    const [, ms, text] = TIMESTAMPED.exec(line) ?? [];
    return text === undefined ? { node, text: line } : { node, time: Math.round(Number(ms) * 1e6), text };
  });
}

/** Returns whether a line is a record of metrics. */
export const isMetricsLine = ({ text }: LogLine): boolean => parseLogRecord(text)?.type === 'metrics';

/** Returns whether a line is instrumentation, that is, a record of metrics or of a probe. */
export const isInstrumentation = (line: LogLine): boolean =>
  isMetricsLine(line) || parseLogRecord(line.text)?.type === 'probe';

/**
 * Returns the log lines from the time span of the given operations, in order. If there are more than `limit` lines, the first and the
 * last are returned. Final reads do not extend the span, because they happen long after the events of interest.
 * @param until time in nanoseconds up to which the span is extended
 */
export function logsDuring(
  operations: readonly Operation[],
  logs: readonly NodeLog[],
  { until = 0, limit }: { readonly until?: number; readonly limit: number },
): { readonly lines: readonly Required<LogLine>[]; readonly omitted: number } {
  const workload = operations.filter(({ final }) => !final);
  const { from, to } = timeSpanOf(workload.length > 0 ? workload : operations);
  const isInSpan = ({ time = NaN }: LogLine): boolean => time >= from && time <= Math.max(until, to);
  const lines = logs
    .flatMap(logLines)
    .filter((line): line is Required<LogLine> => isInSpan(line) && !isInstrumentation(line))
    .sort((a, b) => a.time - b.time);
  const omitted = Math.max(0, lines.length - limit);
  return { lines: lines.toSpliced(Math.ceil(limit / 2), omitted), omitted };
}

/** Returns all metrics in the logs, in order of time. Of several values with the same timestamp, the last one wins. */
export function metricsIn(logs: readonly NodeLog[]): ReplicaMetric[] {
  const metrics = logs.flatMap((log) => {
    const latest = new Map<string, ReplicaMetric>();
    for (const { node, time, text } of logLines(log)) {
      const record = parseLogRecord(text);
      if (time === undefined || record?.type !== 'metrics') continue;
      for (const [name, value] of Object.entries(record.data))
        latest.set(`${time} ${name}`, { node, time, name, value });
    }
    return [...latest.values()];
  });
  return metrics.sort((a, b) => a.time - b.time);
}

/**
 * Reports that several nodes considered themselves leader while the given operations were invoked. A node that was killed does
 * not count. Returns undefined if there was at most one leader at a time.
 */
export function describeConcurrentLeaders(
  operations: readonly Operation[],
  metrics: readonly ReplicaMetric[],
  faults: readonly FaultWindow[],
  formatTime: FormatTime,
): string | undefined {
  const invocations = operations.map(({ invokedAt }) => invokedAt);
  const [from, to] = [Math.min(...invocations), Math.max(...invocations)];
  const kills = faults.flatMap(({ kind, value, from: time }): ReplicaMetric[] => {
    const { nodes } = fieldsOf(value);
    if (kind !== 'kill' || !Array.isArray(nodes)) return [];
    return nodes.map((node) => ({ node: String(node), time, name: 'leads', value: null }));
  });
  const sentences = [...metricsByShard(metrics, 'leads')].flatMap(([shard, reported]) => {
    const changes = [...reported, ...kills].sort((a, b) => a.time - b.time);
    const terms = new Map<string, number>();
    for (const [index, { node, time, value }] of changes.entries()) {
      if (time > to) break;
      if (value === null) terms.delete(node);
      else terms.set(node, value);
      if (terms.size < 2) continue;
      const end = changes.slice(index + 1).find((next) => terms.has(next.node))?.time ?? Infinity;
      if (end < from) continue;
      const leaders = listAll([...terms].map(([name, term]) => `${showName(name)} (term ${term})`));
      const duration = end > to ? '' : ` for ${formatDuration(end - time)}`;
      return `Starting at ${formatTime(time)}, ${leaders} each acted as leader${shard && ` of ${showName(shard)}`}${duration}.`;
    }
    return [];
  });
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

/** Returns the writes that nodes rolled back, in log order. */
export function rollbacksIn(logs: readonly NodeLog[]): Rollback[] {
  return logs.flatMap(logLines).flatMap(({ text, ...origin }) => {
    const record = parseLogRecord(text);
    return record?.type === 'rollback' ? { ...record.data, ...origin } : [];
  });
}

/** Reports which writes among the given operations were rolled back. Returns undefined if none was. */
export function describeRollbacks(
  operations: readonly Operation[],
  rollbacks: readonly Rollback[],
  formatTime: FormatTime,
): string | undefined {
  const writes = operations.filter(({ f }) => f === 'write');
  const relevant = rollbacks.filter(({ key, value }) =>
    writes.some((write) => write.key === key && formatJson(write.input) === formatJson(value)),
  );
  const groups = groupBy(
    relevant,
    (rollback) => `${showName(rollback.node)} rolled back ${describeEntry(rollback)}`,
  );
  const clauses = [...groups].slice(0, MAX_NAMED_ROLLBACKS).map(([clause, repeats]) => {
    const time = repeats[0]?.time;
    const when = time === undefined ? '' : ` at ${formatTime(time)}`;
    if (repeats.length === 1) return clause + when;
    return `${clause} ${formatCount(repeats.length)} times${when && `, first${when}`}`;
  });
  return clauses.length === 0 ? undefined : `${clauses.join('; ')}.`;
}

/** Summarizes the rollbacks of each node in one sentence. */
export function summarizeRollbacks(rollbacks: readonly Rollback[]): string[] {
  return [...groupBy(rollbacks, ({ node }) => node)].map(
    ([node, writes]) =>
      `${showName(node)} rolled back ${pluralize(writes.length, 'write')}: ${listSome(writes.map(describeEntry), MAX_NAMED_ROLLBACKS)}.`,
  );
}

const describeEntry = ({ key, value, index, term }: Rollback): string =>
  `${formatKeyValue(key, value as Value, 32)} (log index ${index}, term ${term})`;
