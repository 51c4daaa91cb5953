import fc from 'fast-check';
import { describe, expect, it, test } from 'vitest';
import type { Markup } from '../../../reports/html/base/markup.js';
import { logsSection } from '../../../reports/html/run/logs.js';
import {
  describeConcurrentLeaders,
  describeRollbacks,
  logsDuring,
  rollbacksIn,
  summarizeRollbacks,
} from '../../../reports/model/logs.js';
import type { ReplicaMetric } from '../../../reports/model/metrics.js';
import type { FaultWindow } from '../../../src/history/operation.js';
import { makeHistory, r, w } from '../../check/make-history.js';

const MS = 1e6;
const { operations } = makeHistory(w(1, 'x', 1, 100 * MS, 200 * MS), r(2, 'x', 1, 300 * MS, 310 * MS));

describe('logsDuring', () => {
  it('returns the lines between the first invocation and the last completion, except instrumentation', () => {
    const logs = [
      {
        node: 'n1',
        text: '99.999 before\n100.000 begins\n150.000 @metrics {"leads":3}\n160.000 @probe {"name":"rare","count":2}\nno time\n',
      },
      { node: 'n2', text: '310.000 ends\n310.001 after\n' },
    ];
    expect(logsDuring(operations, logs, { limit: 9 })).toEqual({
      lines: [
        { node: 'n1', time: 100 * MS, text: 'begins' },
        { node: 'n2', time: 310 * MS, text: 'ends' },
      ],
      omitted: 0,
    });
    expect(logsDuring(operations, logs, { limit: 9, until: 311 * MS }).lines.at(-1)?.text).toBe('after');
  });

  it('ends before the reads of the final phase, unless there are no other operations', () => {
    const logs = [{ node: 'n1', text: '150.000 early\n9000.000 late\n' }];
    const [write, read] = operations;
    if (!write || !read) throw new Error('The history has lost its operations.');
    const look = { ...read, invokedAt: 8_000 * MS, endedAt: 9_500 * MS, final: true as const };
    const words = (those: readonly (typeof read)[]): string[] =>
      logsDuring(those, logs, { limit: 9 }).lines.map(({ text }) => text);
    expect(words([write, look])).toEqual(['early']);
    expect(words([look])).toEqual(['late']);
  });

  it('keeps the first and the last of many lines, in order, and counts the others', () => {
    const times = fc.array(fc.integer({ min: 50, max: 350 }), { maxLength: 30 });
    fc.assert(
      fc.property(times, times, fc.integer({ min: 2, max: 12 }), (firstTimes, two, limit) => {
        const log = (node: string, ms: readonly number[]) => ({
          node,
          text: ms.map((time) => `${time}.000 at ${time}\n`).join(''),
        });
        const all = [...firstTimes, ...two]
          .filter((time) => time >= 100 && time <= 310)
          .sort((a, b) => a - b);
        const { lines, omitted } = logsDuring(operations, [log('n1', firstTimes), log('n2', two)], { limit });
        expect(lines.length + omitted).toBe(all.length);
        expect(lines.length).toBe(Math.min(limit, all.length));
        const first = Math.ceil(lines.length / 2);
        const rest = lines.length - first;
        expect(lines.map(({ time }) => time / MS)).toEqual([
          ...all.slice(0, first),
          ...all.slice(all.length - rest),
        ]);
      }),
    );
  });
});

const leads = (time: number, node: string, value: number | null): ReplicaMetric => ({
  time,
  node,
  name: 'leads',
  value,
});
const kill = (from: number, node: string): FaultWindow => ({
  id: `kill-${from}`,
  kind: 'kill',
  value: { nodes: [node] },
  from,
  to: Infinity,
});
const { operations: overlapping } = makeHistory(w(1, 'x', 1, 101, 150), r(2, 'x', 1, 301, 310));
const moment = (ns: number): string => `${ns} ns`;
const rivals = (metrics: readonly ReplicaMetric[], faults: readonly FaultWindow[] = []) =>
  describeConcurrentLeaders(overlapping, metrics, faults, moment);

