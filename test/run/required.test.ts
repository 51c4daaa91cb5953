import { describe, expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import { parsePlan } from '../../src/plan/parse-plan.js';
import { checkSimulated } from '../../src/run/check-run.js';
import { withRequiredGuarantees } from '../../src/run/claims.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../src/run/settings.js';
import { originOf } from '../../src/search/campaign/regression.js';
import { reproduce } from '../../src/search/campaign/reproduce.js';
import { runSeed } from '../../src/search/campaign/run-seed.js';

const settings: RunSettings = {
  ...defaultSettings,
  nodes: 3,
  workload: 'session',
  options: { w: 1, r: 1 },
  faults: ['partition'],
  timeLimitMs: 1_500,
  quiescenceMs: 500,
  seed: 'required',
};
const drawn = (over: Partial<RunSettings>) => drawPlan({ ...settings, ...over }, builtIn);

describe('a guarantee that a run requires', () => {
  test('fails the run if it is violated, although the target does not claim it', async () => {
    const without = await checkSimulated(drawn({}), { catalog: builtIn });
    expect(without.verdict.valid).toBe(true);
    const { verdict } = await checkSimulated(drawn({ require: ['regular-register'] }), { catalog: builtIn });
    expect(verdict.valid).toBe(false);
    expect(verdict.reasons[0]).toMatch(/^regular-register was required but is violated \(\d+ anomal/);
    expect(verdict.results.find(({ guarantee }) => guarantee === 'regular-register')).toMatchObject({
      holds: false,
      claim: { required: true },
    });
  });

  test('remains a claim if the target makes it', async () => {
    const options = { w: 2, r: 2 };
    const { verdict } = await checkSimulated(drawn({ options, require: ['read-your-writes'] }), {
      catalog: builtIn,
    });
    expect(verdict.valid).toBe(true);
    expect(verdict.results[0]?.claim).not.toHaveProperty('required');
  });

  test('fails a seed of a campaign, and is checked while the seed is shrunk', async () => {
    const required = { ...settings, require: ['regular-register'] };
    const report = await runSeed({ number: 1, cell: '', settings: required }, builtIn);
    expect(report).toMatchObject({ valid: false, failures: [{ guarantee: 'regular-register' }] });
    const [failure] = report.failures;
    if (!failure) throw new Error('no failure');
    const plan = drawPlan(required, builtIn);
    expect(await reproduce({ plan, failure, perturbations: [0] }, builtIn)).toEqual({
      perturbation: 0,
      hash: report.hash,
    });
    expect(await reproduce({ plan: drawn({}), failure, perturbations: [0] }, builtIn)).toBeUndefined();
  });

  test('is recorded in the plan, and does not affect operations and faults', () => {
    const plan = drawn({ require: ['monotonic-reads', 'read-your-writes'] });
    expect(plan.required).toEqual(['read-your-writes', 'monotonic-reads']);
    expect(parsePlan(JSON.stringify(plan), builtIn)).toEqual(plan);
    expect(originOf(plan, builtIn)?.settings.require).toEqual(plan.required);
    const { required: _, ...rest } = plan;
    expect(drawn({})).toEqual(rest);
    expect(withRequiredGuarantees(plan, ['none'].slice(1), builtIn)).toEqual(rest);
    expect(withRequiredGuarantees(rest, ['read-your-writes'], builtIn).required).toEqual([
      'read-your-writes',
    ]);
  });

  test('is rejected if no such guarantee exists', () => {
    expect(() => drawn({ require: ['consistency'] })).toThrow(/"consistency".*read-your-writes/);
  });

  test('makes the run unknown if it cannot be checked', async () => {
    const copies = await checkSimulated(drawn({ require: ['write-quorum'] }), { catalog: builtIn });
    expect(copies.verdict).toMatchObject({
      valid: 'unknown',
      reasons: [
        expect.stringMatching(/^write-quorum was required but could not be checked\. The number of replicas/),
      ],
    });
    const blind = await checkSimulated(drawn({ require: ['unique-ids'] }), { catalog: builtIn });
    expect(blind.verdict).toMatchObject({
      valid: 'unknown',
      causes: [{ kind: 'unsupported', guarantee: 'unique-ids' }],
    });
  });
});
