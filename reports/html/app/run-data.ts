import type { PageCluster, PageData, PageFault, PagePoints } from '../../timeline/data.js';
import { Unpacker } from '../../timeline/packing.js';

/**
 * The history in the form that the page works with. An operation is identified by its position in order of invocation.
 */
export interface RunData {
  readonly count: number;
  readonly index: Float64Array;
  readonly lane: Uint16Array;
  readonly process: Float64Array;
  readonly f: Uint8Array;
  /** Returns the position of an operation's key in `keyNames`, or a list of several. */
  readonly keys: (at: number) => number | readonly number[];
  /** Returns an operation in words, such as `write x=17`. */
  readonly what: (at: number) => string;
  /** Outcomes: 0 ok, 1 fail, 2 info. */
  readonly type: Uint8Array;
  /** Invocation times in nanoseconds. */
  readonly start: Float64Array;
  /** Completion times in nanoseconds; the end of the run for operations that never ended. */
  readonly end: Float64Array;
  /** 1 for operations whose client never stopped waiting. */
  readonly open: Uint8Array;
  readonly node: Int32Array;
  readonly error: Int32Array;
  /** 1 for operations that belong to an anomaly. */
  readonly marked: Uint8Array;
  /** Positions of each lane's operations, in order. */
  readonly byLane: readonly Int32Array[];
  /** Positions of each lane's operations that did not end with ok or belong to an anomaly. */
  readonly notableByLane: readonly Int32Array[];
  readonly lanes: PageData['lanes'];
  readonly kinds: readonly string[];
  readonly keyNames: readonly string[];
  readonly nodes: readonly string[];
  readonly errors: readonly string[];
  readonly faults: readonly PageFault[];
  readonly endedAt: number;
  readonly cluster: PageCluster | undefined;
  readonly lag: PagePoints;
  readonly stale: PagePoints;
  /** Times in nanoseconds at which the failure became likely. */
  readonly turns: readonly number[];
  readonly predictedFresh: number | undefined;
}

/** Reads the history that is embedded in the page. */
export async function readRunData(base64: string): Promise<RunData> {
  const { readable, writable } = new DecompressionStream('deflate');
  const writer = writable.getWriter();
  const written = Promise.all([writer.write(bytesOf(base64)), writer.close()]);
  const inflated = await new Response(readable).arrayBuffer();
  await written;
  return unpackPage(new Uint8Array(inflated));
}

function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  // Browsers that have this function decode twenty times as fast.
  const { fromBase64 } = Uint8Array as { fromBase64?: (text: string) => Uint8Array<ArrayBuffer> };
  if (fromBase64) return fromBase64.call(Uint8Array, base64);
  const characters = atob(base64);
  const bytes = new Uint8Array(characters.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = characters.charCodeAt(i);
  return bytes;
}

/** Reads the bytes that `packPage` wrote. */
function unpackPage(bytes: Uint8Array): RunData {
  const from = new Unpacker(bytes);
  const page = JSON.parse(from.text()) as Omit<PageData, 'columns'>;
  const count = from.natural();
  const index = sumUp(from.column(new Float64Array(count)));
  const lane = from.column(new Uint16Array(count));
  const process = from.column(new Float64Array(count));
  const f = from.column(new Uint8Array(count));
  const type = from.column(new Uint8Array(count));
  const start = sumUp(from.column(new Float64Array(count)));
  const end = lessOne(from.column(new Float64Array(count)));
  const open = new Uint8Array(count);
  for (let i = 0; i < count; i++) {
    open[i] = Number(end[i] === -1);
    end[i] = open[i] ? page.endedAt : (start[i] as number) + (end[i] as number);
  }
  const node = lessOne(from.column(new Int32Array(count)));
  const error = lessOne(from.column(new Int32Array(count)));
  const keys = readKeys(from, count);
  const what = readTexts(from, count);
  const marks = new Set(page.marked);
  const marked = new Uint8Array(count);
  if (marks.size > 0) for (let i = 0; i < count; i++) marked[i] = Number(marks.has(index[i] as number));
  const { keys: keyNames, marked: _marked, ...rest } = page;
  const columns = { count, index, lane, process, f, keys, what, type, start, end, open, node, error, marked };
  return {
    ...rest,
    ...columns,
    byLane: inLanes(page.lanes.length, lane, () => true),
    notableByLane: inLanes(page.lanes.length, lane, (index) => type[index] !== 0 || marked[index] === 1),
    keyNames,
    cluster: page.cluster,
    turns: page.turns ?? [],
    predictedFresh: page.predictedFresh,
  };
}

