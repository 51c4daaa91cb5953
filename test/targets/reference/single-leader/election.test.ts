import { expect, test } from 'vitest';
import { partition, promote, read, type Script, write } from '../../../../src/api/experiment.js';
import { checkClaims } from '../../../../src/check/pipeline/pipeline.js';
import { builtIn } from '../../../../src/cli/builtins.js';
import { pair } from '../../../../src/history/pair.js';
import { simulate } from '../../../../src/run/controller/simulate.js';
import { planOf } from '../../../../src/search/experiment/script.js';

async function run(script: Script, given: Record<string, string>) {
  const target = builtIn.target('single-leader');
  const options = target.options(3).parse(given);
  const context = { id: 'election', target: target.name, workload: 'register', nodes: 3, options };
  const { events } = await simulate(planOf(script, context), target);
  return pair(events);
}

test('a forced election waits for the lease of a partitioned leader', async () => {
  const history = await run(
    {
      clients: [
        [write(600, 'n1', 'x', 1)],
        [write(1_030, 'n2', 'x', 2), write(1_300, 'n2', 'x', 3)],
        [read(1_100, 'n1', 'x')],
      ],
      faults: [partition(1_000, 3_000, ['n1'], ['n2', 'n3']), promote(1_005, 'n2')],
      untilMs: 4_000,
    },
    { leaderReads: 'lease' },
  );
  const { results } = checkClaims(history, {
    claims: [{ guarantee: 'linearizability', because: 'of the lease' }],
    guarantees: ['linearizability'],
    minEvidence: 0,
    maxAnomalies: 1,
  });
  expect(results.find(({ guarantee }) => guarantee === 'linearizability')?.holds).toBe(true);
  const outcomes = history.operations.map(({ f, input, type }) => `${f} ${JSON.stringify(input)} ${type}`);
  expect(outcomes).toContain('write 2 fail');
  expect(outcomes).toContain('write 3 ok');
});
