// Measures one campaign benchmark on a worker thread, as campaigns run.
import { builtIn } from '../src/cli/builtins.js';
import { EventQueue, type Scheduled } from '../src/cluster/simulation/event-queue.js';
import { pair } from '../src/history/pair.js';
import { checkRun } from '../src/run/check-run.js';
import { simulate } from '../src/run/controller/simulate.js';
import { drawPlan } from '../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../src/run/settings.js';
import { defaultFaults } from '../src/run/supported-faults.js';
import { measure, median, RUNS } from './measure.js';

/** A batch of seeds for one target and run size. */
export interface Seeds {
  readonly name: string;
  readonly target: string;
  readonly workload: string;
  readonly seeds: number;
  readonly settings: Pick<RunSettings, 'timeLimitMs' | 'rate'>;
}

/** Measurements of one case. */
export interface Measured {
  readonly passes: readonly Pass[];
  /** The time in milliseconds to process the same number of no-op events. */
  readonly bareMs: number;
}

/** Number of warm-up passes. JIT compilation is negligible in a nightly run, so it is excluded. */
const WARM_UPS = 5;

/** Runs the batch repeatedly. */
export default async function measureSeeds(batch: Seeds): Promise<Measured> {
  const all: Pass[] = [];
  while (all.length < WARM_UPS + RUNS) all.push(await pass(batch));
  const { events } = all[0] as Pass;
  return { passes: all.slice(WARM_UPS), bareMs: median(await measure(() => bareEvents(events))) };
}

/** The results of one pass over the batch. Times are totals, in milliseconds. */
export interface Pass {
  readonly drawMs: number;
  readonly simulateMs: number;
  readonly checkMs: number;
  readonly totalMs: number;
  readonly operations: number;
  readonly events: number;
  /** Seeds that violated a claim. There should be none. */
  readonly failed: readonly string[];
}

/** Returns settings with five nodes, ten clients, majority quorums (w = r = 3) and all faults. */
const settingsOf = ({ settings, name, target, workload }: Seeds, number: number): RunSettings => ({
  ...defaultSettings,
  ...settings,
  target,
  workload,
  faults: defaultFaults('simulation', builtIn),
  seed: `${name} ${number}`,
});

async function pass(batch: Seeds): Promise<Pass> {
  let [drawMs, simulateMs, checkMs, operations, events] = [0, 0, 0, 0, 0];
  const failed: string[] = [];
  for (let number = 0; number < batch.seeds; number++) {
    const settings = settingsOf(batch, number);
    const began = performance.now();
    const plan = drawPlan(settings, builtIn);
    const drawn = performance.now();
    const run = await simulate(plan, builtIn.target(plan.target));
    const simulated = performance.now();
    const history = pair(run.events);
    const { valid } = checkRun(history, plan, run.groundTruth, { catalog: builtIn, claimedOnly: true });
    checkMs += performance.now() - simulated;
    simulateMs += simulated - drawn;
    drawMs += drawn - began;
    operations += history.operations.length;
    events += run.eventCount;
    if (valid === false) failed.push(settings.seed);
  }
  return { drawMs, simulateMs, checkMs, totalMs: drawMs + simulateMs + checkMs, operations, events, failed };
}

interface BareEvent extends Scheduled<BareEvent> {
  readonly action: () => void;
}

/** Processes no-op events, which gives a lower bound on simulation time under the machine's current load. */
function bareEvents(count: number): void {
  const queue = new EventQueue<BareEvent>();
  let sequence = 0;
  const schedule = (now: number): void => {
    const at = now + 1 + (Math.imul(sequence, 0x9e3779b9) >>> 12);
    queue.push({ at, sequence: sequence++, action: () => schedule(at) });
  };
  for (let waiting = 0; waiting < 100; waiting++) schedule(0);
  for (let event = 0; event < count; event++) queue.pop()?.action();
}
