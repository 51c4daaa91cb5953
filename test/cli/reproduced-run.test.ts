import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { projectFolder } from '../examples/project-folder.js';
import { bin } from './splitbrain.js';

const store = (name: string): string => `defineTarget({ name: '${name}', start: (host) => ({
  receive(from, { type, msg_id }) { host.send(from, { type: type + '_ok', in_reply_to: msg_id, value: null }); } }) })`;

const stores = `import { defineTarget } from 'splitbrain';
export const a = ${store('a')};
export const b = ${store('b')};`;

const own = `import { defineChecker, defineFault, defineTarget, defineWorkload, fc } from 'splitbrain';
const all = {
  targets: ['./stores.ts', ${store('inline')}],
  workloads: [defineWorkload({ name: 'reading', operations: ['read'], guarantees: ['prompt'],
    step: ({ keys }) => fc.constant({ f: 'read', key: keys[0], node: 0 }) })],
  faults: ['partition', defineFault({ kind: 'blink', inject: () => () => {} })],
  checkers: [defineChecker({ guarantee: 'prompt', find: ({ operations }) => ({ checked: operations.length, anomalies: [] }) })],
  nodes: 3, rate: 50, minEvidence: 1, options: {}, seed: '7', timeLimitMs: 1000,
};`;

/** Runs a printed command as if it had been pasted into a shell. */
const paste = (line: string, cwd: string) =>
  execa('sh', ['-c', line.replace(/^npx splitbrain/, `"${process.execPath}" "${bin}"`)], {
    cwd,
    reject: false,
    env: { NO_COLOR: '1' },
  });

const hashIn = (cwd: string): unknown =>
  (JSON.parse(readFileSync(join(cwd, 'store/latest/environment.json'), 'utf8')) as { historyHash?: string })
    .historyHash;

test.each([
  [
    'the defaults are restored',
    'splitbrain.config.ts',
    '--target leaderless --nodes 5 --rate 200 --faults kill,partition --workload register',
  ],
  ['everything comes from the config file', 'splitbrain.config.ts', '--target inline --workload reading'],
  [
    'a config file with another name',
    'other.config.ts',
    '--config other.config.ts --target a --workload reading',
  ],
  [
    'one of two targets in a module',
    'splitbrain.config.ts',
    '--config none --load ./stores.ts --target b --rate 100 --time-limit 1s',
  ],
  ['an option that looks like a number', 'splitbrain.config.ts', '--target leaderless -o w=1 --faults none'],
])('the printed command reproduces the run: %s', async (_, config, words) => {
  const cwd = projectFolder({ 'stores.ts': stores, [config]: `${own}\nexport default all;` });
  const first = await paste(`npx splitbrain test ${words}`, cwd);
  const [, command = ''] = /^Reproduce +(.*)$/m.exec(first.stdout) ?? [];
  expect(command, first.stderr).toMatch(/^npx splitbrain test --target /);
  const hash = hashIn(cwd);
  const again = await paste(command, cwd);
  expect(again.exitCode, again.stderr).toBe(first.exitCode);
  expect(hashIn(cwd)).toBe(hash);
  expect(again.stdout).toContain(command);
});
