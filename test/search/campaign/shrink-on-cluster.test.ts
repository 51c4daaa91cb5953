import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { builtIn } from '../../../src/cli/builtins.js';
import { readHistory } from '../../../src/history/formats/jsonl.js';
import { planSize } from '../../../src/plan/edit-plan.js';
import { drawPlan } from '../../../src/run/draw-plan.js';
import { RunFolder } from '../../../src/run/run-folder.js';
import { defaultSettings } from '../../../src/run/settings.js';
import { tryRun, shrinkOnCluster } from '../../../src/search/campaign/cluster-runs.js';
import { failuresOf, hasFailure } from '../../../src/search/campaign/failure.js';

test('a failure of local processes is shrunk on that cluster, and its failure rate is measured', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'splitbrain-shrink-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const { signal } = new AbortController();
  // Coordinators with local version counters overwrite each other's writes even without faults.
  const plan = drawPlan(
    {
      ...defaultSettings,
      cluster: 'processes',
      nodes: 3,
      seed: 'smaller',
      faults: [],
      timeLimitMs: 2_000,
      quiescenceMs: 200,
      bugs: ['local-counter'],
    },
    builtIn,
  );
  const failed = new RunFolder(join(dir, 'failed'));
  const again = { cluster: 'processes', signal, catalog: builtIn } as const;
  const verdict = await tryRun({ ...again, plan, folder: failed });
  const history = await readHistory(failed.historyFile);
  const failure = verdict && failuresOf(verdict, history)[0];
  if (!failure) throw new Error('The planted bug did not show.');

  const folder = new RunFolder(join(dir, 'smaller'));
  const shrunk = await shrinkOnCluster({
    ...again,
    plan,
    failure,
    original: { history, verdict },
    workers: 2,
    reruns: 1,
    folder,
    budgetMs: 4_000,
  });
  expect(shrunk?.failureRate.of).toBe(1);
  expect(planSize(shrunk?.plan ?? plan).operations).toBeLessThan(planSize(plan).operations);
  const kept = folder.readVerdict();
  expect(kept && hasFailure(kept, failure)).toBe(true);
  expect(folder.readPlan(builtIn)).toEqual(shrunk?.plan);
  expect(readdirSync(dir).sort()).toEqual(['failed', 'smaller']);
}, 60_000);
