import { expect } from 'vitest';
import { z } from 'zod';

/**
 * Schema of the "Trace Event Format" (Duca and Sinclair) for the parts that splitbrain uses: the fields of each phase,
 * ids as decimal numbers in text, and times in microseconds. Unknown fields are refused.
 */
const location = { pid: z.int().positive(), tid: z.int().nonnegative(), ts: z.number().nonnegative() };
const args = z.record(z.string(), z.union([z.string(), z.number()]));
const id = z.string().regex(/^0x[0-9a-f]+$/);
const metadata = (name: string, fields: Record<string, z.ZodType>) =>
  z.strictObject({ ...location, ph: z.literal('M'), name: z.literal(name), args: z.strictObject(fields) });

const event = z.union([
  metadata('process_name', { name: z.string() }),
  metadata('thread_name', { name: z.string() }),
  metadata('process_sort_index', { sort_index: z.int() }),
  metadata('thread_sort_index', { sort_index: z.int() }),
  z.strictObject({
    ...location,
    ph: z.literal('X'),
    name: z.string(),
    cat: z.string(),
    dur: z.number().positive(),
    args: args.optional(),
  }),
  z.strictObject({
    ...location,
    ph: z.enum(['b', 'e']),
    name: z.string(),
    cat: z.string(),
    id,
    args: args.optional(),
  }),
  z.strictObject({
    ...location,
    ph: z.enum(['s', 'f']),
    name: z.string(),
    cat: z.string(),
    id,
    bp: z.literal('e'),
  }),
  z.strictObject({ ...location, ph: z.literal('i'), name: z.string(), cat: z.string(), s: z.literal('t') }),
  z.strictObject({
    ...location,
    ph: z.literal('C'),
    name: z.string(),
    args: z.record(z.string(), z.number()),
  }),
]);
const trace = z.strictObject({ displayTimeUnit: z.literal('ms'), traceEvents: z.array(event) });

/** An event of a trace that was parsed. */
export type ReadEvent = z.infer<typeof event>;

/** Parses a trace as another tool would, and checks that slices, ends and arrows match. */
export function readTrace(json: string): ReadEvent[] {
  const { traceEvents } = trace.parse(JSON.parse(json));
  slicesNest(traceEvents);
  endsMeet(traceEvents, 'b', 'e');
  endsMeet(traceEvents, 's', 'f');
  arrowsBind(traceEvents);
  return traceEvents;
}

type Slice = ReadEvent & { readonly dur: number };
// Times are microseconds as doubles, so sums may differ in the last digits.
const ns = (micros: number): number => Math.round(micros * 1000);
const startOf = ({ ts }: ReadEvent): number => ns(ts);
const endOf = ({ ts, dur }: Slice): number => ns(ts) + ns(dur);

function slicesByThread(events: readonly ReadEvent[]): Map<string, Slice[]> {
  const threads = new Map<string, Slice[]>();
  for (const event of events) {
    if (event.ph !== 'X') continue;
    const thread = `${event.pid}/${event.tid}`;
    threads.set(thread, [...(threads.get(thread) ?? []), event]);
  }
  return threads;
}

/** Checks that two slices of a thread are either nested or apart. */
function slicesNest(events: readonly ReadEvent[]): void {
  for (const [thread, slices] of slicesByThread(events)) {
    const open: Slice[] = [];
    for (const slice of slices.sort((a, b) => startOf(a) - startOf(b) || endOf(b) - endOf(a))) {
      while (open.length > 0 && endOf(open.at(-1) as Slice) <= startOf(slice)) open.pop();
      const around = open.at(-1);
      if (around)
        expect(endOf(slice), `${slice.name} in thread ${thread}`).toBeLessThanOrEqual(endOf(around));
      open.push(slice);
    }
  }
}

/** Checks that every beginning has exactly one end with the same category, name and id, and not before it. */
function endsMeet(events: readonly ReadEvent[], first: 'b' | 's', last: 'e' | 'f'): void {
  const begun = new Map<string, number>();
  let ended = 0;
  for (const event of events) {
    if (event.ph !== first && event.ph !== last) continue;
    if (!('id' in event)) throw new Error('It has no id.');
    const name = JSON.stringify([event.cat, event.name, event.id, first === 'b' ? event.pid : 0]);
    if (event.ph === first) {
      expect(begun.has(name), `${name} begins twice`).toBe(false);
      begun.set(name, event.ts);
    } else {
      expect(begun.get(name), `${name} ends`).toBeLessThanOrEqual(event.ts);
      ended++;
    }
  }
  expect(ended).toBe(begun.size);
}

/** Checks that both ends of an arrow lie within slices of their threads. */
function arrowsBind(events: readonly ReadEvent[]): void {
  const threads = slicesByThread(events);
  for (const event of events) {
    if (event.ph !== 's' && event.ph !== 'f') continue;
    const slices = threads.get(`${event.pid}/${event.tid}`) ?? [];
    const around = slices.some((slice) => startOf(slice) <= startOf(event) && startOf(event) < endOf(slice));
    expect(around, `a slice around ${JSON.stringify(event)}`).toBe(true);
  }
}
