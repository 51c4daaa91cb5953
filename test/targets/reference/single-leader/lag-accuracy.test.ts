import { expect, test } from 'vitest';
import { type Script, write } from '../../../../src/api/experiment.js';
import type { StartReplica } from '../../../../src/api/host.js';
import type { Plan } from '../../../../src/api/plan.js';
import { builtIn } from '../../../../src/cli/builtins.js';
import { compareVersions, type GroundTruthEvent } from '../../../../src/history/ground-truth.js';
import type { Operation } from '../../../../src/history/operation.js';
import { pair } from '../../../../src/history/pair.js';
import { simulate } from '../../../../src/run/controller/simulate.js';
import { drawPlan } from '../../../../src/run/draw-plan.js';
import { defaultSettings } from '../../../../src/run/settings.js';
import { defaultFaults } from '../../../../src/run/supported-faults.js';
import { planOf } from '../../../../src/search/experiment/script.js';
import { singleLeader } from '../../../../targets/reference/single-leader/target.js';

/** The lag that a node reported, and its true lag at that time, in milliseconds. */
interface Compared {
  readonly node: string;
  readonly reportedMs: number;
  readonly trueMs: number;
}

const EVERY_MS = 20;

/** Polls the lag of each node locally, so that the network has no influence. */
const startWithLagPolling: StartReplica = (host, options) => {
  const replica = singleLeader.start(
    {
      ...host,
      clock: host.clock,
      send: (to, body) => {
        if (to !== 'observer') host.send(to, body);
        else if (body['lagMs'] !== null) host.log(`lag ${JSON.stringify(body['lagMs'])}`);
      },
    },
    options,
  );
  const poll = (): void => {
    replica.receive('observer', { type: 'lag', msg_id: 1 });
    host.after(EVERY_MS, poll);
  };
  host.after(EVERY_MS, poll);
  return replica;
};

/** Compares every reported lag in a run with the ground truth and the acknowledged writes. */
async function compare(plan: Plan): Promise<Compared[]> {
  const reports: { readonly node: string; readonly atMs: number; readonly lagMs: number }[] = [];
  const { events, groundTruth } = await simulate(
    plan,
    { ...singleLeader, start: startWithLagPolling },
    {
      onLog: (node, atMs, text) => {
        const [, lag] = /^lag (.+)$/.exec(text) ?? [];
        if (lag !== undefined) reports.push({ node, atMs, lagMs: Number(lag) });
      },
    },
  );
  const { operations } = pair(events);
  const writes = operations.filter(({ f, type }) => f === 'write' && type === 'ok');
  return reports
    .filter(({ atMs }) => atMs <= plan.timeLimitMs)
    .map(({ node, atMs, lagMs }) => ({
      node,
      reportedMs: lagMs,
      trueMs: trueLagMs(node, atMs, writes, groundTruth),
    }));
}

/** Returns how long a node has lacked the oldest acknowledged write that is not visible on it, or 0 if there is none. */
function trueLagMs(
  node: string,
  atMs: number,
  writes: readonly Operation[],
  groundTruth: readonly GroundTruthEvent[],
): number {
  const local = groundTruth.filter((event) => event.node === node && event.at <= atMs * 1e6);
  const life = local.at(-1)?.life;
  const lacked = writes.filter(({ key, input, completedAt }) => {
    if (completedAt > atMs * 1e6) return false;
    const version = groundTruth.find((event) => event.key === key && event.value === input)?.version;
    return (
      version !== undefined &&
      !local.some(
        (event) => event.life === life && event.key === key && compareVersions(event.version, version) >= 0,
      )
    );
  });
  return lacked.length === 0 ? 0 : Math.max(...lacked.map(({ completedAt }) => atMs - completedAt / 1e6));
}

const options = { reads: 'fresh', maxLagMs: 150 };

const randomPlan = (seed: string, lag: string, faults: readonly string[]): Plan =>
  drawPlan(
    {
      ...defaultSettings,
      target: 'single-leader',
      workload: 'register',
      nodes: 3,
      faults: [...faults],
      faultIntervalMs: 500,
      timeLimitMs: 1_500,
      rate: 60,
      options: { ...options, lag },
      seed,
    },
    builtIn,
  );

const seeds = Array.from({ length: Number(process.env['SEEDS'] ?? 6) }, (_, index) => `truth-${index}`);

test('with lag=echoes, no node ever reports less than its true lag, under any faults', async () => {
  let behind = 0;
  for (const seed of seeds) {
    for (const { node, reportedMs, trueMs } of await compare(
      randomPlan(seed, 'echoes', defaultFaults('simulation', builtIn)),
    )) {
      if (trueMs > 0) behind++;
      expect(reportedMs, `${seed}, ${node}`).toBeGreaterThanOrEqual(trueMs - ROUNDING);
    }
  }
  expect(behind).toBeGreaterThan(50);
});

/** Tolerance for rounding, because nanoseconds become milliseconds with fractions. */
const ROUNDING = 0.001;

test('with lag=heartbeats, a node underestimates its lag by at most the clock skew', async () => {
  let behind = 0;
  for (const [number, seed] of seeds.entries()) {
    const offsets = [0, 40 * number, -25 * number];
    const plan = randomPlan(seed, 'heartbeats', ['partition', 'pause', 'kill']);
    const clocks = Object.fromEntries(
      plan.nodes.map((node, index) => [node, { offsetMs: offsets[index] ?? 0, driftPpm: 0 }]),
    );
    const skewMs = Math.max(...offsets) - Math.min(...offsets);
    for (const { node, reportedMs, trueMs } of await compare({ ...plan, clocks })) {
      if (trueMs > 0) behind++;
      expect(reportedMs, `${seed}, ${node}`).toBeGreaterThanOrEqual(trueMs - skewMs - ROUNDING);
    }
  }
  expect(behind).toBeGreaterThan(50);
});

/** Interval of heartbeats: there are five in an election timeout of 300 ms. */
const HEARTBEAT_MS = 60;
/** Time for a message and an fsync. A message takes 1 ms, and an fsync not much longer. */
const DELIVERY_MS = 20;

test.each([
  // The leader's last confirmed round can be two heartbeats old.
  ['heartbeats', 2],
  // The echoed timestamp can be one heartbeat older than that.
  ['echoes', 3],
] as const)(
  'with lag=%s and no faults, a node overestimates its lag only slightly',
  async (lag, heartbeats) => {
    const calm: Script = {
      clients: [Array.from({ length: 20 }, (_, index) => write(600 + 50 * index, 'n1', 'x', index + 1))],
      faults: [],
      untilMs: 2_000,
    };
    const plan = planOf(calm, {
      id: 'lag',
      target: 'single-leader',
      workload: 'register',
      nodes: 3,
      options: singleLeader.options(3).parse({ ...options, lag }),
    });
    const late = (await compare(plan)).slice(60);
    expect(late.length).toBeGreaterThan(100);
    for (const { reportedMs, trueMs } of late)
      expect(reportedMs - trueMs).toBeLessThan(heartbeats * HEARTBEAT_MS + DELIVERY_MS);
  },
);
