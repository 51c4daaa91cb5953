import { describe, expect, test } from 'vitest';
import type { Plan } from '../../../src/api/plan.js';
import { builtIn } from '../../../src/cli/builtins.js';
import { perturbPlan, withoutNode } from '../../../src/plan/edit-plan.js';
import { checkSimulated } from '../../../src/run/check-run.js';
import { drawPlan } from '../../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../../src/run/settings.js';
import { preconditionsOf } from '../../../src/search/campaign/preconditions.js';
import { shrink } from '../../../src/search/campaign/shrink.js';

const planOf = (settings: Partial<RunSettings>): Plan =>
  drawPlan(
    {
      ...defaultSettings,
      target: 'single-leader',
      seed: 'preconditions',
      faults: [],
      timeLimitMs: 1_000,
      rate: 30,
      concurrency: 3,
      faultIntervalMs: 100,
      faultDurationMs: 100,
      ...settings,
    },
    builtIn,
  );

const accepts = (plan: Plan, candidate: Plan, realTime = false): boolean =>
  preconditionsOf({ plan, guarantee: 'linearizability', realTime }, builtIn)(candidate);

const withOptions = (plan: Plan, options: Plan['options']): Plan => ({
  ...plan,
  options: { ...plan.options, ...options },
});

describe('preconditionsOf', () => {
  test.each([
    ['register', false],
    ['session', true],
  ])(
    'a client that moves between nodes is accepted only if the workload has them: %s',
    (workload, isAccepted) => {
      const plan = planOf({ target: 'multi-leader', workload });
      const operations = plan.clients.flatMap((client) => client.operations).sort((a, b) => a.atMs - b.atMs);
      expect(accepts(plan, { ...plan, clients: [{ operations }] })).toBe(isAccepted);
    },
  );

  test('rejects a smaller cluster in which the final fault leaves no quorum', () => {
    const plan = planOf({ faults: ['minority'] });
    const failed = plan.faults[0]?.['nodes'] as string[];
    const without = (isFailed: boolean): Plan => ({
      ...withoutNode(plan, plan.nodes.find((node) => failed.includes(node) === isFailed) as string, builtIn),
      options: builtIn.target(plan.target).options(4).parse({}),
    });
    expect(accepts(plan, without(true))).toBe(true);
    expect(accepts(plan, without(false))).toBe(false);
  });

  test('rejects a final fault that starts early or ends early, and overlapping faults of one kind', () => {
    const plan = planOf({ faults: ['kill', 'minority'] });
    const changed = (id: string, change: object): Plan => ({
      ...plan,
      faults: plan.faults.map((fault) => (fault.id === id ? { ...fault, ...change } : fault)),
    });
    expect(accepts(plan, changed('kill-2', { durationMs: 1 }))).toBe(true);
    expect(accepts(plan, changed('kill-2', { atMs: plan.faults[0]?.atMs }))).toBe(false);
    expect(accepts(plan, changed('minority-1', { atMs: 0 }))).toBe(false);
    expect(accepts(plan, changed('minority-1', { durationMs: 100 }))).toBe(false);
  });

  test('accepts every perturbed plan', () => {
    const plan = planOf({ faults: ['kill', 'partition', 'minority'], faultIntervalMs: 20 });
    for (let number = 0; number < 100; number++) expect(accepts(plan, perturbPlan(plan, number))).toBe(true);
  });

  test('rejects options under which the target claims less', () => {
    const plan = planOf({ target: 'leaderless' });
    expect(accepts(plan, withOptions(plan, { w: 4 }))).toBe(true);
    expect(accepts(plan, withOptions(plan, { w: 1 }))).toBe(false);
  });

  test('keeps timeouts between regions and in real time, and the configuration that a guarantee was required of', () => {
    const acceptsShorter = (plan: Plan, realTime?: boolean): boolean =>
      accepts(plan, withOptions(plan, { electionTimeoutMs: 150 }), realTime);
    expect(acceptsShorter(planOf({}))).toBe(true);
    expect(acceptsShorter(planOf({}), true)).toBe(false);
    expect(acceptsShorter(planOf({ regions: { eu: 3, japan: 2 } }))).toBe(false);
    expect(acceptsShorter(planOf({ require: ['linearizability'] }))).toBe(false);
  });
});

test('a plan that is shrunk for another guarantee no longer requires a minimum availability', async () => {
  const plan = planOf({ minAvailability: 0.5 });
  const runner = { workers: 1, reproduce: () => Promise.resolve({ perturbation: 0, hash: '' }) };
  const shrunk = await shrink({
    catalog: builtIn,
    plan,
    failure: { guarantee: 'durability', kind: 'lost-write' },
    runner,
  });
  expect(shrunk?.plan).not.toHaveProperty('minAvailability');
});

// The runner reports a failure for a third of all candidates, so that the search wanders through all kinds of edits.
test.each<Partial<RunSettings>>([
  { target: 'multi-leader', workload: 'register', faults: ['partition', 'kill'] },
  { target: 'single-leader', workload: 'question-answer', faults: ['pause', 'minority'] },
  { target: 'transactional', workload: 'bank', faults: ['clock'] },
])('a correct store passes every candidate of the shrinker: %j', async (settings) => {
  const plan = planOf(settings);
  const candidates: Plan[] = [];
  const reproduce = (task: { plan: Plan }) =>
    Promise.resolve(candidates.push(task.plan) % 3 === 1 ? { perturbation: 0, hash: '' } : undefined);
  const failure = { guarantee: 'convergence', kind: 'diverged-replicas' } as const;
  await shrink({ catalog: builtIn, plan, failure, runner: { workers: 1, reproduce } });
  expect(candidates.length).toBeGreaterThan(20);
  const fixed = ({ quiescenceMs, operationTimeoutMs, final }: Plan) => ({
    quiescenceMs,
    operationTimeoutMs,
    final,
  });
  for (const candidate of candidates) expect(fixed(candidate)).toEqual(fixed(plan));
  for (const candidate of candidates.slice(0, 40)) {
    const { verdict } = await checkSimulated(candidate, { catalog: builtIn, claimedOnly: true });
    expect(verdict.valid, verdict.reasons.join(' ')).not.toBe(false);
  }
});
