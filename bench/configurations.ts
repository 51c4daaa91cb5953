// `npm run configurations -- --from 0 --to 2000 --seeds 50` runs random valid configurations of the reference stores
// and prints a command that reproduces each failure. Ranges are independent, so the work can be sharded and resumed.
// Some configurations are a thousand times more expensive than others; --cpu-ms stops starting seeds for a
// configuration once it has used that much CPU time.
import { parseArgs } from 'node:util';
import { drawConfiguration, runConfiguration } from './random-configurations.js';

/** Number of configurations between two progress lines. */
const PROGRESS_EVERY = 100;

const { values } = parseArgs({
  options: {
    from: { type: 'string', default: '0' },
    to: { type: 'string', default: '2000' },
    seeds: { type: 'string', default: '50' },
    'cpu-ms': { type: 'string', default: 'Infinity' },
    seed: { type: 'string', default: 'c' },
  },
});
const [from, to, seeds] = [values.from, values.to, values.seeds].map(Number) as [number, number, number];
const budgetMs = Number(values['cpu-ms']);
if (![from, to, seeds].every(Number.isInteger) || from >= to || seeds < 1 || !(budgetMs > 0)) {
  console.error('Expected integers with --from below --to (exclusive), and positive --seeds and --cpu-ms.');
  process.exit(254);
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

const counts = { pass: 0, unknown: 0, fail: 0 };
for (let number = from; number < to; number++) {
  const configuration = drawConfiguration(values.seed, number);
  let isReported = false;
  const deadlineMs = cpuMs() + budgetMs;
  for (let index = 0; index < seeds && (index === 0 || cpuMs() < deadlineMs); index++) {
    const { valid, failure } = await runConfiguration(configuration, index);
    counts[valid === 'unknown' ? valid : valid ? 'pass' : 'fail']++;
    if (failure === undefined || isReported) continue;
    console.log(`FAIL configuration ${number}: ${failure}`);
    isReported = true;
  }
  if ((number + 1) % PROGRESS_EVERY !== 0 && number + 1 !== to) continue;
  const { pass, unknown, fail } = counts;
  console.log(
    `Configurations ${from} to ${number}, ${pass + unknown + fail} seeds: ${pass} pass, ${unknown} unknown, ${fail} fail; ${Math.round(cpuMs() / 1_000)} s of CPU`,
  );
}
if (counts.fail > 0) process.exitCode = 1;
