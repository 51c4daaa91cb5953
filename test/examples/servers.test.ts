import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { splitbrain } from '../cli/splitbrain.js';
import { processTable } from '../cluster/runtime/local/process-table.js';
import { packedProjectFolder } from './project-folder.js';

const root = join(import.meta.dirname, '..', '..');
const example = join(root, 'examples', 'python-primary-backup');
const page = readFileSync(join(root, 'docs', 'servers.md'), 'utf8');
const files = Object.fromEntries(
  readdirSync(example).map((name) => [name, readFileSync(join(example, name), 'utf8')]),
);

test('the page shows the example’s adapter, which is short', () => {
  const [, shown] = /^```ts\n\/\/ notes\.ts\n([\s\S]*?)^```/m.exec(page) ?? [];
  expect(shown).toBe(files['notes.ts']);
  expect(shown?.trimEnd().split('\n').length).toBeLessThanOrEqual(40);
});

const hasPython = spawnSync('python3', ['--version']).status === 0;

test.runIf(hasPython)(
  `a server in Python is found to serve stale reads, from the packed package${hasPython ? '' : ' (python3 is missing)'}`,
  async () => {
    const cwd = packedProjectFolder(files);
    const program = join(cwd, 'node_modules', 'splitbrain', 'bin', 'splitbrain.js');
    const run = (words: string) => splitbrain(words.split(' '), { cwd, program });
    const commands = [...page.matchAll(/^npx splitbrain (.*) # exit code (\d)$/gm)];
    expect(commands).toHaveLength(2);
    for (const [, words = '', code] of commands) {
      const ended = await run(`${words} --time-limit 5s`);
      expect(ended.code, `${words}\n${ended.err}\n${ended.out}`).toBe(Number(code));
      if (code === '1') expect(ended.out).toMatch(/✗ Stale read of \w+[^]*├─ write[^]*├─ read/);
    }
    const logs = readFileSync(join(cwd, 'store/latest/logs/n1.log'), 'utf8');
    expect(logs).toMatch(/^[\d.]+ primary with 0 notes$/m);
    const simulated = await run('test --target ./notes.ts --cluster simulation');
    expect(simulated).toMatchObject({ code: 254 });
    expect(simulated.err).toContain('Use --cluster processes');
    const session = await run('test --target ./notes.ts --workload session');
    expect(session.err).toContain('its client does not implement multi-read');
    expect(processTable().filter(({ command }) => command.includes(cwd))).toEqual([]);
  },
);
