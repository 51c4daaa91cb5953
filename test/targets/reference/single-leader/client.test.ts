import { expect, test } from 'vitest';
import { invoke } from '../../../../src/api/experiment.js';
import { simulate } from '../../../../src/run/controller/simulate.js';
import { planOf } from '../../../../src/search/experiment/script.js';
import { singleLeader } from '../../../../targets/reference/single-leader/target.js';

test.each([
  ['counter', 1],
  ['epoch', '1-1'],
] as const)('with ids=%s, a client finds its row on the leader and then in the cache', async (ids, id) => {
  const options = singleLeader.options(3).parse({ ids });
  const script = {
    clients: [
      [
        invoke(600, 'n1', 'insert', 'users', 'ann'),
        invoke(700, 'n1', 'look-up', 'users'),
        invoke(800, 'n1', 'look-up', 'users'),
      ],
    ],
    faults: [],
    untilMs: 1_000,
  };
  const context = { id: 'rows', target: 'single-leader', workload: 'auto-increment', nodes: 3, options };
  const { events } = await simulate(planOf(script, context), singleLeader);
  const results = events.filter(({ type, final }) => type === 'ok' && !final).map(({ value }) => value);
  expect(results).toEqual([id, { id, row: 'ann' }, { id, row: 'ann' }]);
});
