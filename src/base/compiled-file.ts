import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const isSource = import.meta.url.endsWith('.ts');
/** Directory that contains `src` and `targets`: the checkout, or `dist` if this file is compiled. */
const root = resolve(fileURLToPath(new URL('.', import.meta.url)), '..', '..');

/** Root directory of the compiled project. */
export const dist = isSource ? join(root, 'dist') : root;

/** Returns the path of a directory that the package ships uncompiled, next to `dist`. */
export const shippedFolder = (path: string): string => join(dirname(dist), path);

/**
 * Returns the path of a module as JavaScript that a separate process can run: the module itself, or its compiled
 * output if it is a source file of this project. A source file may be specified with the extension `.ts` or, as in
 * imports, `.js`.
 * @throws Error if the file does not exist
 */
export function compiledFile(module: URL): string {
  const file = fileURLToPath(module);
  const isTypeScript = /\.[cm]?ts$/.test(file);
  if (!isTypeScript && existsSync(file)) return file;
  const within = relative(root, file);
  const inProject = isSource && !within.startsWith('..') && !file.startsWith(dist);
  if (!inProject && isTypeScript) {
    throw new Error(
      `${file} is TypeScript, which a replica process cannot run. Compile it and set the target's "module" to the JavaScript file.`,
    );
  }
  const compiled = inProject ? join(dist, within.replace(/ts$/, 'js')) : file;
  if (existsSync(compiled)) return compiled;
  const hint = compiled.startsWith(dist) ? ' Build it first: npm run build.' : '';
  throw new Error(`File not found: ${compiled}.${hint}`);
}

/** Returns the path of the compiled replica server, `dist/src/cluster/replica/serve.js`. */
export function serverFile(): string {
  const source = new URL(
    isSource ? '../cluster/replica/serve.ts' : '../cluster/replica/serve.js',
    import.meta.url,
  );
  return compiledFile(source);
}
