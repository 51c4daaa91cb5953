import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';

const root = join(import.meta.dirname, '..');

/** For each folder of the house the folders that it may import from, beside itself. The longest match counts. */
const mayImport: Readonly<Record<string, readonly string[]>> = {
  'src/named.ts': [],
  'src/file-name.ts': [],
  'src/history': [],
  'src/checkers': ['src/history', 'src/named.ts', 'reports/words'],
  'src/replica': [],
  'src/plan': ['src/history', 'src/nemesis', 'src/checkers', 'src/file-name.ts'],
  'src/nemesis': ['src/checkers', 'reports/words', 'src/cluster', 'src/replica/message.ts', 'src/named.ts'],
  'src/cluster': ['src/replica', 'src/file-name.ts', 'src/plan/places.ts', 'targets/target.ts'],
  'src/cluster/simulation': ['src/cluster', 'src/replica', 'src/plan'],
  'src/cluster/processes': ['src/cluster', 'src/replica', 'src/file-name.ts', 'targets/target.ts'],
  'src/cluster/maelstrom': ['src/cluster', 'src/replica', 'src/plan', 'src/history'],
  'src/cluster/servers': ['src/cluster', 'src/replica', 'src/history', 'targets/target.ts'],
  'src/cluster/existing': [
    'src/cluster',
    'src/replica',
    'src/history',
    'targets/target.ts',
    'reports/words/shell-word.ts',
  ],
  'src/cluster/docker': ['src/cluster', 'src/replica', 'targets/target.ts'],
  'src/controller': [
    'src/checkers',
    'src/cluster',
    'src/history',
    'src/nemesis',
    'src/plan',
    'targets/target.ts',
  ],
  'src/run': ['src', 'targets', 'workloads'],
  // The last stage writes the report.
  'src/run/stages.ts': ['src', 'reports'],
  // Prints the options that allow code.
  'src/run/trust.ts': ['src', 'reports/words'],
  // Goes through all schedules of a small case.
  'src/exhaust': ['src', 'targets'],
  'src/bundle': [],
  'src/threads': ['src/cluster/compiled-file.ts'],
  'src/campaign': ['src', 'targets', 'reports'],
  // Says from when on a failure was likely.
  'src/explain': ['src'],
  'src/store': ['src', 'targets'],
  // Serves the content of a store.
  'src/serve': ['src/store', 'src/campaign', 'src/run/catalogue.ts', 'reports'],
  'src/cli': ['src', 'targets', 'workloads', 'reports', 'experiments'],
  'src/experiment': ['src', 'workloads', 'reports'],
  // Designs are written with the public API.
  experiments: ['src/experiment', 'src/index.ts', 'src/checkers/index.ts', 'src/named.ts'],
  // A package of its own, which others import by its name.
  'packages/porcupine-ts': [],
  'src/porcupine.ts': [],
  'src/vitest': ['src', 'reports'],
  // Functions that define a system; they are bundled with its replica.
  'src/define.ts': ['src', 'targets', 'workloads'],
  'src/define-config.ts': ['src/cli/config-file.ts'],
  'src/index.ts': ['src', 'targets', 'workloads', 'reports'],
  targets: ['src/replica', 'src/checkers', 'src/plan', 'src/history', 'src/cluster', 'src/named.ts'],
  workloads: ['src/checkers', 'src/plan', 'src/named.ts'],
  // Words are pure, so that what is defined can say how it is told.
  'reports/words': ['src/history', 'src/checkers/checker.ts'],
  reports: [
    'experiments/registry.ts',
    'src/experiment',
    'src/campaign',
    'src/explain',
    'src/exhaust',
    'src/store',
    'src/checkers',
    'src/cluster',
    'src/history',
    'src/plan',
    'src/nemesis/registry.ts',
    'src/replica',
  ],
};

/** Code of replicas. It is copied into containers without packages, so it may need nothing but Node. */
const withoutPackages = [
  /^src\/replica\//,
  // Databases are no replicas: their code are clients.
  /^targets\/(?!databases)[^/]+\/(?!target|bugs|client|promises|options-schema)/,
];

const folders = Object.keys(mayImport).sort((a, b) => b.length - a.length);
const under = (path: string, folder: string): boolean => path === folder || path.startsWith(`${folder}/`);

function sources(folder: string): string[] {
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file) && !/(^|\/)app\//.test(file))
    .map((file) => `${folder}/${file}`);
}

function importsOf(file: string): string[] {
  const text = readFileSync(join(root, file), 'utf8');
  return [...text.matchAll(/(?:from|import)\s*\(?\s*'([^']+)'/g)].map(([, specifier]) => specifier as string);
}

/** Returns the files of the project that a file imports. */
function filesImportedBy(file: string): string[] {
  return importsOf(file)
    .filter((name) => name.startsWith('.'))
    .map((name) => join(dirname(file), name).replace(/\.js$/, '.ts'));
}

const files = ['src', 'targets', 'workloads', 'reports', 'experiments', 'packages/porcupine-ts/src'].flatMap(
  sources,
);

describe('who may import whom', () => {
  test.each(files)('%s', (file) => {
    const home = folders.find((folder) => under(file, folder));
    expect(home, `${file} belongs to no folder of the house`).toBeDefined();
    for (const imported of filesImportedBy(file)) {
      const allowed = [home as string, ...(mayImport[home as string] ?? [])];
      expect(
        allowed.some((folder) => under(imported, folder)),
        `${file} imports ${imported}; ${home} may import from ${allowed.join(', ')}`,
      ).toBe(true);
    }
  });
});

test('no files depend on each other in a circle', () => {
  const done = new Set<string>();
  /** Finds a circle among the imports of a file; `path` leads to it. */
  const circleFrom = (file: string, path: readonly string[]): readonly string[] | undefined => {
    if (path.includes(file)) return [...path.slice(path.indexOf(file)), file];
    if (done.has(file)) return undefined;
    for (const next of filesImportedBy(file)) {
      const circle = circleFrom(next, [...path, file]);
      if (circle) return circle;
    }
    done.add(file);
    return undefined;
  };
  for (const file of files) expect(circleFrom(file, [])?.join(' → ')).toBeUndefined();
});

test('replicas need nothing but Node', () => {
  for (const file of files.filter((name) => withoutPackages.some((pattern) => pattern.test(name)))) {
    const packages = importsOf(file).filter((name) => !name.startsWith('.') && !name.startsWith('node:'));
    expect(packages, file).toEqual([]);
  }
});

test('no folder or file is a bag of leftovers', () => {
  for (const file of files) expect(file).not.toMatch(/\b(utils?|common|helpers?|misc|shared)\b/);
});
