import { describe, expect, test } from 'vitest';
import { check as checkOperations, type CheckOptions } from '../../../src/check/pipeline/pipeline.js';
import { parseShare } from '../../../src/cli/options.js';
import { isServed } from '../../../src/history/operation.js';
import { type Draft, makeHistory, r, w } from '../make-history.js';

/** Returns alternating writes and reads of a register, 100 ms apart, of which those that `succeeds` picks are ok. */
function operations(count: number, succeeds: (index: number) => boolean): Draft[] {
  let value: number | null = null;
  return Array.from({ length: count }, (_, index) => {
    const [start, end] = [index * 1e8, index * 1e8 + 1e6];
    const type = succeeds(index) ? 'ok' : 'fail';
    if (index % 2 === 1) return { ...r(0, 'x', value, start, end), type };
    if (type === 'ok') value = index;
    return { ...w(0, 'x', index, start, end), type };
  });
}

const check = (drafts: readonly Draft[], options: CheckOptions = {}) =>
  checkOperations(makeHistory(...drafts), { guarantees: ['linearizability'], ...options });

describe('a history without a plan', () => {
  const nearlyEmpty = operations(5_666, (index) => index % 92 < 2);

  test('is unknown if only 124 of 5,666 operations succeeded, unless the threshold allows that', () => {
    expect(check(nearlyEmpty)).toMatchObject({
      valid: 'unknown',
      reasons: [expect.stringContaining('Only 124 of 5,666 operations succeeded')],
    });
    expect(check(nearlyEmpty, { minSuccess: 0.02 }).valid).toBe(true);
  });

  test('is unknown if nothing succeeded after second 7 of 30', () => {
    const silent = operations(300, (index) => index < 70);
    expect(check(silent).reasons).toEqual([expect.stringContaining('in the last 23 s')]);
    expect(check(silent, { maxOutageMs: 25_000 }).valid).toBe(true);
    expect(check(operations(300, (index) => index < 70 || index > 290)).valid).toBe(true);
  });

  test('is unknown if no write succeeded', () => {
    const { reasons } = check(operations(100, (index) => index % 2 === 1));
    expect(reasons).toContainEqual(expect.stringContaining('No write operation succeeded'));
  });

  test('is unknown if a final read never completed, but not if its retry did', () => {
    const read = (start: number): Draft => ({ ...r(1, 'x', 0, start, start + 1), node: 'n2', final: true });
    const failed = [...operations(2, () => true), { ...read(1e9), type: 'fail' as const }];
    expect(check(failed).causes).toMatchObject([{ kind: 'recovery-not-shown' }]);
    expect(check([...failed, read(2e9)]).valid).toBe(true);
  });

  test('passes if it is small, however much of it failed', () => {
    expect(check(operations(19, (index) => index < 2)).valid).toBe(true);
  });

  test('fails if it has a violation, however little succeeded', () => {
    expect(check([...nearlyEmpty, r(1, 'x', 0, 1e12, 1e12 + 1)]).causes).toMatchObject([
      { kind: 'violation' },
    ]);
  });
});

describe('availability', () => {
  test.each([undefined, ['linearizability'], ['availability']])(
    'is checked exactly with guarantees %j',
    (guarantees) => {
      for (let unserved = 0; unserved <= 4; unserved++) {
        const drafts = operations(20, (index) => index < 20 - unserved);
        expect(check(drafts, { guarantees, minAvailability: 0.9 }).valid).toBe(unserved <= 2);
      }
    },
  );

  test.each([
    ['cas', 'fail', undefined, true],
    ['txn', 'fail', 'error-30', true],
    ['read', 'fail', 'error-20', true],
    ['cas', 'fail', 'refused', false],
    ['txn', 'fail', 'error-11', false],
    ['write', 'fail', 'error-14', false],
    ['cas', 'info', undefined, false],
  ] as const)('a %s that ends in %s with error %s counts as served: %s', (f, type, kind, served) => {
    expect(isServed({ f, type, ...(kind && { error: { kind } }) })).toBe(served);
  });

  test('is given as a fraction or a percentage', () => {
    expect(['0.9', '90%', '99.9%', '1', '0'].map(parseShare)).toEqual([0.9, 0.9, 0.999, 1, 0]);
    for (const text of ['90', '101%', '', 'most', '-1'])
      expect(() => parseShare(text)).toThrow('Expected a fraction');
  });
});
