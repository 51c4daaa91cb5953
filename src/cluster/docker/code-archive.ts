import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { dist } from '../../base/compiled-file.js';

/** The code for a container, as a tar that is unpacked at its root. */
export interface CodeArchive {
  readonly tar: Buffer;
  /** Returns the path of an entry in the container. */
  readonly pathOf: (entry: string) => string;
}

/** Finds `import` and `export … from` at the beginning of a line, and `import()` with a relative path. */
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
        `${file} imports "${name}", but in a container a replica has only node:* and the files that it imports by relative paths: bundle it into one file, and let the target's "module" name that.`,
      );
    }
    found.push(resolve(dirname(file), name));
  }
  return found.filter((path) => existsSync(path));
}

/** Returns these modules and all files that they import, directly or not. */
function reachable(entries: readonly string[]): string[] {
  const files = new Set<string>();
  const add = (file: string): void => {
    if (files.has(file)) return;
    files.add(file);
    importsOf(file).forEach(add);
  };
  entries.forEach(add);
  return [...files];
}

function commonFolder(files: readonly string[]): string {
  let folder = dirname(files[0] ?? '/');
  const holds = (file: string): boolean => file.startsWith(folder.endsWith(sep) ? folder : folder + sep);
  while (!files.every(holds) && folder !== dirname(folder)) folder = dirname(folder);
  return folder;
}

/** Returns the nearest package.json above a module, which says whether a `.js` file is an ECMAScript module. */
function packageOf(file: string): string | undefined {
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    const candidate = join(folder, 'package.json');
    if (existsSync(candidate)) return candidate;
    if (folder === dirname(folder)) return undefined;
  }
}

/**
 * Packs modules with all files that they import by relative paths, in the same arrangement.
 * @param entries absolute paths of the modules
 * @param folder folder for them in the container
 * @throws Error if one of them imports a package
 */
export async function packCode(entries: readonly string[], folder: string): Promise<CodeArchive> {
  const files = reachable(entries);
  const common = commonFolder(files);
  const inside = (file: string): string => relative(common, file).split(sep).join('/');
  const place = (name: string): string => `${folder}/${name}`.slice(1);
  const tar = pack();
  const packages = new Map<string, string>();
  for (const file of files) {
    tar.entry({ name: place(inside(file)) }, readFileSync(file));
    const source = packageOf(file);
    if (source === undefined) continue;
    const within = inside(source).startsWith('..') ? 'package.json' : inside(source);
    packages.set(within, source);
  }
  for (const [name, source] of packages) {
    const manifest = JSON.parse(readFileSync(source, 'utf8')) as { type?: string };
    // The built-in stores resolve `splitbrain/replica` through the exports of the compiled package.
    const kept = dirname(source) === dist ? manifest : { type: manifest.type ?? 'commonjs' };
    tar.entry({ name: place(name) }, JSON.stringify(kept));
  }
  tar.finalize();
  return { tar: await buffer(tar), pathOf: (entry) => `/${place(inside(entry))}` };
}
