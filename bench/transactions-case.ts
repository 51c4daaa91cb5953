// Benchmarks isolation checkers on one history in a subprocess, and prints the result as JSON.
import { checkerOf } from '../src/check/pipeline/registry.js';
import type { Measured } from './guarantees-case.js';
import { timed } from './measure.js';
import { peakMemoryMb } from './subprocess.js';
import { transactionsCases } from './transactions-cases.js';

const RUNS = 3;

const benchmark = transactionsCases[Number(process.argv[2])];
if (!benchmark) throw new Error(`Unknown benchmark "${process.argv[2]}".`);
const history = benchmark.history(benchmark.transactions);
// Each check gets a copy of the history, because intermediate results are cached with it.
const check = () => {
  const copy = { ...history };
  return benchmark.guarantees.map(
    (guarantee) => checkerOf(guarantee).check(copy, { minEvidence: 1, maxAnomalies: 20 }).holds,
  );
};

const began = performance.now();
const holds = check();
const coldMs = performance.now() - began;
const warmMs: number[] = [];
while (warmMs.length < RUNS) warmMs.push(await timed(check));
const measured: Measured = { holds: [...new Set(holds)], coldMs, warmMs, peakMb: peakMemoryMb() };
console.log(JSON.stringify(measured));
