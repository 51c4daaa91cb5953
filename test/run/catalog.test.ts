import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import { loadCatalog, ModuleError, modulesOf } from '../../src/run/catalog.js';
import { projectFolder } from '../examples/project-folder.js';

const target = (name: string): string => `{ name: ${JSON.stringify(name)}, start() {}, connect() {} }`;

const folder = projectFolder({
  'one.js': `export default ${target('one')};`,
  'several.js': `export const a = ${target('a')}; export const b = ${target('b')}; export const also = a;`,
  'listed.js': `export default { targets: [${target('listed')}], faults: ['partition'] };`,
  'again.js': `export default ${target('leaderless')};`,
  'no-name.js': `export default ${target('../up')};`,
  'old.js': `export default { ...${target('old')}, promises: [], presets: [{ places: {} }] };`,
  'nothing.js': 'export const answer = 42;',
  'broken.js': `throw new Error('no luck');`,
});
const pathOf = (name: string): string => join(folder, name);

test('finds each exported plug-in once, regardless of its export name', async () => {
  const catalog = await loadCatalog(['one.js', 'several.js', 'listed.js', 'one.js'].map(pathOf), builtIn);
  const added = catalog.targets.slice(builtIn.targets.length).map(({ name }) => name);
  expect(added).toEqual(['one', 'a', 'b', 'listed']);
  expect(modulesOf(catalog, [catalog.target('a'), catalog.target('leaderless')])).toEqual([
    relative(process.cwd(), pathOf('several.js')),
  ]);
  expect(modulesOf(builtIn)).toEqual([]);
});

test.each([
  [pathOf('absent.js'), /Module .*absent\.js not found in /],
  ['no-such-package-here', 'Package "no-such-package-here" not found. Install it, or pass a file path'],
  ['data:text/javascript,export default 1', /^Package .* not found/],
  ['https://example.org/store.js', /^(Package|Module) .* not found/],
  [pathOf('nothing.js'), 'exports no target, workload, fault, checker, reporter or experiment'],
  [pathOf('broken.js'), /^Failed to load .*: no luck/],
  [pathOf('again.js'), 'Duplicate target "leaderless"'],
  [pathOf('old.js'), 'Rename promises to claims, presets.*.places to regions.'],
  [pathOf('no-name.js'), 'The name of a target in'],
])('%s is rejected with an explanation', async (module, message) => {
  const refused = expect(loadCatalog([module], builtIn)).rejects;
  await refused.toThrow(ModuleError);
  await expect(loadCatalog([module], builtIn)).rejects.toThrow(message);
});
