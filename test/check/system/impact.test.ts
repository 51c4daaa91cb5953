import { expect, test } from 'vitest';
import { measureImpact } from '../../../src/check/system/impact.js';
import type { History } from '../../../src/history/operation.js';
import { leadersIn } from '../../../src/run/leaders.js';
import { type Draft, makeHistory, r, w } from '../make-history.js';

const MS = 1e6;

/** Returns 10 s of writes and successful reads on three nodes in turn, with kills from and to these times. */
function historyOf(fails: (ms: number, node: string) => boolean, ...kills: [number, number][]): History {
  const drafts = Array.from({ length: 1_000 }, (_, index): Draft[] => {
    const [ms, node] = [index * 10, `n${(index % 3) + 1}`];
    const type = fails(ms, node) ? 'fail' : 'ok';
    return [
      { ...w(0, 'x', index, ms * MS, ms * MS), node, type },
      { ...r(1, 'x', null, ms * MS, ms * MS), node },
    ];
  });
  const faults = kills.map(([from, to], index) => ({
    ...{ id: `kill-${index + 1}`, kind: 'kill', value: null },
    ...{ from: from * MS, to: to * MS },
  }));
  return { ...makeHistory(...drafts.flat()), faults };
}

test('an outage of writes is attributed to the faults that it overlaps', () => {
  const isDown = (ms: number): boolean => (ms >= 1_000 && ms < 3_000) || ms >= 9_000;
  const history = historyOf(isDown, [1_000, 2_000], [2_500, 2_600], [5_000, 6_000], [9_000, 10_000]);
  expect(measureImpact(history, [])).toEqual({
    outages: 2,
    unavailableMs: 2_990,
    faults: [
      { id: 'kill-1', kind: 'kill', duringOutage: false, unavailableMs: 2_000, recoveryMs: 1_000 },
      { id: 'kill-2', kind: 'kill', duringOutage: true, unavailableMs: 500, recoveryMs: 400 },
      { id: 'kill-3', kind: 'kill', duringOutage: false, unavailableMs: 0, recoveryMs: 0 },
      { id: 'kill-4', kind: 'kill', duringOutage: false, unavailableMs: 990 },
    ],
  });
});

test('clients that all wait for one node are not an outage, unlike clients that wait for most nodes', () => {
  const { faults } = historyOf(() => false, [0, 2_000]);
  const outages = (waitingOn: readonly string[]) => {
    const history = makeHistory(
      ...['n1', 'n2', 'n3'].map((node, index) => ({ ...w(index, 'x', index, 0, MS), node })),
      ...waitingOn.map((node, index): Draft => ({
        ...w(index, 'x', 9, 2 * MS, 1_000 * MS),
        node,
        type: 'info',
      })),
      { ...w(5, 'x', 5, 1_001 * MS, 1_002 * MS), node: 'n1' },
    );
    return measureImpact({ ...history, faults }, [])?.outages;
  };
  expect([outages(['n3', 'n3', 'n3']), outages(['n1', 'n2', 'n3']), outages([])]).toEqual([0, 1, 0]);
});

test('a leader change is a takeover by another node, in any shard', () => {
  const leads = (ms: number, name: string, term: number | null) => `${ms}.000 @metrics {"${name}":${term}}\n`;
  const leaders = leadersIn([
    {
      node: 'n1',
      text: leads(100, 'p0.leads', 1) + leads(1_100, 'p0.leads', null) + leads(5_500, 'p1.leads', 2),
    },
    {
      node: 'n2',
      text: leads(100, 'p1.leads', 1) + leads(1_500, 'p0.leads', 2) + leads(8_100, 'p0.leads', 3),
    },
  ]);
  const impact = measureImpact(
    historyOf(() => false, [1_000, 2_000], [5_000, 6_000], [8_000, 9_000]),
    leaders,
  );
  expect(impact?.leaderChanges).toBe(2);
  expect(impact?.faults.map(({ leaderChanges }) => leaderChanges)).toEqual([1, 1, 0]);
});

test('a history without faults has no impact', () => {
  expect(
    measureImpact(
      historyOf(() => true),
      [],
    ),
  ).toBeUndefined();
});
