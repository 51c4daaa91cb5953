import { describe, expect, test } from 'vitest';
import { leaderChanges } from '../../../../reports/diagram/scene.js';
import { describeConcurrentLeaders, metricsIn } from '../../../../reports/model/logs.js';
import { metricsByShard } from '../../../../reports/model/metrics.js';
import { backlogByPosition } from '../../../../reports/timeline/lag.js';
import { partition, read, readAll, write } from '../../../../src/api/experiment.js';
import { builtIn } from '../../../../src/cli/builtins.js';
import { pair } from '../../../../src/history/pair.js';
import { simulate } from '../../../../src/run/controller/simulate.js';
import { defaultSettings, type RunSettings } from '../../../../src/run/settings.js';
import { defaultFaults } from '../../../../src/run/supported-faults.js';
import { planOf } from '../../../../src/search/experiment/script.js';
import { bugs } from '../../../../targets/reference/single-leader/bugs.js';
import { singleLeader } from '../../../../targets/reference/single-leader/target.js';
import { checkedSeeds } from '../../../run/checked-seeds.js';
import { expectFound } from '../../expect-found.js';

const settings: RunSettings = {
  ...defaultSettings,
  target: 'single-leader',
  workload: 'session',
  nodes: 3,
  faults: defaultFaults('simulation', builtIn),
  seed: 'partitions',
  timeLimitMs: 2_500,
  faultIntervalMs: 500,
};

test('each partition has a separate leader and log, and inspecting a node returns all of them', async () => {
  const options = singleLeader.options(3).parse({ partitions: 3, placement: 'key' });
  const script = {
    clients: [
      [write(500, 'n1', 'k1', 1), write(520, 'n1', 'k3', 2), readAll(600, 'n2', ['k1', 'k3', 'k4'])],
      [read(650, 'n3', 'k3')],
    ],
    faults: [],
    untilMs: 1_000,
  };
  const context = { id: 'partitions', target: 'single-leader', workload: 'session', nodes: 3, options };
  const logs: string[] = [];
  const { events } = await simulate(planOf(script, context), singleLeader, {
    onLog: (node, _, text) => logs.push(`${node} ${text}`),
  });
  const leads = logs.filter((line) => line.includes('became leader in term 1'));
  expect(leads.sort()).toEqual([
    'n1 partition 0: became leader in term 1',
    'n2 partition 1: became leader in term 1',
    'n3 partition 2: became leader in term 1',
  ]);
  const results = events.filter(({ type, final }) => type === 'ok' && !final).map(({ value }) => value);
  expect(results).toEqual([1, 2, { k1: 1, k3: 2, k4: null }, 2]);
  const inspected = events.filter(({ type, f }) => type === 'ok' && f === 'inspect');
  expect(inspected.map(({ value }) => Object.keys(value as object).sort())).toEqual([
    ['k1', 'k3'],
    ['k1', 'k3'],
    ['k1', 'k3'],
  ]);
});

test('reports show the metrics of each partition separately: its leader, and its position', async () => {
  const options = singleLeader.options(3).parse({ partitions: 2, placement: 'key' });
  const script = {
    clients: [[write(500, 'n1', 'k1', 1), write(520, 'n1', 'k2', 2), write(540, 'n1', 'k3', 3)]],
    // The partitioned leader is deposed, and finds out when the partition heals.
    faults: [partition(1_000, 2_500, ['n1'], ['n2', 'n3'])],
    untilMs: 4_000,
  };
  const context = { id: 'told', target: 'single-leader', workload: 'session', nodes: 3, options };
  const lines = new Map<string, string[]>();
  const { events } = await simulate(planOf(script, context), singleLeader, {
    onLog: (node, atMs, text) => lines.set(node, [...(lines.get(node) ?? []), `${atMs.toFixed(6)} ${text}`]),
  });
  const metrics = metricsIn([...lines].map(([node, text]) => ({ node, text: text.join('\n') })));
  expect([...metricsByShard(metrics, 'leads').keys()].sort()).toEqual(['p0', 'p1']);
  const first = (part: string) =>
    metricsByShard(metrics, 'leads')
      .get(part)
      ?.find(({ value }) => value === 1);
  expect([first('p0')?.node, first('p1')?.node]).toEqual(['n1', 'n2']);
  const { operations, faults } = pair(events);
  expect(describeConcurrentLeaders(operations, metrics, faults, (ns) => `${ns / 1e9} s`)).toMatch(
    /^Starting at .*, n1 \(term 1\) and n[23] \(term \d\) each acted as leader of p0/,
  );
  expect(leaderChanges(operations, [{ time: 4e9 }], metrics).map(({ text }) => text)).toContain(
    'steps down from p0',
  );
  const behind = backlogByPosition(metrics);
  for (const node of ['n1', 'n2', 'n3']) {
    expect(behind.findLast((sample) => sample.node === node)).toMatchObject({ count: 0 });
  }
});

describe('per-key claims hold with several partitions', () => {
  test.each([
    ['reads at the leaders', {}, 'linearizability'],
    ['a token for each partition', { reads: 'token' }, 'monotonic-reads'],
    ['dependencies', { reads: 'token', dependencies: 'tracked' }, 'causal-convergence'],
  ])('%s', async (_, options, claimed) => {
    const all = { ...settings, options: { partitions: 2, placement: 'key', ...options } };
    for await (const { seed, verdict } of checkedSeeds(all, 8, { claimedOnly: true })) {
      expect(verdict.valid, `seed ${seed}: ${verdict.reasons.join(' ')}`).not.toBe(false);
      const guarantees = verdict.results.filter(({ claim }) => claim).map(({ guarantee }) => guarantee);
      expect(guarantees).toContain(claimed);
      expect(guarantees).not.toContain('consistent-prefix');
    }
  });
});

/** Faults that trigger these bugs quickly, by making followers lag or need a snapshot. */
const faults = ['partition', 'kill'];
const SEED_BUDGET = 100;
const partitionBugs = bugs.filter(({ options }) => options?.['partitions'] !== undefined);

describe('bugs in partitions are found within the seed budget', () => {
  test.each(partitionBugs.map((bug) => [bug.name, bug] as const))('%s', (_name, bug) =>
    expectFound(bug, { ...settings, faults }, SEED_BUDGET),
  );
});
