import type { Group, Measurement } from './group.js';
import { median, interquartileRange, ms } from './measure.js';
import type { Measured } from './porcupine-case.js';
import { type Case, cases } from './porcupine-cases.js';
import { inSubprocess } from './subprocess.js';

const columns = [
  'porcupine',
  'operations',
  'verdict',
  'method',
  'cold',
  'warm',
  'IQR',
  'goal',
  'met',
  '× baseline',
  'peak memory',
];

/** Measures `porcupine-ts` against its performance goals. Each case runs in a subprocess. */
export const porcupineGroup: Group = {
  names: cases.map(({ name }) => name),
  async measure(isWanted): Promise<Measurement> {
    const [table, failures]: [string[][], string[]] = [[columns], []];
    for (const benchmark of cases.filter(({ name }) => isWanted(name))) {
      try {
        const measured = await inSubprocess<Measured>('porcupine-case.js', benchmark.name);
        table.push(rowOf(benchmark, measured));
        const { verdict } = measured;
        if (verdict !== benchmark.verdict)
          failures.push(`${benchmark.name}: expected the verdict ${benchmark.verdict}, found ${verdict}.`);
      } catch (error) {
        table.push([benchmark.name, '', 'none']);
        failures.push(`${benchmark.name}: ${(error as Error).message}`);
      }
    }
    return { table, failures };
  },
};

function rowOf({ name, verdict: expected, goalMs, goalMb }: Case, measured: Measured): string[] {
  const { operations, verdict, method, coldMs, warmMs, passMs, peakMb } = measured;
  const warm = median(warmMs);
  const isMet = verdict === expected && warm <= goalMs && peakMb <= goalMb;
  return [
    name,
    operations.toLocaleString('en'),
    String(verdict),
    method,
    ms(coldMs),
    ms(warm),
    interquartileRange(warmMs),
    `${goalMs} ms${goalMb < Infinity ? `, ${goalMb} MB` : ''}`,
    isMet ? 'yes' : 'no',
    (warm / median(passMs)).toFixed(1),
    `${Math.round(peakMb)} MB`,
  ];
}
