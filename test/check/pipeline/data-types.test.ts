import { describe, expect, test } from 'vitest';
import type { HistoryOptions } from '../../../src/check/pipeline/ambiguities.js';
import { checkHistory } from '../../../src/check/pipeline/pipeline.js';
import { fromLines } from '../data-types/from-lines.js';

/**
 * Checks a history in the format of Jepsen's workloads. Each line has a process, an operation, its argument and its
 * result.
 */
function check(lines: readonly string[], options?: HistoryOptions) {
  const history = fromLines(
    ...lines.map((line) => {
      const [process, f, input, output] = line.split(' | ');
      return `${process} ${f} ${input}${output === undefined ? '' : ` → ${output}`}`;
    }),
  );
  const { valid, results } = checkHistory(history, options).verdict;
  return {
    valid,
    holds: Object.fromEntries(results.map(({ guarantee, holds }) => [guarantee, holds])),
    kinds: results.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)),
  };
}

describe('checking each data type', () => {
  const counter = ['0 | add | 2', '1 | add | 3', '2 | read | nil | 5'];
  const bank = [
    '0 | read | nil | {0 7, 1 3}',
    '1 | transfer | {:from 0, :to 1, :amount 5}',
    '0 | read | nil | {0 2, 1 8}',
  ];
  const lock = ['0 | acquire | nil | 33', '0 | release | nil', '1 | acquire | nil | 34'];

  const set = ['0 | add | 7', '1 | remove | 7', '0 | add | 8', '0 | read | nil | (8)'];
  const queue = [
    '0 | enqueue | 7',
    '1 | dequeue | nil | 7',
    '1 | dequeue | nil | nil',
    '0 | drain | nil | []',
  ];
  const log = ['0 | append | 7', '1 | read | nil | [7]', '1 | append | 8', '0 | read | nil | [7 8]'];
  const rows = ['0 | insert | 70 | 1', '0 | look-up | nil | {:id 1, :row 70}', '1 | insert | 71 | 2'];
  const ids = ['0 | generate | nil | 7', '1 | generate | nil | 8'];

  test.each([
    ['counter-bounds', counter],
    ['bank-totals', bank],
    ['mutual-exclusion', lock],
    ['fencing', lock],
    ['log-prefix', log],
    ['set-full', log],
    ['own-row', rows],
    ['unique-ids', rows],
    ['set-full', set],
    ['set-recency', set],
    ['no-resurrection', set],
    ['total-queue', queue],
    ['unique-ids', ids],
  ])('accepts a history that satisfies %s', (guarantee, lines) => {
    const { valid, holds, kinds } = check(lines);
    expect({ valid, kinds }).toEqual({ valid: true, kinds: [] });
    expect(holds).toMatchObject({ [guarantee]: true });
    if (lines !== bank && lines !== log) expect(holds).not.toHaveProperty('linearizability');
  });

  test.each([
    ['counter-bounds', 'counter-out-of-bounds', [...counter, '2 | read | nil | 4']],
    ['bank-totals', 'wrong-total', [...bank, '2 | read | nil | {0 7, 1 8}']],
    ['bank-totals', 'negative-balance', [...bank, '2 | read | nil | {0 -1, 1 11}']],
    ['mutual-exclusion', 'two-holders', [...lock, '2 | acquire | nil | 35']],
    ['fencing', 'token-not-growing', [...lock, '1 | release | nil', '2 | acquire | nil | 34']],
    ['no-resurrection', 'resurrected-element', [...set, '1 | read | nil | (7 8)']],
    ['set-full', 'unexpected-element', [...set, '1 | read | nil | (8 9)']],
    ['total-queue', 'duplicate-item', [...queue, '1 | dequeue | nil | 7']],
    ['total-queue', 'unexpected-item', [...queue, '1 | dequeue | nil | 9']],
    ['total-queue', 'lost-item', ['1 | enqueue | 6', ...queue]],
    ['log-prefix', 'diverged-log', [...log.slice(0, 3), '0 | read | nil | [8 7]']],
    ['own-row', 'foreign-row', [...rows, '1 | look-up | nil | {:id 2, :row 70}']],
    ['unique-ids', 'duplicate-id', [...ids, '1 | generate | nil | 7']],
    ['fencing', 'stale-token-accepted', [...lock, '1 | fenced-write | 34', '0 | fenced-write | 33']],
  ])('rejects a violation of %s: %s', (guarantee, kind, lines) => {
    const { valid, holds, kinds } = check(lines);
    expect(valid).toBe(false);
    // A balance that changes without a transfer is also not linearizable.
    expect([...new Set(kinds)].filter((name) => name !== 'non-linearizable')).toEqual([kind]);
    expect(holds).toMatchObject({ [guarantee]: false });
  });

  test('accepts overdrawn accounts if they are allowed', () => {
    const overdrawn = [
      ...bank,
      '1 | transfer | {:from 0, :to 1, :amount 3}',
      '2 | read | nil | {0 -1, 1 11}',
    ];
    expect(check(overdrawn).valid).toBe(false);
    expect(check(overdrawn, { negativeBalances: true }).valid).toBe(true);
  });
});
