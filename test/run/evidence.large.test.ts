import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { renderRunJunit } from '../../reports/junit.js';
import { describeGaps } from '../../reports/model/campaign-evidence.js';
import { summarizeVerdict } from '../../reports/terminal/run.js';
import { builtIn } from '../../src/cli/builtins.js';
import { pair } from '../../src/history/pair.js';
import { parsePlan } from '../../src/plan/parse-plan.js';
import { checkRun, checkSimulated } from '../../src/run/check-run.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import type { RunSettings } from '../../src/run/settings.js';
import { reproduce } from '../../src/search/campaign/reproduce.js';
import { runSeed } from '../../src/search/campaign/run-seed.js';
import { shrink } from '../../src/search/campaign/shrink.js';
import { mergeTallies, type Tally, tallyOf, verdictOf } from '../../src/search/campaign/tally.js';
import { catalog, outages, settingsFor } from './flawed-store.js';

async function run(flaw: string, more: Partial<RunSettings> = {}) {
  const plan = drawPlan(settingsFor(flaw, more), catalog);
  return { title: flaw, plan, ...(await checkSimulated(plan, { claimedOnly: true, catalog: catalog })) };
}

async function campaign(
  flaw: string,
  more: Partial<RunSettings> = {},
  first = 0,
  count = 12,
): Promise<Tally> {
  const reports = [];
  for (let number = first; number < first + count; number++) {
    const settings = settingsFor(flaw, { ...more, seed: String(number) });
    reports.push(await runSeed({ number, cell: 'all', settings }, catalog));
  }
  return tallyOf(reports);
}

const runner = {
  workers: 1,
  reproduce: (task: Parameters<typeof reproduce>[0]) => reproduce(task, catalog),
};

