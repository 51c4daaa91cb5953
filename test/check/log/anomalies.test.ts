import { describe, expect, test } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import { plainText } from '../../../src/base/sentence.js';
import type { LogAnomalyKind } from '../../../src/check/log/anomalies.js';
import { checkHistory } from '../../../src/check/pipeline/pipeline.js';
import { operationLine } from '../../../src/history/describe.js';
import { formatEdnEvent } from '../../../src/history/formats/edn.js';
import { parseEvents } from '../../../src/history/formats/import.js';
import { formatEvent } from '../../../src/history/formats/jsonl.js';
import type { History } from '../../../src/history/operation.js';
import { pair, validateEvent } from '../../../src/history/pair.js';

/**
 * Converts lines such as `0 ok send [[:send :x [0 :a]]]` to Jepsen's EDN, without times or indexes. A completion gets
 * an invocation directly before it, unless an earlier line has one.
 */
function edn(lines: readonly string[]): string {
  const open = new Set<string>();
  const events = lines.flatMap((line) => {
    const [process = '', type, f, ...rest] = line.split(' ');
    const value = rest.join(' ');
    const event = (as: string | undefined, text: string): string =>
      `{:process ${process} :type :${as} :f :${f} :value ${text}}\n`;
    if (type === 'invoke') open.add(process);
    if (type === 'invoke' || open.delete(process)) return [event(type, value)];
    const invoked = value
      .replaceAll(/:poll \{.*?\}/g, ':poll')
      .replaceAll(/(:send \S+) \[\S+ (\S+?)\]/g, '$1 $2');
    return [event('invoke', invoked), event(type, value)];
  });
  return events.join('');
}

const historyOf = (lines: readonly string[]): History => pair(parseEvents(edn(lines), 'edn'));

/** Returns the kinds of anomalies, or `pass` or `unknown` if there are none. */
function outcomeOf(history: History, ...guarantees: string[]): string {
  const { valid, results } = checkHistory(history, guarantees.length > 0 ? { guarantees } : {}).verdict;
  if (valid !== false) return valid === true ? 'pass' : 'unknown';
  return [...new Set(results.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)))].sort().join(' ');
}

const send = (process: number, offset: number, message: string, type = 'ok'): string =>
  `${process} ${type} send [[:send :x [${offset} ${message}]]]`;
const poll = (process: number, records: string, type = 'ok', rest = ''): string =>
  `${process} ${type} poll [[:poll {:x [${records}]}]]${rest}`;
const rewind = (process: number): string => `${process} ok assign [:x] :seek-to-beginning? true`;

/** Three messages with a gap in their offsets, all of which one consumer polled. */
const sent = [send(0, 0, ':a'), send(0, 2, ':b'), send(0, 3, ':c')];
const complete = [...sent, poll(9, '[0 :a] [2 :b] [3 :c]')];

