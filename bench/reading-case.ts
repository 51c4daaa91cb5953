// Benchmarks reading a history file in a subprocess, and prints the result as JSON.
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
  /** The baseline in milliseconds: parsing each line as JSON, which any reader must do. */
  readonly passMs: readonly number[];
  /** Peak memory in MiB during the first read. */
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

/** Performs the cold read. Its result goes out of scope afterward, so that it does not slow down later reads. */
async function coldRead(): Promise<Pick<Measured, 'verdict' | 'coldMs' | 'peakMb'>> {
  const began = performance.now();
  const { model, operations } = await read();
  const coldMs = performance.now() - began;
  const peakMb = peakMemoryMb();
  return { verdict: checkOperations(model, operations).verdict, coldMs, peakMb };
}

const measured: Measured = {
  ...(await coldRead()),
  warmMs: await repeated(read),
  passMs: await repeated(() => {
    for (const line of readFileSync(path, 'utf8').split('\n')) if (line !== '') JSON.parse(line);
  }),
};
console.log(JSON.stringify(measured));
