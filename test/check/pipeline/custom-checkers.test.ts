import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { say } from '../../../src/base/sentence.js';
import { runCustomChecker } from '../../../src/check/pipeline/custom-checkers.js';
import { check, checkClaims } from '../../../src/check/pipeline/pipeline.js';
import type { History } from '../../../src/history/operation.js';
import { pair } from '../../../src/history/pair.js';
import { type CheckerDefinition, defineChecker } from '../../../src/index.js';
import { makeHistory, r, w } from '../make-history.js';

const settings = { minEvidence: 1, maxAnomalies: 5 };
const history = makeHistory(w(1, 'x', 1, 0, 5), w(2, 'x', 2, 10, 15), r(1, 'x', 2, 20, 25));
const [first, second] = history.operations as [History['operations'][0], History['operations'][0]];

/** Returns a checker whose `find` may return anything, as in plain JavaScript. */
const returning = (find: (history: History) => unknown) =>
  defineChecker({ guarantee: 'custom-rule', find: find as CheckerDefinition['find'] });

describe('a custom checker', () => {
  test('may cite operations directly or by index, and gets defaults for the rest', () => {
    const found = returning(() => ({
      checked: 3,
      anomalies: [{ operations: [first, second.index], text: 'Two writes.' }],
    }));
    expect(found.check(history, settings)).toMatchObject({
      holds: false,
      anomalyCount: 1,
      anomalies: [
        {
          kind: 'custom-rule-violation',
          guarantee: 'custom-rule',
          operations: [first.index, second.index],
          text: 'Two writes.',
          relations: [],
          facts: {},
        },
      ],
    });
  });

  test('holds only with evidence', () => {
    const holds = (checked: number) =>
      returning(() => ({ checked, anomalies: [] })).check(history, settings).holds;
    expect([holds(0), holds(1)]).toEqual(['unknown', true]);
  });

  test('contributes to the verdict', () => {
    const custom = returning(() => ({ checked: 1, anomalies: [{ operations: [first] }] }));
    const { valid, reasons } = checkClaims(history, {
      ...settings,
      checkers: [custom],
      guarantees: ['custom-rule'],
      claims: [{ guarantee: 'custom-rule', because: 'the test says so' }],
    });
    expect(valid).toBe(false);
    expect(reasons).toEqual(['custom-rule was claimed but is violated (1 anomaly).']);
  });

  const anomaly = (found: unknown) => () => ({ checked: 1, anomalies: [found] });
  test.each<[string, (history: History) => unknown]>([
    ['expected an object, got undefined', () => undefined],
    ['expected an object, got null', () => null],
    ['it returned a promise', () => Promise.resolve({ checked: 1, anomalies: [] })],
    ['`anomalies` must be an array, but is undefined', () => []],
    ['`anomalies` must be an array, but is {}', () => ({ checked: 1, anomalies: {} })],
    ['`checked` must be a non-negative integer, but is undefined', () => ({ anomalies: [] })],
    ['`checked` must be a non-negative integer, but is -1', () => ({ checked: -1, anomalies: [] })],
    ['`checked` must be a non-negative integer, but is null', () => ({ checked: NaN, anomalies: [] })],
    ['`anomalies[0]` must be an object, but is "x"', anomaly('x')],
    ['must list the operations that prove it, but `operations` is undefined', anomaly({ text: 'x' })],
    ['must list the operations that prove it, but `operations` is []', anomaly({ operations: [] })],
    ['an operation that is not in the history: 99', anomaly({ operations: [99] })],
    ['an operation that is not in the history: undefined', anomaly({ operations: [undefined] })],
    ['an operation that is not in the history: null', anomaly({ operations: [first, null] })],
    ['a `text` that is not a string: 7', anomaly({ operations: [first], text: 7 })],
    ['a `key` that is not a string: 7', anomaly({ operations: [first], key: 7 })],
    ['a `kind` that is not a lowercase name', anomaly({ operations: [first], kind: '../up' })],
    [
      'TypeError: no luck',
      () => {
        throw new TypeError('no luck');
      },
    ],
    [
      'no luck',
      () => {
        // oxlint-disable-next-line typescript/only-throw-error -- user code may throw anything
        throw 'no luck';
      },
    ],
    ['threw an error: TypeError', ({ operations }) => (operations as unknown[]).reverse()],
  ])('gets a helpful error: %s', (why, find) => {
    const check = () => runCustomChecker(returning(find), history, settings);
    expect(check).toThrow(expect.objectContaining({ name: 'CheckerError' }));
    expect(check).toThrow(why);
    expect(check).toThrow(
      /^The checker of custom-rule .*must return an object like.*checked: 12, anomalies: \[/s,
    );
  });

  test.each([
    {},
    { guarantee: 'Own rule', find: () => {} },
    { guarantee: 'custom-rule' },
    { guarantee: '../up', find: () => {} },
  ])('needs a name and a find function: %j', (definition) => {
    expect(() => defineChecker(definition as unknown as CheckerDefinition)).toThrow(
      /A checker needs a guarantee name.*defineChecker\(\{/,
    );
  });
});

const slowHistory = pair([
  { process: 0, type: 'invoke', f: 'write', value: 1, time: 0 },
  { process: 0, type: 'ok', f: 'write', value: 1, time: 9 },
  { process: 1, type: 'invoke', f: 'read', value: null, time: 10 },
  { process: 1, type: 'ok', f: 'read', value: 1, time: 11 },
]);
const quick = defineChecker({
  guarantee: 'quick',
  title: 'Quick',
  meaning: 'Every response arrives within 5 ns.',
  what: 'responses',
  find: ({ operations }) => ({
    checked: operations.length,
    anomalies: operations
      .filter(({ invokedAt, completedAt }) => completedAt - invokedAt > 5)
      .map((operation) => ({ operations: [operation], text: 'It was slow.' })),
  }),
});

test('check runs the given custom checkers in addition to the built-in ones', () => {
  const { valid, results } = check(slowHistory, { checkers: [quick] });
  const holds = Object.fromEntries(results.map((result) => [result.guarantee, result.holds]));
  expect(valid).toBe(false);
  expect(holds).toMatchObject({ linearizability: true, quick: false });

  const few = check(slowHistory, { checkers: [quick], guarantees: ['linearizability'] });
  expect(few.results.map(({ guarantee }) => guarantee)).toEqual(['linearizability', 'quick']);
  expect(check(slowHistory).valid).toBe(true);
});

test('a custom checker can have a title, implications, parameters and anomaly descriptions', () => {
  const few = defineChecker({
    guarantee: 'few-writes',
    title: 'Write budget',
    implies: ['regular-register'],
    parameters: { copies: { schema: z.int(), option: '--copies <count>', help: 'the budget' } },
    find: ({ operations }, { copies = 0 }) => ({
      checked: 1,
      anomalies: operations.length > copies ? [{ kind: 'over-budget', operations }] : [],
    }),
    anomalies: {
      'over-budget': {
        headline: () => 'Over budget',
        explain: ({ operations }) => ({ sentence: say`Found ${operations.length}.` }),
      },
    },
  });
  const passed = check(history, { checkers: [few], guarantees: ['regular-register'], copies: 3 });
  expect(passed.lattice?.strongestHeld).toEqual(['few-writes']);
  const [failed] = check(history, { checkers: [few], guarantees: ['few-writes'], copies: 2 }).results;
  expect(failed).toMatchObject({
    title: 'Write budget',
    anomalies: [{ headline: 'Over budget', text: 'Found 3.' }],
  });
});
