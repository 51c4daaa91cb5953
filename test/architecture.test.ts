// Enforces the layers that CONTRIBUTING.md describes. Type imports and dynamic imports count like any others.

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import tsconfig from '../tsconfig.json' with { type: 'json' };

const root = join(import.meta.dirname, '..');

/** The kernel, from the bottom up. A folder may import lower layers, but no other folder of its own layer. */
const layers = [
  ['src/base', 'packages/porcupine-ts'],
  ['src/history'],
  ['src/api'],
  ['src/check', 'src/plan', 'src/nemesis', 'src/cluster'],
  ['src/run'],
  ['src/search'],
  ['reports'],
];
const plugIns = ['targets', 'workloads', 'experiments'];
const BUILT_INS = 'src/cli/builtins.ts';

const isUnder = (path: string, folder: string): boolean => path === folder || path.startsWith(`${folder}/`);
const isUnderAny = (path: string, folders: readonly string[]): boolean =>
  folders.some((folder) => isUnder(path, folder));

const files = ['src', 'reports', ...plugIns, 'packages/porcupine-ts/src'].flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.c?ts$/.test(file))
    .map((file) => `${folder}/${file}`),
);

/** Every import in the source. `to` is a file of the project or the name of a package. */
const imports = files.flatMap((from) =>
  [...readFileSync(join(root, from), 'utf8').matchAll(/(?:\bfrom |^import |\bimport\()'([^' ]+)'/gm)].map(
    ([, name = '']) => {
      const isRelative = name.startsWith('.');
      return { from, isRelative, to: isRelative ? join(dirname(from), name).replace(/js$/, 'ts') : name };
    },
  ),
);
const internal = imports.filter(({ isRelative }) => isRelative);

/** The imports between files of the project, including those through the package's entry points. */
const resolved = imports.flatMap((edge) => {
  const entryPoint = (tsconfig.compilerOptions.paths as Record<string, string[]>)[edge.to]?.[0];
  if (entryPoint !== undefined) return [{ ...edge, to: join(entryPoint) }];
  return edge.isRelative ? [edge] : [];
});

type Import = (typeof imports)[number];
const listed = (found: readonly Import[]): string[] => found.map(({ from, to }) => `${from} → ${to}`);

/** Returns the imports that lie on a cycle once `nodesOf` has mapped both of their ends to nodes of a graph. */
function importsOnCycles(nodesOf: (edge: Import) => readonly string[]): string[] {
  const edges = resolved.map((edge) => {
    const [source = '', target = ''] = nodesOf(edge);
    return { edge, source, target };
  });
  const successors = new Map<string, Set<string>>();
  for (const { source, target } of edges) {
    successors.set(source, (successors.get(source) ?? new Set<string>()).add(target));
  }
  const reaches = (start: string, goal: string): boolean => {
    const seen = new Set([start]);
    for (const node of seen) for (const next of successors.get(node) ?? []) seen.add(next);
    return seen.has(goal);
  };
  return listed(
    edges
      .filter(({ source, target }) => source !== target && reaches(target, source))
      .map(({ edge }) => edge),
  );
}

test('every file belongs to a layer, a plug-in or the CLI, or is an entry point of the package', () => {
  const folders = [...layers.flat(), ...plugIns, 'src/cli'];
  expect(files.filter((file) => !isUnderAny(file, folders) && dirname(file) !== 'src')).toEqual([]);
});

test.each(layers.flatMap((folders, level) => folders.map((folder) => ({ folder, level }))))(
  '$folder imports only lower layers',
  ({ folder, level }) => {
    const allowed = [folder, ...layers.slice(0, level).flat()];
    const own = imports.filter(({ from }) => isUnder(from, folder));
    expect(
      listed(
        own.filter(({ to, isRelative }) =>
          isRelative ? !isUnderAny(to, allowed) : isUnder(to, 'splitbrain'),
        ),
      ),
    ).toEqual([]);
  },
);

test.each(plugIns)('%s imports the kernel only through the entry points of the package', (folder) => {
  expect(listed(internal.filter(({ from, to }) => isUnder(from, folder) && !isUnder(to, folder)))).toEqual(
    [],
  );
});

test('only the list of built-ins imports targets, workloads and experiments', () => {
  const found = internal.filter(({ from, to }) => isUnder(from, 'src') && isUnderAny(to, plugIns));
  expect(listed(found.filter(({ from }) => from !== BUILT_INS))).toEqual([]);
});

test('no files import each other in a cycle', () => {
  expect(importsOnCycles(({ from, to }) => [from, to])).toEqual([]);
});

test('no folders import each other in a cycle', () => {
  // Each entry point is a node of its own: they share the folder `src`, but belong to different layers.
  const folderOf = (file: string): string => (dirname(file) === 'src' ? file : dirname(file));
  expect(importsOnCycles(({ from, to }) => [folderOf(from), folderOf(to)])).toEqual([]);
});

test('no folders import each other in a cycle through their subfolders', () => {
  const siblingsOf = ({ from, to }: Import): string[] => {
    const paths = [from.split('/'), to.split('/')] as const;
    const depth = paths[0].findIndex((name, index) => name !== paths[1][index]);
    // `src` holds the top layer as well as the bottom ones, so its folders count as top-level folders.
    return paths.map((path) => path.slice(0, Math.max(depth + 1, path[0] === 'src' ? 2 : 1)).join('/'));
  };
  expect(importsOnCycles(siblingsOf)).toEqual([]);
});

test('the replica runtime imports no packages, because containers have none', () => {
  const packages = imports.filter(({ isRelative, to }) => !isRelative && !to.startsWith('node:'));
  expect(listed(packages.filter(({ from }) => isUnder(from, 'src/cluster/replica')))).toEqual([]);
});

test('no file or folder is a grab bag', () => {
  expect(files.filter((file) => /\b(utils?|common|helpers?|misc|shared)\b/.test(file))).toEqual([]);
});
