import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileNameFor } from '../base/file-name.js';
import { makeDirectory } from '../base/files.js';

/**
 * Creates a folder with this name or, if that exists, `<base>-2` and so on. Runs that begin in the same second then have
 * different folders.
 */
export function newFolder(base: string): string {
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
