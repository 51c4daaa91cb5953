// Replica code is copied into containers that have no packages. Only imports of types, which are erased, may go elsewhere.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { builtIn } from '../../../src/cli/builtins.js';

const stores = builtIn.targets.flatMap(({ name, module }) => (module ? [[name, module] as const] : []));

/** Returns the packages that a module loads at run time, directly or through relative imports. */
function packagesLoadedBy(entry: URL): string[] {
  const files = new Set([entry.href]);
  const packages = new Set<string>();
  for (const file of files) {
    const source = readFileSync(new URL(file.replace(/\.js$/, '.ts')), 'utf8');
    for (const [, specifier = ''] of source.matchAll(
      /^(?:import|export) (?!type )(?:[^;']*? from )?'([^']+)';/gm,
    )) {
      if (specifier.startsWith('.')) files.add(new URL(specifier, file).href);
      else packages.add(specifier);
    }
  }
  return [...packages];
}

test('all five reference stores have a replica module', () => {
  expect(stores).toHaveLength(5);
});

test.each(stores)('the replica of %s loads no package except splitbrain/replica', (_name, module) => {
  expect(packagesLoadedBy(module)).toEqual(['splitbrain/replica']);
});
