import { describe, expect, it } from 'vitest';
import { durability } from '../../../src/check/replication/durability.js';
import { type Draft, inspect, makeHistory, r, w } from '../make-history.js';

const settings = { minEvidence: 1, maxAnomalies: 10 };
const check = (...drafts: readonly Draft[]) => durability.check(makeHistory(...drafts), settings);
const final = (draft: Draft): Draft => ({ ...draft, final: true });
const onNode = (node: string, draft: Draft): Draft => ({ ...draft, node });

describe('durability', () => {
  it('rejects a write that every replica has lost', () => {
    const result = check(
      onNode('n1', w(1, 'x', 1, 0, 5)),
      onNode('n2', w(1, 'x', 2, 10, 15)),
      inspect('n1', { x: 1 }, 20, 25),
      inspect('n2', {}, 30, 35),
      final(onNode('n1', r(3, 'x', 1, 40, 45))),
    );
    expect(result).toMatchObject({ holds: false, anomalyCount: 1 });
    expect(result.anomalies[0]).toMatchObject({
      kind: 'lost-write',
      key: 'x',
      operations: [0, 2, 4],
      facts: { lost: 2, remains: 1, finalReads: 3 },
    });
  });

  it('reports one anomaly if older writes of the key are lost together with the last one', () => {
    expect(check(w(1, 'x', 1, 0, 5), w(1, 'x', 2, 10, 15), final(r(3, 'x', null, 20, 25)))).toMatchObject({
      holds: false,
      anomalyCount: 1,
      anomalies: [{ facts: { lost: 2 } }],
    });
  });

  it('accepts a write that one replica still stores', () => {
    expect(check(w(1, 'x', 1, 0, 5), inspect('n1', {}, 10, 15), inspect('n2', { x: 1 }, 11, 16)).holds).toBe(
      true,
    );
  });

  it('accepts that only one of two concurrent writes remains', () => {
    expect(check(w(1, 'x', 1, 0, 10), w(2, 'x', 2, 0, 10), final(r(3, 'x', 1, 20, 25))).holds).toBe(true);
  });

  it('accepts that a write of unknown outcome overwrote a later one', () => {
    expect(check(w(1, 'x', 1, 0), w(2, 'x', 2, 10, 15), final(r(3, 'x', 1, 20, 25))).holds).toBe(true);
  });

  it('ignores writes of unknown outcome and failed writes', () => {
    const failed: Draft = { ...w(2, 'x', 2, 10, 15), type: 'fail' };
    expect(check(w(1, 'x', 1, 0), failed, final(r(3, 'x', null, 20, 25)))).toMatchObject({
      holds: 'unknown',
      evidence: { checked: 0 },
    });
  });

  it('is unknown without a final read or inspection', () => {
    expect(check(w(1, 'x', 1, 0, 5), r(1, 'x', 1, 10, 15))).toMatchObject({ holds: 'unknown' });
  });

  it('holds with few final reads if they cover every key and enough writes', () => {
    const writes = Array.from({ length: 10 }, (_, index) => w(1, 'x', index, 10 * index, 10 * index + 5));
    const holds = (...drafts: readonly Draft[]) =>
      durability.check(makeHistory(...drafts, final(r(2, 'x', 9, 200, 205))), {
        ...settings,
        minEvidence: 10,
      }).holds;
    expect(holds(...writes)).toBe(true);
    expect(holds(...writes.slice(1))).toBe('unknown');
    expect(holds(...writes, w(1, 'y', 1, 100, 105))).toBe('unknown');
  });

  it('is unknown if a replica that may store the write did not respond', () => {
    const result = check(onNode('n2', w(1, 'x', 1, 0, 5)), inspect('n1', {}, 10, 15));
    expect(result.holds).toBe('unknown');
    expect(result.why).toContain('n2');
  });

  it('ignores inspections that began before the write completed', () => {
    expect(check(final(r(2, 'x', null, 0, 5)), w(1, 'x', 1, 10, 15))).toMatchObject({ holds: 'unknown' });
  });
});