// The compiler checks that each kind has an example.
const examples: Record<LogAnomalyKind, readonly [explanation: string, ...lines: string[]]> = {
  'lost-message': [
    'but no poll returned message "b": it was lost',
    ...sent,
    poll(1, '[0 :a]'),
    poll(2, '[3 :c]'),
  ],
  'unseen-message': [
    'reached the end of that log',
    ...[...sent, '1 info crash nil', '2 ok debug-topic-partitions [:x]', rewind(2)],
    ...[poll(2, '[0 :a] [2 :b]'), '2 ok poll [[:poll {}]]'],
  ],
  'torn-transaction': [
    'The same transaction sent "p" to log y',
    ...['0 info txn [[:send :y :p] [:send :x [0 :a]]]', send(1, 1, ':b')],
    '2 ok poll [[:poll {:y [[0 :p]] :x [[1 :b]]}]]',
  ],
  'unexpected-message': ['message "z" of log x: no client sent it', ...complete, poll(9, '[4 :z]')],
  'future-message': ['polled before it was sent', poll(1, '[0 :a]'), send(0, 0, ':a')],
  'aborted-message': ["client 0's send of it failed", '0 fail send [[:send :x :a]]', poll(1, '[0 :a]')],
  'precommitted-read': ['in the same transaction', '0 ok txn [[:send :x [0 :a]] [:poll {:x [[0 :a]]}]]'],
  'duplicate-message': ['sent once but is in the log twice', ...complete, poll(9, '[4 :a]')],
  'inconsistent-offsets': [
    'an offset holds only one message',
    ...[send(0, 0, ':a'), send(1, 0, ':b'), poll(2, '[0 :a]'), poll(3, '[0 :b]')],
  ],
  'nonmonotonic-send': [
    'sent "b" and then "a" to log x. The first is at offset 1 and the second at offset 0',
    ...[send(0, 1, ':b'), send(0, 0, ':a'), poll(1, '[0 :a] [1 :b]')],
  ],
  'int-nonmonotonic-send': [
    "reversed a producer's messages",
    ...['0 info send [[:send :x :b] [:send :x :a]]', poll(1, '[0 :a] [1 :b]')],
  ],
  'inserted-message': [
    'a log grows only at its end',
    ...[send(0, 5, ':a'), poll(1, '[5 :a]'), send(2, 3, ':b'), poll(3, '[3 :b] [5 :a]')],
  ],
  'nonmonotonic-poll': [
    'up to offset 3, and its next poll returned message "b"',
    ...complete,
    poll(9, '[2 :b]'),
  ],
  'int-nonmonotonic-poll': [
    'after offset 3: offsets must increase',
    ...sent,
    poll(1, '[0 :a] [3 :c] [2 :b]'),
  ],
  'poll-skip': ['it skipped message "b"', ...complete, poll(1, '[0 :a]'), poll(1, '[3 :c]')],
  'int-poll-skip': ['polled offset 0 and then offset 3', ...complete, poll(1, '[0 :a] [3 :c]')],
  'log-g0': [
    '(T1 –ww→ T2)',
    '0 invoke send [[:send :x :a] [:send :y :a]]',
    '1 ok send [[:send :x [1 :b]] [:send :y [0 :b]]]',
    '0 ok send [[:send :x [0 :a]] [:send :y [1 :a]]]',
    '2 ok poll [[:poll {:x [[0 :a] [1 :b]] :y [[0 :b] [1 :a]]}]]',
  ],
  'log-g1c': [
    '(T2 –wr→ T1)',
    '0 invoke txn [[:send :x :a] [:poll]]',
    '1 ok txn [[:send :y [0 :b]] [:poll {:x [[0 :a]]}]]',
    '0 ok txn [[:send :x [0 :a]] [:poll {:y [[0 :b]]}]]',
  ],
};

test.each(Object.entries(examples))('%s is found and explained', (kind, [explanation, ...lines]) => {
  const history = historyOf(lines);
  expect(outcomeOf(history)).toBe(kind);
  const [anomaly] = checkHistory(history).verdict.results.flatMap(({ anomalies }) => anomalies);
  expect(anomaly && plainText(explainAnomaly(anomaly, history).sentence)).toContain(explanation);
});

test('only log-isolation forbids interleaved transactions, which Kafka allows', () => {
  const [, ...writeCycle] = examples['log-g0'];
  const [, ...readCycle] = examples['log-g1c'];
  const mixedCycle = [
    '0 invoke txn [[:send :x :a] [:send :y :c]]',
    '1 ok txn [[:poll {:x [[0 :a]]}] [:send :y [1 :b]]]',
    '0 ok txn [[:send :x [0 :a]] [:send :y [2 :c]]]',
    '2 ok poll [[:poll {:y [[1 :b] [2 :c]]}]]',
  ];
  const outcomes = (guarantee: string): string[] =>
    [writeCycle, mixedCycle, readCycle].map((lines) => outcomeOf(historyOf(lines), guarantee));
  expect(outcomes('offset-log')).toEqual(['pass', 'pass', 'log-g1c']);
  expect(outcomes('log-isolation')).toEqual(['log-g0', 'log-g1c', 'log-g1c']);
});

