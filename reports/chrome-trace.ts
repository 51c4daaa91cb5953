import { parseLogRecord } from '../src/api/node-log.js';
import { compareNames } from '../src/base/collections.js';
import { showName, showText } from '../src/base/escape.js';
import { formatKeyValue, formatOperation, showValue } from '../src/history/describe.js';
import { describePosition } from '../src/history/event.js';
import type { GroundTruthEvent } from '../src/history/ground-truth.js';
import { formatJson } from '../src/history/json.js';
import type { Operation } from '../src/history/operation.js';
import type { RunRecord } from '../src/run/record.js';
import { describeFault } from './model/faults.js';
import { logLines, metricsIn } from './model/logs.js';
import { pageCluster, pageFaults } from './timeline/cluster.js';
import { clockOffset, clocksGoWrong } from './timeline/data.js';
import { replicationLag } from './timeline/lag.js';
import { lanesOf } from './timeline/lanes.js';

/** The data of a trace. Where truth or logs are absent, their tracks are missing. */
export type TraceRecord = Pick<RunRecord, 'history' | 'plan' | 'groundTruth' | 'logs'>;

/**
 * An event in Chrome's trace event format ("Trace Event Format", Duca and Sinclair, 2016), which Perfetto and
 * chrome://tracing open. Times are in microseconds.
 */
export interface TraceEvent {
  /**
   * Type of the event: `X` a slice, `b` and `e` the ends of an asynchronous slice, `s` and `f` the ends of an arrow, `i`
   * an instant, `C` a counter, `M` the name of a track.
   */
  readonly ph: 'X' | 'b' | 'e' | 's' | 'f' | 'i' | 'C' | 'M';
  readonly name: string;
  readonly pid: number;
  readonly tid: number;
  readonly ts: number;
  readonly dur?: number;
  readonly cat?: string;
  readonly id?: string;
  /** Present when an arrow ends at the slice that encloses it. */
  readonly bp?: 'e';
  /** Present for an instant that belongs to one thread only. */
  readonly s?: 't';
  readonly args?: { readonly [name: string]: string | number };
}

const CLIENTS = 1;
const FAULTS = 2;
/** Process id of the first node. Each node is a process of the trace, so that its tracks and counters stay together. */
const NODES = 3;
const TOOK_IN = 1;
const LOG = 2;
/**
 * Length of an instant as a slice, because arrows need slices with a length. Times are whole nanoseconds, so slices this
 * short never overlap partly.
 */
const MOMENT = 0.001;
const TEXT = 200;
const SKEW_SAMPLES = 400;

/**
 * Generates a run as a trace: a track for each client with its operations, bands for faults, and a group for each node
 * with its requests, the writes that it received, its log, its lag and its clock. Arrows lead from writes to the replicas
 * that received them. Texts of the system under test are shortened, and invisible characters made visible.
 */
export function* chromeTrace(run: TraceRecord): Generator<TraceEvent> {
  const nodes = nodeNames(run);
  const pidOf = new Map(nodes.map((node, index) => [node, NODES + index]));
  yield* named(CLIENTS, 'clients');
  yield* named(FAULTS, 'faults');
  for (const [node, pid] of pidOf) yield* named(pid, `node ${showName(node)}`);
  yield* operationEvents(run, pidOf);
  yield* faultEvents(run);
  yield* arrivalEvents(run, pidOf);
  yield* logEvents(run, pidOf);
  yield* toldEvents(run, pidOf);
  yield* lagEvents(run, nodes);
  yield* skewEvents(run);
}

/** Lists the nodes, those of the plan first, because the counters of clocks use their positions. */
function nodeNames({ plan, history, groundTruth = [], logs = [] }: TraceRecord): string[] {
  const asked = history.operations.flatMap(({ node }) => node ?? []);
  const told = [...logs, ...groundTruth].map(({ node }) => node);
  const others = [...new Set([...asked, ...told])].sort(compareNames);
  return [...new Set([...(plan?.nodes ?? []), ...others])];
}

