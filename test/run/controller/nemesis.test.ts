import { expect, test } from 'vitest';
import type { Cluster } from '../../../src/api/cluster.js';
import { FaultNotAppliedError } from '../../../src/api/fault.js';
import type { HistoryEvent } from '../../../src/history/event.js';
import { pair } from '../../../src/history/pair.js';
import { builtInFaults } from '../../../src/nemesis/registry.js';
import { Nemesis } from '../../../src/run/controller/nemesis.js';
import { PlanClock } from '../../../src/run/controller/plan-clock.js';
import { Recorder } from '../../../src/run/controller/session.js';

const refused = new Error('n3 refuses');

test.each([
  ['was refused each time', new FaultNotAppliedError('', { cause: refused }), 0, 'inject'],
  ['had nothing to do', new FaultNotAppliedError(''), 0, undefined],
  ['cannot be undone', refused, 1, 'heal'],
])('a membership change that %s counts only if it took effect', async (_, error, count, attempt) => {
  const cluster = {
    now: () => 0,
    after: (_ms: number, action: () => void) => setImmediate(action),
    faults: {
      nodes: ['n1', 'n2', 'n3'],
      changeMembers: () => () => Promise.reject(error),
    },
  } as unknown as Cluster;
  const events: HistoryEvent[] = [];
  const recorder = new Recorder(
    () => 0,
    (event) => events.push(event),
  );
  const nemesis = new Nemesis(cluster, new PlanClock(cluster, false), recorder, builtInFaults);
  nemesis.start([{ id: 'f1', kind: 'members', atMs: 0, durationMs: 1, nodes: ['n1'] }], () => {});
  await new Promise<void>((resolve) => nemesis.whenAllHealed(resolve));
  const { faults, failedFaults } = pair(events);
  expect(faults).toHaveLength(count);
  expect(failedFaults).toEqual(attempt && [{ kind: 'members', attempt, why: 'n3 refuses' }]);
});
