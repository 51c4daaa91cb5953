import { expect, test } from 'vitest';
import { defineChecker } from '../../../src/api/checker.js';
import { check } from '../../../src/check/pipeline/pipeline.js';
import { pair } from '../../../src/history/pair.js';

const history = pair([
  { process: 0, type: 'invoke', f: 'write', value: 1, time: 0 },
  { process: 0, type: 'ok', f: 'write', value: 1, time: 9 },
  { process: 1, type: 'invoke', f: 'read', value: null, time: 10 },
  { process: 1, type: 'ok', f: 'read', value: 1, time: 11 },
]);
const quick = defineChecker({
  guarantee: 'quick',
  title: 'Quick',
  meaning: 'Every answer comes within 5 ns.',
  what: 'answers',
  find: ({ operations }) => ({
    checked: operations.length,
    anomalies: operations
      .filter(({ invokedAt, completedAt }) => completedAt - invokedAt > 5)
      .map((operation) => ({ operations: [operation], text: 'It took long.' })),
  }),
});

test('judge judges by given checkers beside the guarantees of splitbrain, all or those requested', () => {
  const { valid, results } = check(history, { checkers: [quick] });
  const holds = Object.fromEntries(results.map((result) => [result.guarantee, result.holds]));
  expect(valid).toBe(false);
  expect(holds).toMatchObject({ linearizability: true, quick: false });

  const few = check(history, { checkers: [quick], guarantees: ['linearizability'] });
  expect(few.results.map(({ guarantee }) => guarantee)).toEqual(['linearizability', 'quick']);
  expect(check(history).valid).toBe(true);
});
