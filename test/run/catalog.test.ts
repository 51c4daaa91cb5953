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
  'nothing.js': 'export const answer = 42;',
  'broken.js': `throw new Error('no luck');`,
});
const at = (name: string): string => join(folder, name);

test('finds what modules export, whatever it is called, once', async () => {
  const catalog = await loadCatalog(['one.js', 'several.js', 'listed.js', 'one.js'].map(at), builtIn);
  const added = catalog.targets.slice(builtIn.targets.length).map(({ name }) => name);
  expect(added).toEqual(['one', 'a', 'b', 'listed']);
  expect(modulesOf(catalog, [catalog.target('a'), catalog.target('leaderless')])).toEqual([
    relative(process.cwd(), at('several.js')),
  ]);
  expect(modulesOf(builtIn)).toEqual([]);
});

test.each([
  [at('absent.js'), /There is no module .*absent\.js in /],
  ['no-such-package-here', 'There is no package "no-such-package-here": install it, or name a file'],
  ['data:text/javascript,export default 1', 'There is no package'],
  ['https://example.org/store.js', /There is no (package|module)/],
  [at('nothing.js'), 'exports no target, workload, fault or checker'],
  [at('broken.js'), 'does not load: no luck'],
  [at('again.js'), 'There is a target "leaderless" already'],
  [at('no-name.js'), 'The name of a target in'],
])('%s is refused with a sentence', async (module, why) => {
  const refused = expect(loadCatalog([module], builtIn)).rejects;
  await refused.toThrow(ModuleError);
  await expect(loadCatalog([module], builtIn)).rejects.toThrow(why);
});
