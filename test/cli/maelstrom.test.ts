import { chmodSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectFolder } from '../examples/project-folder.js';
import { splitbrain } from './splitbrain.js';

const node = (more = ''): string => `#!/usr/bin/env node
let me;
require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  me ??= body.node_id;
  ${more}
  const { type, msg_id, echo } = body;
  console.log(JSON.stringify({ src: me, dest: src, body: { type: type + '_ok', in_reply_to: msg_id, echo } }));
});
`;

const cwd = projectFolder({
  'package.json': '{ "type": "commonjs" }',
  'my node.js': node(),
  'noisy.js': node(`if (body.type === 'init' && me === 'n1') console.log('ready!');`),
  'plain.js': node(),
  'garbage.js': node(`if (body.type === 'txn') {
    const txn = body.txn.map(([f, key, value]) => [f, key, f === 'r' ? -7 : value]);
    return console.log(JSON.stringify({ src: me, dest: src, body: { type: 'txn_ok', in_reply_to: body.msg_id, txn } }));
  }`),
  'configured/splitbrain.config.mjs': `export default { bin: 'node ../plain.js', workload: 'echo', timeLimitMs: 500, faults: [] };`,
});
chmodSync(join(cwd, 'my node.js'), 0o755);

const brief = ['--workload', 'echo', '--time-limit', '500ms', '--faults', 'none'];

test('an unmodified node runs, and its command is recorded in the plan', async () => {
  const { code, out, err } = await splitbrain(['test', '--bin', "./'my node.js'", ...brief], { cwd });
  expect(code, err).toBe(0);
  expect(out).toMatch(/Messages: 2 per operation: 0 between servers, 2 with clients/);
  const { statistics } = JSON.parse(readFileSync(join(cwd, 'store/latest/environment.json'), 'utf8')) as {
    statistics: object;
  };
  expect(statistics).toMatchObject({ availability: 1, messagesPerOperation: { all: 2 } });
  expect((await splitbrain(['replay', 'store/latest', '--bin', "./'my node.js'"], { cwd })).code).toBe(0);
});

test('a malformed message is reported first, with its node and the expected format', async () => {
  const { code, out } = await splitbrain(['test', '--bin', 'node noisy.js', ...brief], { cwd });
  expect(code).toBe(1);
  expect(out).toContain('A node violated the protocol');
  expect(out).toMatch(/Node n1 violated the protocol at [\d.]+ s: it wrote “ready!”/);
  expect(out).toMatch(/Expected one JSON object per\s+line/);
});

test.each(['txn-list-append', 'txn-rw-register'])(
  'a node whose every read returns a value that was never written fails read committed in %s',
  async (workload) => {
    const options = ['--workload', workload, '--nodes', '1', '--time-limit', '500ms', '--faults', 'none'];
    const { code, out } = await splitbrain(
      ['test', '--bin', 'node garbage.js', ...options, '--require', 'read-committed'],
      { cwd },
    );
    expect(code).toBe(1);
    expect(out).toContain('Garbage read');
  },
);

test('the config file may name the node', async () => {
  const { code, out } = await splitbrain(['test'], { cwd: join(cwd, 'configured') });
  expect(out).toContain('maelstrom · echo');
  expect(code).toBe(0);
});

test.each([
  ['nodee x.js', /Cannot find the program nodee on the PATH/],
  ['./plain.js', /plain\.js is not executable.*chmod \+x/],
])('%s cannot be started, and leaves no run', async (command, why) => {
  const { code, err } = await splitbrain(['test', '--bin', command, ...brief, '--store', 'none'], { cwd });
  expect(code).toBe(254);
  expect(err).toMatch(why);
  expect(existsSync(join(cwd, 'none'))).toBe(false);
});
