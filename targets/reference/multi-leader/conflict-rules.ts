// Rules that resolve concurrent writes to a register. Some of them deliberately depend on the arrival order, so they
// make leaders diverge.

import { toText } from '../parts/crdt.js';
import { compareWrites, type Write } from './write.js';

/** Computes the value of a register from its concurrent writes, which are passed in arrival order. */
export type Resolve = (concurrent: readonly Write[], nodes: readonly string[]) => unknown;

/** Returns a rule that merges the values two at a time. */
export const pairwise =
  (merge: (a: unknown, b: unknown) => unknown): Resolve =>
  (concurrent) =>
    concurrent.map(({ value }) => value).reduce(merge);

/** The rules of the `conflicts` option that track concurrency. The other two compare any pair of writes. */
export const conflictRules = {
  'keep-all': (concurrent) => concurrent.reduce((a, b) => (compareWrites(a, b) > 0 ? a : b)).value,
  'highest-leader': (concurrent, nodes) =>
    concurrent.reduce((a, b) => (nodes.indexOf(b.origin) > nodes.indexOf(a.origin) ? b : a)).value,
  merge: pairwise((a, b) => [...new Set(`${toText(a)}/${toText(b)}`.split('/'))].sort().join('/')),
  concatenate: pairwise((a, b) => `${toText(a)}/${toText(b)}`),
  average: pairwise((a, b) => (Number(a) + Number(b)) / 2),
  longest: pairwise((a, b) => (toText(b).length > toText(a).length ? b : a)),
  'three-way': (concurrent) => mergeTexts([...concurrent].sort(compareWrites)),
  'three-way-by-arrival': mergeTexts,
} as const satisfies Readonly<Record<string, Resolve>>;

function mergeTexts(writes: readonly Write[]): unknown {
  const [first, ...rest] = writes as [Write, ...Write[]];
  if (rest.length === 0) return first.value;
  let text = toText(first.value ?? '');
  let oldest = first;
  for (const write of rest) {
    // The base of the oldest write is the most likely common ancestor.
    if (compareWrites(write, oldest) < 0) oldest = write;
    text = mergeThreeWay(toText(oldest.base ?? ''), text, toText(write.value));
  }
  return text;
}

/**
 * Merges two versions of a text character by character (diff3; Khanna, Kunal and Pierce, "A formal investigation of
 * diff3", FSTTCS 2007). Where both versions changed the same chunk, it keeps both changes.
 */
export function mergeThreeWay(base: string, a: string, b: string): string {
  const [offsetsInA, offsetsInB] = [align(base, a), align(base, b)];
  let merged = '';
  let [start, startA, startB] = [0, 0, 0];
  for (let end = 0; end <= base.length; end++) {
    const [endA, endB] = end < base.length ? [offsetsInA[end], offsetsInB[end]] : [a.length, b.length];
    if (endA === undefined || endB === undefined) continue;
    merged += mergeChunk(base.slice(start, end), a.slice(startA, endA), b.slice(startB, endB));
    merged += base.charAt(end);
    [start, startA, startB] = [end + 1, endA + 1, endB + 1];
  }
  return merged;
}

function mergeChunk(base: string, a: string, b: string): string {
  if (a === base || a === b) return b;
  if (b === base) return a;
  return a < b ? a + b : b + a;
}

/** Maps the offsets of a longest common subsequence from `base` to `text`. */
function align(base: string, text: string): readonly (number | undefined)[] {
  const width = text.length + 1;
  const lengths = new Uint32Array((base.length + 1) * width);
  const length = (i: number, j: number): number => lengths[i * width + j] ?? 0;
  for (let i = base.length - 1; i >= 0; i--) {
    for (let j = text.length - 1; j >= 0; j--) {
      lengths[i * width + j] =
        base[i] === text[j] ? length(i + 1, j + 1) + 1 : Math.max(length(i + 1, j), length(i, j + 1));
    }
  }
  const offsets: (number | undefined)[] = [];
  let j = 0;
  for (let i = 0; i < base.length; i++) {
    while (j < text.length && base[i] !== text[j] && length(i, j + 1) >= length(i + 1, j)) j++;
    if (j < text.length && base[i] === text[j]) offsets[i] = j++;
  }
  return offsets;
}
