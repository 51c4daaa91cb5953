// Runs searches for planted bugs, one at a time, in a process of its own, because CPU time is measured for each process.
import { builtIn } from '../src/run/catalogue.js';
import { type Campaign, tasksOf } from '../src/campaign/campaign.js';
import type { Failure } from '../src/campaign/failure.js';
import { cellsOf } from '../src/campaign/matrix.js';
import { reproduce } from '../src/campaign/reproduce.js';
import { runSeed } from '../src/campaign/run-seed.js';
import { type CandidateRunner, shrink } from '../src/campaign/shrink.js';
import type { Plan } from '../src/plan/plan.js';
import { planSize } from '../src/plan/shrinking/plan-size.js';
import { defaultFaultsWith } from '../src/run/possible-faults.js';
import { drawPlan } from '../src/run/draw-plan.js';
import { serves } from '../src/run/possible-settings.js';
import { defaultSettings } from '../src/run/settings.js';
import { workloads } from '../workloads/registry.js';

/** Number of seeds after which a bug counts as missed. */
export const MOST_SEEDS = 2_000;
/** Maximum number of runs for shrinking a failure. */
export const MOST_RUNS = 5_000;

/** A search for a planted bug, by a campaign with seeds of its own. */
export interface Search {
  readonly target: string;
  readonly bug: string;
  readonly campaign: number;
  /** True if the failure that is found is also shrunk. */
  readonly shrinks: boolean;
}

/** A planted bug that a campaign found, and the size of its shrunk failure. */
export interface Find {
  readonly seeds: number;
  readonly kind: string;
  readonly shrunk?: { readonly operations: number; readonly faults: number; readonly seconds: number };
}

const inline: CandidateRunner = { workers: 1, reproduce };

/** Returns the campaign that `splitbrain torture --bug` runs, over all workloads, but with runs half as long. */
function campaignOf({ target, bug, campaign }: Search): Campaign {
  const settings = {
    ...defaultSettings,
    target,
    bugs: [bug],
    timeLimitMs: 5_000,
    seed: '',
  };
  const served = workloads.filter((workload) => serves(builtIn.target(target), workload));
  const cells = cellsOf(
    { ...settings, faults: defaultFaultsWith(settings) },
    { workloads: served.map((workload) => workload.name) },
  );
  return { seed: `planted ${campaign}`, cells, seeds: MOST_SEEDS, swarm: true };
}

/** Returns the first seed that breaks a promise, with the number of seeds until then. */
async function firstFailure(
  campaign: Campaign,
): Promise<{ readonly seeds: number; readonly plan: Plan; readonly failure: Failure } | undefined> {
  let seeds = 0;
  for (const task of tasksOf(campaign, { index: 1, count: 1 })) {
    seeds++;
    const [failure] = (await runSeed(task)).failures;
    if (failure) return { seeds, plan: drawPlan(task.settings), failure };
  }
  return undefined;
}

async function find(search: Search): Promise<Find | null> {
  const found = await firstFailure(campaignOf(search));
  if (!found) return null;
  const { seeds, plan, failure } = found;
  if (!search.shrinks) return { seeds, kind: failure.kind };
  const began = process.cpuUsage();
  const shrunk = await shrink({ plan, failure, runner: inline, maxRuns: MOST_RUNS });
  if (!shrunk) throw new Error(`${search.bug}: seed ${plan.seed} did not fail a second time`);
  const { user, system } = process.cpuUsage(began);
  const { operations, faults } = planSize(shrunk.plan);
  return { seeds, kind: failure.kind, shrunk: { operations, faults, seconds: (user + system) / 1e6 } };
}

process.on('message', (search: Search) => {
  find(search).then(
    (found) => process.send?.({ found }),
    (error: Error) => process.send?.({ error: error.message }),
  );
});
