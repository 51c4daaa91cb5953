import { formatDuration, timeFormat } from '../../../src/base/format.js';
import type { RunData } from './run-data.js';

const outcomes = ['ok', 'failed', 'unknown outcome'];

/** Names the client or reader that invoked an operation. */
export function whoOf(data: RunData, index: number): string {
  const lane = data.lanes[data.lane[index] as number];
  return lane?.final ? lane.label : `client ${data.process[index]}`;
}

/** Describes an operation in a few lines: what it did, for whom, how it ended, and when. */
export function operationLines(data: RunData, index: number): string[] {
  const [start, end] = [data.start[index] as number, data.end[index] as number];
  const open = data.open[index] === 1;
  const node = data.nodes[data.node[index] as number];
  const error = data.errors[data.error[index] as number];
  const outcome = outcomes[data.type[index] as number] ?? '';
  const times = timeFormat([start, end, data.endedAt]);
  return [
    data.what(index),
    `${whoOf(data, index)}${node === undefined ? '' : ` at ${node}`}`,
    error === undefined ? outcome : `${outcome}: ${error}`,
    `${times.range(start, open ? Infinity : end)}${open ? '' : ` · ${formatDuration(end - start)}`}`,
    ...(data.marked[index] ? ['part of an anomaly'] : []),
  ];
}
