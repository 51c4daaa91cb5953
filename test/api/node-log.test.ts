import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  countProbes,
  formatLogRecord,
  metricsLog,
  parseLogRecord,
  probeLog,
} from '../../src/api/node-log.js';

/** Normalizes a value as JSON does, which turns -0 into 0. */
const viaJson = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;

describe('log records', () => {
  test('metrics survive a round trip', () => {
    const name = fc.stringMatching(/^[a-z]\w{0,8}$/);
    const value = fc.option(fc.double({ noNaN: true, noDefaultInfinity: true }));
    fc.assert(
      fc.property(fc.dictionary(name, value, { minKeys: 1 }), (data) => {
        expect(parseLogRecord(formatLogRecord('metrics', data))).toEqual({
          type: 'metrics',
          data: viaJson(data),
        });
      }),
    );
  });

  test('a rollback survives a round trip, even after a partition prefix', () => {
    fc.assert(
      fc.property(fc.string(), fc.jsonValue(), fc.nat(), fc.nat(), (key, value, index, term) => {
        const data = { key, value: viaJson(value), index, term };
        const line = formatLogRecord('rollback', data);
        expect(parseLogRecord(line)).toEqual({ type: 'rollback', data });
        expect(parseLogRecord(`partition 3: ${line}`)).toEqual({ type: 'rollback', data });
      }),
    );
    expect(formatLogRecord('rollback', { key: 'x', value: 2, index: 5, term: 1 })).toBe(
      '@rollback {"key":"x","value":2,"index":5,"term":1}',
    );
  });

  test.each([
    '',
    '@metrics',
    '@metrics {"x"}',
    '@metrics {"x":"y"}',
    'sent @metrics {"x":1}',
    '@metrics {"x":1} and more',
    '@metrics {"x":1}\n',
    '@constructor {"x":1}',
    'rolling back 2 entries from index 5 of term 1',
    '@rollback {"key":"x","index":5,"term":1}',
  ])('%j is not a record', (text) => {
    expect(parseLogRecord(text)).toBeUndefined();
  });
});

describe('metricsLog', () => {
  test('logs only the metrics that changed', () => {
    const lines: string[] = [];
    const report = metricsLog((text) => lines.push(text));
    report({ leads: null, position: 3 });
    report({ leads: null, position: 4 });
    report({ position: 4 });
    report({ leads: 2 });
    expect(lines).toEqual([
      '@metrics {"leads":null,"position":3}',
      '@metrics {"position":4}',
      '@metrics {"leads":2}',
    ]);
  });

  test('throttles frequent changes', () => {
    const lines: string[] = [];
    const timers: (() => void)[] = [];
    const report = metricsLog(
      (text) => lines.push(text),
      (_, action) => timers.push(action),
    );
    for (let position = 1; position <= 9; position++) report({ position });
    timers.shift()?.();
    expect(lines).toEqual(['@metrics {"position":1}', '@metrics {"position":9}']);
    timers.shift()?.();
    report({ position: 9 });
    expect(lines).toHaveLength(2);
    expect(timers).toHaveLength(0);
  });
});

test('countProbes sums the counts of all incarnations, each rounded down to a power of two', () => {
  const hitsOfOne = fc.array(fc.constantFrom('a rare state', 'another: state'), { maxLength: 70 });
  fc.assert(
    fc.property(fc.array(hitsOfOne, { maxLength: 4 }), (incarnations) => {
      const lines: string[] = [];
      const expected: Record<string, number> = {};
      for (const hits of incarnations) {
        lines.push('--- started at 1.000 ms', '1.5 recovered');
        const probe = probeLog((text) => lines.push(`12.345 ${text}`));
        for (const name of hits) probe(name);
        for (const name of new Set(hits)) {
          const count = hits.filter((hit) => hit === name).length;
          expected[name] = (expected[name] ?? 0) + 2 ** Math.floor(Math.log2(count));
        }
      }
      expect(countProbes([lines.join('\n')])).toEqual(expected);
    }),
  );
});
