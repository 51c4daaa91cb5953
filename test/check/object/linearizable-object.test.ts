import { describe, expect, it } from 'vitest';
import { linearizableObject } from '../../../src/check/object/linearizable-object.js';
import type { Value } from '../../../src/history/event.js';
import { type Draft, makeHistory } from '../make-history.js';

const settings = { minEvidence: 1, maxAnomalies: 5 };

function did(f: string, process: number, key: string, value: Value, invoked: number, ended: number): Draft {
  return { process, f, key, value, input: f === 'read' ? null : value, invoked, ended };
}

describe('linearizability of counters', () => {
  const counter = linearizableObject('counter');
  const check = (...drafts: readonly Draft[]) => counter.check(makeHistory(...drafts), settings);
  const added = (process: number, invoked: number, ended: number): Draft =>
    did('increment', process, 'x', null, invoked, ended);

  it('accepts linearizable reads of each key, and 0 before the first update', () => {
    const result = check(
      did('read', 9, 'x', null, 0, 1),
      added(1, 0, 30),
      did('read', 2, 'x', 1, 10, 20),
      did('read', 3, 'y', 0, 40, 50),
      did('read', 4, 'x', 1, 40, 50),
    );
    expect(result).toMatchObject({ holds: true, evidence: { checked: 1 } });
  });

  it('rejects a decreasing sum, which counter-bounds allows during an increment', () => {
    const result = check(
      added(1, 0, 90),
      did('read', 2, 'x', 1, 10, 20),
      did('read', 3, 'x', 0, 30, 40),
      did('read', 4, 'y', 0, 30, 40),
    );
    expect(result).toMatchObject({
      holds: false,
      anomalies: [{ kind: 'non-linearizable', key: 'x', facts: { model: 'keyed counter' } }],
    });
    expect(result.anomalies[0]?.operations).toHaveLength(2);
  });

  it('does not check unsupported operations', () => {
    const result = check(added(1, 0, 5), did('append', 1, 'x', 7, 10, 20));
    expect(result).toMatchObject({ holds: 'unknown', anomalies: [] });
    expect(result.why).toContain('append');
  });
});

it('decides a thousand increments, some of unknown outcome', () => {
  const drafts: Draft[] = [];
  // Each takes effect at 20, except for every second one of unknown outcome.
  const effects: number[] = [];
  for (let i = 0; i < 1_000; i++) {
    const invoked = 100 + i * 10;
    const isUnknown = i % 10 === 0;
    if (i % 20 !== 0) effects.push(invoked + 20);
    drafts.push({
      process: i,
      f: 'increment',
      key: 'x',
      value: null,
      invoked,
      ended: invoked + 45,
      type: isUnknown ? 'info' : 'ok',
    });
    if (i % 7 !== 0) continue;
    const sum = effects.filter((moment) => moment <= invoked).length;
    drafts.push(did('read', 10_000 + i, 'x', sum, invoked - 15, invoked + 15));
  }
  expect(linearizableObject('counter').check(makeHistory(...drafts), settings).holds).toBe(true);
});
