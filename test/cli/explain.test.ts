import { readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Explanation } from '../../src/run/explanation.js';
import { projectFolder } from '../examples/project-folder.js';
import { splitbrain } from './splitbrain.js';

/** The store from docs/your-own-system.md, which never retransmits a lost replication message. */
const store = `import { defineTarget } from 'splitbrain';
export default defineTarget({
  name: 'notes',
  claims: ['linearizability'],
  start(host) {
    const values = new Map<unknown, unknown>();
    return {
      receive(from, { type, key, value, msg_id }) {
        if (type !== 'read') values.set(key, value);
        if (type === 'copy') return;
        const others = host.nodes.filter((node) => node !== host.id);
        if (type === 'write') for (const node of others) host.send(node, { type: 'copy', key, value });
        host.send(from, { type: 'ok', in_reply_to: msg_id, value: values.get(key) ?? null });
      },
    };
  },
});`;

const cwd = projectFolder({ 'store.ts': store });
const small = [
  '--nodes',
  '3',
  '--rate',
  '10',
  '--concurrency',
  '2',
  '--time-limit',
  '1s',
  '--quiescence',
  '100ms',
];
const own = ['--target', './store.ts'];
const run = (...words: readonly string[]) => splitbrain([...words], { cwd });

describe('splitbrain explain', () => {
  beforeAll(async () => {
    const { code } = await run(
      'test',
      '--target',
      './store.ts',
      '--faults',
      'partition',
      '--seed',
      '1',
      ...small,
    );
    expect(code).toBe(1);
  });

  test('explains a failed run of a custom store, and adds the explanation to its report', async () => {
    const { out, code, err } = await run('explain', 'store/latest', ...own, '--forks', '10', '--json');
    expect(code, err).toBe(0);
    const explanation = JSON.parse(out) as Explanation & { run: string };
    expect(explanation).toMatchObject({
      version: 1,
      // The command names the run's directory, because `latest` will change.
      run: relative(realpathSync(cwd), realpathSync(join(cwd, 'store/latest'))),
    });
    expect(explanation.curve.at(-1)).toMatchObject({ failed: 10, of: 10 });
    const page = (): string => readFileSync(join(cwd, 'store/latest/index.html'), 'utf8');
    expect(page()).toContain('When did the failure become likely?');
    // The explanation survives regenerating the report.
    await run('report', 'store/latest');
    expect(page()).toContain('When did the failure become likely?');
    expect((await run('explain', 'store/latest', ...own, '--forks', '10', '--json')).out).toBe(out);
  });

  test('runs a seed with the same options as test', async () => {
    const options = [
      '--target',
      './store.ts',
      '--faults',
      'partition',
      '--seed',
      '1',
      '--forks',
      '5',
      ...small,
    ];
    const { out, code } = await run('explain', ...options);
    expect(code).toBe(0);
    expect(out).toMatch(/^✗ .*\n\n(?:The failure (?:became|was) likely|Several events together)/);
    expect(out).toContain('100%');
  });

  test.each([
    [[], 'Expected a run to explain, such as store/latest'],
    [['store/latest', ...own, '--failure', 'lost'], 'Unknown failure "lost". Available'],
    [['--seed', '1', '--faults', 'none', ...small], 'This run violates no claim in simulation'],
    [['nowhere'], 'No run found at nowhere'],
  ])('rejects input with no failure to explain: %s', async (words, why) => {
    const { err, code } = await run('explain', ...words);
    expect(err).toContain(why);
    expect(code).toBe(254);
  });

  test('rejects a run that was not simulated, and suggests an alternative', async () => {
    const file = join(cwd, 'store/latest/environment.json');
    const before = readFileSync(file, 'utf8');
    writeFileSync(file, before.replace('"simulation"', '"processes"'));
    const { err, code } = await run('explain', 'store/latest', ...own);
    writeFileSync(file, before);
    expect(err).toContain('ran in real time on the processes cluster');
    expect(err).toContain('npx splitbrain replay store/latest --load ./store.ts --cluster simulation');
    expect(code).toBe(254);
  });
});
