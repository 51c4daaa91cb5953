// Describes, searches and groups the operations of the timeline.

import { compareNames, groupBy } from '../../../src/base/collections.js';
import { formatDuration, timeFormat } from '../../../src/base/format.js';
import { present } from '../../model/phrases.js';
import { type Lane, OUTCOMES } from '../../timeline/data.js';
import { element } from './dom.js';
import { accesses, type Rows, type RunData } from './run-data.js';
import { type RowKind, View } from './view.js';

/** Number of operations listed on each side of the selected one. */
const NEARBY = 8;
/** Maximum number of nodes or keys that get their own rows. The rest share a group. */
const MAX_GROUPS = 40;
const MAX_ROWS = 160;

type Field = (data: RunData, position: number) => string;

const nodeOf = (data: RunData, position: number): string | undefined =>
  data.nodes[data.node[position] as number];
const keyIndexes = (data: RunData, position: number): number[] => [data.keys(position)].flat();

const actorAt: Field = (data, position) => {
  const lane = data.lanes[data.lane[position] as number];
  return lane?.final ? lane.label : `client ${data.process[position]}`;
};

const fields = {
  key: (data, position) =>
    keyIndexes(data, position)
      .map((key) => data.keyNames[key])
      .join(' '),
  value: (data, position) => data.summary(position).replace(/^[^ ]* /, ''),
  process: (data, position) => String(data.process[position]),
  client: actorAt,
  node: (data, position) => nodeOf(data, position) ?? '',
  kind: (data, position) => data.kinds[data.f[position] as number] ?? '',
  outcome: (data, position) => OUTCOMES[data.type[position] as number] ?? '',
  error: (data, position) => data.errors[data.error[position] as number] ?? '',
} satisfies Record<string, Field>;

const anyField: Field = (data, position) =>
  [
    data.summary(position),
    ...[fields.kind, actorAt, fields.node, fields.outcome, fields.error].map((field) =>
      field(data, position),
    ),
  ].join(' ');

/** The fields that a search term can name, as in `key:x`. */
export const searchFields: ReadonlyMap<string, Field> = new Map(Object.entries(fields));

/**
 * Marks the operations that match all terms of a query with 1. A term is `field:text` or text that may occur in any field,
 * and quotes join several words. Returns undefined for an empty query.
 */
export function search(query: string, data: RunData): Uint8Array | undefined {
  const terms = [...query.toLowerCase().matchAll(/(?:([a-z]+):)?(?:"([^"]*)"|(\S+))/g)].flatMap(
    ([term, name = '', quoted, bare]) => {
      const field = searchFields.get(name);
      const text = quoted ?? bare ?? '';
      if (!field) return { field: anyField, needle: term.replaceAll('"', '') };
      if (text === '') return [];
      // Names must match as whole words, so that `node:n1` does not find n10.
      return {
        field,
        needle:
          name === 'value' || name === 'error' ? text : ` ${name === 'client' ? 'client ' : ''}${text} `,
      };
    },
  );
  if (terms.length === 0) return undefined;
  return new Uint8Array(data.count).map((_, position) =>
    Number(terms.every(({ field, needle }) => ` ${field(data, position)} `.toLowerCase().includes(needle))),
  );
}

function describe(data: RunData, position: number) {
  const [start, end] = [data.start[position] as number, data.end[position] as number];
  const outcome = ['ok', 'failed', 'unknown outcome'][data.type[position] as number];
  return {
    actor: present([actorAt(data, position), nodeOf(data, position)]).join(' at '),
    outcome: present([outcome, fields.error(data, position)]).join(': '),
    interval: timeFormat([start, end, data.endedAt]).range(start, data.open[position] ? Infinity : end),
    latency: !data.open[position] && formatDuration(end - start),
  };
}

/** Describes an operation in a few lines: what it did, who invoked it, its outcome, and its timing. */
export function operationLines(data: RunData, position: number): string[] {
  const { actor, outcome, interval, latency } = describe(data, position);
  const timing = present([interval, latency]).join(' · ');
  return present([
    data.summary(position),
    actor,
    outcome,
    timing,
    data.marked[position] === 1 && 'part of an anomaly',
  ]);
}

