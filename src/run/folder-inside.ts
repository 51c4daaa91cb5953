import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileNameFor } from '../base/file-name.js';
import { makeDirectory, resolveInside } from '../base/files.js';

/** Thrown if a link would cause files to be written outside of their folder. */
export class OutsideError extends Error {
  override readonly name = 'OutsideError';
}

/**
 * Creates a folder inside another, with all folders on the way.
 * @param names one for each level; they may come from anybody
 * @throws OutsideError if one of them is a link that leads out
 */
export function folderInside(root: string, ...names: readonly string[]): string {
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
      throw new OutsideError(
        `${path} is a link that leads out of ${root}, and nothing is written there: remove the link, or name the folder that it leads to.`,
      );
    }
  }
  return join(root, inside);
}
