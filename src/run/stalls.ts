// A stall is a period in which a process did not run even though no fault paused it, usually because the machine was
// overloaded. A long stall can explain an anomaly that depends on time; see quiescence.ts.

import { parseLogRecord } from '../api/node-log.js';
import { startHeartbeat } from '../cluster/replica/timers.js';
import type { NodeLog } from './record.js';

/** The stalls of one process during the workload. */
export type Stall = { readonly longestMs: number; readonly totalMs: number };

/** The processes that stalled during a run. */
export type Stalls = { readonly controller?: Stall; readonly nodes?: Readonly<Record<string, Stall>> };

/** Shorter gaps are ignored, because a process needs a moment to resume after a pause. */
const MIN_STALL_MS = 200;

function summarize(gaps: readonly number[]): Stall | undefined {
  if (gaps.length === 0) return undefined;
  return { longestMs: Math.max(...gaps), totalMs: gaps.reduce((sum, ms) => sum + ms, 0) };
}

/** Measures the stalls of this process until the returned function is called. */
export function watchController(): () => Stall | undefined {
  const gaps: number[] = [];
  const stop = startHeartbeat((ms) => gaps.push(ms));
  return () => {
    stop();
    return summarize(gaps);
  };
}

/** Returns the stalls in a real node's aligned log, excluding pause faults and the time before the workload. */
export function stallInLog(log: string): Stall | undefined {
  const pauses: { from: number; to: number }[] = [];
  const stalls: { from: number; to: number }[] = [];
  for (const line of log.split('\n')) {
    const [, ms, text = ''] = /^(\d+(?:\.\d+)?) (.*)$/.exec(line) ?? [];
    if (ms === undefined) continue;
    const time = Number(ms);
    const lastPause = pauses.at(-1);
    const record = parseLogRecord(text);
    if (record?.type === 'stall') stalls.push({ from: Math.max(0, time - record.data.ms), to: time });
    else if (text === '--- paused') pauses.push({ from: time, to: Infinity });
    else if (lastPause?.to === Infinity && /^--- (resumed|exited|started)/.test(text)) lastPause.to = time;
  }
  const gaps = stalls.map(({ from, to }) => {
    const overlaps = pauses.map((pause) => Math.max(0, Math.min(to, pause.to) - Math.max(from, pause.from)));
    return Math.round(to - from - overlaps.reduce((sum, ms) => sum + ms, 0));
  });
  return summarize(gaps.filter((ms) => ms >= MIN_STALL_MS));
}

/** Combines the controller's stalls with those in the nodes' logs. */
export function stallsOf(controller: Stall | undefined, logs: readonly NodeLog[]): Stalls {
  const nodes = logs.flatMap(({ node, text }) => {
    const stall = stallInLog(text);
    return stall ? [[node, stall] as const] : [];
  });
  return { ...(controller && { controller }), ...(nodes.length > 0 && { nodes: Object.fromEntries(nodes) }) };
}
