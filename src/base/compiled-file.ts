import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const isSource = import.meta.url.endsWith('.ts');
/** Folder that holds `src` and `targets` of this project: the checkout, or `dist` if this file is compiled. */
const home = resolve(fileURLToPath(new URL('.', import.meta.url)), '..', '..');

/** Folder of the compiled project, which holds `src` and `targets`. */
export const dist = isSource ? join(home, 'dist') : home;

/** Returns the path of a folder that is not compiled, which the package has beside the compiled project. */
export const shippedFolder = (path: string): string => join(dirname(dist), path);

/**
 * Returns the path of a module's JavaScript, which a separate process can run: the module itself, or its compiled file
 * if it is one of this project's sources. A source may be named by its own file or, as in imports, by the `.js` file
 * that would stand beside it.
 * @throws Error if there is no such file, with the way to create it
 */
export function compiledFile(module: URL): string {
  const file = fileURLToPath(module);
  const isTypeScript = /\.[cm]?ts$/.test(file);
  if (!isTypeScript && existsSync(file)) return file;
  const within = relative(home, file);
  const inProject = isSource && !within.startsWith('..') && !file.startsWith(dist);
  if (!inProject && isTypeScript) {
    throw new Error(
      `${file} is TypeScript, which a replica's process cannot run. Compile it and let the target's "module" name the JavaScript.`,
    );
  }
  const compiled = inProject ? join(dist, within.replace(/ts$/, 'js')) : file;
  if (existsSync(compiled)) return compiled;
  const how = compiled.startsWith(dist) ? ' Build it first: npm run build.' : '';
  throw new Error(`There is no file ${compiled}.${how}`);
}

/** Returns the path of the compiled replica server, `dist/src/cluster/replica/serve.js`. */
export function serverFile(): string {
  const source = new URL(
    isSource ? '../cluster/replica/serve.ts' : '../cluster/replica/serve.js',
    import.meta.url,
  );
  return compiledFile(source);
}