function* named(pid: number, name: string): Generator<TraceEvent> {
  yield { ph: 'M', name: 'process_name', pid, tid: 0, ts: 0, args: { name } };
  yield { ph: 'M', name: 'process_sort_index', pid, tid: 0, ts: 0, args: { sort_index: pid } };
}

function* threadNamed(pid: number, tid: number, name: string): Generator<TraceEvent> {
  yield { ph: 'M', name: 'thread_name', pid, tid, ts: 0, args: { name } };
  yield { ph: 'M', name: 'thread_sort_index', pid, tid, ts: 0, args: { sort_index: tid } };
}

function* operationEvents(
  { history, plan }: TraceRecord,
  pidOf: ReadonlyMap<string, number>,
): Generator<TraceEvent> {
  const { lanes, laneOf } = lanesOf(history, plan);
  for (const [lane, { label }] of lanes.entries()) yield* threadNamed(CLIENTS, lane + 1, label);
  for (const [position, operation] of history.operations.entries()) {
    const { index, invokedAt, type, node, f } = operation;
    const name = showText(formatOperation(operation, { length: 32 }), TEXT);
    const end = Math.min(operation.endedAt, history.endedAt);
    const ts = micros(invokedAt);
    const tid = (laneOf[position] ?? 0) + 1;
    const args = operationArgs(operation);
    yield {
      ph: 'X',
      name,
      cat: type,
      pid: CLIENTS,
      tid,
      ts,
      dur: Math.max(MOMENT, micros(end - invokedAt)),
      args,
    };
    const pid = node === undefined ? undefined : pidOf.get(node);
    if (pid === undefined) continue;
    const asked = { cat: 'asked', id: hex(index), name: showName(f), pid, tid: 0 } as const;
    yield { ph: 'b', ...asked, ts, args: { what: name, outcome: type } };
    yield { ph: 'e', ...asked, ts: micros(end) };
  }
}

function operationArgs({ index, process, key, input, output, type, node, error, source }: Operation) {
  return {
    index,
    ...(source && { source: describePosition(source) }),
    process,
    ...(key !== undefined && { key: showText(key, TEXT) }),
    ...(input !== null && { input: showValue(input, TEXT) }),
    ...(type === 'ok' && { output: showValue(output, TEXT) }),
    outcome: type,
    ...(node !== undefined && { node: showName(node) }),
    ...(error && { error: showText([error.kind, error.text].filter(Boolean).join(': '), TEXT) }),
  };
}

function* faultEvents({ history: { faults, endedAt } }: TraceRecord): Generator<TraceEvent> {
  for (const [index, { kind, value, from, to }] of faults.entries()) {
    const fault = { cat: 'fault', id: hex(index), name: showText(kind, 30), pid: FAULTS, tid: 0 } as const;
    yield { ph: 'b', ...fault, ts: micros(from), args: { what: describeFault(kind, value) } };
    yield { ph: 'e', ...fault, ts: micros(Math.max(from, Math.min(to, endedAt))) };
  }
}

/**
 * Generates the writes that replicas received, with arrows from the writes. Messages are not recorded, but their effects
 * are.
 */
