import { type Cell, isRegister } from './cell.js';
import { hashOf } from './ring.js';

/** Number of branches of the tree, and of the leaves of each branch. */
const WIDTH = 16;

/** A tree of hashes: its leaves sum up the keys of a part of the ring, and its branches their leaves. */
export interface MerkleTree {
  readonly branches: readonly number[];
  readonly leaves: readonly (readonly number[])[];
}

const fingerprintOf = (key: string, cell: Cell): number =>
  hashOf(
    `${key} ${isRegister(cell) ? cell.version.join(' ') : JSON.stringify([Object.entries(cell.seen).sort(), namesIn(cell)])}`,
  );

const namesIn = ({ siblings }: Exclude<Cell, { version: unknown }>): readonly string[] =>
  siblings.map(({ origin, number }) => `${origin} ${number}`).sort();

/** Returns the leaf to which a key belongs, as the numbers of its branch and of the leaf in it. */
export function leafOf(key: string): readonly [branch: number, leaf: number] {
  const hash = hashOf(key);
  return [(hash >>> 28) % WIDTH, (hash >>> 24) % WIDTH];
}

/**
 * Sums up keys in a tree, so that two replicas find out what they hold differently without sending it all (Merkle, "A
 * digital signature based on a conventional encryption function", CRYPTO 1987; "Dynamo", section 4.7).
 */
export function merkleTreeOf(cells: Iterable<readonly [key: string, cell: Cell]>): MerkleTree {
  const leaves = Array.from({ length: WIDTH }, () => Array<number>(WIDTH).fill(0));
  for (const [key, cell] of cells) {
    const [branch, leaf] = leafOf(key);
    const row = leaves[branch] as number[];
    row[leaf] = ((row[leaf] as number) ^ fingerprintOf(key, cell)) >>> 0;
  }
  return { leaves, branches: leaves.map((row) => hashOf(row.join(' '))) };
}
