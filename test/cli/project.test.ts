import { join } from 'node:path';
import { expect, test } from 'vitest';
import { argumentFor, loadProject } from '../../src/cli/project.js';
import { projectFolder } from '../examples/project-folder.js';

const target = (name: string): string => `{ name: '${name}', start() {}, connect() {} }`;
const workload = `{ name: 'calm', step() {} }`;

const folder = projectFolder({
  'one.js': `export default ${target('one')}; export const calm = ${workload};`,
  'two.js': `export const a = ${target('a')}; export const b = ${target('b')};`,
  'fault.js': `export default { kind: 'blink', inject() {} };`,
});
const at = (name: string): string => join(folder, name);
const configured = projectFolder({
  'own.config.js': `export default { target: 'b', targets: ['${at('two.js')}'], matrix: { targets: ['a', '${at('one.js')}'] },
    faults: ['kill', '${at('fault.js')}', { kind: 'wink', inject() {} }] };`,
});

test('modules on the command line become names, and are printed as modules again', async () => {
  const asked = { target: at('one.js'), workload: at('one.js'), faults: ['kill', at('fault.js')] };
  const { given, catalog } = await loadProject(asked);
  expect(given).toEqual({ target: 'one', workload: 'calm', faults: ['kill', 'blink'] });
  expect(argumentFor(catalog, catalog.target('one'))).toMatch(/one\.js$/);
  expect(argumentFor(catalog, catalog.workload('calm'))).toMatch(/one\.js$/);
  expect(argumentFor(catalog, catalog.target('leaderless'))).toBe('leaderless');
});

test('a config file lists modules and values, and chooses by name', async () => {
  const { config, catalog } = await loadProject({ config: join(configured, 'own.config.js') });
  expect(config).toEqual({
    target: 'b',
    matrix: { targets: ['a', 'one'] },
    faults: ['kill', 'blink', 'wink'],
  });
  expect(argumentFor(catalog, catalog.target('b'))).toBe('b');
});

test.each([
  [{ target: at('two.js') }, 'exports several targets: a, b'],
  [{ target: at('fault.js') }, 'exports no target'],
  [{ workload: at('two.js') }, 'exports no workload'],
])('%j is refused with a sentence', async (given, why) => {
  await expect(loadProject(given)).rejects.toThrow(why);
});