/** Returns the positions of the wanted operations in each lane, in order. */
function inLanes(lanes: number, lane: Uint16Array, isWanted: (at: number) => boolean): Int32Array[] {
  const wanted = new Int32Array(lane.length);
  const counts = new Uint32Array(lanes);
  let found = 0;
  for (let i = 0; i < lane.length; i++) {
    if (!isWanted(i)) continue;
    wanted[found++] = i;
    counts[lane[i] as number] = (counts[lane[i] as number] as number) + 1;
  }
  const positions = Array.from(counts, (count) => new Int32Array(count));
  for (let next = found - 1; next >= 0; next--) {
    const index = wanted[next] as number;
    const place = (counts[lane[index] as number] as number) - 1;
    counts[lane[index] as number] = place;
    (positions[lane[index] as number] as Int32Array)[place] = index;
  }
  return positions;
}

function readKeys(from: Unpacker, count: number): RunData['keys'] {
  const soles = from.column(new Uint32Array(count));
  const lists = new Map<number, number[]>();
  for (let index = soles.indexOf(0); index !== -1; index = soles.indexOf(0, index + 1))
    lists.set(
      index,
      Array.from({ length: from.natural() }, () => from.natural()),
    );
  return (index) => lists.get(index) ?? (soles[index] as number) - 1;
}

/**
 * Reads texts that are stored as one long text. Few of them are ever needed, and creating a million short ones would take
 * long.
 */
function readTexts(from: Unpacker, count: number): (at: number) => string {
  const ends = sumUp(from.column(new Uint32Array(count)));
  const all = from.laterText();
  return (index) => all().slice(ends[index - 1] ?? 0, ends[index]);
}

function sumUp<T extends Float64Array | Uint32Array>(steps: T): T {
  for (let i = 1; i < steps.length; i++) steps[i] = (steps[i - 1] as number) + (steps[i] as number);
  return steps;
}

function lessOne<T extends Float64Array | Int32Array>(numbers: T): T {
  for (let i = 0; i < numbers.length; i++) numbers[i] = (numbers[i] as number) - 1;
  return numbers;
}

/**
 * Returns the first place in a sorted list of positions whose operation ends at or after a time.
 * @param from a place at or before the result; the closer it is, the faster the search
 */
export function firstEndingAfter(positions: Int32Array, { end }: RunData, ns: number, from = 0): number {
  let low = from;
  let step = 1;
  while (low + step < positions.length && (end[positions[low + step] as number] as number) < ns) {
    low += step;
    step *= 2;
  }
  let high = Math.min(positions.length, low + step);
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((end[positions[middle] as number] as number) < ns) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the position of the first operation that was invoked at or after a time. */
export function firstStartingAfter({ start, count }: RunData, ns: number): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((start[middle] as number) < ns) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns whether an operation matches the chosen key and the search. */
export function isChosen(data: RunData, index: number, { key, found }: Chosen): boolean {
  return (key === undefined || touches(data, index, key)) && (found === undefined || found[index] === 1);
}

interface Chosen {
  readonly key: number | undefined;
  readonly found: Uint8Array | undefined;
}

/** Returns whether an operation acts on a key. */
export function touches({ keys }: RunData, at: number, key: number): boolean {
  const own = keys(at);
  return typeof own === 'number' ? own === key : own.includes(key);
}
