// Decodes the history that timeline/encode.ts embedded in the page.

import { binarySearch } from '../../../src/base/binary-search.js';
import type { Lane, PageData } from '../../timeline/data.js';
import { Unpacker } from '../../timeline/packing.js';

/** The rows of the timeline. The operations in a row do not overlap. */
export interface Rows {
  readonly lanes: readonly Lane[];
  /** Positions of each row's operations, in order. */
  readonly byLane: readonly (readonly number[])[];
  /** The same for only those operations that did not succeed or belong to an anomaly. */
  readonly notableByLane: readonly (readonly number[])[];
}

/** A history in columns. An operation is identified by its position in order of invocation. Times are in nanoseconds. */
export interface RunData extends PageData {
  readonly count: number;
  /** `Operation.index`. */
  readonly index: Float64Array;
  readonly process: Float64Array;
  /** Indexes into `lanes`, `kinds` and `OUTCOMES`. */
  readonly lane: Uint16Array;
  readonly f: Uint8Array;
  readonly type: Uint8Array;
  /** Indexes into `nodes` and `errors`, or -1. */
  readonly node: Int32Array;
  readonly error: Int32Array;
  readonly start: Float64Array;
  /** Completion times. An operation that never completed extends to the end of the run. */
  readonly end: Float64Array;
  /** 1 for operations that never completed. */
  readonly open: Uint8Array;
  /** 1 for operations that belong to an anomaly. */
  readonly marked: Uint8Array;
  /** Returns the index of an operation's only key in `keyNames`, or a list if it has none or several. */
  readonly keys: (position: number) => number | readonly number[];
  /** Returns an operation as text, such as `write x=17`. */
  readonly summary: (position: number) => string;
}

/** The highlighted key and the result of the search. */
interface Filter {
  readonly key: number | undefined;
  readonly matches: Uint8Array | undefined;
}

/** Decodes the embedded history. */
export async function readRunData(base64: string): Promise<RunData> {
  const inflated = new Blob([decodeBase64(base64)]).stream().pipeThrough(new DecompressionStream('deflate'));
  const input = new Unpacker(new Uint8Array(await new Response(inflated).arrayBuffer()));
  const header = JSON.parse(input.text()) as PageData;
  const count = input.natural();
  const index = prefixSums(input.column(new Float64Array(count)));
  const lane = input.column(new Uint16Array(count));
  const process = input.column(new Float64Array(count));
  const f = input.column(new Uint8Array(count));
  const type = input.column(new Uint8Array(count));
  const marked = input.column(new Uint8Array(count));
  const start = prefixSums(input.column(new Float64Array(count)));
  const end = input.column(new Float64Array(count));
  const node = input.column(new Int32Array(count));
  const error = input.column(new Int32Array(count));
  const open = new Uint8Array(count);
  for (let i = 0; i < count; i++) {
    open[i] = Number(end[i] === 0);
    end[i] = open[i] ? header.endedAt : (start[i] as number) + (end[i] as number) - 1;
    (node[i] as number)--;
    (error[i] as number)--;
  }
  const keys = readKeys(input, count);
  // Few summaries are ever needed, so they stay in one string until then.
  const summaryEnds = prefixSums(input.column(new Uint32Array(count)));
  const summaries = input.lazyText();
  const summary = (position: number): string =>
    summaries().slice(summaryEnds[position - 1] ?? 0, summaryEnds[position]);
  return {
    ...header,
    count,
    index,
    lane,
    process,
    f,
    type,
    marked,
    start,
    end,
    open,
    node,
    error,
    keys,
    summary,
  };
}

function decodeBase64(base64: string): Uint8Array<ArrayBuffer> {
  // Where this function exists, it is twenty times faster.
  const { fromBase64 } = Uint8Array as { fromBase64?: (text: string) => Uint8Array<ArrayBuffer> };
  if (fromBase64) return fromBase64.call(Uint8Array, base64);
  const characters = atob(base64);
  return new Uint8Array(characters.length).map((_, index) => characters.charCodeAt(index));
}

function readKeys(input: Unpacker, count: number): RunData['keys'] {
  const single = input.column(new Uint32Array(count));
  const lists = new Map<number, number[]>();
  for (let position = single.indexOf(0); position !== -1; position = single.indexOf(0, position + 1)) {
    const keys = Array.from({ length: input.natural() }, () => input.natural());
    lists.set(position, keys);
  }
  return (position) => lists.get(position) ?? (single[position] as number) - 1;
}

function prefixSums<T extends Float64Array | Uint32Array>(values: T): T {
  for (let i = 1; i < values.length; i++) values[i] = (values[i - 1] as number) + (values[i] as number);
  return values;
}

/** Returns the first index in a row, starting at `from`, whose operation ends at or after a time. */
export function firstEndingAfter(row: readonly number[], { end }: RunData, time: number, from = 0): number {
  return binarySearch(from, row.length, (index) => (end[row[index] as number] as number) >= time);
}

/** Returns whether an operation accesses a key. */
export function accesses({ keys }: RunData, position: number, key: number): boolean {
  const accessed = keys(position);
  return typeof accessed === 'number' ? accessed === key : accessed.includes(key);
}

/** Returns whether an operation matches both the highlighted key and the search. */
export function matchesFilter(data: RunData, position: number, { key, matches }: Filter): boolean {
  return (
    (key === undefined || accesses(data, position, key)) && (matches === undefined || matches[position] === 1)
  );
}
