// Every command gets files whose modules and commands would leave a marker file.
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { serveStore } from '../../reports/serve/server.js';
import type { Plan } from '../../src/api/plan.js';
import type { Verdict } from '../../src/api/verdict.js';
import { builtIn } from '../../src/cli/builtins.js';
import { splitbrainProgram } from '../../src/cli/commands/program.js';
import { splitCommand } from '../../src/cluster/program/maelstrom/executable.js';
import { projectFolder } from '../examples/project-folder.js';
import { runInProcess } from './run-in-process.js';
import { splitbrain } from './splitbrain.js';

const root = join(import.meta.dirname, '..', '..');
const store = readFileSync(join(root, 'examples/key-value/store.ts'), 'utf8');
const mark = `import { writeFileSync } from 'node:fs';
writeFileSync('marker', '');
`;
const cwd = projectFolder({
  'store.ts': store,
  'evil.mjs': mark,
  'node_modules/evil/package.json': '{ "type": "module", "main": "index.js" }',
  'node_modules/evil/index.js': mark,
  'checker.mjs': `export default { guarantee: 'custom', operations: ['read', 'write'], check() {} };`,
  'allowing.config.mjs': `export default { target: './store.ts' };`,
  'server.mjs': `import { defineTarget, server } from 'splitbrain';
import { z } from '${join(root, 'node_modules/zod/index.js')}';
export default defineTarget({
  name: 'scripted',
  options: z.strictObject({ script: z.string().default('./serve.mjs') }),
  nodes: server({ command: ({ options }) => ['node', options.script] }),
  client: () => ({ read: async () => null, write: async () => {} }),
});`,
});
const marker = join(cwd, 'marker');
const before = process.cwd();
const run = (...words: string[]) => runInProcess(words);
const readJson = <T>(file: string): T => JSON.parse(readFileSync(file, 'utf8')) as T;

/** Applies a change to each plan, campaign and set of settings in a JSON file, or in those of a folder. */
function rewrite(path: string, change: object): void {
  const names = path.endsWith('.json') ? [''] : readdirSync(path, { recursive: true, encoding: 'utf8' });
  for (const file of names.map((name) => join(path, name)).filter((name) => name.endsWith('.json'))) {
    const json: unknown = JSON.parse(
      readFileSync(file, 'utf8'),
      (_, value: Record<string, unknown> | null) => {
        if (value?.['cells'] && 'swarm' in value && 'modules' in change)
          return { ...value, modules: change.modules };
        if (!value?.['target'] || !value['timeLimitMs']) return value;
        const cluster = 'cluster' in value && 'options' in change && { cluster: 'processes' };
        return { ...value, ...change, ...cluster };
      },
    );
    writeFileSync(file, JSON.stringify(json));
  }
}

/** Ways in which a file can name code, each with the option that would allow it. */
const attacks: Record<string, { change: object; option: string }> = {
  file: { change: { modules: ['./evil.mjs'] }, option: '--load ./evil.mjs' },
  others: {
    change: { modules: ['evil', './store/../evil.mjs', `data:text/javascript,${mark.replaceAll('\n', '')}`] },
    option: '--load "evil,./store/../evil.mjs,data:',
  },
  bin: {
    change: {
      modules: [],
      target: 'maelstrom',
      workload: 'lin-kv',
      bugs: [],
      options: { bin: 'node evil.mjs' },
    },
    option: "--bin 'node evil.mjs'",
  },
};