describe('evidence', () => {
  test.each(outages)(
    'a campaign is unknown, and names a seed, for a store with the flaw %s',
    async (flaw) => {
      const tally = await campaign(flaw);
      expect(verdictOf(tally)).toBe('unknown');
      expect(describeGaps(tally.cells)[0]).toMatch(
        /^Seed \d+ is unknown: .*(after all faults had healed|with no fault active)/,
      );
    },
  );

  test('a campaign passes a sound store, also if faults last until the workload ends', async () => {
    expect(verdictOf(await campaign('none'))).toBe(true);
    expect(verdictOf(await campaign('none', { faultDurationMs: 60_000 }))).toBe(true);
  });

  test('a campaign passes a store whose followers reject writes', async () => {
    expect(verdictOf(await campaign('read-only-followers', {}, 0, 4))).toBe(true);
  });

  test.each(['stalls', 'stalls-writes'])(
    'a long outage without a fault is unknown although the store comes back (%s)',
    async (flaw) => {
      const calm = { faults: [], timeLimitMs: 10_000 };
      expect((await run(flaw, calm)).verdict.causes).toMatchObject([{ kind: 'recovery-not-shown' }]);
      expect(verdictOf(await campaign(flaw, calm, 0, 2))).toBe('unknown');
      expect((await run(flaw, { ...calm, maxOutageMs: 7_000 })).verdict.valid).toBe(true);
    },
  );

  test('a store that was down until the end passes because it serves writes again', async () => {
    const { plan } = await run('none', { faults: ['kill'] });
    const kill = {
      ...plan.faults[0],
      nodes: ['n1'],
      atMs: 2_000,
      durationMs: 4_000,
    } as (typeof plan.faults)[0];
    const verdictFor = async (flaw: string, minRecovery = 1) =>
      (
        await checkSimulated(
          { ...plan, options: { flaw }, faults: [kill], minRecovery },
          { catalog: catalog },
        )
      ).verdict;
    const sound = await verdictFor('none');
    expect(sound.valid).toBe(true);
    expect(sound.evidence?.recoveryProbes).toContainEqual(
      expect.objectContaining({ f: 'write', served: true }),
    );
    expect((await verdictFor('no-writes-after-restart')).causes).toMatchObject([
      { kind: 'recovery-not-shown' },
    ]);
    expect((await verdictFor('no-writes-after-restart', 0)).valid).toBe(true);
  });

  test.each([{ minSuccess: 0.99 }, { minExecuted: 1 }, { minDuringFaults: 100_000 }])(
    'a campaign applies %o to all of its seeds together',
    async (thresholds) => {
      const tally = await campaign('none', thresholds, 0, 4);
      expect(tally.cells['all']).toMatchObject({ unknown: 0 });
      expect(verdictOf(tally)).toBe('unknown');
      expect(describeGaps(tally.cells)).toEqual([expect.stringContaining('Too few operations that')]);
    },
  );

  test('shards add up to the evidence of the whole campaign', async () => {
    const [early, late] = [
      await campaign('never-writes', {}, 0, 2),
      await campaign('never-writes', {}, 2, 2),
    ];
    expect(mergeTallies(late, early).cells).toEqual((await campaign('never-writes', {}, 0, 4)).cells);
  });

  test('a run that falls far behind its plan reports it, and is unknown below the threshold', async () => {
    const hurried = { faults: [], timeLimitMs: 500, rate: 30_000, concurrency: 1 };
    const record = await run('none', hurried);
    expect(record.verdict.causes).toMatchObject([{ kind: 'too-little-activity' }]);
    expect(renderRunJunit(record)).toMatch(/<skipped message="Only \d+ of [\d,]+ planned operations/);
    const allowed = await run('none', { ...hurried, minExecuted: 0 });
    expect(allowed.verdict.valid).toBe(true);
    expect(summarizeVerdict(allowed, { color: false, width: 200 }, '')).toMatch(
      /Executed \d+ of [\d,]+ planned/,
    );
  });

  test('a run that was interrupted before its final reads is unknown', async () => {
    const { plan, run: simulated } = await run('none', { faults: [] });
    const history = pair(simulated.events.slice(0, 300));
    expect(checkRun(history, plan, undefined, { catalog: catalog }).causes).toMatchObject([
      { kind: 'recovery-not-shown' },
    ]);
  });

  test('a plan keeps its requirements, and is rejected if a pattern is not a regular expression', () => {
    const requirements = { minSuccess: 0.5, maxOutageMs: 1_000, minAvailability: 0.9, failOnLog: ['panic'] };
    const plan = drawPlan(settingsFor('none', requirements), catalog);
    expect(parsePlan(JSON.stringify(plan), builtIn)).toMatchObject(requirements);
    expect(() => parsePlan(JSON.stringify({ ...plan, failOnLog: ['('] }), builtIn)).toThrow(
      'regular expression',
    );
  });
});

describe('a minimum availability', () => {
  test('holds without faults, and fails the seeds in which the primary is down for long', async () => {
    expect(verdictOf(await campaign('none', { minAvailability: 0.8, faults: [] }, 0, 3))).toBe(true);
    const tally = await campaign('none', { minAvailability: 0.9 }, 0, 3);
    expect(verdictOf(tally)).toBe(false);
    expect(Object.values(tally.failures)[0]?.failure).toMatchObject({ kind: 'low-availability' });
  });

  test('keeps its load while shrinking, so that the smaller plan passes without the flaw', async () => {
    const { plan } = await run('never-writes', {
      minAvailability: 0.8,
      timeLimitMs: 2_000,
      rate: 20,
      concurrency: 2,
    });
    const failure = { guarantee: 'availability', kind: 'low-availability' };
    const shrunk = await shrink({ plan, failure, runner, catalog: catalog, attempts: 1, maxRuns: 40 });
    expect(shrunk?.plan.faults).toEqual([]);
    const { verdict } = await checkSimulated(
      { ...(shrunk?.plan ?? plan), options: {} },
      { catalog: catalog },
    );
    expect(verdict.results).toContainEqual(
      expect.objectContaining({ guarantee: 'availability', holds: true }),
    );
  });
});

describe('a forbidden log pattern', () => {
  const failOnLog = ['assertion failed', '^panic'];

  test('fails the run and shows the node and the line', async () => {
    expect((await run('none', { failOnLog })).verdict.valid).toBe(true);
    const record = await run('panics-after-restart', { failOnLog });
    expect(record.verdict.causes).toMatchObject([{ kind: 'violation', guarantee: 'clean-logs' }]);
    expect(summarizeVerdict(record, { color: false, width: 200 }, '')).toMatch(
      /Node n\d logged .*panic: torn index/,
    );
  });

  test('is also found in what a simulated node writes to stderr', async () => {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    onTestFinished(() => write.mockRestore());
    const { verdict } = await run('prints-panic-after-restart', { failOnLog });
    expect(verdict.causes).toMatchObject([{ kind: 'violation', guarantee: 'clean-logs' }]);
  });

  test('fails a campaign, and its plan shrinks to one restart', async () => {
    expect(verdictOf(await campaign('panics-after-restart', { failOnLog }, 0, 3))).toBe(false);
    const { plan } = await run('panics-after-restart', { failOnLog });
    const failure = { guarantee: 'clean-logs', kind: 'forbidden-log-line' };
    const shrunk = await shrink({ plan, failure, runner, catalog: catalog, attempts: 1, maxRuns: 100 });
    expect(shrunk?.plan.faults).toMatchObject([{ kind: 'kill' }]);
  });

  test('makes a run unknown if its logs were not searched', async () => {
    const { plan, history } = await run('none');
    expect(checkRun(history, { ...plan, failOnLog }, undefined, { catalog: catalog }).valid).toBe('unknown');
  });
});
