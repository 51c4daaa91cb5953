import { describe, expect, test } from 'vitest';
import { CLIENTS, type FaultPort } from '../../../src/api/cluster.js';
import { defineFault, type Fault } from '../../../src/api/fault.js';
import type { PlannedFault } from '../../../src/api/plan.js';
import { builtIn } from '../../../src/cli/builtins.js';
import { Simulation } from '../../../src/cluster/simulation/simulation.js';
import type { HistoryEvent } from '../../../src/history/event.js';
import type { FaultEffect } from '../../../src/history/fault-effect.js';
import { pair } from '../../../src/history/pair.js';
import { faults as builtInFaults, knownFaults } from '../../../src/nemesis/registry.js';
import { runPlan } from '../../../src/run/controller/run-plan.js';
import { drawPlan } from '../../../src/run/draw-plan.js';
import { defaultSettings } from '../../../src/run/settings.js';

type Scripted = Pick<PlannedFault, 'kind'> & Partial<PlannedFault>;

interface Setup {
  /** Primitives that replace the simulator's. */
  readonly broken?: Partial<FaultPort>;
  readonly custom?: Fault;
  /** Whether to leave out the measurements. */
  readonly isUnmonitored?: boolean;
}

/** Simulates a leader and two followers under some faults, by default from 600 to 1,100 ms. */
async function run(scripted: readonly Scripted[], { broken, custom, isUnmonitored }: Setup = {}) {
  const settings = { ...defaultSettings, target: 'single-leader', nodes: 3, faults: [], seed: '1' };
  const plan = {
    ...drawPlan({ ...settings, timeLimitMs: 1_500 }, builtIn),
    faults: scripted.map((fault, index) => ({ id: `f${index}`, atMs: 600, durationMs: 500, ...fault })),
  };
  const target = builtIn.target(plan.target);
  const cluster = new Simulation(plan, target.start);
  Object.assign(cluster.faults, broken);
  if (isUnmonitored) Object.assign(cluster, { monitor: undefined });
  await cluster.start();
  const events: HistoryEvent[] = [];
  const faults = knownFaults(custom ? [...builtInFaults, custom] : builtInFaults);
  await runPlan({ plan, cluster, target, faults, onEvent: (event) => events.push(event) });
  return { hash: cluster.hash, events, effects: pair(events).faults.map(({ effect }) => effect) };
}

const effectOf = async (fault: Scripted, setup?: Setup): Promise<FaultEffect | undefined> =>
  (await run([fault], setup)).effects[0];

const nodes = ['n1', 'n2', 'n3'];
const links = nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => [from, to]));
const partition = { kind: 'partition', shape: 'partial', links };
const kill = { kind: 'kill', nodes: ['n2'], unsynced: 'kept' };
const pause = { kind: 'pause', nodes: ['n2'] };
const jump = { kind: 'clock', nodes: ['n2'], shape: 'jump', offsetMs: 200 };
const some = expect.any(Number) as number;
const nothing = (): void => {};

describe.each<[Scripted, FaultEffect['measured'], keyof FaultPort, string]>([
  [partition, { dropped: some, unit: 'messages' }, 'partition', 'traffic-unaffected'],
  [
    { ...partition, links: [[CLIENTS, 'n1']] },
    { dropped: some, unit: 'messages' },
    'partition',
    'traffic-unaffected',
  ],
  [{ kind: 'loss', links, share: 0.5 }, { dropped: some, unit: 'messages' }, 'impair', 'traffic-unaffected'],
  [
    { kind: 'corrupt', links, share: 0.5 },
    { corrupted: some, unit: 'messages' },
    'impair',
    'traffic-unaffected',
  ],
  [
    { kind: 'clog', links, release: 'spread' },
    { delayed: some, unit: 'messages' },
    'impair',
    'traffic-unaffected',
  ],
  [
    { kind: 'slow-link', links, factor: 5 },
    { delayed: some, unit: 'messages' },
    'impair',
    'traffic-unaffected',
  ],
  [{ kind: 'reset', links, periodMs: 20 }, { resets: some }, 'resetConnections', 'traffic-unaffected'],
  [kill, { killed: 1 }, 'kill', 'still-running'],
  [pause, { paused: 1 }, 'pause', 'still-running'],
  [jump, { skewMs: 200 }, 'setClock', 'clock-unchanged'],
  [
    { kind: 'clock', nodes, shape: 'drift', driftPpm: -10_000 },
    { skewMs: -5 },
    'setClock',
    'clock-unchanged',
  ],
  [{ ...jump, shape: 'strobe', periodMs: 300 }, { skewMs: 200 }, 'setClock', 'clock-unchanged'],
  [{ kind: 'disk-full', nodes }, { failedCalls: some }, 'failDisk', 'disk-unused'],
  [{ kind: 'slow-disk', nodes, syncMs: 10 }, { delayedSyncs: some }, 'slowDisk', 'disk-unused'],
])('$kind', (fault, measured, primitive, reason) => {
  test('is measured', async () => {
    expect(await effectOf(fault)).toEqual({ measured });
  });

  test(`has no effect if ${primitive} does nothing`, async () => {
    expect((await effectOf(fault, { broken: { [primitive]: nothing } }))?.none?.kind).toBe(reason);
  });
});