/** Describes the selection, or explains the controls if nothing is selected. */
export function describeSelection(data: RunData, { selected, spotlight }: View): (Node | string)[] {
  if (selected !== undefined) {
    const [summary = '', ...rest] = operationLines(data, selected);
    return [element('strong', {}, summary), ` · ${rest.join(' · ')}`];
  }
  if (spotlight.size > 0) return [`${spotlight.size} operations of one anomaly are highlighted.`];
  const zoom = matchMedia('(pointer: coarse)').matches ? 'pinch' : 'double-click or Ctrl + wheel';
  return [`Drag to pan, ${zoom} to zoom, click an operation to follow its key.`];
}

/** Returns an operation together with the closest earlier and later operations on its keys, in order of invocation. */
export function nearbyOperations(position: number, data: RunData): number[] {
  const keys = keyIndexes(data, position);
  const scan = (direction: 1 | -1): number[] => {
    const found: number[] = [];
    for (
      let next = position + direction;
      next >= 0 && next < data.count && found.length < NEARBY;
      next += direction
    ) {
      if (keys.some((key) => accesses(data, next, key))) found.push(next);
    }
    return found;
  };
  return [...scan(-1).reverse(), position, ...scan(1)];
}

/** Lists the operations near the selected one as buttons that select them. */
export function nearbyList(selected: number, data: RunData, select: (position: number) => void): HTMLElement {
  const items = nearbyOperations(selected, data).map((position) => {
    const { actor, outcome, interval } = describe(data, position);
    const cells = [interval, actor, data.summary(position), outcome].map((text) => element('span', {}, text));
    const ariaCurrent = position === selected ? 'true' : null;
    return element(
      'li',
      {},
      element('button', { type: 'button', ariaCurrent, onclick: () => select(position) }, ...cells),
    );
  });
  return element('ol', { className: 'nearby' }, ...items);
}

/** Distributes the operations over rows. A node or key with overlapping operations gets several rows. */
export function rowsBy(kind: RowKind, data: RunData): Rows {
  const { lanes, byLane } = kind === 'client' ? rowsByClient(data) : packRows(kind, data);
  const notableByLane = byLane.map((row) =>
    row.filter((position) => data.type[position] !== 0 || data.marked[position]),
  );
  return { lanes, byLane, notableByLane };
}

function rowsByClient({ lanes, lane, count }: RunData): Omit<Rows, 'notableByLane'> {
  const byLane = lanes.map((): number[] => []);
  for (let position = 0; position < count; position++) byLane[lane[position] as number]?.push(position);
  return { lanes, byLane };
}

function packRows(kind: 'node' | 'key', data: RunData): Omit<Rows, 'notableByLane'> {
  const names = new Set<string>();
  const groups = groupBy(data.start.keys(), (position) => {
    const name =
      kind === 'node' ? (nodeOf(data, position) ?? actorAt(data, position)) : keyLabel(data, position);
    if (names.size < MAX_GROUPS) names.add(name);
    return names.has(name) ? name : `other ${kind}s`;
  });
  const lanes: Lane[] = [];
  const byLane: number[][] = [];
  for (const [name, positions] of [...groups].sort(([a], [b]) => compareNames(a, b))) {
    const first = lanes.length;
    const freeFrom: number[] = [];
    for (const position of positions) {
      let row = freeFrom.findIndex((time) => time <= (data.start[position] as number));
      if (row === -1 && (freeFrom.length === 0 || lanes.length < MAX_ROWS)) {
        row = freeFrom.length;
        lanes.push({ label: row === 0 ? name : '', final: false });
        byLane.push([]);
      } else if (row === -1) row = freeFrom.indexOf(Math.min(...freeFrom));
      freeFrom[row] = Math.max(freeFrom[row] ?? 0, data.end[position] as number);
      byLane[first + row]?.push(position);
    }
  }
  return { lanes, byLane };
}

function keyLabel(data: RunData, position: number): string {
  const keys = data.keys(position);
  if (typeof keys === 'number') return data.keyNames[keys] ?? 'no key';
  return keys.length > 0 ? 'several keys' : 'no key';
}
