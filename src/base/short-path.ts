import { relative } from 'node:path';

/** A path as a person in this directory would write it. */
export function shortPath(path: string): string {
  const short = relative('.', path);
  return short.startsWith('..') ? path : short || '.';
}
