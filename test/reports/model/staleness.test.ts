import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { percent } from '../../../reports/model/phrases.js';
import {
  describePrediction,
  describeStaleReads,
  freshFrom,
  isFresh,
  stalenessBuckets,
  stalenessMeasures,
} from '../../../reports/model/staleness.js';
import type { Staleness } from '../../../src/api/staleness.js';
import { measureStaleness, type StalenessOptions } from '../../../src/check/staleness/measure.js';
import { type Draft, makeHistory, r, w } from '../../check/make-history.js';

function measured(drafts: readonly Draft[], quorum?: StalenessOptions['quorum']): Staleness {
  const scaled = drafts.map((draft) => ({
    ...draft,
    invoked: draft.invoked * 1e6,
    ...(draft.ended !== undefined && { ended: draft.ended * 1e6 }),
  }));
  const staleness = measureStaleness(makeHistory(...scaled), { maxKeys: 5, ...(quorum && { quorum }) });
  expect(staleness).toBeDefined();
  return staleness as Staleness;
}

const twoBehind = [
  w(1, 'x', 1, 0, 5),
  w(1, 'x', 2, 10, 15),
  w(1, 'x', 3, 20, 25),
  r(2, 'x', 1, 30, 35),
  r(2, 'x', 3, 40, 45),
];

describe('the description of staleness', () => {
  test('gives numbers for the stalest key', () => {
    expect(stalenessMeasures(measured(twoBehind)).map(([name, value]) => [name, value])).toEqual([
      ['k', '3'],
      ['Δ', '15 ms'],
      ['Γ', '5 ms'],
    ]);
    expect(stalenessMeasures(measured(twoBehind))[0]?.[2]).toBe(
      'k-atomicity: every read returned one of the 3 latest values (worst key: x)',
    );
  });

  test('gives a range where k is not known exactly', () => {
    const staleness = { ...measured(twoBehind), k: { atLeast: 3, atMost: 5 } };
    const [k] = stalenessMeasures(staleness);
    expect(k?.[1]).toBe('3 to 5');
    expect(k?.[2]).toContain('at least 3');
    expect(k?.[2]).toContain('would take too long');
  });

  test('describes the effect on clients', () => {
    expect(describeStaleReads(measured(twoBehind))).toEqual([
      '1 of 2 reads (50%) missed writes that were acknowledged before the read was invoked: 1 missed 2.',
      'Age of the missed writes: 15 ms.',
    ]);
    expect(stalenessBuckets(measured(twoBehind))).toEqual([
      { after: '5–10 ms', toMs: 10, reads: 1, stale: 1, observed: 1 },
      { after: '10–20 ms', toMs: 20, reads: 1, stale: 0, observed: 0 },
    ]);
  });

  test('mentions impossible reads, but does not count them', () => {
    const staleness = measured([w(1, 'x', 1, 0, 5), r(2, 'x', 1, 10, 15), r(2, 'x', 7, 20, 25)]);
    expect(isFresh(staleness)).toBe(true);
    expect(describeStaleReads(staleness)).toEqual([
      '0 of 1 read missed a write that was acknowledged before the read was invoked.',
      'Excluded: 1 read of a value that no write could have produced.',
    ]);
  });

  test('compares observed and predicted shares', () => {
    const random = (): number => 0;
    expect(describePrediction(measured(twoBehind))).toBeUndefined();
    expect(describePrediction(measured(twoBehind, { n: 3, w: 2, r: 2, random }))).toContain('no stale reads');
    expect(describePrediction(measured(twoBehind, { n: 3, w: 1, r: 1, random }))).toMatch(
      /n = 3, w = 1, r = 1: at most 67% .* 44% miss the latest two.* Observed: 50% stale/,
    );
    const shares = stalenessBuckets(measured(twoBehind, { n: 3, w: 1, r: 1, random }));
    expect(shares.map(({ predicted }) => predicted)).toEqual([0, 0]);
  });

  test.each([
    [0, '0%'],
    [0.0001, '< 0.1%'],
    [0.035, '3.5%'],
    [0.5, '50%'],
    [0.9999, '> 99.9%'],
    [1, '100%'],
  ])('%d is %s', (share, text) => {
    expect(percent(share)).toBe(text);
  });
});

describe('freshFrom', () => {
  const from = (shares: readonly number[]): number | undefined =>
    freshFrom({
      prediction: { staleShares: shares } as unknown as NonNullable<Staleness['prediction']>,
      visibility: shares.map((_, index) => ({ fromMs: index * 10 })) as unknown as NonNullable<
        Staleness['visibility']
      >,
    });

  test('returns the time from which fewer than 1 % of reads were predicted to be stale', () => {
    expect(from([0.4, 0.02, 0.009, 0.001])).toBe(20 * 1e6);
    expect(from([0.001, 0])).toBe(0);
    // The share may grow again later.
    expect(from([0.001, 0.02, 0.001])).toBe(20 * 1e6);
  });

  test('returns undefined where there is no such time or no prediction', () => {
    expect(from([0.4, 0.01])).toBeUndefined();
    expect(freshFrom()).toBeUndefined();
    expect(freshFrom({ visibility: [] })).toBeUndefined();
  });

  test('returns the earliest such time', () => {
    fc.assert(
      fc.property(fc.array(fc.double({ min: 0, max: 0.03, noNaN: true }), { minLength: 1 }), (shares) => {
        const found = from(shares);
        const first = shares.findIndex((_, index) => shares.slice(index).every((share) => share < 0.01));
        expect(found).toBe(first === -1 ? undefined : first * 10 * 1e6);
      }),
    );
  });
});
