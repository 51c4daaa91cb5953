import { expect, test } from 'vitest';
import { projectFolder } from '../examples/project-folder.js';
import { splitbrain } from './splitbrain.js';

const experiment = (id: string, never: string): string => `
import { defineExperiment, partition, read, write } from 'splitbrain/experiment';
export default defineExperiment({
  id: '${id}',
  design: 'w=1, r=1',
  description: 'A read across a partition misses a write.',
  target: 'leaderless',
  workload: 'register',
  nodes: 3,
  options: { w: 1, r: 1, repair: 'none' },
  shows: { guarantee: 'regular-register', kinds: ['stale-read'] },
  never: ['${never}'],
  script: {
    clients: [[write(1_100, 'n1', 'x', 1)], [read(1_500, 'n2', 'x'), read(1_600, 'n1', 'x')]],
    faults: [partition(1_000, 2_000, ['n1'], ['n2', 'n3'])],
    untilMs: 3_000,
  },
  campaign: { seeds: 3 },
});`;

const cwd = projectFolder({
  'right.ts': experiment('MY1', 'integrity'),
  'wrong.ts': experiment('MY2', 'linearizability'),
  'empty.ts': experiment('MY3', 'integrity').replace(/shows: .*\s+never: .*/, 'never: [],'),
  'listed.config.mjs': `export default { experiments: ['./right.ts'] };`,
});

test('an experiment from a module runs its script and its random plans', async () => {
  const { code, out, err } = await splitbrain(['experiment', 'MY1', '--load', './right.ts', '--json'], {
    cwd,
  });
  expect(code, err).toBe(0);
  expect(JSON.parse(out)).toMatchObject({ id: 'MY1', random: { seeds: 3 } });
});

test('an experiment whose expectation is wrong exits with 1', async () => {
  expect(
    (await splitbrain(['experiment', 'MY2', '--load', './wrong.ts', '--seeds', '0'], { cwd })).code,
  ).toBe(1);
});

test('an experiment without expectations is rejected, because it could not fail', async () => {
  const { code, err } = await splitbrain(['experiment', 'MY3', '--load', './empty.ts', '--seeds', '0'], {
    cwd,
  });
  expect(err).toContain('Experiment MY3 has no expectations');
  expect(code).toBe(254);
});

test('the experiments of a config file are listed after the built-in ones', async () => {
  const { out } = await splitbrain(['experiment', '--config', 'listed.config.mjs'], { cwd });
  expect(out).toMatch(/SL1 [^]*Custom experiments\s+MY1 /);
});
