// Packs compiled code for containers. Code is copied in rather than built into the image, so a change needs no
// rebuild.

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { compiledFile, dist } from '../../../base/compiled-file.js';
import { SHARED_DIR } from './agent/protocol.js';

/** Code for a container. */
export interface CodeArchive {
  /** The text of each file, by its path in the container. */
  readonly files: Readonly<Record<string, string>>;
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
export function packCode(entries: readonly string[], directory: string): CodeArchive {
  const modules = reachable(entries);
  const common = commonDirectory(modules);
  const inside = (file: string): string => relative(common, file).split(sep).join('/');
  const pathOf = (file: string): string => `${directory}/${inside(file)}`;
  const files: Record<string, string> = {};
  for (const module of modules) {
    files[pathOf(module)] = readFileSync(module, 'utf8');
    const source = packageOf(module);
    if (source === undefined) continue;
    const manifest = JSON.parse(readFileSync(source, 'utf8')) as { type?: string };
    // The built-in stores resolve `splitbrain/replica` through the exports of the compiled package.
    const kept = dirname(source) === dist ? manifest : { type: manifest.type ?? 'commonjs' };
    files[inside(source).startsWith('..') ? `${directory}/package.json` : pathOf(source)] =
      JSON.stringify(kept);
  }
  return { files, pathOf };
}

/** Packs the compiled agent and these modules for a container. `agent` is the agent's path there. */
export function packAgent(modules: readonly string[] = []): CodeArchive & { readonly agent: string } {
  const agent = compiledFile(new URL('./agent/agent.js', import.meta.url));
  const code = packCode([agent, ...modules], `${SHARED_DIR}/code`);
  return { ...code, agent: code.pathOf(agent) };
}
