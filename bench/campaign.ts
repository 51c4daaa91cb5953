import { startThreads } from '../src/base/thread-pool.js';
import { defaultSettings } from '../src/run/settings.js';
import { targets } from '../targets/registry.js';
import type { Measured, Pass, Seeds } from './campaign-case.js';
import type { Group, Measurement } from './group.js';
import { median, ms } from './measure.js';

/** A batch of seeds, and the throughput that one core should reach. */
interface Case extends Seeds {
  readonly goal: { readonly perSecond: number; readonly of: 'seeds' | 'operations' };
}

const sizes = [
  {
    size: 'small seeds',
    seeds: 40,
    settings: { timeLimitMs: 2_500, rate: 200 },
    goal: { perSecond: 100, of: 'seeds' },
  },
  {
    size: 'large seeds',
    seeds: 4,
    settings: { timeLimitMs: 20_000, rate: 500 },
    goal: { perSecond: 50_000, of: 'operations' },
  },
] as const;

/** Goals for the two oldest stores: twice their first measured throughput. */
const higherGoals: Readonly<Record<string, Record<Case['goal']['of'], number>>> = {
  leaderless: { seeds: 186, operations: 128_000 },
  'single-leader': { seeds: 150, operations: 152_000 },
};

const cases: readonly Case[] = targets
  .filter(({ start }) => start !== undefined)
  .flatMap(({ name: target, defaults }) =>
    sizes.map(({ size, ...benchmark }) => ({
      ...benchmark,
      goal: {
        ...benchmark.goal,
        perSecond: higherGoals[target]?.[benchmark.goal.of] ?? benchmark.goal.perSecond,
      },
      target,
      workload: defaults?.workload ?? defaultSettings.workload,
      name: `campaign of ${target}, ${size}`,
    })),
  );

const columns = [
  'campaign, one core',
  'median rate',
  'goal',
  'met',
  'operations',
  'time per seed',
  'plan',
  'simulate',
  'check',
  '× no-op events',
];

async function rowOf(benchmark: Case): Promise<{ row: string[]; failures: string[] }> {
  const { name, seeds, goal } = benchmark;
  const pool = startThreads<Seeds, Measured>({
    module: new URL('campaign-case.js', import.meta.url),
    count: 1,
  });
  const { passes, bareMs } = await pool.run(benchmark);
  await pool.destroy();
  const { operations, failed } = passes[0] as Pass;
  const of = (milliseconds: (pass: Pass) => number): number => median(passes.map(milliseconds));
  const totalMs = of((pass) => pass.totalMs);
  const share = (milliseconds: (pass: Pass) => number): string =>
    `${Math.round((of(milliseconds) / totalMs) * 100)}%`;
  const perSecond = ((goal.of === 'seeds' ? seeds : operations) / totalMs) * 1000;
  const row = [
    name,
    `${Math.round(perSecond).toLocaleString('en')} ${goal.of}/s`,
    `${goal.perSecond.toLocaleString('en')} ${goal.of}/s`,
    perSecond >= goal.perSecond ? 'yes' : 'no',
    Math.round(operations / seeds).toLocaleString('en'),
    ms(totalMs / seeds),
    share((pass) => pass.drawMs),
    share((pass) => pass.simulateMs),
    share((pass) => pass.checkMs),
    (totalMs / bareMs).toFixed(1),
  ];
  return { row, failures: failed.map((seed) => `seed ${seed} violates a claim of the target`) };
}

/** Measures single-threaded campaign throughput (planning, simulation and checking), after warming up. */
export const campaignGroup: Group = {
  names: cases.map(({ name }) => name),
  async measure(isWanted): Promise<Measurement> {
    const table: string[][] = [columns];
    const failures: string[] = [];
    for (const benchmark of cases.filter(({ name }) => isWanted(name))) {
      const measured = await rowOf(benchmark);
      table.push(measured.row);
      failures.push(...measured.failures);
    }
    return { table, failures };
  },
};
