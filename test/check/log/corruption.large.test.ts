import { describe, expect, test } from 'vitest';
import { checkerOf } from '../../../src/check/pipeline/registry.js';
import { type Call, type Notation, randomFrom, soundLog, type Stored, toHistory } from './sound-log.js';

const SEEDS = process.env['SPLITBRAIN_NIGHTLY'] ? 200 : 8;

function results(calls: readonly Call[], notation: Notation, guarantees: readonly string[]): object {
  const history = toHistory(calls, notation);
  const settings = { minEvidence: 1, maxAnomalies: 1 };
  return Object.fromEntries(guarantees.map((name) => [name, checkerOf(name).check(history, settings).holds]));
}

/** A sound history and a random acknowledged message in it. */
interface Victim {
  readonly calls: Call[];
  readonly pick: <Item>(items: readonly Item[]) => Item;
  readonly sender: Call;
  readonly send: Call['sends'][number];
}

const pollsOf = (calls: readonly Call[]): Call['polls'] => calls.flatMap(({ polls }) => polls);
const finalCalls = (calls: readonly Call[]): Call[] => calls.filter(({ final }) => final);
const has = (message: number) => (poll: Call['polls'][number]) =>
  poll.records.some((record) => record.message === message);

/** Removes records from polls. A consumer requests the offset after the last one that it received. */
function drop(calls: readonly Call[], isDropped: (record: Stored, key: string) => boolean): void {
  const positions = new Map<string, number>();
  for (const { process, polls, type } of calls) {
    for (const poll of polls) {
      poll.records = poll.records.filter((record) => !isDropped(record, poll.key));
      poll.from = positions.get(`${process} ${poll.key}`) ?? 0;
      const last = poll.records.at(-1);
      if (last && type === 'ok') positions.set(`${process} ${poll.key}`, last.offset + 1);
    }
  }
}

/** Adds a message at the end of a log, where the final reader finds it. */
function append(calls: readonly Call[], key: string, message: number): void {
  const [last, ...earlier] = pollsOf(finalCalls(calls))
    .filter((poll) => poll.key === key)
    .reverse();
  earlier[0]?.records.push({ offset: 1e6, message });
  if (last) last.from = 1e6 + 1;
}

const longPoll = ({ calls, pick }: Victim, length: number): Stored[] =>
  pick(pollsOf(calls).filter(({ records }) => records.length >= length)).records;

/** For each corruption, whether at-least-once and at-most-once still hold; undefined if that depends on the case. */
const corruptions: Record<
  string,
  readonly [boolean | undefined, boolean | undefined, (victim: Victim) => void]
