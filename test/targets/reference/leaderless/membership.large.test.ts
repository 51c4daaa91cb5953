import { describe, expect, test } from 'vitest';
import { setMembers, write } from '../../../../src/api/experiment.js';
import { simulate } from '../../../../src/run/controller/simulate.js';
import { defaultSettings, type RunSettings } from '../../../../src/run/settings.js';
import { planOf } from '../../../../src/search/experiment/script.js';
import { bugs } from '../../../../targets/reference/leaderless/bugs.js';
import { claims } from '../../../../targets/reference/leaderless/claims.js';
import { maxMembers } from '../../../../targets/reference/leaderless/membership.js';
import { leaderless } from '../../../../targets/reference/leaderless/target.js';
import { checkedSeeds } from '../../../run/checked-seeds.js';
import { expectFound } from '../../expect-found.js';

const parsed = (nodes: number, given: object) => leaderless.options(nodes).parse(given);

test.each([
  ['all nodes if quorums intersect among all of them', 5, {}, 5],
  ['the largest number for which quorums intersect', 5, { spares: 2, w: 2, r: 2 }, 3],
  ['never more than the number of nodes', 4, { spares: 1, w: 4, r: 3 }, 4],
  ['all nodes if quorums never intersected', 5, { w: 1, r: 1 }, 5],
  ['all nodes with join=immediate', 4, { spares: 1, w: 2, r: 2, join: 'immediate' }, 4],
])('the maximum number of members is %s', (_, nodes, given, expected) => {
  expect(maxMembers(parsed(nodes, given), nodes)).toBe(expected);
});

test('claims follow from the maximum number of members', () => {
  const claimed = (given: object) =>
    claims(parsed(4, { spares: 1, w: 2, r: 2, ...given }), 4).map(({ guarantee }) => guarantee);
  expect(claimed({})).toContain('linearizability');
  expect(claimed({ join: 'immediate' })).not.toContain('durability');
  expect(claimed({ join: 'immediate', w: 3 })).toContain('linearizability');
});

const settings: RunSettings = {
  ...defaultSettings,
  workload: 'session',
  faults: ['members', 'partition', 'kill'],
  options: { spares: 2, w: 2, r: 2 },
  seed: 'q',
  timeLimitMs: 5_000,
  rate: 400,
  faultIntervalMs: 300,
};

test('claims hold while members are replaced', async () => {
  for await (const { seed, verdict } of checkedSeeds({ ...settings, seed: 'replaced' }, 12)) {
    expect(verdict.valid, `seed ${seed}: ${verdict.reasons.join(' ')}`).not.toBe(false);
  }
});

const SEED_BUDGET = 120;
const membershipBugs = bugs.filter(({ faults }) => faults?.includes('members'));

describe('membership bugs are found within the seed budget', () => {
  test.each(membershipBugs.map((bug) => [bug.name, bug] as const))('%s', (_name, bug) =>
    expectFound(bug, settings, SEED_BUDGET),
  );
});

test('new members bootstrap the existing data', async () => {
  const script = {
    clients: [[write(600, 'n1', 'x', 1)]],
    faults: [setMembers(1_000, 2_000, ['n3', 'n4', 'n5'])],
    untilMs: 2_500,
  };
  const context = { id: 'x', target: 'leaderless', workload: 'register', nodes: 5 };
  const plan = planOf(script, { ...context, options: parsed(5, { spares: 2, w: 2, r: 2 }) });
  const { probes, events } = await simulate(plan, leaderless);
  expect(probes['new member bootstrapped']).toBeGreaterThanOrEqual(2);
  const last = events.filter(({ f, type, final }) => f === 'inspect' && type === 'ok' && final);
  const values = last.map(({ value }) => (value as { x?: { value: number } }).x?.value);
  expect(values.filter((value) => value === 1).length).toBeGreaterThanOrEqual(3);
});
