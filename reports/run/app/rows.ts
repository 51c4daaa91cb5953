import type { RunData } from './run-data.js';
import { whoOf } from './operation-lines.js';

/** The ways to divide the timeline into rows. */
export const rowKinds = ['client', 'node', 'key'] as const;
export type RowKind = (typeof rowKinds)[number];

/** The rows of the timeline. Operations within a row do not overlap. */
export interface Rows {
  readonly lanes: RunData['lanes'];
  /** Positions of each row's operations, in order. */
  readonly byLane: readonly Int32Array[];
  /** Positions of each row's operations that did not end with ok or belong to an anomaly. */
  readonly notableByLane: readonly Int32Array[];
}

/** Maximum number of groups with rows of their own; the others share a row. */
const MAX_GROUPS = 40;
const MAX_ROWS = 160;

/** Sorts the operations into rows. A node or key with overlapping operations gets several rows. */
export function rowsBy(kind: RowKind, data: RunData): Rows {
  if (kind === 'client') return data;
  const groups = new Map<string, { positions: number[]; final: boolean }>();
  for (let i = 0; i < data.count; i++) {
    const wanted = kind === 'node' ? nodeName(data, i) : keyName(data, i);
    const name = groups.has(wanted) || groups.size < MAX_GROUPS ? wanted : `other ${kind}s`;
    const group = groups.get(name);
    if (group) group.positions.push(i);
    else groups.set(name, { positions: [i], final: false });
  }
  const lanes: { label: string; final: boolean }[] = [];
  const byLane: number[][] = [];
  const sorted = [...groups].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
  for (const [name, { positions }] of sorted) {
    const first = lanes.length;
    const free: number[] = [];
    for (const index of positions) {
      let row = free.findIndex((end) => end <= (data.start[index] as number));
      if (row === -1 && (free.length === 0 || lanes.length < MAX_ROWS)) {
        row = free.length;
        lanes.push({ label: row === 0 ? name : '', final: false });
        byLane.push([]);
      } else if (row === -1) row = free.indexOf(Math.min(...free));
      free[row] = Math.max(free[row] ?? 0, data.end[index] as number);
      (byLane[first + row] as number[]).push(index);
    }
  }
  return {
    lanes,
    byLane: byLane.map((positions) => Int32Array.from(positions)),
    notableByLane: byLane.map((positions) =>
      Int32Array.from(positions.filter((index) => data.type[index] !== 0 || data.marked[index])),
    ),
  };
}

function nodeName(data: RunData, index: number): string {
  return data.nodes[data.node[index] as number] ?? whoOf(data, index);
}

function keyName(data: RunData, at: number): string {
  const keys = data.keys(at);
  if (typeof keys === 'number') return data.keyNames[keys] ?? 'no key';
  return keys.length > 0 ? 'several keys' : 'no key';
}
