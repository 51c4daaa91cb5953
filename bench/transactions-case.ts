// Judges the transactions of one case by levels of isolation, in a process of its own, and prints JSON.
import { checkerOf } from '../src/check/pipeline/registry.js';
import type { Measured } from './guarantees-case.js';
import { timed } from './measure.js';
import { peakMemoryMb } from './subprocess.js';
import { transactionsCases } from './transactions-cases.js';

const RUNS = 3;

const one = transactionsCases[Number(process.argv[2])];
if (!one) throw new Error(`There is no case ${process.argv[2]}.`);
const history = one.history(one.transactions);
// Each check gets a copy of the history, because intermediate results are cached with it.
const check = () => {
  const again = { ...history };
  return one.guarantees.map(
    (guarantee) => checkerOf(guarantee).check(again, { minEvidence: 1, maxAnomalies: 20 }).holds,
  );
};

const began = performance.now();
const holds = check();
const coldMs = performance.now() - began;
const warmMs: number[] = [];
while (warmMs.length < RUNS) warmMs.push(await timed(check));
const measured: Measured = { holds: [...new Set(holds)], coldMs, warmMs, peakMb: peakMemoryMb() };
console.log(JSON.stringify(measured));
