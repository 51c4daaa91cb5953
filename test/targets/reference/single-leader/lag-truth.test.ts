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
  readonly saidMs: number;
  readonly trueMs: number;
}

const EVERY_MS = 20;

/** Asks each node repeatedly for its lag, at the node itself, so that the network has no influence. */
const asked: StartReplica = (host, options) => {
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
  const ask = (): void => {
    replica.receive('observer', { type: 'lag', msg_id: 1 });
    host.after(EVERY_MS, ask);
  };
  host.after(EVERY_MS, ask);
  return replica;
};

/** Compares every reported lag in a run with what the nodes have revealed, and what clients had been told. */
async function compare(plan: Plan): Promise<Compared[]> {
  const said: { readonly node: string; readonly atMs: number; readonly lagMs: number }[] = [];
  const { events, groundTruth: revealed } = await simulate(
    plan,
    { ...singleLeader, start: asked },
    {
      onLog: (node, atMs, text) => {
        const [, lag] = /^lag (.+)$/.exec(text) ?? [];
        if (lag !== undefined) said.push({ node, atMs, lagMs: Number(lag) });
      },
    },
  );
  const { operations } = pair(events);
  const writes = operations.filter(({ f, type }) => f === 'write' && type === 'ok');
  return said
    .filter(({ atMs }) => atMs <= plan.timeLimitMs)
    .map(({ node, atMs, lagMs }) => ({
      node,
      saidMs: lagMs,
      trueMs: trueLagMs(node, atMs, writes, revealed),
    }));
}

/** Returns how long a node has lacked the oldest acknowledged write that it does not show; 0 if it shows all. */
function trueLagMs(
  node: string,
  atMs: number,
  writes: readonly Operation[],
  revealed: readonly GroundTruthEvent[],
): number {
  const own = revealed.filter((one) => one.node === node && one.at <= atMs * 1e6);
  const life = own.at(-1)?.life;
  const lacked = writes.filter(({ key, input, completedAt }) => {
    if (completedAt > atMs * 1e6) return false;
    const version = revealed.find((one) => one.key === key && one.value === input)?.version;
    return (
      version !== undefined &&
      !own.some((one) => one.life === life && one.key === key && compareVersions(one.version, version) >= 0)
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

test('by echoes no node ever reports less than its true lag, under any faults', async () => {
  let behind = 0;
  for (const seed of seeds) {
    for (const { node, saidMs, trueMs } of await compare(
      randomPlan(seed, 'echoes', defaultFaults('simulation', builtIn)),
    )) {
      if (trueMs > 0) behind++;
      expect(saidMs, `${seed}, ${node}`).toBeGreaterThanOrEqual(trueMs - ROUNDING);
    }
  }
  expect(behind).toBeGreaterThan(50);
});

/** Tolerance for rounding, because nanoseconds become milliseconds with fractions. */
const ROUNDING = 0.001;

test('by heartbeats a node reports less than its true lag by at most the difference of the wall clocks', async () => {
  let behind = 0;
  for (const [number, seed] of seeds.entries()) {
    const offsets = [0, 40 * number, -25 * number];
    const plan = randomPlan(seed, 'heartbeats', ['partition', 'pause', 'kill']);
    const clocks = Object.fromEntries(
      plan.nodes.map((node, index) => [node, { offsetMs: offsets[index] ?? 0, driftPpm: 0 }]),
    );
    const apartMs = Math.max(...offsets) - Math.min(...offsets);
    for (const { node, saidMs, trueMs } of await compare({ ...plan, clocks })) {
      if (trueMs > 0) behind++;
      expect(saidMs, `${seed}, ${node}`).toBeGreaterThanOrEqual(trueMs - apartMs - ROUNDING);
    }
  }
  expect(behind).toBeGreaterThan(50);
});

/** Interval of heartbeats: there are five in an election timeout of 300 ms. */
const HEARTBEAT_MS = 60;
/** Time for a message and a sync. A message takes 1 ms, a sync not much longer. */
const WAY_MS = 20;

test.each([
  // A leader's knowledge is as old as its last round but one.
  ['heartbeats', 2],
  // And it may have heard from the follower just before that one's next answer.
  ['echoes', 3],
] as const)('by %s a node reports little more than its true lag without faults', async (lag, heartbeats) => {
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
  for (const { saidMs, trueMs } of late)
    expect(saidMs - trueMs).toBeLessThan(heartbeats * HEARTBEAT_MS + WAY_MS);
});
