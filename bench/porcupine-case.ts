// Runs one benchmark from `porcupine-cases.ts` and prints JSON. It runs in a subprocess so that the first check is
// cold.
import { checkOperations } from 'porcupine-ts';
import { timed } from './measure.js';
import { cases } from './porcupine-cases.js';
import { peakMemoryMb } from './subprocess.js';

/** Measurements of one case. */
export interface Measured {
  readonly operations: number;
  readonly verdict: boolean | 'unknown';
  readonly method: string;
  readonly coldMs: number;
  readonly warmMs: readonly number[];
  /** The baseline in milliseconds: sorting the calls and counting the inputs, which any check must do. */
  readonly passMs: readonly number[];
  /** Peak memory in mebibytes up to the end of the first check. */
  readonly peakMb: number;
}

const TIMEOUT_MS = 10_000;
/** How long to repeat short checks, in milliseconds, to warm up and to average out clock resolution. */
const WARM_MS = 1_500;
const MAX_RUNS = 101;

/** Repeats an action until the time is up, and at least three times. */
async function repeated(action: () => unknown): Promise<number[]> {
  const runs: number[] = [];
  for (const began = performance.now(); runs.length < MAX_RUNS;) {
    runs.push(await timed(action));
    if (runs.length >= 3 && performance.now() - began > WARM_MS) break;
  }
  return runs;
}

const found = cases.find(({ name }) => name === process.argv[2]);
if (!found) throw new Error(`Unknown benchmark "${process.argv[2]}".`);
const { model, make } = found;
const operations = make();
let result = { verdict: 'unknown' as boolean | 'unknown', method: '' };
const check = (): void => {
  const { verdict, partitions } = checkOperations(model, operations, { timeoutMs: TIMEOUT_MS });
  result = { verdict, method: [...new Set(partitions.map(({ method }) => method))].join() };
};
const coldMs = await timed(check);
const peakMb = peakMemoryMb();
const measured: Measured = {
  ...result,
  operations: operations.length,
  coldMs,
  warmMs: result.verdict === 'unknown' ? [coldMs] : await repeated(check),
  passMs: await repeated(() => {
    const seen = new Map<unknown, number>();
    const calls = Float64Array.from(operations, ({ call }) => call).sort();
    for (const { input } of operations) seen.set(input, calls.length);
  }),
  peakMb,
};
console.log(JSON.stringify(measured));
