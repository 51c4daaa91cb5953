import type { Reason } from '../../api/anomaly.js';
import type { EdgesByEnd } from './edges.js';
import { INITIAL, type Trace } from './trace.js';

/** A step of a causal path. */
export interface Step {
  readonly from: number;
  readonly to: number;
  readonly reason: Reason;
  /** Index of the edge, if the step is a conflict. */
  readonly conflict?: number;
}

/**
 * Returns a shortest path from one event to a later one over session order and reads-from; undefined if there is none.
 * Steps within a session count as one, however many events lie between. The search goes backwards, breadth first. It
 * visits each event at most once, because it only looks at events of a session before the latest one that it has
 * reached.
 *
 * @param conflicts additional steps between writes
 */
export function causalPath(
  trace: Trace,
  from: number,
  to: number,
  conflicts?: EdgesByEnd,
): Step[] | undefined {
  const { session, sessionStart, source, isWrite, firstOfOperation } = trace;
  const after = new Map<number, Step>();
  /** For each session, the event up to which it has been searched. */
  const seen = new Map<number, number>();
  const stepsFrom = (start: number): Step[] => {
    const steps: Step[] = [];
    for (let at = start; at !== to;) {
      const step = after.get(at) as Step;
      steps.push(step);
      at = step.to;
    }
    return steps;
  };
  let next: number[] = [];
  /** Continues to a write; returns true if the path begins there. */
  const reach = (step: Step): boolean => {
    if (step.from === to || after.has(step.from)) return false;
    after.set(step.from, step);
    next.push(step.from);
    return step.from === from;
  };
  /** Continues to the write whose value a read returned, or to the writes that conflict with a write. */
  const addSource = (event: number): boolean => {
    if (!isWrite[event]) {
      const write = source[event] as number;
      return write !== INITIAL && reach({ from: write, to: event, reason: 'wr' });
    }
    if (!conflicts) return false;
    const { last, before, from: start } = conflicts;
    for (let edge = last[event] as number; edge >= 0; edge = before[edge] as number) {
      const step = { from: start[edge] as number, to: event, reason: 'ww', conflict: edge } as const;
      if (reach(step)) return true;
    }
    return false;
  };
  for (let level = [to]; level.length > 0; level = next) {
    next = [];
    for (const event of level) {
      const mine = session[event] as number;
      if (addSource(event)) return stepsFrom(from);
      // Other reads of the same operation do not come before it.
      const before = (firstOfOperation[event] as number) - 1;
      const first = Math.max(seen.get(mine) ?? 0, sessionStart[mine] as number);
      if (before < first) continue;
      seen.set(mine, before + 1);
      for (let i = before; i >= first; i--) {
        if (!after.has(i)) after.set(i, { from: i, to: event, reason: 'session order' });
        if (i === from) return stepsFrom(from);
        if (addSource(i)) return stepsFrom(from);
      }
    }
  }
  return undefined;
}
