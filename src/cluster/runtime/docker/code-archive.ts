// Packs compiled code for containers. Code is copied in rather than built into the image, so a change needs no
// rebuild.

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { compiledFile, dist } from '../../../base/compiled-file.js';
import { type ContainerContents, ROOT_DIR } from './container-settings.js';

/** A tar archive of code, to be extracted at a container's root. */
interface CodeArchive {
  readonly tar: Buffer;
  /** Returns the path of a packed module in the container. */
  readonly pathOf: (entry: string) => string;
}

/** Matches `import` and `export … from` at the start of a line, and `import()` of a relative path. */
const IMPORTS =
  /^\s*(?:import|export)\b[^'";]*?\bfrom\s*['"]([^'"]+)['"]|^\s*import\s*['"]([^'"]+)['"]|\bimport\(\s*['"](\.[^'"]+)['"]\s*\)/gm;

/** Returns the files that a module imports directly. */
function importsOf(file: string): string[] {
  const found: string[] = [];
  for (const [, from, bare, dynamic] of readFileSync(file, 'utf8').matchAll(IMPORTS)) {
    const name = from ?? bare ?? dynamic ?? '';
    if (name.startsWith('node:')) continue;
    if (name === 'splitbrain/replica') {
      found.push(join(dist, 'src', 'replica.js'));
      continue;
    }
    if (!name.startsWith('.')) {
      throw new Error(
        `${file} imports "${name}", but in a container a replica can import only node:* and relative paths. Bundle it into one file, and point the target's "module" to that.`,
      );
    }
    found.push(resolve(dirname(file), name));
  }
  return found.filter((path) => existsSync(path));
}

/** Returns these modules and their transitive imports. */
function reachable(entries: readonly string[]): string[] {
  const files = new Set(entries);
  for (const file of files) for (const imported of importsOf(file)) files.add(imported);
  return [...files];
}

function commonDirectory(files: readonly string[]): string {
  let directory = dirname(files[0] ?? '/');
  const contains = (file: string): boolean =>
    file.startsWith(directory.endsWith(sep) ? directory : directory + sep);
  while (!files.every(contains) && directory !== dirname(directory)) directory = dirname(directory);
  return directory;
}

/** Returns the nearest package.json above a module, which determines whether a `.js` file is an ECMAScript module. */
function packageOf(file: string): string | undefined {
  for (let directory = dirname(file); ; directory = dirname(directory)) {
    const candidate = join(directory, 'package.json');
    if (existsSync(candidate)) return candidate;
    if (directory === dirname(directory)) return undefined;
  }
}

/**
 * Packs modules and their relative imports, preserving the directory layout.
 * @param entries absolute paths of the modules
 * @param directory their destination in the container
 * @throws Error if one of them imports a package
 */
export async function packCode(entries: readonly string[], directory: string): Promise<CodeArchive> {
  const files = reachable(entries);
  const common = commonDirectory(files);
  const inside = (file: string): string => relative(common, file).split(sep).join('/');
  const entryName = (name: string): string => `${directory}/${name}`.slice(1);
  const tar = pack();
  const packages = new Map<string, string>();
  for (const file of files) {
    tar.entry({ name: entryName(inside(file)) }, readFileSync(file));
    const source = packageOf(file);
    if (source === undefined) continue;
    const within = inside(source).startsWith('..') ? 'package.json' : inside(source);
    packages.set(within, source);
  }
  for (const [name, source] of packages) {
    const manifest = JSON.parse(readFileSync(source, 'utf8')) as { type?: string };
    // The built-in stores resolve `splitbrain/replica` through the exports of the compiled package.
    const kept = dirname(source) === dist ? manifest : { type: manifest.type ?? 'commonjs' };
    tar.entry({ name: entryName(name) }, JSON.stringify(kept));
  }
  tar.finalize();
  return { tar: await buffer(tar), pathOf: (entry) => `/${entryName(inside(entry))}` };
}

/** Packs the compiled agent and these modules for a container. */
export async function packAgent(
  modules: readonly string[] = [],
): Promise<Omit<ContainerContents, 'image'> & Pick<CodeArchive, 'pathOf'>> {
  const agent = compiledFile(new URL('./agent/agent.js', import.meta.url));
  const { tar, pathOf } = await packCode([agent, ...modules], `${ROOT_DIR}/code`);
  return { files: [{ tar, path: '/' }], agent: pathOf(agent), pathOf };
}
