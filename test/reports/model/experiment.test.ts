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

const told = (...looks: readonly Readonly<Record<string, Value>>[]): string | undefined => {
  const sentence = describeFinalState(finalState(historyOf(...looks)));
  return sentence && plainText(sentence);
};

describe('heldValues and heldSentence', () => {
  test('list keys with different values first, and show a missing key as null', () => {
    expect(told({ a: 1, x: 2 }, { a: 1, x: 3 }, { a: 1 })).toBe(
      'In the end n1 holds x=2, n2 holds x=3, but n3 holds x=null; all 3 replicas hold a=1.',
    );
  });

  test('limit the length of the text', () => {
    const many = Object.fromEntries(
      Array.from({ length: 500 }, (_, index) => [`k${index}`, 'v'.repeat(10_000)]),
    );
    const { keys, more } = finalState(historyOf(many, {}));
    expect(keys.length + more).toBe(500);
    expect(JSON.stringify(keys).length).toBeLessThan(1_000);
    expect(told(many, {})?.length).toBeLessThan(1_000);
    expect(told(many, {})).toContain('496 more keys are not shown.');
  });

  test('return nothing where replicas hold nothing or their state is unknown', () => {
    expect(told({}, {})).toBeUndefined();
    expect(told()).toBeUndefined();
  });
});
