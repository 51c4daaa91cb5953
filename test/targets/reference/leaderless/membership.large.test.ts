import { describe, expect, test } from 'vitest';
import { setMembers, write } from '../../../../src/api/experiment.js';
import { simulate } from '../../../../src/run/controller/simulate.js';
import { defaultSettings, type RunSettings } from '../../../../src/run/settings.js';
import { planOf } from '../../../../src/search/experiment/script.js';
import { bugs } from '../../../../targets/reference/leaderless/bugs.js';
import { claims } from '../../../../targets/reference/leaderless/claims.js';
import { mostMembers } from '../../../../targets/reference/leaderless/configuration.js';
import { leaderless } from '../../../../targets/reference/leaderless/target.js';
import { checkedSeeds } from '../../../run/checked-seeds.js';
import { expectFound } from '../../expect-found.js';

const parsed = (nodes: number, given: object) => leaderless.options(nodes).parse(given);

test.each([
  ['as many as there are, where quorums overlap in all', 5, {}, 5],
  ['as many as quorums overlap in', 5, { spares: 2, w: 2, r: 2 }, 3],
  ['as many as quorums overlap in, but not more than there are', 4, { spares: 1, w: 4, r: 3 }, 4],
  ['all, where quorums never overlapped', 5, { w: 1, r: 1 }, 5],
  ['all, where nobody looks', 4, { spares: 1, w: 2, r: 2, join: 'immediate' }, 4],
])('the maximum number of members is %s', (_, nodes, given, most) => {
  expect(mostMembers(parsed(nodes, given), nodes)).toBe(most);
});

test('promises follow from the maximum number of members', () => {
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

test('promises are kept while members are replaced', async () => {
  for await (const { seed, verdict } of checkedSeeds({ ...settings, seed: 'replaced' }, 12)) {
    expect(verdict.valid, `seed ${seed}: ${verdict.reasons.join(' ')}`).not.toBe(false);
  }
});

const BUDGET = 120;
const ofMembers = bugs.filter(({ faults }) => faults?.includes('members'));

describe('bugs in changes of members are found within the budget of seeds', () => {
  test.each(ofMembers.map((bug) => [bug.name, bug] as const))('%s', (_name, bug) =>
    expectFound(bug, settings, BUDGET),
  );
});

test('a new member has copied the data of others, and a removed one stays removed', async () => {
  const script = {
    clients: [[write(600, 'n1', 'x', 1)]],
    faults: [setMembers(1_000, 2_000, ['n3', 'n4', 'n5'])],
    untilMs: 2_500,
  };
  const context = { id: 'x', target: 'leaderless', workload: 'register', nodes: 5 };
  const plan = planOf(script, { ...context, options: parsed(5, { spares: 2, w: 2, r: 2 }) });
  const { probes, events } = await simulate(plan, leaderless);
  expect(probes['a new member has copied the data of the others']).toBeGreaterThanOrEqual(2);
  const last = events.filter(({ f, type, final }) => f === 'inspect' && type === 'ok' && final);
  const values = last.map(({ value }) => (value as { x?: { value: number } }).x?.value);
  expect(values.filter((value) => value === 1).length).toBeGreaterThanOrEqual(3);
});
