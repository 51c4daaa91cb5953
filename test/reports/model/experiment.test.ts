import { describe, expect, test } from 'vitest';
import { describeFinalState, finalState } from '../../../reports/model/experiment.js';
import { plainText } from '../../../src/base/sentence.js';
import type { Value } from '../../../src/history/event.js';
import type { History, Operation } from '../../../src/history/operation.js';

const historyOf = (...looks: readonly Readonly<Record<string, Value>>[]): History => ({
  operations: looks.map((look, index): Operation => ({
    index,
    process: index,
    f: 'inspect',
    input: null,
    output: Object.fromEntries(Object.entries(look).map(([key, value]) => [key, { value }])),
    type: 'ok',
    invokedAt: index,
    completedAt: index,
    completedIndex: index,
    endedAt: index,
    node: `n${index + 1}`,
    final: true,
  })),
  faults: [],
  endedAt: 9,
  events: 9,
});

const described = (...looks: readonly Readonly<Record<string, Value>>[]): string | undefined => {
  const sentence = describeFinalState(finalState(historyOf(...looks)));
  return sentence && plainText(sentence);
};

describe('finalState and describeFinalState', () => {
  test('list keys with different values first, and show a missing key as null', () => {
    expect(described({ a: 1, x: 2 }, { a: 1, x: 3 }, { a: 1 })).toBe(
      'Final state: n1 has x=2, n2 has x=3, but n3 has x=null; all 3 replicas have a=1.',
    );
  });

  test('limit the length of the text', () => {
    const many = Object.fromEntries(
      Array.from({ length: 500 }, (_, index) => [`k${index}`, 'v'.repeat(10_000)]),
    );
    const { keys, more } = finalState(historyOf(many, {}));
    expect(keys.length + more).toBe(500);
    expect(JSON.stringify(keys).length).toBeLessThan(1_000);
    expect(described(many, {})?.length).toBeLessThan(1_000);
    expect(described(many, {})).toContain('496 more keys are not shown.');
  });

  test('return nothing where replicas are empty or were not inspected', () => {
    expect(described({}, {})).toBeUndefined();
    expect(described()).toBeUndefined();
  });
});
