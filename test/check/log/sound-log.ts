import fc from 'fast-check';
import type { Value } from '../../../src/history/event.js';
import type { History } from '../../../src/history/operation.js';
import { type EventInput, pair } from '../../../src/history/pair.js';

/** A message and its offset. */
export interface Stored {
  offset: number;
  message: number;
}

/** An operation of a simulated client. Tests may change it. */
export interface Call {
  process: number;
  type: 'ok' | 'fail' | 'info';
  start: number;
  end: number;
  /** What it polled, before it sent anything. */
  polls: { key: string; from: number; records: Stored[] }[];
  sends: (Stored & { key: string })[];
  final?: true;
}

/** The notation of a history. Only Jepsen's has transactions. */
export type Notation = 'splitbrain' | 'jepsen';

/** Keys of the simulated logs. */
export const KEYS = ['x', 'y'];
const CLIENTS = 5;

/** Returns a deterministic generator of integers below a limit. */
export function randomFrom(seed: number): (limit: number) => number {
  const numbers = fc.sample(fc.noBias(fc.nat()), { seed, numRuns: 1009 });
  let count = 0;
  return (limit) =>
    ((numbers[count % 1009] as number) + (numbers[Math.floor(count++ / 1009) % 1009] as number)) % limit;
}

/**
 * Simulates a correct log. Operations overlap and take effect atomically; some fail or have unknown outcomes; offsets
 * have gaps; polls lag. A final reader polls every log to its end.
 */
export function soundLog(seed: number, count: number, notation: Notation): Call[] {
  const random = randomFrom(seed);
  const logs = new Map(KEYS.map((key) => [key, { stored: [] as Stored[], next: 0 }]));
  const clients = Array.from({ length: CLIENTS }, (_, process) => ({
    process,
    read: new Map<string, number>(),
  }));
  const calls: Call[] = [];
  const fetch = (key: string, read: number, limit: number): Call['polls'][number] => {
    const { stored } = logs.get(key) as { stored: Stored[] };
    const records = stored.slice(read, read + limit).map((record) => ({ ...record }));
    return { key, from: (stored[read - 1]?.offset ?? -1) + 1, records };
  };
  let message = 0;
  for (let step = 0; step < count; step++) {
    const client = clients[step % CLIENTS] as (typeof clients)[number];
    const type = (['fail', 'info'] as const)[random(15)] ?? 'ok';
    const time = 100 + 10 * step;
    const call: Call = {
      process: client.process,
      type,
      start: time - 1 - random(24),
      end: time + 1 + random(24),
      polls: [],
      sends: [],
    };
    calls.push(call);
    const isPoll = random(2) === 0;
    for (const key of isPoll ? KEYS : []) {
      const poll = fetch(key, client.read.get(key) ?? 0, random(5));
      if (type === 'ok' || notation === 'jepsen') call.polls.push(poll);
      if (type === 'ok') client.read.set(key, (client.read.get(key) ?? 0) + poll.records.length);
    }
    const commits = type === 'ok' || (type === 'info' && random(2) === 0);
    for (let left = (isPoll ? 0 : 1) + (notation === 'jepsen' ? random(3) : 0); left > 0; left--) {
      const key = KEYS[random(KEYS.length)] as string;
      const log = logs.get(key) as { stored: Stored[]; next: number };
      const record = { offset: (log.next += 1 + random(2)), message: ++message };
      call.sends.push({ ...record, key });
      if (commits) log.stored.push(record);
    }
    if (type === 'info') clients[step % CLIENTS] = { process: client.process + CLIENTS, read: new Map() };
  }
  let time = 200 + 10 * count;
  const longest = Math.max(...[...logs.values()].map(({ stored }) => stored.length));
  for (let read = 0; read < longest + 4; read += 4) {
    const polls = KEYS.map((key) => fetch(key, Math.min(read, logs.get(key)?.stored.length ?? 0), 4));
    calls.push({
      process: 1_000_000,
      type: 'ok',
      start: (time += 2),
      end: time + 1,
      polls,
      sends: [],
      final: true,
    });
  }
  return calls;
}

/** Converts calls to a history. In Jepsen's notation the final reader is not marked, but rewinds first. */
export function toHistory(calls: readonly Call[], notation: Notation): History {
  const events = calls.flatMap((call): EventInput[] => {
    const { process, type, start, end } = call;
    const { input, output, ...fields } = notation === 'jepsen' ? inJepsen(call) : inSplitbrain(call);
    return [
      { ...fields, process, type: 'invoke', time: start, value: input },
      { ...fields, process, type, time: end, value: output },
    ];
  });
  const reader = calls.find(({ final }) => final);
  if (reader && notation === 'jepsen') {
    const rewind = {
      process: reader.process,
      f: 'assign',
      value: KEYS,
      time: reader.start - 1,
      'seek-to-beginning?': true,
    };
    events.push({ ...rewind, type: 'invoke' }, { ...rewind, type: 'ok' });
  }
  return pair(events.sort((a, b) => a.time - b.time));
}

type Written = Pick<EventInput, 'f' | 'key' | 'final'> & { input: Value; output: Value };

const pairsOf = (records: readonly Stored[]): Value =>
  records.map(({ offset, message }) => [offset, message]);

function inSplitbrain({ sends: [send], polls, final }: Call): Written {
  if (send) return { f: 'send', key: send.key, input: send.message, output: send.offset };
  const output = Object.fromEntries(
    polls.map(({ key, from, records }) => [key, { from, messages: pairsOf(records) }]),
  );
  return { f: 'poll', input: null, output, final: final === true };
}

function inJepsen({ sends, polls, type }: Call): Written {
  const polled = polls
    .filter(({ records }) => records.length > 0)
    .map(({ key, records }) => [key, pairsOf(records)]);
  const hasPoll = polls.length > 0;
  return {
    f: sends.length === 0 ? 'poll' : hasPoll ? 'txn' : 'send',
    input: [...(hasPoll ? [['poll']] : []), ...sends.map(({ key, message }) => ['send', key, message])],
    output: [
      ...(hasPoll ? [['poll', Object.fromEntries(polled) as Value]] : []),
      // A client that timed out learns only some of its offsets.
      ...sends.map(({ key, offset, message }) => [
        'send',
        key,
        type === 'ok' || message % 2 === 0 ? [offset, message] : message,
      ]),
    ],
  };
}
