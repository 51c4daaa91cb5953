/**
 * Reconciles the order of a file's events with their timestamps.
 *
 * Checkers derive real-time order from the positions of events, so a file whose timestamps decrease contradicts
 * itself about what happened first. Timestamps are never adjusted. The events are sorted if that is the only
 * reasonable interpretation; otherwise the user has to choose.
 */
import { HistoryError, type Value } from '../event.js';
import { isNemesis } from '../nemesis.js';
import { type ForeignEvent, sourceOf } from './foreign-event.js';

/** Sources of the real-time order of events: their timestamps, or their positions in the file. */
export const eventOrders = ['time', 'file'] as const;
/** One of `eventOrders`. */
export type EventOrder = (typeof eventOrders)[number];

/** Events in real-time order, whose timestamps are neither negative nor decreasing. */
export interface OrderedEvents {
  readonly events: readonly ForeignEvent[];
  /** Messages for the user about changes to the file's order or timestamps. */
  readonly notes: readonly string[];
}

type TimedEvent = ForeignEvent & { readonly time: number };

const isTimed = (event: ForeignEvent): event is TimedEvent => event.time !== undefined;
const isClient = ({ process }: ForeignEvent): boolean => !isNemesis(process);

/**
 * Puts events in real-time order.
 * @param order what to trust if positions and timestamps disagree; by default, timestamps if that is unambiguous
 * @throws HistoryError if the two disagree and no order follows from the file and `order`
 */
export function orderEvents(events: readonly ForeignEvent[], order?: EventOrder): OrderedEvents {
  const timed = events.filter(isTimed);
  const position = timed.findIndex((event, index) => event.time < (timed[index - 1] ?? event).time);
  const [before, after] = [timed[position - 1], timed[position]];
  if (!before || !after) return fromZero(events, []);

  const conflict = `line ${after.line} has an earlier timestamp than line ${before.line}`;
  if (order === 'file') {
    const notes = [`Timestamps were ignored (${conflict}); times shown are positions in the file.`];
    return { events: events.map((event) => ({ ...event, time: undefined })), notes };
  }
  const untimed = events.find((event) => isClient(event) && !isTimed(event));
  if (untimed) {
    throw new HistoryError(
      sourceOf(untimed),
      `expected a timestamp, because ${conflict} and the events would have to be sorted. Use --order file to ignore all timestamps.`,
    );
  }
  const ambiguity = order === 'time' ? undefined : findAmbiguity(timed.filter(isClient));
  if (ambiguity !== undefined) {
    throw new HistoryError(
      sourceOf(after),
      `timestamps decrease after line ${before.line}, and sorting would be a guess: ${ambiguity}. Use --order time if all timestamps come from one clock, or --order file if the lines are in real-time order.`,
    );
  }
  return fromZero(sortByTime(events), [`Events were sorted by timestamp, because ${conflict}.`]);
}

/** Moves the origin of time to the first event if that is negative, as in a file whose dates are out of order. */
function fromZero(events: readonly ForeignEvent[], notes: readonly string[]): OrderedEvents {
  const origin = events.find(isTimed)?.time ?? 0;
  if (origin >= 0) return { events, notes };
  return {
    events: events.map((event) => (isTimed(event) ? { ...event, time: event.time - origin } : event)),
    notes: [...notes, 'Times shown are relative to the earliest event.'],
  };
}

/** Explains why the timestamps of client events do not determine their order, or returns undefined if they do. */
function findAmbiguity(events: readonly TimedEvent[]): string | undefined {
  const previous = new Map<Value | undefined, { readonly event: TimedEvent; readonly log: number }>();
  /** For each timestamp, a process that completes one operation and invokes the next at that time. */
  const touching = new Map<number, TimedEvent>();
  /** Number of the current run of nondecreasing timestamps. */
  let log = 0;
  let isConcatenation = true;
  for (const [index, event] of events.entries()) {
    if (event.time < (events[index - 1] ?? event).time) log++;
    const last = previous.get(event.process);
    previous.set(event.process, { event, log });
    if (!last) continue;
    if (event.time < last.event.time) {
      return `line ${event.line} is earlier than line ${last.event.line} of the same process`;
    }
    if (last.log !== log) isConcatenation = false;
    if (event.type !== 'invoke' || event.time !== last.event.time) continue;
    // Any order of these four events would make one process's operation precede the other's, which the file does not
    // imply.
    const other = touching.get(event.time);
    if (other && other.process !== event.process) {
      return `the order of lines ${other.line} and ${event.line}, which have the same timestamp, is unknown`;
    }
    touching.set(event.time, event);
  }
  // Positions in a concatenation of per-client logs say nothing about the order between clients.
  return isConcatenation ? undefined : findReversal(events);
}

/**
 * Looks for two operations that positions and timestamps put in opposite orders, a sign of clients with different
 * clocks. A recorder that takes a timestamp shortly before it appends the event never produces such a pair.
 */
function findReversal(events: readonly TimedEvent[]): string | undefined {
  const open = new Map<
    Value | undefined,
    { readonly invocation: TimedEvent; readonly predecessor: TimedEvent | undefined }
  >();
  /** The latest invocation among the operations that have completed so far in the file. */
  let latest: TimedEvent | undefined;
  for (const event of events) {
    if (event.type === 'invoke') {
      open.set(event.process, { invocation: event, predecessor: latest });
      continue;
    }
    const { invocation = event, predecessor } = open.get(event.process) ?? {};
    open.delete(event.process);
    if (predecessor && event.time < predecessor.time) {
      return `the operation on line ${predecessor.line} precedes the one on line ${invocation.line} in the file, but follows it by their timestamps`;
    }
    if (invocation.time > (latest?.time ?? -Infinity)) latest = invocation;
  }
  return undefined;
}

/**
 * Sorts events by timestamp. Among equal timestamps, each process keeps its own order, and otherwise invocations come
 * before completions, so that operations whose times touch are concurrent.
 */
function sortByTime(events: readonly ForeignEvent[]): ForeignEvent[] {
  const previous = new Map<Value | undefined, { readonly time: number; rank: number }>();
  let time = -Infinity;
  const ranked = events.map((event, index) => {
    // A nemesis event without a timestamp stays with the event before it.
    time = event.time ?? time;
    const entry = { event, time, rank: event.type === 'invoke' ? -1 : events.length };
    const last = previous.get(event.process);
    if (last?.time === time && (last.rank >= 0 || event.type === 'invoke')) {
      if (last.rank === events.length) last.rank = index - 1;
      if (event.type === 'invoke') entry.rank = index;
    }
    previous.set(event.process, entry);
    return entry;
  });
  return ranked.sort((a, b) => a.time - b.time || a.rank - b.rank).map(({ event }) => event);
}
