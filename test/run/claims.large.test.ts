import { describe, expect, test } from 'vitest';
import type { Target } from '../../src/api/target.js';
import { builtIn } from '../../src/cli/builtins.js';
import { parsePlan } from '../../src/plan/parse-plan.js';
import type { Catalog } from '../../src/run/catalog.js';
import { checkSimulated } from '../../src/run/check-run.js';
import { claimNotices, claimsOf } from '../../src/run/claims.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../src/run/settings.js';
import { runSeed } from '../../src/search/campaign/run-seed.js';

const settings: RunSettings = {
  ...defaultSettings,
  target: 'single-leader',
  nodes: 3,
  faults: [],
  timeLimitMs: 1_000,
  seed: 'claims',
};

/** Returns a catalog in which the single-leader store makes these claims, as a user-defined target would. */
function claiming(...guarantees: readonly string[]): Catalog {
  const target: Target = {
    ...builtIn.target('single-leader'),
    claims: () => guarantees.map((guarantee) => ({ guarantee, because: 'the test says so' })),
  };
  return { ...builtIn, target: () => target };
}

async function run(catalog: Catalog, overrides: Partial<RunSettings>) {
  const plan = drawPlan({ ...settings, ...overrides }, catalog);
  const { verdict } = await checkSimulated(plan, { catalog });
  return { plan, verdict, notices: claimNotices(plan, true, catalog) };
}

describe('a claim that the workload cannot check', () => {
  test.each([
    ['serializability', 'register'],
    ['consistent-prefix', 'register'],
    ['user-read-your-writes', 'register'],
    ['read-your-writes', 'counter'],
    ['durability', 'lock'],
  ])('is named before the run and makes it unknown: %s with %s', async (guarantee, workload) => {
    const { verdict, notices } = await run(claiming('convergence', guarantee), { workload });
    expect(notices).toEqual([
      expect.stringMatching(`^${guarantee} will not be checked.*--allow-unchecked ${guarantee}`),
    ]);
    expect(verdict).toMatchObject({ valid: 'unknown', causes: [{ kind: 'unsupported', guarantee }] });
  });

  test('makes a seed of a campaign unknown', async () => {
    const report = await runSeed(
      {
        number: 1,
        cell: '',
        settings: { ...settings, require: ['serializability'] },
      },
      builtIn,
    );
    expect(report.valid).toBe('unknown');
  });

  test('can be waived, which the plan and the verdict record; a checkable claim is still checked', async () => {
    const { plan, verdict } = await run(claiming('linearizability', 'serializability'), {
      allowUnchecked: ['linearizability', 'serializability'],
    });
    expect(parsePlan(JSON.stringify(plan), builtIn)).toEqual(plan);
    expect(verdict).toMatchObject({ valid: true, unchecked: ['serializability'] });
    expect(verdict.results.filter(({ claim }) => claim)).toMatchObject([
      { guarantee: 'linearizability', holds: true },
    ]);
  });

  test('comes with the workloads that can check it', () => {
    const catalog = claiming('counter-bounds');
    expect(claimNotices(drawPlan(settings, catalog), true, catalog)[0]).toContain(
      'Use a workload that can (counter)',
    );
  });

  test('includes those that need ground truth, outside simulation', () => {
    const catalog = claiming('terry-monotonic-reads');
    const plan = drawPlan(settings, catalog);
    expect(claimNotices(plan, true, catalog)).toEqual([]);
    expect(claimNotices(plan, false, catalog)[0]).toContain('--cluster simulation');
  });
});

test.each([
  ['append-log', 'set-full'],
  ['counter', 'counter-total'],
  ['records', 'record-total'],
])('a claim of durability under workload %s is checked as %s', async (workload, counterpart) => {
  const { verdict, notices } = await run(claiming('durability'), { workload, minEvidence: 1 });
  expect(notices).toEqual([`Workload ${workload} checks durability as ${counterpart}.`]);
  expect(verdict.valid).toBe(true);
  expect(verdict.results.filter(({ claim }) => claim)).toMatchObject([
    { guarantee: counterpart, claim: { mappedFrom: ['durability'] } },
  ]);
});

test.each(['txn-list-append', 'txn-rw-register', 'long-fork', 'write-skew'])(
  'session guarantees that are required of workload %s are checked for transactions',
  async (workload) => {
    const { verdict } = await run(builtIn, {
      target: 'transactional',
      workload,
      timeLimitMs: 300,
      require: ['session'],
    });
    const mapped = verdict.results.filter(({ claim }) => claim?.mappedFrom);
    expect(mapped.map(({ holds }) => holds)).toEqual([true, true, true, true]);
  },
);

test('required availability is checked only with a minimum, and the notice says so', async () => {
  const without = await run(claiming('integrity'), { require: ['availability'] });
  expect(without.notices).toEqual([expect.stringContaining('--min-availability')]);
  expect(without.verdict.valid).toBe('unknown');
  const defined = await run(claiming('integrity'), { require: ['availability'], minAvailability: 0.1 });
  expect([defined.notices, defined.verdict.valid]).toEqual([[], true]);
});

test('a claim of liveness is checked under any faults', async () => {
  const { verdict } = await run(claiming('liveness'), { faults: ['kill'], timeLimitMs: 3_000 });
  expect(verdict.results.filter(({ claim }) => claim)).toMatchObject([{ guarantee: 'liveness' }]);
});

test('no built-in target makes a claim for a workload that cannot check it', () => {
  const base = drawPlan(settings, builtIn);
  for (const target of builtIn.targets) {
    const options = target.options(3).parse(target.name === 'maelstrom' ? { bin: 'node' } : {});
    for (const { name: workload } of builtIn.workloads) {
      const { claims, checkable } = claimsOf(
        { ...base, target: target.name, options, workload },
        false,
        builtIn,
      );
      expect(checkable, `${target.name} under ${workload}`).toEqual(
        expect.arrayContaining(claims.map(({ guarantee }) => guarantee)),
      );
    }
  }
});

test('the claims that a built-in target leaves to other workloads are named and recorded', async () => {
  const { verdict, notices } = await run(builtIn, {});
  expect(verdict.valid).toBe(true);
  expect(verdict.unchecked).toContain('consistent-prefix');
  expect(notices).toEqual([expect.stringContaining('consistent-prefix')]);
});
