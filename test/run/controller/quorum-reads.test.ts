import { expect, test } from 'vitest';
import { RECOVERY_MS } from '../../../src/api/fault.js';
import type { Plan } from '../../../src/api/plan.js';
import { builtIn } from '../../../src/cli/builtins.js';
import type { FaultWindow, Operation } from '../../../src/history/operation.js';
import { pair } from '../../../src/history/pair.js';
import { simulate } from '../../../src/run/controller/simulate.js';
import { drawPlan } from '../../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../../src/run/settings.js';

const MS = 1e6;

/** Returns the reads from the nodes of a quorum while the other nodes are down. */
async function readsUnderMinority(over: Partial<RunSettings>, change = (plan: Plan): Plan => plan) {
  const settings: RunSettings = {
    ...defaultSettings,
    timeLimitMs: 1_000,
    faults: ['minority'],
    seed: 'quorum',
    ...over,
  };
  const plan = change(drawPlan(settings, builtIn));
  const { events } = await simulate(plan, builtIn.target(plan.target));
  const { operations, faults } = pair(events);
  const window = faults.find(({ kind }) => kind === 'minority') as FaultWindow;
  const { nodes: broken } = window.value as { readonly nodes: readonly string[] };
  // The workload clients finish long before a quorum has had time to recover. Quorum reads use higher process
  // numbers.
  const clients = plan.clients.length * Math.max(...plan.clients.map(({ operations: { length } }) => length));
  const reads = operations.filter(({ process, invokedAt }) => process > clients && invokedAt < window.to);
  const sound = plan.nodes.filter((node) => !broken.includes(node));
  return { plan, window, reads, sound };
}

const locationsOf = (operations: readonly Operation[]): string[] =>
  [...new Set(operations.map(({ node, key }) => `${node} ${key}`))].sort();

test.each(['leaderless', 'single-leader'])(
  '%s: each node of the quorum serves each key, immediately and after recovery, and then the fault heals',
  async (target) => {
    const { plan, window, reads, sound } = await readsUnderMinority({ target });
    const everywhere = sound.flatMap((node) => plan.keys.map((key) => `${node} ${key}`)).sort();
    const isServedFrom = (from: number, to: number): string[] =>
      locationsOf(
        reads.filter(({ type, invokedAt }) => type === 'ok' && invokedAt >= from && invokedAt < to),
      );
    const recoveredAt = window.from + RECOVERY_MS * MS;
    expect(isServedFrom(window.from, recoveredAt)).toEqual(everywhere);
    expect(isServedFrom(recoveredAt, window.to)).toEqual(everywhere);
    expect((window.to - window.from) / MS).toBeLessThan(RECOVERY_MS + 500);
  },
);

test('nodes that cannot respond are retried until the fault ends, and no longer', async () => {
  const allButTwo = (plan: Plan): Plan => ({
    ...plan,
    faults: plan.faults.map((fault) => ({ ...fault, nodes: plan.nodes.slice(0, 3) })),
  });
  const { plan, window, reads } = await readsUnderMinority({ target: 'single-leader' }, allButTwo);
  expect(reads.length).toBeGreaterThan(2);
  expect(reads.filter(({ type }) => type === 'ok')).toEqual([]);
  const [fault] = plan.faults;
  expect((window.to - window.from) / MS).toBeCloseTo(fault?.durationMs as number, 3);
});
