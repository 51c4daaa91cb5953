import { formatDuration, timeFormat } from '../../../src/base/format.js';
import { type RunData, touches } from './run-data.js';
import type { View } from './view.js';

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

/** Describes the selection, or explains how to use the pictures when nothing is selected. */
export function selectionWords(data: RunData, { selected, spotlight }: View): (Node | string)[] {
  if (selected !== undefined) {
    const [what = '', ...rest] = operationLines(data, selected);
    const title = document.createElement('strong');
    title.textContent = what;
    return [title, ` · ${rest.join(' · ')}`];
  }
  if (spotlight.size > 0) return [`${spotlight.size} operations of one anomaly are pointed out.`];
  const zoom = matchMedia('(pointer: coarse)').matches ? 'pinch' : 'double-click or Ctrl + wheel';
  return [`Drag to pan, ${zoom} to zoom, click an operation to follow its key.`];
}

/** Maximum number of operations listed before the selected one, and after it. */
const EACH_SIDE = 8;

/**
 * Returns the operations on the same keys that were invoked just before and after an operation, with itself, in order of
 * invocation.
 */
export function nearbyOperations(at: number, data: RunData): number[] {
  const own = data.keys(at);
  const keys = typeof own === 'number' ? [own] : own;
  const isAbout = (other: number): boolean => keys.some((key) => touches(data, other, key));
  const [before, after]: [number[], number[]] = [[], []];
  for (let other = at - 1; other >= 0 && before.length < EACH_SIDE; other--)
    if (isAbout(other)) before.unshift(other);
  for (let other = at + 1; other < data.count && after.length < EACH_SIDE; other++)
    if (isAbout(other)) after.push(other);
  return [...before, at, ...after];
}

/** Creates a list of these operations. Clicking one selects it. */
export function nearbyList(at: number, data: RunData, select: (at: number) => void): HTMLElement {
  const list = document.createElement('ol');
  list.className = 'nearby';
  for (const other of nearbyOperations(at, data)) {
    const [what = '', who = '', outcome = '', when = ''] = operationLines(data, other);
    const button = document.createElement('button');
    button.type = 'button';
    if (other === at) button.setAttribute('aria-current', 'true');
    for (const text of [when.split(' · ')[0] ?? '', who, what, outcome]) {
      const cell = document.createElement('span');
      cell.textContent = text;
      button.append(cell);
    }
    button.addEventListener('click', () => select(other));
    const item = document.createElement('li');
    item.append(button);
    list.append(item);
  }
  return list;
}

type TextOf = (data: RunData, at: number) => string;

const outcomeTypes = ['ok', 'fail', 'info'];

const valueOf: TextOf = (data, at) => data.what(at).replace(/^[^ ]* /, '');

/** Fields that a search can name, as in `key:x`. */
const fields: Readonly<Record<string, TextOf>> = {
  key: (data, at) => {
    const keys = data.keys(at);
    const numbers = typeof keys === 'number' ? [keys] : keys;
    return numbers.map((key) => ` ${data.keyNames[key] ?? ''} `).join('');
  },
  value: valueOf,
  process: (data, index) => ` ${data.process[index]} `,
  client: (data, at) => `${whoOf(data, at)} `,
  node: (data, index) => ` ${data.nodes[data.node[index] as number] ?? ''} `,
  kind: (data, index) => ` ${data.kinds[data.f[index] as number] ?? ''} `,
  outcome: (data, index) => ` ${outcomeTypes[data.type[index] as number] ?? ''} `,
  error: (data, index) => data.errors[data.error[index] as number] ?? '',
};

/** Fields that must match completely: `node:n1` does not find n10. */
const whole = new Set(['key', 'process', 'node', 'kind', 'outcome', 'client']);

/** Names of the fields that a search can use. */
export const searchFields = Object.keys(fields);

/**
 * Marks the operations that match a search with 1; returns undefined for an empty search. All words must match. A word is
 * `field:text`, or a text that may occur anywhere in the operation; `"two words"` count as one.
 */
export function search(words: string, data: RunData): Uint8Array | undefined {
  const tests = [...words.matchAll(/(?:([a-z]+):)?(?:"([^"]*)"|(\S+))/gi)].flatMap(
    ([all, name, quoted, bare]) => {
      const text = (quoted ?? bare ?? '').toLowerCase();
      const field = name === undefined ? undefined : name.toLowerCase();
      const textOf = field !== undefined && Object.hasOwn(fields, field) ? fields[field] : undefined;
      if (textOf && field !== undefined) {
        const wanted = field === 'client' ? `client ${text} ` : whole.has(field) ? ` ${text} ` : text;
        return text === '' ? [] : [{ textOf, wanted }];
      }
      return [{ textOf: anywhere, wanted: all.replaceAll('"', '').toLowerCase() }];
    },
  );
  if (tests.length === 0) return undefined;
  const found = new Uint8Array(data.count);
  for (let i = 0; i < data.count; i++) {
    found[i] = Number(tests.every(({ textOf, wanted }) => textOf(data, i).toLowerCase().includes(wanted)));
  }
  return found;
}

const anywhere: TextOf = (data, index) =>
  [
    data.what(index),
    data.kinds[data.f[index] as number],
    whoOf(data, index),
    data.nodes[data.node[index] as number],
    outcomeTypes[data.type[index] as number],
    data.errors[data.error[index] as number],
  ].join(' ');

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
