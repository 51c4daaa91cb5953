import type { Group, Measurement } from './group.js';
import type { Measured } from './guarantees-case.js';
import { guaranteesCases } from './guarantees-cases.js';
import { median, ms } from './measure.js';
import { inSubprocess } from './subprocess.js';

const SIZES = [10_000, 100_000, 1_000_000];

const columns = [
  'guarantees',
  'operations',
  'cold',
  'warm',
  'ns per operation',
  'goal',
  'met',
  'peak memory',
];

/**
 * Measures how checking time scales with history length, on 100 keys and 50 sessions that read from lagging replicas.
 */
export const guaranteesGroup: Group = {
  names: guaranteesCases.map(({ name }) => name),
  async measure(isWanted): Promise<Measurement> {
    const table: string[][] = [columns];
    const failures: string[] = [];
    for (const { name, goalMs } of guaranteesCases.filter((guaranteesCase) =>
      isWanted(guaranteesCase.name),
    )) {
      for (const operations of SIZES) {
        const goal = goalMs !== undefined && operations === 1_000_000 ? goalMs : undefined;
        try {
          const measured = await inSubprocess<Measured>('guarantees-case.js', `${name} × ${operations}`);
          table.push(rowOf(name, operations, measured, goal));
        } catch (error) {
          failures.push(`${name}, ${operations} operations: ${(error as Error).message}`);
        }
      }
    }
    return { table, failures };
  },
};

function rowOf(
  name: string,
  operations: number,
  { coldMs, warmMs, peakMb }: Measured,
  goalMs: number | undefined,
): string[] {
  const warm = median(warmMs);
  return [
    name,
    operations.toLocaleString('en'),
    ms(coldMs),
    ms(warm),
    Math.round((warm * 1e6) / operations).toLocaleString('en'),
    goalMs === undefined ? '' : ms(goalMs),
    goalMs === undefined ? '' : warm <= goalMs ? 'yes' : 'no',
    `${Math.round(peakMb)} MB`,
  ];
}
