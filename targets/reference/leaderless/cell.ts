import { compareVersions, NO_VERSION, type Version } from '../parts/version.js';
import { joinSiblings, NO_SIBLINGS, type Siblings, valueOfSiblings } from './siblings.js';

/** The value of a register with the version of the write that wrote it. */
export interface Versioned {
  readonly value: unknown;
  readonly version: Version;
}

/** All that a replica holds of a key: of a register its newest value, of other objects their siblings. */
export type Cell = Versioned | Siblings;

/** A register that was never written. */
export const NOTHING: Versioned = { value: null, version: NO_VERSION };

/** Returns whether a cell belongs to a register. */
export const isRegister = (cell: Cell): cell is Versioned => 'version' in cell;

/** Returns what two replicas hold together. It is the first of the two if the second one adds nothing to it. */
export function join(one: Cell, other: Cell): Cell {
  if (isRegister(one) && isRegister(other)) {
    return compareVersions(other.version, one.version) > 0 ? other : one;
  }
  return joinSiblings(siblingsIn(one), siblingsIn(other));
}

/** Returns the siblings in a cell; none if it belongs to a register. */
export const siblingsIn = (cell: Cell): Siblings => (isRegister(cell) ? NO_SIBLINGS : cell);

/** Returns what clients read. */
export const valueOf = (cell: Cell): unknown => (isRegister(cell) ? cell.value : valueOfSiblings(cell));
