import { describe, expect, test } from 'vitest';
import { checkClaims } from '../../src/check/pipeline/pipeline.js';
import type { History } from '../../src/history/operation.js';
import { type CheckerDefinition, defineChecker } from '../../src/index.js';
import { makeHistory, r, w } from '../check/make-history.js';

const settings = { minEvidence: 1, maxAnomalies: 5 };
const history = makeHistory(w(1, 'x', 1, 0, 5), w(2, 'x', 2, 10, 15), r(1, 'x', 2, 20, 25));
const [first, second] = history.operations as [History['operations'][0], History['operations'][0]];

/** Returns a checker whose search gives any answer, as a search in JavaScript may. */
const answering = (find: (history: History) => unknown) =>
  defineChecker({ guarantee: 'own-rule', find: find as CheckerDefinition['find'] });

describe("a project's own checker", () => {
  test('names operations by themselves or by their indexes, and all else is filled in', () => {
    const found = answering(() => ({
      checked: 3,
      anomalies: [{ operations: [first, second.index], text: 'Two writes.' }],
    }));
    expect(found.check(history, settings)).toMatchObject({
      holds: false,
      anomalyCount: 1,
      anomalies: [
        {
          kind: 'own-rule-violation',
          guarantee: 'own-rule',
          operations: [first.index, second.index],
          text: 'Two writes.',
          relations: [],
          facts: {},
        },
      ],
    });
  });

  test('keeps its guarantee only with evidence', () => {
    const holds = (checked: number) =>
      answering(() => ({ checked, anomalies: [] })).check(history, settings).holds;
    expect([holds(0), holds(1)]).toEqual(['unknown', true]);
  });

  test('judges together with those of splitbrain', () => {
    const own = answering(() => ({ checked: 1, anomalies: [{ operations: [first] }] }));
    const { valid, reasons } = checkClaims(history, {
      ...settings,
      checkers: [own],
      guarantees: ['own-rule'],
      claims: [{ guarantee: 'own-rule', because: 'the test says so' }],
    });
    expect(valid).toBe(false);
    expect(reasons).toEqual(['own-rule was promised, but is violated (1 anomaly).']);
  });

  const anomaly = (one: unknown) => () => ({ checked: 1, anomalies: [one] });
  test.each<[string, (history: History) => unknown]>([
    ['expected an object, got undefined', () => undefined],
    ['expected an object, got null', () => null],
    ['it is a promise', () => Promise.resolve({ checked: 1, anomalies: [] })],
    ['`anomalies` must be a list, but is undefined', () => []],
    ['`anomalies` must be a list, but is {}', () => ({ checked: 1, anomalies: {} })],
    ['`chances` must be a whole number from 0, but is undefined', () => ({ anomalies: [] })],
    ['`chances` must be a whole number from 0, but is -1', () => ({ checked: -1, anomalies: [] })],
    ['`chances` must be a whole number from 0, but is null', () => ({ checked: NaN, anomalies: [] })],
    ['`anomalies[0]` must be an object, but is "x"', anomaly('x')],
    ['must name the operations that show it, but its `operations` are undefined', anomaly({ text: 'x' })],
    ['must name the operations that show it, but its `operations` are []', anomaly({ operations: [] })],
    ['an operation that the history does not have: 99', anomaly({ operations: [99] })],
    ['an operation that the history does not have: undefined', anomaly({ operations: [undefined] })],
    ['an operation that the history does not have: null', anomaly({ operations: [first, null] })],
    ['a `text` that is none: 7', anomaly({ operations: [first], text: 7 })],
    ['a `key` that is no text: 7', anomaly({ operations: [first], key: 7 })],
    ['a `kind` that is no name', anomaly({ operations: [first], kind: '../up' })],
    [
      'TypeError: no luck',
      () => {
        throw new TypeError('no luck');
      },
    ],
    [
      'no luck',
      () => {
        // oxlint-disable-next-line typescript/only-throw-error -- what a checker of a stranger may do
        throw 'no luck';
      },
    ],
    ['threw an error: TypeError', ({ operations }) => (operations as unknown[]).reverse()],
  ])('is told what is wrong: %s', (why, find) => {
    const check = () => answering(find).check(history, settings);
    expect(check).toThrow(expect.objectContaining({ name: 'CheckerError' }));
    expect(check).toThrow(why);
    expect(check).toThrow(/^The checker of own-rule .*A right answer.*chances: 12, anomalies: \[/s);
  });

  test.each([
    {},
    { guarantee: 'Own rule', find: () => {} },
    { guarantee: 'own-rule' },
    { guarantee: '../up', find: () => {} },
  ])('needs a name and a search: %j', (definition) => {
    expect(() => defineChecker(definition as unknown as CheckerDefinition)).toThrow(
      /A checker needs the name of its guarantee.*defineChecker\(\{/,
    );
  });
});
