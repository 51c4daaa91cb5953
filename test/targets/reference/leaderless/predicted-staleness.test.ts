import { expect, test } from 'vitest';
import { read, repeated, write } from '../../../../src/api/experiment.js';
import { stream } from '../../../../src/base/random.js';
import { missProbability, simulateVisibility } from '../../../../src/check/staleness/pbs.js';
import { measureStaleness } from '../../../../src/checkers.js';
import { pair } from '../../../../src/history/pair.js';
import { simulate } from '../../../../src/run/controller/simulate.js';
import { planOf } from '../../../../src/search/experiment/script.js';
import { leaderless } from '../../../../targets/reference/leaderless/target.js';

/** Every message takes between 1 and 21 ms. */
const network = { minLatencyMs: 1, meanLatencyMs: 10 } as const;
const CYCLES = 2_000;
const EVERY_MS = 200;

/** Runs one client that writes periodically, and ten that read at increasing delays after each write. */
async function observed(w: number, r: number) {
  const options = leaderless.options(3).parse({ ...leaderless.quorumOnlyOptions, w, r });
  const readers = Array.from({ length: 10 }, (_, index) =>
    repeated(510 + 3 * index, EVERY_MS, CYCLES, (atMs) => read(atMs, 'n1', 'x')),
  );
  const plan = planOf(
    {
      clients: [repeated(500, EVERY_MS, CYCLES, (atMs, value) => write(atMs, 'n1', 'x', value)), ...readers],
      faults: [],
      untilMs: 1_000 + CYCLES * EVERY_MS,
      network,
      syncMs: 0,
    },
    { id: `predicted ${w} ${r}`, target: 'leaderless', workload: 'register', nodes: 3, options },
  );
  return pair((await simulate(plan, leaderless)).events);
}

test.each([
  [1, 1],
  [2, 1],
  [1, 2],
])('with w=%i and r=%i the rate of stale reads matches the prediction', async (w, r) => {
  const history = await observed(w, r);
  const { unit } = stream('predicted', 'legs');
  const leg = Array.from({ length: 20_000 }, () => network.minLatencyMs + 2 * network.meanLatencyMs * unit());
  const legs = { write: leg, acknowledgment: leg, read: leg, response: leg };
  const missedAfter = simulateVisibility({ n: 3, w, r }, legs, unit, 200_000);

  const writes = history.operations.filter(({ f, final }) => f === 'write' && !final);
  let [stale, expected, variance, checked] = [0, 0, 0, 0];
  for (const { f, final, invokedAt, output } of history.operations) {
    const last = Math.floor(invokedAt / 1e6 / EVERY_MS - 2.5);
    const newest = writes[last];
    if (f !== 'read' || final || !newest || newest.completedAt > invokedAt) continue;
    const share = missedAfter((invokedAt - newest.completedAt) / 1e6);
    checked++;
    expected += share;
    variance += share * (1 - share);
    if (Number(output) < Number(newest.input)) stale++;
  }
  expect(checked).toBeGreaterThan(10_000);
  expect(expected).toBeGreaterThan(10);
  // A correct prediction exceeds four standard deviations with a probability of 1 in 16,000.
  expect(Math.abs(stale - expected), `${stale} stale, ${expected.toFixed(1)} expected`).toBeLessThan(
    4 * Math.sqrt(variance),
  );
  // Writes keep propagating beyond w replicas, so fewer reads miss them than with fixed quorums.
  const { reads, stale: missed } = measureStaleness(history, { maxKeys: 0 }) as {
    reads: number;
    stale: number;
  };
  expect(missed / reads).toBeLessThan(missProbability({ n: 3, w, r }, 1));
});
