import { linkSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { builtIn } from '../src/cli/builtins.js';
import { drawPlan } from '../src/run/draw-plan.js';
import { RunFolder } from '../src/run/run-folder.js';
import { defaultSettings } from '../src/run/settings.js';
import { saveRun } from '../src/run/stages.js';
import { StoreIndex } from '../src/search/store/store-index.js';
import type { Group, Measurement } from './group.js';
import { ms, timed } from './measure.js';

const RUNS = 10_000;
const GOAL_MS = 2_000;
const settings = {
  ...defaultSettings,
  workload: 'session',
  options: { w: 4 },
  bugs: ['local-counter'],
  faults: ['partition', 'kill'],
  seed: 'bench',
};
/** How long to wait for the index's cached listing to expire, in milliseconds. */
const FRESH_MS = 600;

const name = 'store r10000';

/** Measures the time to list a store with many runs, both cold and when nothing has changed. */
export const storeGroup: Group = {
  names: [name],
  async measure(): Promise<Measurement> {
    const folder = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'));
    try {
      const run = join(folder, 'run');
      await saveRun(new RunFolder(run), drawPlan(settings, builtIn), 'replay', undefined, builtIn);
      const store = join(folder, 'store');
      fillStore(store, run);
      const index = new StoreIndex(store, builtIn);
      const first = await timed(() => index.list());
      await new Promise((resolve) => setTimeout(resolve, FRESH_MS));
      const again = await timed(() => index.list());
      const { runs } = index.list();
      const isRight = runs.length === RUNS && runs.every(({ verdict }) => verdict?.valid === false);
      const row = [name, ms(first), ms(again), ms(GOAL_MS), first <= GOAL_MS ? 'yes' : 'no'];
      return {
        table: [['listing a store', 'cold', 'warm', 'goal', 'met'], row],
        failures: isRight ? [] : [`${name}: expected ${RUNS} failed runs, found ${runs.length} runs.`],
      };
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
};

/** Fills a store with links to the files of one run. */
function fillStore(store: string, run: string): void {
  const files = readdirSync(run, { withFileTypes: true }).filter((entry) => entry.isFile());
  for (let number = 0; number < RUNS; number++) {
    const path = join(store, 'leaderless', 'session', `run-${number}`);
    mkdirSync(path, { recursive: true });
    for (const { name } of files) linkSync(join(run, name), join(path, name));
  }
}
