// Creates directories in the store. Their names may come from untrusted files.

import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileNameFor } from '../base/file-name.js';
import { makeDirectory, resolveInside } from '../base/files.js';

/** Thrown if a symbolic link would cause files to be written outside the store. */
export class PathEscapeError extends Error {
  override readonly name = 'PathEscapeError';
}

/** Creates a directory, and returns false if the path already exists. */
function createIfAbsent(path: string): boolean {
  try {
    mkdirSync(path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    return false;
  }
}

/**
 * Creates nested directories under a root, one per name, and returns the innermost one.
 * @throws PathEscapeError if one of them is a symbolic link that leads out of the root
 */
export function createFolderInside(root: string, ...names: readonly string[]): string {
  makeDirectory(root);
  const segments: string[] = [];
  for (const name of names) {
    segments.push(fileNameFor(name));
    const path = join(root, ...segments);
    createIfAbsent(path);
    if (resolveInside(root, segments.join('/')) === undefined) {
      throw new PathEscapeError(
        `Refusing to write to ${path}, which is a link that leads out of ${root}. Remove the link, or pass its destination instead.`,
      );
    }
  }
  return join(root, ...segments);
}

/** Creates a new directory, with a suffix such as `-2` if the name is taken, as by a run that started in the same second. */
export function createUniqueFolder(base: string): string {
  makeDirectory(dirname(base));
  let path = base;
  for (let copy = 2; !createIfAbsent(path); copy++) path = `${base}-${copy}`;
  return path;
}

/** Returns a directory name such as `20261217-191530-<seed>`, without spaces. */
export function datedName(time: Date, seed: string): string {
  const timestamp = time.toISOString().replace(/[-:]/g, '').replace(/\..*/, '').replace('T', '-');
  return `${timestamp}-${fileNameFor(seed).replaceAll(' ', '_')}`;
}
