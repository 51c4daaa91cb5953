// What a run leaves behind: nothing, unless --keep asks for it.

import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { projectFolder } from '../examples/project-folder.js';
import { splitbrain } from './splitbrain.js';

const cwd = mkdtempSync(join(tmpdir(), 'splitbrain-keep-'));
afterAll(() => rmSync(cwd, { recursive: true }));

const run = (words: string) => splitbrain(words.split(' '), { cwd });
const short =
  'test --cluster processes --nodes 1 --faults none --time-limit 1s --quiescence 0s --seed 1 --keep';
const data = join(cwd, 'store', 'latest', 'nodes', 'n1', 'data');

test('--keep leaves the data of a run that does not pass, and says where', async () => {
  const { code, err } = await run(`${short} --min-evidence 1000000`);
  expect(code, err).toBe(2);
  expect(err).toMatch(/their data was kept in store\/.*\/nodes\./);
  expect(existsSync(data)).toBe(true);
});

test('--keep removes the data of a run that passes', async () => {
  const { code, out, err } = await run(`${short} --min-evidence 1 --rate 50`);
  expect(code, out + err).toBe(0);
  expect(existsSync(data)).toBe(false);
});

test.each([
  ['test --keep', /--keep requires --cluster docker or processes/],
  ['test --keep --dry-run', /cannot be used with/],
  ['replay --seed 1 --keep --no-check', /cannot be used with --bisect or --no-check/],
])('%s is rejected', async (words, message) => {
  const { code, err } = await run(words);
  expect([code, err]).toEqual([254, expect.stringMatching(message)]);
});

test('uncaught errors in a client end the run, but not before it has cleaned up', async () => {
  const project = projectFolder({
    'target.mjs': `
      import { connect } from 'node:net';
      import { defineTarget, server } from 'splitbrain';
      const listen = 'require("net").createServer().listen(process.argv[1])';
      const unguarded = () => new Promise(() => connect(9, '127.0.0.1'));
      export default defineTarget({
        name: 'unguarded',
        nodes: server({ command: ({ port }) => [process.execPath, '-e', listen, port] }),
        client: () => ({ read: unguarded, write: unguarded }),
      });`,
  });
  const { code, err } = await splitbrain('test --target ./target.mjs --nodes 1 --faults none'.split(' '), {
    cwd: project,
  });
  expect(code, err).toBe(255);
  expect(err.match(/^error: /gm), err).toHaveLength(1);
  expect(err).toContain("an 'error' listener");
  const files = readdirSync(join(project, 'store'), { recursive: true }).map((file) =>
    basename(String(file)),
  );
  expect(files).toContain('environment.json');
  expect(files).not.toContain('nodes');
});
