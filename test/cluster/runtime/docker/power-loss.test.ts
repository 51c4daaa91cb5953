// Runs a small store with the classic durability bugs, and without them, under power loss from the command line.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, test } from 'vitest';
import type { Verdict } from '../../../../src/api/verdict.js';
import { splitbrain } from '../../../cli/splitbrain.js';
import { describeWithDocker } from './with-docker.js';

const cwd = join(import.meta.dirname, 'fixtures');
const target = './durable-target.mjs';
const dir = mkdtempSync(join(tmpdir(), 'splitbrain-power-'));
afterAll(() => rmSync(dir, { recursive: true }));

/** The node stays down until the final reads, so that no later write can hide a loss. */
const fault = {
  id: 'power-loss-1',
  kind: 'power-loss',
  atMs: 1_500,
  durationMs: 4_500,
  nodes: ['n1'],
  unsynced: 'lost',
  crashPoint: { call: 'fsync', nth: 3 },
};

/** Runs a generated plan, with its faults replaced by one crash point that exposes each of the bugs. */
async function verdictOf(save: string): Promise<Verdict> {
  const workload = save.startsWith('rename') ? 'register' : 'append-log';
  const generated = await splitbrain(
    [
      ...['test', '--target', target, '--cluster', 'docker', '--nodes', '1', '-o', `save=${save}`],
      ...['--workload', workload, '--faults', 'power-loss', '--time-limit', '6s', '--rate', '20'],
      // The outcome must not depend on how many operations a busy machine completes.
      ...[
        '--operation-timeout',
        '20s',
        '--min-evidence',
        '1',
        '--min-success',
        '0',
        '--fault-overlap',
        '100%',
      ],
      ...['--quiescence', '200ms', '--seed', '1', '--dry-run'],
    ],
    { cwd },
  );
  const plan = join(dir, `${save}.json`);
  writeFileSync(plan, JSON.stringify({ ...(JSON.parse(generated.out) as object), faults: [fault] }));
  const options = ['--load', target, '--cluster', 'docker', '--store', join(dir, save), '--json'];
  const { out, err } = await splitbrain(['replay', plan, ...options], { cwd });
  if (out === '') throw new Error(err);
  return JSON.parse(out) as Verdict;
}

describeWithDocker('power loss in a container', () => {
  test.concurrent.for([
    { save: 'append-early-ack', valid: false },
    { save: 'append', valid: true },
    { save: 'rename-unsynced-directory', valid: false },
    { save: 'rename-unsynced-file', valid: false },
    { save: 'rename', valid: true },
    { save: 'rename-elsewhere', valid: 'unknown' },
  ])('a store that saves by $save is valid: $valid', async ({ save, valid }, { expect }) => {
    const verdict = await verdictOf(save);
    expect(verdict.valid, verdict.reasons.join('\n')).toBe(valid);
    const violated = verdict.results.filter(({ holds }) => holds === false).map(({ guarantee }) => guarantee);
    expect(violated.includes('linearizability')).toBe(valid === false);
  });
});
