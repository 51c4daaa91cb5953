import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileNameFor } from '../base/file-name.js';
import { makeDirectory, resolveInside } from '../base/files.js';

/** Thrown if a link would cause files to be written outside of their folder. */
export class PathEscapeError extends Error {
  override readonly name = 'OutsideError';
}

/**
 * Creates a folder inside another, with all folders on the way.
 * @param names one for each level; they may come from anybody
 * @throws OutsideError if one of them is a link that leads out
 */
export function createFolderInside(root: string, ...names: readonly string[]): string {
  makeDirectory(root);
  let inside = '';
  for (const name of names.map(fileNameFor)) {
    inside = inside === '' ? name : `${inside}/${name}`;
    const path = join(root, inside);
    try {
      mkdirSync(path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    if (resolveInside(root, inside) === undefined) {
      throw new PathEscapeError(
        `${path} is a link that leads out of ${root}, and nothing is written there: remove the link, or name the folder that it leads to.`,
      );
    }
  }
  return join(root, inside);
}

/**
 * Creates a folder with this name or, if that exists, `<base>-2` and so on. Runs that begin in the same second then have
 * different folders.
 */
export function createUniqueFolder(base: string): string {
  makeDirectory(dirname(base));
  for (let copy = 1; ; copy++) {
    const path = copy === 1 ? base : `${base}-${copy}`;
    try {
      mkdirSync(path);
      return path;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

/** Returns the name of a folder for something that began at a time with a seed, without spaces: `20261217-191530-<seed>`. */
export function datedName(at: Date, seed: string): string {
  const time = at.toISOString().replace(/[-:]/g, '').replace(/\..*/, '').replace('T', '-');
  return `${time}-${fileNameFor(seed).replaceAll(' ', '_')}`;
}
