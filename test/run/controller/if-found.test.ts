import { expect, test } from 'vitest';
import { read, write } from '../../../src/api/experiment.js';
import { simulate } from '../../../src/run/controller/simulate.js';
import { planOf } from '../../../src/search/experiment/script.js';
import { singleLeader } from '../../../targets/reference/single-leader/target.js';

test('a conditional operation is skipped if its predecessor found nothing', async () => {
  const options = singleLeader.options(3).parse({});
  const dependentWrite = (atMs: number, value: number) => ({
    ...write(atMs, 'n1', 'answer', value),
    ifFound: true as const,
  });
  const clients = [
    [dependentWrite(450, 1), read(500, 'n1', 'question'), dependentWrite(510, 2), dependentWrite(520, 3)],
    [write(600, 'n1', 'question', 4)],
    [read(700, 'n1', 'question'), dependentWrite(710, 5), read(720, 'n1', 'answer')],
  ];
  const script = { clients, faults: [], untilMs: 1_000 };
  const context = { id: 'found', target: 'single-leader', workload: 'question-answer', nodes: 3, options };
  const { events } = await simulate(planOf(script, context), singleLeader);
  const done = events.filter(({ type, final }) => type === 'ok' && !final);
  expect(done.map(({ key, value }) => [key, value])).toEqual([
    ['question', null],
    ['question', 4],
    ['question', 4],
    ['answer', 5],
    ['answer', 5],
  ]);
});