test.each<[Scripted, Setup, string]>([
  [kill, { broken: { restart: nothing } }, 'down'],
  [pause, { broken: { resume: nothing } }, 'paused'],
  [partition, { broken: { heal: nothing } }, 'dropping'],
  [
    { kind: 'skew' },
    {
      custom: defineFault({
        kind: 'skew',
        inject(port) {
          void port.setClock('n1', { offsetMs: 500, driftPpm: 0 });
          return nothing;
        },
      }),
    },
    'skewed',
  ],
])('a $kind that does not heal is reported', async (fault, setup, kind) => {
  const effect = await effectOf(fault, setup);
  expect(effect?.unhealed?.kind).toBe(kind);
  expect(effect?.none).toBeUndefined();
});

test('overlapping faults are neither credited nor blamed for each other', async () => {
  const { effects } = await run([
    { ...pause, atMs: 100, durationMs: 200 },
    { ...kill, atMs: 200 },
    { ...kill, atMs: 250, durationMs: 900 },
    { ...pause, atMs: 400, durationMs: 100 },
    { ...jump, atMs: 100 },
    { ...jump, atMs: 200, offsetMs: 900 },
    { ...partition, atMs: 100 },
    { ...partition, atMs: 200 },
  ]);
  const byStart = [
    undefined,
    undefined,
    undefined,
    undefined,
    undefined,
    undefined,
    'already-stopped',
    'already-stopped',
  ];
  expect(effects.map((effect) => effect?.none?.kind)).toEqual(byStart);
  expect(effects.filter((effect) => effect?.unhealed)).toEqual([]);
});

test('a partition of a link that carries nothing has no effect', async () => {
  const { effects } = await run([
    { ...kill, atMs: 100, durationMs: 1_200 },
    { ...partition, links: [['n2', 'n3']] },
  ]);
  expect(effects[1]?.none).toEqual({ kind: 'no-traffic', nodes: ['n2', 'n3'] });
});

test('a power loss with nothing to discard is still a kill, but a wipe of nothing is not a wipe', async () => {
  // The kill before it leaves nothing unsynced.
  const { effects } = await run([
    { ...kill, durationMs: 1 },
    { kind: 'power-loss', nodes: ['n2'], atMs: 601.001 },
  ]);
  expect(effects[1]).toEqual({ measured: { killed: 1 } });
  const disks = { wipe: nothing, copy: nothing, restore: nothing };
  expect((await effectOf({ kind: 'wipe', nodes }, { broken: { disks } }))?.none?.kind).toBe('no-files');
  expect(await effectOf({ kind: 'wipe', nodes })).toEqual({ measured: { killed: 3, damagedFiles: some } });
});

test('a node that loses power at a crash point counts as killed by that fault', async () => {
  const effect = await effectOf({ kind: 'power-loss', nodes: ['n1'], crashPoint: { call: 'fsync', nth: 1 } });
  expect(effect).toEqual({ measured: { killed: 1, crashPoints: 1, discardedWrites: some } });
});

test('an admin command counts if it is acknowledged', async () => {
  const promote = { kind: 'promote', node: 'n2' };
  expect(await effectOf(promote)).toEqual({ measured: { acknowledged: 1 } });
  expect((await run([{ ...kill, atMs: 500 }, promote])).effects[1]?.none?.kind).toBe('not-acknowledged');
  // The response is still on its way.
  expect(await effectOf({ ...promote, durationMs: 0 })).toBeUndefined();
});

test.each<[string, Partial<Fault>, string | undefined]>([
  ['calls no primitive', {}, 'no-action'],
  ['blocks no link', { inject: (port) => (void port.partition([]), nothing) }, 'no-target'],
  ['confirms its own effect', { verify: () => true }, undefined],
  ['denies its own effect', { verify: () => false }, 'not-confirmed'],
  ['throws while verifying', { verify: () => expect.unreachable() }, 'not-confirmed'],
])('a custom fault that %s', async (_, definition, reason) => {
  const custom = defineFault({ kind: 'custom', inject: () => nothing, ...definition });
  const effect = await effectOf({ kind: 'custom' }, { custom });
  expect(effect).toBeDefined();
  expect(effect?.none?.kind).toBe(reason);
});

test('verification changes neither the events of a simulation nor their order', async () => {
  const faults = [partition, kill, jump, { kind: 'disk-error', nodes }];
  const [measured, plain] = await Promise.all([run(faults), run(faults, { isUnmonitored: true })]);
  const withoutEffects = JSON.stringify(measured.events, (name, value: unknown) =>
    name === 'effect' ? undefined : value,
  );
  expect(withoutEffects).toBe(JSON.stringify(plain.events));
  expect(measured.hash).toBe(plain.hash);
});
