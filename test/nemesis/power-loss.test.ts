import { expect, test } from 'vitest';
import type { Plan, PlannedFault } from '../../src/api/plan.js';
import { defineTarget } from '../../src/api/target.js';
import { builtIn } from '../../src/cli/builtins.js';
import { RecordLog } from '../../src/cluster/replica/record-log.js';
import { describeFault } from '../../reports/model/faults.js';
import { catalogOf } from '../../src/run/catalog.js';
import { checkSimulated } from '../../src/run/check-run.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings } from '../../src/run/settings.js';

/** Returns a log that fsyncs every append, and acknowledges it before or after the fsync has completed. */
const appendLog = (name: 'early' | 'late') =>
  defineTarget({
    name,
    operations: ['read', 'append'],
    claims: ['set-full'],
    start(host) {
      const log = new RecordLog<[unknown, unknown]>(host, 'log');
      const rows = log.recover();
      return {
        receive(from, { type, msg_id, key, value }) {
          const reply = (result: unknown): void =>
            host.send(from, { type: `${type}_ok`, in_reply_to: msg_id, value: result });
          if (type !== 'append') return reply(rows.filter((row) => row[0] === key).map((row) => row[1]));
          const acknowledge = (): void => {
            rows.push([key, value]);
            reply(value);
          };
          log.append([key, value]);
          if (name === 'early') acknowledge();
          log.sync(name === 'late' ? acknowledge : () => {});
        },
      };
    },
  });

const catalog = catalogOf({ ...builtIn, targets: [appendLog('early'), appendLog('late')] });

/** Returns a plan with so few operations that a power failure at a random time rarely hits an fsync. */
const planOf = (target: string, seed: number, nodes = 1): Plan => ({
  ...drawPlan(
    {
      ...defaultSettings,
      target,
      nodes,
      workload: 'append-log',
      faults: ['power-loss'],
      rate: 30,
      seed: `${seed}`,
    },
    catalog,
  ),
  disk: { minSyncMs: 0.1, maxSyncMs: 0.1 },
});

async function countFailures(planFor: (seed: number) => Plan): Promise<number> {
  let failures = 0;
  for (let seed = 0; seed < 20; seed++) {
    const { verdict } = await checkSimulated(planFor(seed), { catalog, claimedOnly: true });
    if (verdict.valid === false) failures++;
  }
  return failures;
}

test('crash points expose an acknowledgment that precedes its fsync', async () => {
  const withoutCrashPoints = (plan: Plan): Plan => ({
    ...plan,
    faults: plan.faults.map(({ crashPoint: _, ...fault }) => fault as PlannedFault),
  });
  expect(await countFailures((seed) => planOf('early', seed))).toBeGreaterThanOrEqual(15);
  expect(await countFailures((seed) => withoutCrashPoints(planOf('early', seed)))).toBeLessThanOrEqual(2);
  expect(await countFailures((seed) => planOf('late', seed))).toBe(0);
});

test.each([
  ['fsync', 'power loss on n1, n2 during the 1st fsync of one of them', 1_000, 1_400],
  // Simulated disks have no rename.
  ['rename', 'power loss on n1, n2', 1_500, 1_500],
])('with a crash point in %s, all nodes lose power and restart on time', async (call, text, fromMs, toMs) => {
  const fault = { id: 'f', kind: 'power-loss', atMs: 1_000, durationMs: 1_000, nodes: ['n1', 'n2'] };
  const plan = { ...planOf('late', 1, 2), faults: [{ ...fault, crashPoint: { call, nth: 1 } }] };
  const { run, history } = await checkSimulated(plan, { catalog, claimedOnly: true });
  expect(history.faults.map(({ kind, value }) => describeFault(kind, value))).toEqual([text]);
  expect(history.faults).toMatchObject([{ from: 1_000e6, to: 2_000e6 }]);
  const cutAt = run.events.filter(({ f }) => f === 'inject').at(-1)?.time as number;
  expect(cutAt / 1e6).toBeGreaterThanOrEqual(fromMs);
  expect(cutAt / 1e6).toBeLessThanOrEqual(toMs);
  const whileDown = history.operations.filter(
    ({ invokedAt, endedAt }) => invokedAt > cutAt && endedAt < 2_000e6,
  );
  expect(new Set(whileDown.map(({ node, type }) => `${node} ${type}`))).toEqual(
    new Set(['n1 fail', 'n2 fail']),
  );
});
