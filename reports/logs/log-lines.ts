import { parseMetrics } from '../../src/api/metrics.js';
import type { NodeLog } from '../run/record.js';

/** A line of a node's log. */
export interface LogLine {
  /** Time in nanoseconds since the start of the run; absent where the line has none. */
  readonly at?: number;
  /** Text of the line without its time. */
  readonly text: string;
}

/** Returns whether a line is for programs: it holds metrics of the replica, or the count of a probe. */
export const isForPrograms = ({ text }: LogLine): boolean =>
  parseMetrics(text) !== undefined || /^probe \d+: /.test(text);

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