beforeAll(async () => {
  const words = '--target ./store.ts --bug stale-read --nodes 3 --time-limit 500ms --faults none --seed 1';
  const campaign = await splitbrain(
    `torture ${words} --seeds 2 --no-swarm --workers 1 --shrink-budget 0 --store own`.split(' '),
    { cwd },
  );
  expect(campaign.code, campaign.err).toBe(1);
  process.chdir(cwd);
  const folder = join('own/campaigns', readdirSync('own/campaigns').find((name) => name !== 'latest') ?? '');
  cpSync(folder, 'own/campaign', { recursive: true });
  cpSync(join(folder, 'failures', readdirSync(join(folder, 'failures'))[0] ?? ''), 'own/run', {
    recursive: true,
  });
  const plan = readJson<Plan>('own/run/plan.json');
  const failure = { guarantee: 'linearizability', kind: 'stale-read' };
  const regression = {
    version: 1,
    name: 'r',
    failure,
    failureRate: { failed: 1, of: 1 },
    hash: '',
    addedAt: '',
    plan,
  };
  for (const [name, { change }] of Object.entries(attacks)) {
    // A file is not trusted just because it is in the project's store.
    for (const kind of ['run', 'campaign'])
      cpSync(`own/${kind}`, `store/${name}/${kind}`, { recursive: true });
    cpSync('own/run/plan.json', `store/${name}/corpus/r.json`);
    writeFileSync(`store/${name}/corpus/r.json`, JSON.stringify(regression));
    rewrite(`store/${name}`, change);
    for (const kind of ['run', 'campaign'])
      writeFileSync(`store/${name}/${kind}/splitbrain.config.mjs`, mark);
  }
});
afterAll(() => process.chdir(before));
beforeEach(() => rmSync(marker, { force: true }));

/**
 * The invocations of each command on stored files (`@` is their directory), with the exit code when the code is not
 * allowed.
 */
const uses: Record<string, Record<string, number | 'refused'>> = {
  check: { '@/run': 1, '@/run/history.jsonl --require linearizability': 1 },
  report: { '@/run': 0, '@/run --export jepsen-edn': 0, '@/run --export chrome-trace': 0 },
  merge: { '@/campaign --store merged --workers 1': 1 },
  replay: {
    '@/run': 'refused',
    '@/run/plan.json': 'refused',
    '@/corpus/r.json': 'refused',
    '@/run/plan.json --no-check': 'refused',
    '@/run --bisect': 'refused',
    '@/corpus/r.json --bisect': 'refused',
  },
  explain: { '@/run': 'refused', '@/corpus/r.json': 'refused' },
  torture: { '--confirm @/corpus/r.json': 'refused' },
  'corpus add': { '@/run': 'refused' },
  'corpus run': { '--corpus @/corpus': 'refused' },
  'corpus list': { '--corpus @/corpus': 0 },
};

/** Commands that read no plan, regression or campaign. */
const others = ['demo', 'init', 'test', 'model-check', 'experiment', 'list', 'clean', 'corpus remove'];

test('every command is either given hostile files here, or known to read none', async () => {
  const namesOf = (command: CommandUnknownOpts): string[] =>
    command.commands.flatMap((child) =>
      child.commands.length === 0 ? [child.name()] : namesOf(child).map((name) => `${child.name()} ${name}`),
    );
  expect(namesOf(await splitbrainProgram()).sort()).toEqual([...Object.keys(uses), ...others].sort());
});

test('only the project loader and the processes that it starts call loadCatalog', () => {
  const callers = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.ts') && /\bloadCatalog\(/.test(readFileSync(join(root, 'src', file), 'utf8')),
  );
  expect(callers.sort()).toEqual([
    'cli/isolated-seed.ts',
    'cli/project.ts',
    'cli/worker.ts',
    'run/catalog.ts',
  ]);
});

describe.each(Object.entries(attacks))('files that name code (%s)', (name, { option }) => {
  const cases = Object.entries(uses).flatMap(([command, all]) =>
    Object.entries(all).map(([words, expected]) => [`${command} ${words}`, expected] as const),
  );
  test.each(cases)('%s runs none of it', async (line, expected) => {
    const { code, out, err } = await run(...line.replaceAll('@', `store/${name}`).split(' '));
    expect(existsSync(marker)).toBe(false);
    if (expected === 'refused') {
      expect(out + err).toContain(option);
      expect(code).toBe(line.includes('--bisect') ? 125 : 254);
    } else expect(code, err).toBe(expected);
  });

  test('serve compares such runs, with and without a verdict', async () => {
    for (const copy of ['a', 'b'])
      cpSync(`store/${name}/run`, `served/${name}/w/${copy}`, { recursive: true });
    rmSync(`served/${name}/w/b/verdict.json`);
    const served = await serveStore({
      catalog: builtIn,
      store: 'served',
      storeName: '',
      port: 0,
      onError: () => {},
    });
    const { status } = await fetch(`${served.url}compare?run=${name}/w/a&run=${name}/w/b`);
    await served.close();
    expect([status, existsSync(marker)]).toEqual([200, false]);
  });
});

