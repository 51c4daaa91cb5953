import { lstatSync, realpathSync } from 'node:fs';
import { isAbsolute, join, relative, sep } from 'node:path';

/**
 * Resolves a relative path inside a folder, following symbolic links. Returns undefined when nothing is there, when the
 * path is not plain, or when it leads out of the folder, by itself or by a link.
 * @param path with slashes between its parts, none of them empty, `.` or `..`; an empty path is the folder itself
 */
export function pathInside(folder: string, path: string): string | undefined {
  if (path !== '' && !isPlainPath(path)) return undefined;
  try {
    const root = realpathSync(folder);
    const full = join(root, path);
    // `realpath` alone would fail differently for a link that leads to an existing file outside than for one that leads
    // nowhere.
    lstatSync(full);
    const real = realpathSync(full);
    const inside = relative(root, real);
    const isOutside = inside === '..' || inside.startsWith(`..${sep}`) || isAbsolute(inside);
    return isOutside ? undefined : real;
  } catch {
    return undefined;
  }
}

/**
 * Returns whether a path is plain: it has slashes between its parts and leads to something below the folder that it is
 * relative to.
 */
export function isPlainPath(path: string): boolean {
  return path.split('/').every(isPlain);
}

/**
 * Returns whether a part of a path is a plain name: not empty, and not a way up. On Windows it also may not hold what
 * Windows reads differently: a separator, a drive, a stream, or an ending that it drops. Elsewhere these are ordinary
 * names.
 */
function isPlain(part: string): boolean {
  if (part === '' || part === '.' || part === '..') return false;
  return sep === '/' || !(/[\\/:]/.test(part) || /[. ]$/.test(part));
}
