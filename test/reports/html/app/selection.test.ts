import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readRunData } from '../../../../reports/html/app/run-data.js';
import { nearbyOperations, rowsBy, search } from '../../../../reports/html/app/selection.js';
import { type Permalink, readFragment, rowKinds, writeFragment } from '../../../../reports/html/app/view.js';
import { encodePageData } from '../../../../reports/timeline/encode.js';
import { sampleRun } from '../../sample-run.js';

const run = sampleRun();
const data = await readRunData(encodePageData(run));
const { operations } = run.history;

const found = (words: string): number[] => {
  const marks = search(words, data);
  return [...(marks ?? [])].flatMap((mark, index) => (mark ? [index] : []));
};

const positions = (fits: (operation: (typeof operations)[number]) => boolean): number[] =>
  operations.flatMap((operation, index) => (fits(operation) ? [index] : []));

describe('search', () => {
  it('finds operations by key, value, process, node, kind and outcome, and by several of them', () => {
    expect(found('key:y kind:read')).toEqual(positions(({ key, f }) => key === 'y' && f === 'read'));
    expect(found('process:3')).toEqual(positions(({ process }) => process === 3));
    expect(found('node:n1 outcome:fail')).toEqual(
      positions(({ node, type }) => node === 'n1' && type === 'fail'),
    );
    expect(found('kind:write value:=17')).toEqual(
      positions(({ f, input }) => f === 'write' && JSON.stringify(input).startsWith('17')),
    );
    expect(found('client:3').length).toBeGreaterThan(0);
  });

  it('treats unknown fields as text, and quoted words as one', () => {
    expect(found('"fewer than 2 replicas"')).toEqual(positions(({ error }) => error !== undefined));
    expect(found('WRITE n2')).toEqual(
      positions(({ f, node, final }) => f === 'write' && node === 'n2' && !final),
    );
    expect(found('toString:x')).toEqual([]);
    expect(search('  ', data)).toBeUndefined();
  });
});

describe('rowsBy', () => {
  it.each(rowKinds)('puts every operation into one row by %s, without overlap', (kind) => {
    const { byLane, lanes, notableByLane } = rowsBy(kind, data);
    expect(lanes).toHaveLength(byLane.length);
    expect(byLane.flatMap((row) => [...row]).sort((a, b) => a - b)).toEqual([...operations.keys()]);
    for (const row of byLane) {
      for (const [index, position] of [...row].entries()) {
        const next = row[index + 1];
        if (next !== undefined) expect(data.start[next]).toBeGreaterThanOrEqual(data.end[position] as number);
      }
    }
    const notable = notableByLane.flatMap((row) => [...row]).sort((a, b) => a - b);
    expect(notable).toEqual(
      [...operations.keys()].filter((index) => data.type[index] !== 0 || data.marked[index]),
    );
  });
});

describe('nearbyOperations', () => {
  it('returns the operations on the same key before and after', () => {
    const index = operations.findIndex(({ key, f }, number) => number > 60 && key === 'x' && f === 'read');
    const about = positions(({ key, f }) => key === 'x' || f === 'multi-read' || f === 'inspect');
    const position = about.indexOf(index);
    expect(nearbyOperations(index, data)).toEqual(about.slice(position - 8, position + 9));
  });
});

describe('the address fragment', () => {
  it('restores the view that was written', () => {
    const natural = fc.nat({ max: 1e12 });
    const shown: fc.Arbitrary<Permalink> = fc
      .record({
        window: fc.option(fc.tuple(natural, fc.integer({ min: 1, max: 1e9 }))),
        rows: fc.constantFrom(...rowKinds),
        query: fc.string({ unit: 'grapheme' }),
        key: fc.option(fc.nat()),
        operation: fc.option(fc.nat()),
      })
      .map(({ window, rows, query, key, operation }) => ({
        rows,
        query,
        ...(window && { from: window[0], to: window[0] + window[1] }),
        ...(key !== null && { key }),
        ...(operation !== null && { operation }),
      }));
    fc.assert(
      fc.property(shown, (sample) => {
        const fragment = writeFragment(sample);
        if (fragment !== '#timeline') expect(readFragment(fragment)).toEqual(sample);
      }),
    );
  });

  it('ignores anything that it cannot read', () => {
    expect(readFragment('#run')).toBeUndefined();
    expect(readFragment('#timeline?from=9&to=3&rows=constructor&key=-1&operation=x')).toEqual({
      rows: 'client',
      query: '',
    });
    fc.assert(fc.property(fc.string(), (text) => void readFragment(`#timeline?${text}`)));
  });
});
