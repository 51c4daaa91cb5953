import { parseLogRecord } from '../api/node-log.js';
import { startHeartbeat } from '../cluster/replica/heartbeat.js';

/** Duration of the standstills of a process that nobody had paused, in milliseconds, while clients invoked operations. */
export type Stall = {
  readonly longestMs: number;
  readonly totalMs: number;
};

/** Processes that stood still during a run, if any. */
export type Stalls = {
  readonly controller?: Stall;
  /** Standstills of the nodes, by name. */
  readonly nodes?: Readonly<Record<string, Stall>>;
};

function sumUp(gaps: readonly number[]): Stall | undefined {
  if (gaps.length === 0) return undefined;
  return { longestMs: Math.max(...gaps), totalMs: gaps.reduce((sum, ms) => sum + ms, 0) };
}

/** Measures how long this process stands still, until the returned function is called. */
export function watchController(): () => Stall | undefined {
  const gaps: number[] = [];
  const end = startHeartbeat((ms) => gaps.push(ms));
  return () => {
    end();
    return sumUp(gaps);
  };
}

/**
 * Returns how long a real node stood still, from its log in the run's time. Pauses by the nemesis, and the time before the
 * first operation, do not count.
 */
export function stallInLog(log: string): Stall | undefined {
  const paused: { from: number; to: number }[] = [];
  const stood: { from: number; to: number }[] = [];
  for (const line of log.split('\n')) {
    const [, ms, text = ''] = /^(\d+(?:\.\d+)?) (.*)$/.exec(line) ?? [];
    if (ms === undefined) continue;
    const at = Number(ms);
    const open = paused.at(-1);
    const record = parseLogRecord(text);
    if (record?.type === 'stall') stood.push({ from: Math.max(0, at - record.data.ms), to: at });
    else if (text === '--- paused') paused.push({ from: at, to: Infinity });
    else if (open?.to === Infinity && /^--- (resumed|ended|started)/.test(text)) open.to = at;
  }
  const gaps = stood.map(({ from, to }) => {
    const meant = paused.reduce(
      (sum, pause) => sum + Math.max(0, Math.min(to, pause.to) - Math.max(from, pause.from)),
      0,
    );
    return Math.round(to - from - meant);
  });
  // A process needs a moment to recover from a pause.
  return sumUp(gaps.filter((ms) => ms >= SLACK_MS));
}

const SLACK_MS = 200;

/** Combines the standstills of the controller with those in the nodes' logs. */
export function stallsOf(
  controller: Stall | undefined,
  logs: readonly { readonly node: string; readonly text: string }[],
): Stalls {
  const nodes = logs.flatMap(({ node, text }) => {
    const stood = stallInLog(text);
    return stood ? [[node, stood] as const] : [];
  });
  return {
    ...(controller && { controller }),
    ...(nodes.length > 0 && { nodes: Object.fromEntries(nodes) }),
  };
}
