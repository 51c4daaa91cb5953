import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { builtIn } from '../../../src/cli/builtins.js';
import { drawPlan } from '../../../src/run/draw-plan.js';
import { RunFolder } from '../../../src/run/run-folder.js';
import { defaultSettings, type RunSettings } from '../../../src/run/settings.js';
import { saveRun } from '../../../src/run/stages.js';

const settings: RunSettings = {
  ...defaultSettings,
  faults: ['partition', 'kill'],
  timeLimitMs: 1_500,
  quiescenceMs: 500,
  rate: 60,
  minEvidence: 0,
  seed: 'sample',
};

/** The paths of real runs in a sample store. */
export interface SampleStore {
  readonly path: string;
  readonly kept: string;
  readonly broken: string;
}

/** Creates a store with two runs: one that passes, and one that fails because of a planted bug. */
export async function sampleStore(path: string): Promise<SampleStore> {
  const kept = 'leaderless/register/20260102-030405-kept';
  const broken = 'leaderless/session/20260103-030405-broken';
  await saveRun(
    new RunFolder(join(path, kept)),
    drawPlan({ ...settings, seed: 'kept' }, builtIn),
    'replay',
    undefined,
    builtIn,
  );
  const plan = drawPlan(
    {
      ...settings,
      workload: 'session',
      seed: 'broken',
      options: { w: 4 },
      bugs: ['local-counter'],
    },
    builtIn,
  );
  await saveRun(new RunFolder(join(path, broken)), plan, 'replay', undefined, builtIn);
  symlinkSync(broken, join(path, 'latest'));
  return { path, kept, broken };
}

/** Copies a run of the store to another path, with a changed plan. */
export function copyRun(
  { path }: SampleStore,
  from: string,
  to: string,
  change: (plan: Record<string, unknown>) => Record<string, unknown>,
): void {
  cpSync(join(path, from), join(path, to), { recursive: true });
  const file = join(path, to, 'plan.json');
  const plan = JSON.parse(readFileSync(file, 'utf8')) as Record<string, unknown>;
  writeFileSync(file, JSON.stringify(change(plan), undefined, 2));
}

/** Writes a file of the store and creates its folders. */
export function writeInto(store: string, path: string, text: string): void {
  const file = join(store, path);
  mkdirSync(join(file, '..'), { recursive: true });
  writeFileSync(file, text);
}
