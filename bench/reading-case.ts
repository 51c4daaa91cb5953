// Measures how long it takes to read a history file, in a process of its own, and prints JSON.
import { readFileSync } from 'node:fs';
import { checkOperations } from 'porcupine-ts';
import { type ObjectHistory, objectHistory } from '../src/check/object/object-history.js';
import { readHistory } from '../src/history/formats/jsonl.js';
import { timed } from './measure.js';
import { peakMemoryMb } from './subprocess.js';

/** Measurements of one file. */
export interface Measured {
  readonly verdict: boolean | 'unknown';
  readonly coldMs: number;
  readonly warmMs: readonly number[];
  /** Milliseconds for only parsing each line as JSON, the minimum work of any reader. */
  readonly passMs: readonly number[];
  /** Peak memory in mebibytes up to the end of the first reading. */
  readonly peakMb: number;
}

const RUNS = 3;
const path = process.argv[2] as string;

async function repeated(action: () => unknown): Promise<number[]> {
  const runs: number[] = [];
  while (runs.length < RUNS) runs.push(await timed(action));
  return runs;
}

const read = async (): Promise<ObjectHistory> => objectHistory(await readHistory(path), 'register');

/** Reads the file for the first time. The result can be freed afterwards, because it would slow down later readings. */
async function firstReading(): Promise<Pick<Measured, 'verdict' | 'coldMs' | 'peakMb'>> {
  const began = performance.now();
  const { model, operations } = await read();
  const coldMs = performance.now() - began;
  const peakMb = peakMemoryMb();
  return { verdict: checkOperations(model, operations).verdict, coldMs, peakMb };
}

const measured: Measured = {
  ...(await firstReading()),
  warmMs: await repeated(read),
  passMs: await repeated(() => {
    for (const line of readFileSync(path, 'utf8').split('\n')) if (line !== '') JSON.parse(line);
  }),
};
console.log(JSON.stringify(measured));
