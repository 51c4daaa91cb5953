import { describe, expect, it } from 'vitest';
import { latticeBreakdown } from '../../../src/check/pipeline/breakdown.js';
import { inspect, m, makeHistory, r, w } from '../make-history.js';

const settings = { minEvidence: 1, maxAnomalies: 1 };

describe('the lattice of each key', () => {
  it('groups keys with the same results, those with the most violations first', () => {
    const history = makeHistory(
      ...['a', 'b', 'broken'].flatMap((key, index) => [
        w(1, key, 1, 100 * index, 100 * index + 10),
        r(2, key, key === 'broken' ? null : 1, 100 * index + 20, 100 * index + 30),
      ]),
    );
    const parts = latticeBreakdown('key', history, settings);
    expect(parts.map(({ names }) => names)).toEqual([['broken'], ['a', 'b']]);
    expect(parts[0]?.lattice.weakestBroken).toEqual(['safe-register']);
    expect(parts[1]?.lattice.strongestHeld).toContain('linearizability');
    expect(parts[1]?.lattice.weakestBroken).toEqual([]);
  });

  it('splits multi-key reads and replica inspections by key', () => {
    const history = makeHistory(
      w(1, 'x', 1, 0, 10),
      w(1, 'y', 1, 20, 30),
      m(2, { x: 1, y: null }, 40, 50),
      inspect('n1', { x: 1 }, 60, 70),
    );
    const [broken, kept] = latticeBreakdown('key', history, settings);
    expect(broken?.names).toEqual(['y']);
    expect(broken?.lattice.weakestBroken).toEqual(['safe-register', 'durability']);
    expect(kept?.names).toEqual(['x']);
    expect(kept?.lattice.strongestHeld).toEqual(expect.arrayContaining(['linearizability', 'durability']));
  });
});

describe('the lattice of each session', () => {
  it("is determined by the session's own reads", () => {
    const history = makeHistory(
      w(1, 'x', 1, 0, 10),
      r(2, 'x', 1, 20, 30),
      r(3, 'x', null, 20, 30),
      r(2, 'x', 1, 40, 50),
    );
    const [stale, fresh] = latticeBreakdown('session', history, settings);
    expect(stale?.names).toEqual(['3']);
    expect(stale?.lattice.weakestBroken).toEqual(['safe-register']);
    expect(stale?.lattice.strongestHeld).toContain('sequential-consistency');
    expect(fresh?.names).toEqual(['2']);
    expect(fresh?.lattice.strongestHeld).toContain('linearizability');
  });
});
