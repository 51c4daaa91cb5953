import { builtIn } from '../src/cli/builtins.js';
import { resolveSettings } from '../src/cli/settings.js';
import { pair } from '../src/history/pair.js';
import { checkRun, checkSimulated } from '../src/run/check-run.js';
import { simulate } from '../src/run/controller/simulate.js';
import { drawPlan } from '../src/run/draw-plan.js';
import type { RunSettings } from '../src/run/settings.js';
import { targets } from '../targets/registry.js';
import type { Group, Measurement } from './group.js';
import { measure, median, ms, range, RUNS } from './measure.js';

/** A row of the table: a name, and the milliseconds of each run. */
interface Row {
  readonly name: string;
  /** Number of `unit`s in one run. */
  readonly amount: number;
  readonly unit: string;
  readonly runsMs: readonly number[];
}

/** Returns the target's default settings for a long run with partitions and clock skew. */
const longRun = (target: string): RunSettings =>
  resolveSettings(
    { target, faults: ['partition', 'clock'], seed: 'bench', timeLimitMs: 20_000, rate: 2_000 },
    {},
    builtIn,
  );

async function rowsOf(target: string): Promise<Row[]> {
  const plan = drawPlan(longRun(target), builtIn);
  const run = await simulate(plan, builtIn.target(target));
  const history = pair(run.events);
  const amount = history.operations.length;
  return [
    {
      name: `${target}: simulate, record and check`,
      amount,
      unit: 'operations',
      runsMs: await measure(() => checkSimulated(plan, { catalog: builtIn })),
    },
    {
      name: `${target}: simulate only`,
      amount,
      unit: 'operations',
      runsMs: await measure(() => simulate(plan, builtIn.target(target))),
    },
    {
      name: `${target}: pair and check only`,
      amount,
      unit: 'operations',
      runsMs: await measure(() => checkRun(pair(run.events), plan, undefined, { catalog: builtIn })),
    },
    {
      name: `${target}: simulation events`,
      amount: run.eventCount,
      unit: 'events',
      runsMs: await measure(() => simulate(plan, builtIn.target(target))),
    },
  ];
}

/** Targets whose replicas run in a simulation. */
const simulated = targets.filter(({ nodes }) => nodes === undefined);

/** Measures how fast targets are simulated, recorded and checked: on one thread, after warming up. */
export const simulationGroup: Group = {
  names: simulated.map(({ name }) => name),
  async measure(isWanted): Promise<Measurement> {
    const rows: Row[] = [];
    for (const { name } of simulated.filter((target) => isWanted(target.name)))
      rows.push(...(await rowsOf(name)));
    const columns = ['simulation', 'median rate', 'median time', `range of ${RUNS}`];
    const table = rows.map(({ name, amount, unit, runsMs }) => {
      const perSecond = (amount / median(runsMs)) * 1000;
      return [
        name,
        `${Math.round(perSecond).toLocaleString('en')} ${unit}/s`,
        ms(median(runsMs)),
        range(runsMs),
      ];
    });
    return { table: [columns, ...table], failures: [] };
  },
};
