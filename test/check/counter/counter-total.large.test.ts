import { describe, expect, it } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import { plainText } from '../../../src/base/sentence.js';
import { counterTotal } from '../../../src/check/counter/counter.js';
import { type Draft, makeHistory } from '../make-history.js';

function increment(process: number, invoked: number, ended?: number): Draft {
  return { process, f: 'increment', key: 'x', value: null, invoked, ...(ended !== undefined && { ended }) };
}

function finalRead(node: string, value: number | null, invoked: number, type: 'ok' | 'info' = 'ok'): Draft {
  return {
    process: invoked + Number(node.slice(1)),
    f: 'read',
    key: 'x',
    value,
    invoked,
    ended: invoked + 5,
    node,
    final: true,
    type,
  };
}

const check = (...drafts: readonly Draft[]) =>
  counterTotal.check(makeHistory(...drafts), { minEvidence: 1, maxAnomalies: 5 });

function explanations(...drafts: readonly Draft[]): string[] {
  const history = makeHistory(...drafts);
  return check(...drafts).anomalies.map((anomaly) => {
    const { headline, sentence } = explainAnomaly(anomaly, history);
    return `${headline}. ${plainText(sentence)}`;
  });
}

describe('counter-total', () => {
  const two = [increment(1, 0, 5), increment(2, 10, 15)];

  it('accepts everything that was acknowledged, with any uncertain adds, using the highest final read', () => {
    expect(check(...two, finalRead('n1', 2, 100)).holds).toBe(true);
    expect(check(...two, finalRead('n1', 0, 100), finalRead('n2', 2, 100)).holds).toBe(true);
    expect(check(...two, increment(3, 20), finalRead('n1', 2, 100)).holds).toBe(true);
    expect(check(...two, increment(3, 20), finalRead('n1', 3, 100)).holds).toBe(true);
  });

  it('rejects less than was acknowledged, and explains it', () => {
    const drafts = [...two, finalRead('n1', 1, 100), finalRead('n2', null, 100)];
    expect(check(...drafts)).toMatchObject({ holds: false, anomalies: [{ kind: 'lost-increment' }] });
    expect(explanations(...drafts)).toMatchInlineSnapshot(`
      [
        "Lost increments of x. At 100 ns, the final reader at n1 read x and got x=1. No final read returned more. The acknowledged updates add up to at least 2 (the last were client 1's increment x and client 2's increment x). The value is too low by 1, so updates were lost.",
      ]
    `);
  });

  it('rejects more than was added, and explains it', () => {
    const drafts = [...two, increment(3, 20), finalRead('n1', 4, 100)];
    expect(check(...drafts)).toMatchObject({ holds: false, anomalies: [{ kind: 'surplus-increment' }] });
    expect(explanations(...drafts)).toMatchInlineSnapshot(`
      [
        "Extra increments of x. At 100 ns, the final reader at n1 read x and got x=4. No final read returned more. All attempted updates add up to at most 3. The value is too high by 1.",
      ]
    `);
  });

  it('is unknown if a replica never responds', () => {
    const lacking = [...two, finalRead('n1', 1, 100), finalRead('n2', null, 100, 'info')];
    expect(check(...lacking).holds).toBe('unknown');
    expect(check(...lacking, finalRead('n2', 2, 200)).holds).toBe(true);
    expect(check(...two, finalRead('n1', 3, 100), finalRead('n2', null, 100, 'info')).holds).toBe(false);
  });

  it('has no evidence without a final read', () => {
    expect(check(...two)).toMatchObject({ holds: 'unknown', evidence: { checked: 0 } });
  });
});
