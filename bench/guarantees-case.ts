// Benchmarks checkers on one history in a subprocess, and prints the result as JSON.
import { checkerOf, guaranteesNamed } from '../src/check/pipeline/registry.js';
import { measureStaleness } from '../src/check/staleness/measure.js';
import { checksOf } from './guarantees-cases.js';
import { laggingHistory } from './histories/lagging-history.js';
import { objectHistory } from './histories/object-history.js';
import { timed } from './measure.js';
import { peakMemoryMb } from './subprocess.js';

/** Measurements of one case. */
export interface Measured {
  readonly holds: readonly (boolean | 'unknown')[];
  readonly coldMs: number;
  readonly warmMs: readonly number[];
  readonly peakMb: number;
}

const RUNS = 3;
const SETTINGS = { minEvidence: 1, maxAnomalies: 20 };

const [name, count] = (process.argv[2] as string).split(' × ');
const guarantees = guaranteesNamed(checksOf(name as string));
const history = laggingHistory({
  seed: 'guarantees',
  operations: Number(count),
  keys: 100,
  sessions: 50,
  maxLag: 50,
});
// Each non-register guarantee gets its own history. Their lengths add up to the requested size.
const share = Math.floor(Number(count) / guarantees.length);
const objects = guarantees.map((guarantee) => objectHistory(guarantee, share));
// Each check gets a copy of the history, because intermediate results are cached with it.
const check = () => {
  const copy = { ...history };
  if (guarantees.length === 0) return [measureStaleness(copy, { maxKeys: 20 })?.k.atMost === 1];
  return guarantees.map(
    (guarantee, index) => checkerOf(guarantee).check(objects[index] ?? copy, SETTINGS).holds,
  );
};

const began = performance.now();
const holds = check();
const coldMs = performance.now() - began;
const peakMb = peakMemoryMb();
const warmMs: number[] = [];
while (warmMs.length < RUNS) warmMs.push(await timed(check));
const measured: Measured = { holds, coldMs, warmMs, peakMb };
console.log(JSON.stringify(measured));