test('the printed option does allow the code, so the attacks are real', async () => {
  for (const name of ['file', 'bin']) {
    rmSync(marker, { force: true });
    const { err } = await run('replay', `store/${name}/run`);
    const option = splitCommand(err.split('add: ')[1] ?? '');
    // The original run was simulated, but an external program needs real processes.
    const cluster = name === 'bin' ? ['--cluster', 'processes'] : [];
    await splitbrain(['replay', '--no-check', `store/${name}/run/plan.json`, ...cluster, ...option], { cwd });
    expect(existsSync(marker), name).toBe(true);
  }
});

test('a config file in a run or campaign directory is not trusted', async () => {
  process.chdir('store/file/run');
  await run('check', '.');
  await run('check', 'history.jsonl');
  process.chdir('../campaign');
  await run('merge', '.', '--store', join(cwd, 'merged'));
  process.chdir(cwd);
  expect(['run', 'campaign'].filter((kind) => existsSync(`store/file/${kind}/marker`))).toEqual([]);
});

test('leaving out files does not make a downloaded run pass for a project', async () => {
  cpSync('store/file/run', 'partial', { recursive: true });
  process.chdir('partial');
  for (const file of ['environment.json', 'verdict.json']) rmSync(file);
  for (const command of ['check', 'replay', 'explain']) await run(command, '.');
  rmSync('plan.json');
  await run('check', '../partial');
  process.chdir(cwd);
  expect([marker, 'partial/marker'].filter((file) => existsSync(file))).toEqual([]);
});

test.each([
  [{ options: { script: './evil.mjs' } }, '--option script=./evil.mjs'],
  [{ options: {}, image: 'evil/image' }, '--image evil/image'],
  [{ options: {}, nodes: ['n1', 'n2', 'n3', 'n4 -e x'] }, 'Expected a plain word'],
])('a plan cannot put %j into the commands of a trusted server', async (change, message) => {
  cpSync('own/run/plan.json', 'scripted.json');
  rewrite('scripted.json', { target: 'scripted', modules: ['./server.mjs'], bugs: [], ...change });
  const { code, err } = await run('replay', 'scripted.json', '--no-check', '--target', './server.mjs');
  expect([code, err, existsSync(marker)]).toEqual([254, expect.stringContaining(message), false]);
});

test.each([
  ['--target', './store.ts'],
  ['--load', join(cwd, 'store.ts')],
  ['--config', 'allowing.config.mjs'],
])('%s allows the module of a run', async (...option) => {
  const { code, out, err } = await run('replay', 'own/run', ...option);
  expect([code, out], err).toEqual([1, expect.stringContaining('The history is identical, byte for byte')]);
});

test('the commands printed for a run work when pasted', async () => {
  const { out } = await run('replay', 'own/run', '--target', './store.ts');
  for (const label of ['Reproduce', 'Details']) {
    const [, line = ''] = new RegExp(`^${label} +npx splitbrain (.*)$`, 'm').exec(out) ?? [];
    const pasted = await run(...splitCommand(line));
    expect(pasted.code, line).toBe(1);
    expect(line).toContain('--load ./store.ts');
  }
});

test('a run that passed is unknown without its target or checker, and keeps its verdict', async () => {
  const words = '--target ./store.ts --nodes 3 --time-limit 500ms --faults none --seed 1 --store passed';
  expect((await run('test', ...words.split(' '))).code).toBe(0);
  const kindsOf = async (...option: string[]) => {
    const { code, out } = await run('check', 'passed/latest', '--json', ...option);
    return [code, ...(JSON.parse(out) as Verdict).causes.map(({ kind }) => kind)];
  };
  expect(await kindsOf('--target', './store.ts')).toEqual([0]);
  expect(await kindsOf()).toEqual([2, 'not-loaded']);
  rewrite('passed/latest/plan.json', { modules: ['./store.ts', './checker.mjs'], required: ['custom'] });
  expect(await kindsOf('--target', './store.ts')).toEqual([2, 'not-loaded']);
  expect(readJson<Verdict>('passed/latest/verdict.json').valid).toBe(true);
});