> = {
  'drop a message from the log': [
    false,
    true,
    ({ calls, send }) => drop(calls, ({ message }) => message === send.message),
  ],
  'drop the tail of the log': [
    false,
    true,
    ({ calls, send }) => drop(calls, ({ offset }, key) => key === send.key && offset >= send.offset),
  ],
  'drop a message before the final polls': [
    false,
    true,
    ({ calls, send }) => drop(finalCalls(calls), ({ message }) => message === send.message),
  ],
  'drop a message from one poll': [
    undefined,
    true,
    ({ calls, pick }) => {
      // Without its only poll, a send of unknown outcome would simply not have happened.
      const acknowledged = new Set(
        calls.flatMap(({ type, sends }) => (type === 'ok' ? sends.map(({ message }) => message) : [])),
      );
      const polls = pollsOf(calls).filter(
        ({ records: [, second, third] }) => second && third && acknowledged.has(second.message),
      );
      pick(polls).records.splice(1, 1);
    },
  ],
  'duplicate a message in the log': [true, false, ({ calls, send }) => append(calls, send.key, send.message)],
  'duplicate a message in one poll': [
    true,
    false,
    (victim) => {
      const records = longPoll(victim, 1);
      records.push(records[0] as Stored);
    },
  ],
  'duplicate a message in the next poll': [
    true,
    false,
    ({ calls, send }) => {
      const polls = pollsOf(finalCalls(calls)).filter(({ key }) => key === send.key);
      polls[polls.findIndex(has(send.message)) + 1]?.records.unshift(send);
    },
  ],
  'invent a message': [false, false, ({ calls, send }) => append(calls, send.key, -1)],
  'invent a message by copying it from another log': [
    false,
    false,
    ({ calls, send }) => append(calls, send.key === 'x' ? 'y' : 'x', send.message),
  ],
  'invent the contents of a polled message': [
    false,
    false,
    (victim) => {
      victim.pick(longPoll(victim, 1)).message = -1;
    },
  ],
  'invent the offset of a send': [
    true,
    false,
    ({ send }) => {
      send.offset += 1e6;
    },
  ],
  'reject a send that took effect': [
    false,
    false,
    ({ sender }) => {
      sender.type = 'fail';
    },
  ],
  'reorder a poll': [true, true, (victim) => longPoll(victim, 2).reverse()],
  "reorder a producer's messages": [
    undefined,
    undefined,
    ({ calls, pick }) => {
      const acknowledged = calls.flatMap(({ type, process, sends }) =>
        type === 'ok' ? sends.map((send) => ({ process, send })) : [],
      );
      const pairs = acknowledged.flatMap((a, index) =>
        acknowledged
          .slice(index + 1)
          .flatMap((b) =>
            a.process === b.process && a.send.key === b.send.key ? [[a.send, b.send] as const] : [],
          ),
      );
      const [a, b] = pick(pairs);
      [a.offset, b.offset] = [b.offset, a.offset];
      for (const record of pollsOf(calls).flatMap(({ records }) => records)) {
        if (record.message === a.message) record.message = b.message;
        else if (record.message === b.message) record.message = a.message;
      }
    },
  ],
  'delay a message to the next poll': [
    true,
    true,
    ({ calls, pick }) => {
      const polls = pollsOf(finalCalls(calls)).filter(({ key }) => key === 'x');
      const poll = pick(polls.filter(({ records }) => records.length > 1));
      polls[polls.indexOf(poll) + 1]?.records.push(poll.records.shift() as Stored);
    },
  ],
  'delay a send until after its poll': [
    false,
    false,
    ({ calls, sender, send }) => {
      sender.sends = sender.sends.filter((other) => other !== send);
      if (sender.sends.length + sender.polls.length === 0) calls.splice(calls.indexOf(sender), 1);
      calls.push({ process: 2e6, type: 'ok', start: 1e6, end: 1e6 + 1, polls: [], sends: [send] });
    },
  ],
};

describe.each<Notation>(['splitbrain', 'jepsen'])('in the notation of %s', (notation) => {
  const seeds = Array.from({ length: SEEDS }, (_, seed) => seed);

  test('sound histories pass', () => {
    const all = [
      'offset-log',
      'at-least-once',
      'at-most-once',
      ...(notation === 'jepsen' ? ['log-isolation'] : []),
    ];
    for (const seed of seeds) {
      expect(results(soundLog(seed, 300, notation), notation, all), `seed ${seed}`).toEqual(
        Object.fromEntries(all.map((name) => [name, true])),
      );
    }
  });

  test.each(Object.entries(corruptions))(
    'a history fails if we %s',
    (_, [atLeastOnce, atMostOnce, corrupt]) => {
      const expected = {
        'offset-log': false,
        ...(atLeastOnce !== undefined && { 'at-least-once': atLeastOnce }),
        ...(atMostOnce !== undefined && { 'at-most-once': atMostOnce }),
      };
      for (const seed of seeds) {
        const calls = soundLog(seed, 100, notation);
        const random = randomFrom(-1 - seed);
        const pick = <Item>(items: readonly Item[]): Item => items[random(items.length)] as Item;
        const sender = pick(calls.filter(({ type, sends }) => type === 'ok' && sends.length > 0));
        corrupt({ calls, pick, sender, send: pick(sender.sends) });
        expect(results(calls, notation, Object.keys(expected)), `seed ${seed}`).toEqual(expected);
      }
    },
  );

  test('a lost tail without final polls is never a pass', () => {
    for (const seed of seeds) {
      const calls = soundLog(seed, 100, notation).filter(({ final }) => !final);
      const [send] = calls.findLast(({ type, sends }) => type === 'ok' && sends.length > 0)?.sends ?? [];
      drop(calls, ({ offset }, key) => key === send?.key && offset >= send.offset);
      expect(Object.values(results(calls, notation, ['offset-log', 'at-least-once']))).not.toContain(true);
    }
  });
});