describe("Jepsen's notation", () => {
  const jump = (...between: string[]): string[] => [
    ...complete,
    poll(1, '[0 :a]'),
    ...between,
    poll(1, '[3 :c]'),
  ];
  const again = (...between: string[]): string[] => [...complete, ...between, poll(9, '[2 :b]')];
  const rebalance = ' :rebalance-log [{:type :revoked :keys [:x]}]';
  test.each<[string, string, string[]]>([
    ['offsets with gaps', 'pass', [...sent, '1 ok assign [:x]', poll(1, '[0 :a] [2 :b] [3 :c]')]],
    ['a message that a poll passed', 'int-poll-skip lost-message', [...sent, poll(1, '[0 :a] [3 :c]')]],
    ['a message that no poll reached', 'unknown', [...sent, poll(1, '[0 :a] [2 :b]'), poll(1, '')]],
    ['sends without polls', 'unknown', sent],
    ['transactions without polls', 'unknown', ['0 ok send [[:send :x [0 :a]] [:send :y [0 :b]]]']],
    ['final polls that stop early', 'unknown', [...sent, rewind(1), poll(1, ''), poll(1, '[0 :a]')]],
    [
      'an empty poll marked final',
      'unseen-message',
      [...sent, poll(1, '[0 :a]'), poll(1, '', 'ok', ' :final? true')],
    ],
    [
      'a polled message that disappears',
      'unseen-message',
      [...complete, rewind(1), poll(1, '[0 :a]'), poll(1, '', 'ok', ' :final? true')],
    ],
    ['a second reader that gets nothing', 'pass', [...complete, rewind(1), poll(1, '')]],
    ['a second reader that gets a prefix', 'pass', [...complete, rewind(1), poll(1, '[0 :a]'), poll(1, '')]],
    [
      'a second reader that passes a polled message',
      'lost-message poll-skip',
      [...complete, rewind(1), poll(1, '[2 :b] [3 :c]')],
    ],
    ['a repetition after a crash', 'pass', again('9 ok crash nil', '9 ok assign [:x]')],
    ['a jump after a crash', 'pass', jump('1 ok crash nil')],
    ['a repetition after a crash that failed', 'nonmonotonic-poll', again('9 fail crash nil')],
    [
      'messages that only an aborted poll returned',
      'unknown',
      [...sent, poll(1, '[0 :a] [2 :b] [3 :c]', 'fail')],
    ],
    [
      'a message that is passed after an aborted poll returned it',
      'lost-message',
      [...sent, poll(1, '[0 :a]'), poll(1, '[2 :b]', 'fail'), poll(2, '[3 :c]')],
    ],
    [
      'an unacknowledged message that is passed after an aborted poll returned it',
      'lost-message',
      ['3 info send [[:send :x :a]]', send(0, 1, ':b'), poll(1, '[0 :a]', 'fail'), poll(2, '[1 :b]')],
    ],
    [
      'a lower offset for a send that overlaps the poll',
      'pass',
      [
        send(0, 5, ':a'),
        '2 invoke send [[:send :x :b]]',
        poll(1, '[5 :a]'),
        send(2, 3, ':b'),
        poll(3, '[3 :b]'),
      ],
    ],
    [
      'equal messages that were acknowledged at one offset',
      'inconsistent-offsets',
      [send(0, 0, ':a'), send(0, 0, ':a'), poll(1, '[0 :a]')],
    ],
    [
      'a retry that gets the offset of its first attempt',
      'pass',
      [send(2, 0, ':a', 'info'), send(0, 0, ':a'), poll(1, '[0 :a]')],
    ],
    [
      'a second copy before the second send',
      'duplicate-message',
      [send(0, 0, ':a'), poll(1, '[0 :a] [1 :a]'), send(0, 1, ':a')],
    ],
    [
      'one lagging final reader',
      'pass',
      [...sent, rewind(1), poll(1, ''), rewind(2), poll(2, '[0 :a] [2 :b] [3 :c]')],
    ],
    [
      'an overwritten message',
      'inconsistent-offsets lost-message',
      [send(0, 0, ':a'), send(1, 0, ':b'), poll(2, '[0 :b]')],
    ],
    [
      'a skip proven by a later poll',
      'int-poll-skip',
      [
        send(0, 0, ':a'),
        '3 info send [[:send :x :b]]',
        send(0, 3, ':c'),
        poll(1, '[0 :a] [3 :c]'),
        poll(2, '[2 :b]'),
      ],
    ],
    [
      'a skip between polls of one operation',
      'int-poll-skip',
      [...complete, '1 ok poll [[:poll {:x [[0 :a]]}] [:poll {:x [[3 :c]]}]]'],
    ],
    ['a first poll in the middle', 'pass', [...complete, poll(1, '[3 :c]')]],
    [
      'a skip after a rewind',
      'poll-skip',
      [...complete, rewind(1), poll(1, '[2 :b]'), send(0, 4, ':d', 'fail')],
    ],
    ['a skip across an assignment that keeps the log', 'poll-skip', jump('1 ok assign [:x :y]')],
    ['a skip across a failed assignment', 'poll-skip', jump('1 fail assign [:y]')],
    ['a jump across an assignment that drops the log', 'pass', jump('1 ok assign [:y]', '1 ok assign [:x]')],
    ['a jump across an assignment of unknown outcome', 'pass', jump('1 info assign [:y]')],
    ['a jump of a subscriber', 'unknown', jump('1 ok subscribe [:x]')],
    [
      'a jump of a subscriber after a rebalance',
      'pass',
      jump('1 ok subscribe [:x]', poll(1, '', 'ok', rebalance)),
    ],
    ['a jump across a subscription that drops the log', 'pass', jump('1 ok subscribe [:y]')],
    [
      'a repetition across an assignment that keeps the log',
      'nonmonotonic-poll',
      again('9 ok assign [:x :y]'),
    ],
    ['a repetition by a subscriber', 'unknown', again('9 ok subscribe [:x]')],
    ['a repetition after a rewind', 'pass', [...complete, rewind(9), poll(9, '[0 :a]')]],
    [
      'a skip within the poll of a subscriber',
      'int-poll-skip',
      [...complete, '1 ok subscribe [:x]', poll(1, '[0 :a] [3 :c]')],
    ],
    ['a jump during a rebalance', 'pass', [...complete, poll(1, '[3 :c] [0 :a]', 'ok', rebalance)]],
    [
      'a repetition after an abort',
      'pass',
      [...complete, poll(1, '[0 :a]'), poll(1, '[2 :b]', 'fail'), poll(1, '[2 :b]')],
    ],
    ['an abort that does not rewind', 'poll-skip', jump(poll(1, '[2 :b]', 'fail'))],
    [
      'a skip in a poll of unknown outcome',
      'poll-skip',
      [...complete, poll(1, '[0 :a]'), poll(1, '[3 :c]', 'info')],
    ],
    ['a duplicate in an aborted poll', 'duplicate-message', [...complete, poll(1, '[7 :a]', 'fail')]],
    ['the offset of a send that may not have committed', 'pass', [send(1, 2, ':z', 'info'), ...complete]],
    ['the offset of an aborted send', 'pass', [send(1, 1, ':z', 'fail'), ...complete]],
    [
      'an unpolled part of a committed transaction',
      'unknown',
      ['0 info send [[:send :x :a] [:send :y :b]]', poll(1, '[0 :a]')],
    ],
    [
      'a torn transaction that was acknowledged',
      'lost-message torn-transaction',
      ['0 ok send [[:send :x [0 :a]] [:send :x [1 :b]]]', poll(1, '[1 :b]')],
    ],
    [
      'nil offsets',
      'pass',
      [
        '0 ok send [[:send :x [nil :a]]]',
        send(0, 1, ':b'),
        send(0, 2, ':c'),
        poll(1, '[0 :a] [nil :b] [2 :c]'),
      ],
    ],
    ['a message that was sent twice', 'pass', [send(0, 0, ':a'), send(0, 1, ':a'), poll(1, '[0 :a] [1 :a]')]],
    [
      'one of two equal messages lost',
      'lost-message',
      [send(0, 0, ':a'), send(0, 1, ':a'), poll(1, '[1 :a]')],
    ],
    [
      'reversed sends across an assignment',
      'nonmonotonic-send',
      [send(0, 1, ':b'), '0 ok assign [:y]', send(0, 0, ':a')],
    ],
    [
      'a repeated message without offsets',
      'int-nonmonotonic-poll',
      [...sent, poll(1, '[0 :a] [2 :b] [nil :c] [nil :c]')],
    ],
    [
      'reordered messages without offsets',
      'int-nonmonotonic-poll',
      [...sent, poll(1, '[nil :a] [nil :c] [nil :b]')],
    ],
    ['no offsets at all', 'unknown', ['0 ok send [[:send :x [nil :a]]]', poll(1, '[nil :a] [nil :a]')]],
    [
      'a cycle through real time',
      'log-g1c',
      [
        '1 invoke txn [[:send :y :b] [:poll]]',
        '2 ok poll [[:poll {:y [[0 :b]]}]]',
        send(0, 0, ':a'),
        '1 ok txn [[:send :y [0 :b]] [:poll {:x [[0 :a]]}]]',
      ],
    ],
  ])('%s: %s', (_, outcome, lines) => {
    expect(outcomeOf(historyOf(lines))).toBe(outcome);
  });

  test('rewinds and rebalances survive conversion to JSON and EDN', () => {
    const lines = [...complete, rewind(9), poll(9, '[0 :a]'), poll(9, '[3 :c] [0 :a]', 'ok', rebalance)];
    const events = [...parseEvents(edn(lines), 'edn')];
    const json = events.map(formatEvent);
    const exported = events.map((event) => formatEdnEvent(event, { isKeyed: false })).join('\n');
    expect(outcomeOf(pair(json.map((line, index) => validateEvent(JSON.parse(line), index + 1))))).toBe(
      'pass',
    );
    expect(outcomeOf(pair(parseEvents(json.join('\n'), 'json')))).toBe('pass');
    expect(outcomeOf(pair(parseEvents(exported, 'edn')))).toBe('pass');
  });

  test('a malformed poll is an input error', () => {
    expect(() => outcomeOf(historyOf([...sent, poll(1, ':a')]))).toThrow(
      '[:poll {KEY [[OFFSET MESSAGE] …]}]',
    );
  });

  test('reports show what a transaction sent and polled', () => {
    const { operations } = historyOf(['0 fail txn [[:send 3 [0 7]] [:poll {3 [[0 5]]}]]']);
    expect(operations.map((op) => operationLine(op)).join()).toMatch(/send \[0, 7\] to 3, poll → .*\[0, 5\]/);
  });
});