describe('describeConcurrentLeaders', () => {
  it('names concurrent leaders with the start and duration of their overlap', () => {
    expect(rivals([leads(10, 'n1', 1), leads(120, 'n2', 2), leads(220, 'n1', null)])).toBe(
      'Starting at 120 ns, n1 (term 1) and n2 (term 2) each acted as leader for 100 ns.',
    );
    expect(rivals([leads(10, 'n1', 1), leads(120, 'n2', 2)])).toBe(
      'Starting at 120 ns, n1 (term 1) and n2 (term 2) each acted as leader.',
    );
  });

  it('returns undefined for successive leaders, other times, and leaders that are down', () => {
    expect(rivals([leads(10, 'n1', 1), leads(110, 'n1', null), leads(120, 'n2', 2)])).toBeUndefined();
    expect(rivals([leads(10, 'n1', 1), leads(20, 'n2', 2), leads(90, 'n1', null)])).toBeUndefined();
    expect(rivals([leads(10, 'n1', 1), leads(400, 'n2', 2)])).toBeUndefined();
    expect(rivals([leads(10, 'n1', 1), leads(120, 'n2', 2)], [kill(110, 'n1')])).toBeUndefined();
  });

  it('returns a sentence exactly when two nodes lead at the same time', () => {
    // Changes have even times, and the period has odd ends, so nothing happens exactly at an end.
    const turn = fc.record({
      time: fc.nat(200).map((half) => half * 2),
      node: fc.constantFrom('n1', 'n2', 'n3'),
      value: fc.option(fc.nat(9)),
      dies: fc.boolean(),
    });
    fc.assert(
      fc.property(fc.uniqueArray(turn, { selector: ({ time }) => time, maxLength: 10 }), (drawn) => {
        const turns = drawn.sort((a, b) => a.time - b.time);
        const metrics = turns
          .filter(({ dies }) => !dies)
          .map(({ time, node, value }) => leads(time, node, value));
        const faults = turns.filter(({ dies }) => dies).map(({ time, node }) => kill(time, node));
        const isLeading = (node: string, ns: number): boolean => {
          const last = turns.findLast((turn) => turn.node === node && turn.time < ns);
          return last !== undefined && !last.dies && last.value !== null;
        };
        let everTwo = false;
        for (let ns = 101; ns <= 301; ns += 2)
          everTwo ||= ['n1', 'n2', 'n3'].filter((node) => isLeading(node, ns)).length > 1;
        expect(rivals(metrics, faults) !== undefined).toBe(everTwo);
      }),
    );
  });
});

const line = (ms: number, key: string, value: number, time: number): string =>
  `${ms} @rollback {"key":"${key}","value":${value},"term":1,"index":${time}}`;
const logs = [
  {
    node: 'n1',
    text: [
      '3010.5 rolling back 2 entries from index 5 of term 1',
      line(3010.5, 'x', 2, 5),
      line(3010.5, 'y', 3, 6),
    ].join('\n'),
  },
  { node: 'n2', text: '12 leads in term 2' },
];
const inSeconds = (ns: number): string => `${ns / 1e9} s`;

test('describeRollbacks names only writes of the anomaly that a node rolled back', () => {
  const { operations } = makeHistory(w(1, 'x', 2, 0, 5), w(1, 'y', 2, 10, 15), r(2, 'x', null, 20, 25));
  expect(describeRollbacks(operations, rollbacksIn(logs), inSeconds)).toBe(
    'n1 rolled back x=2 (log index 5, term 1) at 3.0105 s.',
  );
  expect(describeRollbacks(operations.slice(1), rollbacksIn(logs), inSeconds)).toBeUndefined();
});

test('a write that a node rolled back repeatedly is named once', () => {
  const { operations } = makeHistory(w(1, 'x', 2, 0, 5));
  const text = Array.from({ length: 1200 }, (_, index) => line(3010 + index, 'x', 2, 5)).join('\n');
  expect(describeRollbacks(operations, rollbacksIn([{ node: 'n1', text }]), inSeconds)).toBe(
    'n1 rolled back x=2 (log index 5, term 1) 1,200 times, first at 3.01 s.',
  );
});

test('summarizeRollbacks lists the writes that each node rolled back', () => {
  expect(summarizeRollbacks(rollbacksIn(logs))).toEqual([
    'n1 rolled back 2 writes: x=2 (log index 5, term 1), y=3 (log index 6, term 1).',
  ]);
  expect((logsSection(logs) as Markup).text).toContain('n1 rolled back 2 writes: x=2');
});

test('only the first ten of many writes are named', () => {
  const text = Array.from({ length: 12 }, (_, index) => line(index, 'x', index, index + 1)).join('\n');
  expect(summarizeRollbacks(rollbacksIn([{ node: 'n1', text }]))[0]).toMatch(
    /x=9 \(log index 10, term 1\) and 2 more\.$/,
  );
});
