import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../src/history/event.js';
import { claims } from '../../../../targets/reference/single-leader/claims.js';
import { replay } from '../../../../targets/reference/single-leader/statements.js';
import { optionsFor } from '../../../../targets/reference/single-leader/options.js';
import { pageImages } from '../../../../targets/reference/single-leader/statements.js';
import type { Payload } from '../../../../targets/reference/single-leader/log.js';
import type { RowSource } from '../../../../targets/reference/single-leader/store.js';

const environment = () => ({ now: 1_000, sysdate: 1_001, random: 0.5, uuid: 'u', host: 'n1', term: 1 });

/** Returns rows that a scan visits in this order. */
const table = (rows: Record<string, Value>): RowSource => ({
  value: (key) => rows[key] ?? null,
  keys: () => Object.keys(rows),
});

describe('replaying a log entry', () => {
  const changesOf = (payload: Payload, rows: Record<string, Value> = {}) =>
    replay(payload, table(rows), environment);
  const statement = (type: string, value: Value = 2) => ({ type, key: 'x', value });

  test('executes a statement on the rows that exist', () => {
    expect(changesOf({ kind: 'statement', statement: statement('add') }, { x: 5 })).toEqual([
      { key: 'x', row: 7 },
    ]);
    expect(changesOf({ kind: 'statement', statement: statement('insert') }, { 'x/last': 4 })).toEqual([
      { key: 'x/last', row: 5 },
      { key: 'x/5', row: 2 },
    ]);
  });

  test.each([
    ['write-now', 1_000],
    ['write-sysdate', 1_001],
    ['write-random', 0.5],
    ['write-uuid', 'u'],
  ])('%s has the value of the executing node, unless the leader has fixed it', (type, row) => {
    expect(changesOf({ kind: 'statement', statement: statement(type) })).toEqual([{ key: 'x', row }]);
    const fixed = { now: 7, sysdate: 8, random: 0.25, uuid: 'v' };
    const elsewhere = { 'write-now': 7, 'write-sysdate': 8, 'write-random': 0.25, 'write-uuid': 'v' }[type];
    expect(changesOf({ kind: 'statement', statement: statement(type), fixed })).toEqual([
      { key: 'x', row: elsewhere },
    ]);
  });

  test('updates the first row that a scan finds, if a statement updates one row', () => {
    const payload = { kind: 'statement', statement: statement('update-one', { from: 0, to: 9 }) } as const;
    expect(changesOf(payload, { 'y/1': 0, 'x/2': 0, 'x/1': 0 })).toEqual([{ key: 'x/2', row: 9 }]);
    expect(changesOf(payload, { 'x/1': 0, 'x/2': 0 })).toEqual([{ key: 'x/1', row: 9 }]);
    expect(changesOf(payload, { 'x/1': 1 })).toEqual([]);
  });

  test('records the node on which a trigger runs, even if functions are fixed', () => {
    const payload = { kind: 'statement', statement: statement('audited-insert'), fixed: { now: 7 } } as const;
    expect(changesOf(payload)).toContainEqual({ key: 'x/audit/1', row: 'n1' });
  });

  test('applies shipped rows and pages verbatim', () => {
    const changes = [{ key: 'x', row: 3 }];
    expect(changesOf({ kind: 'rows', changes })).toEqual(changes);
    expect(changesOf({ kind: 'pages', storage: 1, pages: [changes, [{ key: 'y', row: 4 }]] })).toEqual([
      ...changes,
      { key: 'y', row: 4 },
    ]);
  });

  test('without primary keys, changes the first row that matches the before image, if any', () => {
    const payload = {
      kind: 'images',
      images: [
        { key: 'z', row: 1 },
        { old: 5, row: 6 },
      ],
    } as const;
    expect(changesOf(payload, { x: 5, y: 5 })).toEqual([
      { key: 'z', row: 1 },
      { key: 'x', row: 6 },
    ]);
    expect(changesOf(payload, { x: 4 })).toEqual([{ key: 'z', row: 1 }]);
  });
});

test('a page image contains all rows of the page', () => {
  const version = [1, 7] as const;
  const rows = { ...table({ x: 1, y: 2, z: 3 }), row: (key: string) => ({ value: key, version }) };
  expect(pageImages([{ key: 'x', row: 9 }], rows)).toEqual([
    [
      { key: 'x', row: 9 },
      { key: 'z', row: 'z', version },
    ],
  ]);
});

test.each([
  [{}, true],
  [{ logFormat: 'fixed-statements' }, false],
  [{ logFormat: 'seeded-statements' }, false],
  [{ rowIdentity: 'values' }, false],
  [{ sequences: 'local' }, false],
  [{ consumers: 1 }, true],
  [{ consumers: 1, capture: 'commit-order' }, true],
  [{ consumers: 1, capture: 'id-order' }, false],
  [{ consumers: 1, logFormat: 'pages' }, false],
  [{ logFormat: 'statements' }, false],
  [{ logFormat: 'pages' }, true],
  [{ logFormat: 'pages', upgraded: 3 }, true],
  [{ logFormat: 'pages', upgraded: 1 }, false],
  [{ upgraded: 1 }, true],
  [{ snapshots: 'fuzzy' }, true],
  [{ snapshots: 'late' }, false],
  [{ appliedIndex: 'separate' }, false],
])('whether replicas converge with %o: %s', (given, converge) => {
  const claimed = claims(optionsFor(3).parse(given), 3).map(({ guarantee }) => guarantee);
  expect(claimed.includes('convergence')).toBe(converge);
});