describe("splitbrain's notation", () => {
  const sends = [0, 1, 2].flatMap((n) => [`0 invoke send ${10 + n} :key "k"`, `0 ok send ${n} :key "k"`]);
  const from = (process: number, offset: number, records: string, rest = ''): string[] => [
    `${process} invoke poll nil${rest}`,
    `${process} ok poll {"k" {"from" ${offset} "messages" [${records}]}}${rest}`,
  ];
  const FINAL = ' :final? true';
  const nothing = (rest = ''): string[] => [`1 invoke poll nil${rest}`, `1 ok poll {}${rest}`];
  const all = '[0 10] [1 11] [2 12]';
  test.each<[string, string, string[]]>([
    ['a complete log', 'pass', from(1, 0, all)],
    ['a lost tail', 'unseen-message', [...from(1, 0, '[0 10]', FINAL), ...from(1, 1, '', FINAL)]],
    [
      'a lost tail, with an empty last poll',
      'unseen-message',
      [...from(1, 0, '[0 10]', FINAL), ...nothing(FINAL)],
    ],
    ['only empty polls, which are not items of a queue', 'unknown', nothing()],
    ['a tail that final polls did not reach', 'unknown', from(1, 0, '[0 10]', FINAL)],
    [
      'a head that was never requested',
      'unknown',
      [...from(1, 2, '[2 12]', FINAL), ...from(1, 3, '', FINAL)],
    ],
    ['a lost head', 'lost-message poll-skip', from(1, 0, '[1 11] [2 12]')],
    ['a log that ends up empty', 'unseen-message', [...from(1, 0, all), ...from(2, 0, '', FINAL)]],
    ['a message that was never sent', 'unexpected-message', from(1, 0, `${all} [3 99]`)],
    ['a message before the requested offset', 'nonmonotonic-poll', from(1, 1, all)],
    ['a log that is polled again on purpose', 'pass', [...from(1, 0, all), ...from(1, 0, all)]],
  ])('%s: %s', (_, outcome, lines) => {
    expect(outcomeOf(historyOf([...sends, ...lines]))).toBe(outcome);
  });
});
