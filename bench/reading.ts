import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Group, Measurement } from './group.js';
import { longShape, writeLongHistory } from './histories/long-file.js';
import { median, ms, range } from './measure.js';
import type { Measured } from './reading-case.js';
import { inSubprocess } from './subprocess.js';

const name = longShape.seed;
const GOAL_MS = 2_000;

const columns = [
  'reading JSONL into model operations',
  'operations',
  'cold',
  'warm',
  'range',
  'goal',
  'met',
  '× plain JSON',
  'peak memory',
];

/** Measures the time to convert a history file to the operations that `porcupine-ts` checks. */
export const readingGroup: Group = {
  names: [name],
  async measure(): Promise<Measurement> {
    const folder = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'));
    try {
      const path = join(folder, 'history.jsonl');
      writeLongHistory(path);
      const measured = await inSubprocess<Measured>('reading-case.js', path);
      const { verdict } = measured;
      const failures = verdict === true ? [] : [`${name}: expected the verdict true, found ${verdict}.`];
      return { table: [columns, rowOf(measured)], failures };
    } catch (error) {
      return { table: [columns, [name]], failures: [`${name}: ${(error as Error).message}`] };
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
};

function rowOf({ coldMs, warmMs, passMs, peakMb }: Measured): string[] {
  const warm = median(warmMs);
  return [
    name,
    longShape.operations.toLocaleString('en'),
    ms(coldMs),
    ms(warm),
    range(warmMs),
    ms(GOAL_MS),
    warm <= GOAL_MS ? 'yes' : 'no',
    (warm / median(passMs)).toFixed(1),
    `${Math.round(peakMb)} MB`,
  ];
}
