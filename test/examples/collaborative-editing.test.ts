import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { splitbrain } from '../cli/splitbrain.js';
import { packedProjectFolder } from './project-folder.js';

const example = join(import.meta.dirname, '../../examples/collaborative-editing');
const files = readdirSync(example).map((name) => [name, readFileSync(join(example, name), 'utf8')] as const);
const cwd = packedProjectFolder(Object.fromEntries(files));
const program = join(cwd, 'node_modules', 'splitbrain', 'bin', 'splitbrain.js');
const run = (words: string) => splitbrain(words.split(' '), { cwd, program });

test.each(['yjs', 'automerge'])('%s converges in simulation, and its runs are reproducible', async (name) => {
  const { code, out, err } = await run(
    `test --target ./${name}.ts --workload text --nodes 3 --time-limit 3s --seed 1`,
  );
  expect(code, `${out}\n${err}`).toBe(0);
  expect((await run(`replay store/latest --target ./${name}.ts`)).out).toContain(
    'The history is identical, byte for byte',
  );
});

test('ShareDB runs in real processes', async () => {
  const { code, out, err } = await run('test --target ./sharedb.ts --nodes 3 --time-limit 3s --seed 1');
  expect(code, `${out}\n${err}`).toBe(0);
  expect(out).toContain('sharedb · text · processes');
});
