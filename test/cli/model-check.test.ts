import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { projectFolder } from '../examples/project-folder.js';
import { splitbrain } from './splitbrain.js';

const cwd = projectFolder({});
const args = ['model-check', '--operations', 'write x, read x'];

test('a counterexample is saved with a report, and replay repeats the search', async () => {
  const { code, out } = await splitbrain([...args, '--bug', 'read-one'], { cwd });
  const [, steps = ''] = /(Shortest counterexample [^]*)/.exec(out) ?? [];
  expect(steps).toMatch(/client 1 completes read x=null\n$/);
  expect(code).toBe(1);
  expect(readFileSync(`${cwd}/store/latest/index.html`, 'utf8')).toContain('<h2>Counterexample</h2>');
  const again = await splitbrain(['replay', 'store/latest'], { cwd });
  expect(again.out).toContain(steps);
  expect(again.code).toBe(1);
});

test('an incomplete search reports its progress', async () => {
  const large = ['model-check', '--operations', 'write x, write x, write x, read x', '--crashes', '2'];
  const timed = await splitbrain([...large, '--budget', '500ms'], { cwd });
  expect(timed.out).toMatch(
    /No violation in the first \d+ steps? of any schedule. Then the search ran out of time./,
  );
  expect(timed.code).toBe(2);
  const interrupted = await splitbrain(large, {
    cwd,
    during: (child) =>
      child.stderr?.on('data', (text: Buffer) => {
        if (text.includes('Estimate from')) child.kill('SIGINT');
      }),
  });
  expect(interrupted.out).toContain('Then the search was interrupted.');
  expect(interrupted.code).toBe(130);
});

test('unknown operations are rejected', async () => {
  const { code, err } = await splitbrain(['model-check', '--operations', 'cas x'], { cwd });
  expect(err).toContain('Unknown operation "cas" in this workload. Available: read, write');
  expect(code).toBe(254);
});