function* arrivalEvents(
  { history, plan, groundTruth = [] }: TraceRecord,
  pidOf: ReadonlyMap<string, number>,
): Generator<TraceEvent> {
  const { laneOf } = lanesOf(history, plan);
  const writes = new Map<string, { at: number; operation: Operation }>();
  for (const [index, operation] of history.operations.entries()) {
    const { f, key, input } = operation;
    if (f === 'write' && key !== undefined) writes.set(formatJson([key, input]), { at: index, operation });
  }
  for (const node of new Set(groundTruth.map(({ node }) => node))) {
    yield* threadNamed(pidOf.get(node) ?? NODES, TOOK_IN, 'took in');
  }
  let arrow = 0;
  for (const { node, at, key, value } of firstArrivals(groundTruth)) {
    const pid = pidOf.get(node) ?? NODES;
    const ts = micros(at);
    yield {
      ph: 'X',
      name: showText(formatKeyValue(key, value, 32), TEXT),
      cat: 'replica',
      pid,
      tid: TOOK_IN,
      ts,
      dur: MOMENT,
    };
    const write = writes.get(formatJson([key, value]));
    if (!write || write.operation.invokedAt > at) continue;
    const flow = { cat: 'replication', name: 'reaches', id: hex(arrow++) } as const;
    const tid = (laneOf[write.at] ?? 0) + 1;
    yield { ph: 's', ...flow, bp: 'e', pid: CLIENTS, tid, ts: micros(write.operation.invokedAt) };
    yield { ph: 'f', ...flow, bp: 'e', pid, tid: TOOK_IN, ts };
  }
}

/**
 * Returns the first time that each replica had a write. A replica that restarts reveals the content of its disk again.
 */
function firstArrivals(groundTruth: readonly GroundTruthEvent[]): GroundTruthEvent[] {
  const known = new Set<string>();
  return groundTruth.filter(({ node, key, version }) => {
    const arrival = formatJson([node, key, version]);
    return !known.has(arrival) && known.add(arrival);
  });
}

function* logEvents({ logs = [] }: TraceRecord, pidOf: ReadonlyMap<string, number>): Generator<TraceEvent> {
  for (const log of logs) {
    const pid = pidOf.get(log.node) ?? NODES;
    yield* threadNamed(pid, LOG, 'log');
    for (const { at, text } of logLines(log)) {
      if (at === undefined || parseLogRecord(text)?.type === 'metrics') continue;
      yield { ph: 'i', s: 't', name: showText(text, TEXT), cat: 'log', pid, tid: LOG, ts: micros(at) };
    }
  }
}

/** Generates a counter for each metric that nodes reported. */
function* toldEvents({ logs = [] }: TraceRecord, pidOf: ReadonlyMap<string, number>): Generator<TraceEvent> {
  for (const { node, at, name, value } of metricsIn(logs)) {
    const pid = pidOf.get(node) ?? NODES;
    yield {
      ph: 'C',
      name: showName(name),
      pid,
      tid: 0,
      ts: micros(at),
      args: { [showName(name)]: value ?? 0 },
    };
  }
}

function* lagEvents({ groundTruth = [] }: TraceRecord, nodes: readonly string[]): Generator<TraceEvent> {
  const { at, ns, of } = replicationLag(groundTruth, (name) => nodes.indexOf(name));
  for (const [point, moment] of at.entries()) {
    const ms = (ns[point] as number) / 1e6;
    yield {
      ph: 'C',
      name: 'lag (ms)',
      pid: NODES + (of[point] as number),
      tid: 0,
      ts: micros(moment),
      args: { ms },
    };
  }
}

function* skewEvents({ plan, history }: TraceRecord): Generator<TraceEvent> {
  const cluster = plan && pageCluster(plan);
  const faults = pageFaults(history.faults, plan);
  if (!cluster || !clocksGoWrong(cluster, faults)) return;
  const samples = Array.from(
    { length: SKEW_SAMPLES },
    (_, index) => (history.endedAt * index) / SKEW_SAMPLES,
  );
  const edges = history.faults.flatMap(({ from, to }) => (Number.isFinite(to) ? [from, to] : [from]));
  const moments = [...new Set([...samples, ...edges].map(Math.round))].sort((a, b) => a - b);
  for (const node of cluster.clocks.keys()) {
    for (const ns of moments) {
      const ms = clockOffset(node, ns, cluster, faults);
      yield { ph: 'C', name: 'clock ahead (ms)', pid: NODES + node, tid: 0, ts: micros(ns), args: { ms } };
    }
  }
}

/** Formats an id in hexadecimal, because some viewers read decimal ids as numbers. */
const hex = (number: number): string => `0x${number.toString(16)}`;

const micros = (ns: number): number => ns / 1000;
