/**
 * For each leader the number of its last write that is included. All earlier ones are included too. Leaders without one
 * are missing (Parker and others, "Detection of mutual inconsistency in distributed systems", IEEE TSE 1983).
 */
export type VersionVector = Readonly<Record<string, number>>;

/** The identity of a write: the leader that took it from a client, and its number there, from 1. */
export interface WriteId {
  readonly origin: string;
  readonly number: number;
}

/** Returns a text that names a write. */
export const nameOf = ({ origin, number }: WriteId): string => `${origin} ${number}`;

/** The vector that includes nothing. */
export const NOTHING_SEEN: VersionVector = {};

/** Returns whether a vector includes a write. */
export function includes(vector: VersionVector, { origin, number }: WriteId): boolean {
  return (vector[origin] ?? 0) >= number;
}

/** Returns whether a vector includes everything that another one does. */
export function includesAll(vector: VersionVector, other: VersionVector): boolean {
  for (const origin in other) if ((vector[origin] ?? 0) < (other[origin] as number)) return false;
  return true;
}

/** Returns the smallest vector that includes both. It is one of the two if that suffices. */
export function joined(one: VersionVector, other: VersionVector): VersionVector {
  if (includesAll(one, other)) return one;
  if (includesAll(other, one)) return other;
  const both: Record<string, number> = { ...one };
  for (const origin in other) both[origin] = Math.max(both[origin] ?? 0, other[origin] as number);
  return both;
}

/** Returns the vector with one more write. */
export function withWrite(vector: VersionVector, { origin, number }: WriteId): VersionVector {
  return (vector[origin] ?? 0) >= number ? vector : { ...vector, [origin]: number };
}

/** Returns the number of writes that a vector includes. */
export function sizeOf(vector: VersionVector): number {
  let size = 0;
  for (const origin in vector) size += vector[origin] as number;
  return size;
}

/** A version vector that grows, without a new object for each write. */
export class GrowingVector {
  readonly #numbers: Record<string, number> = {};
  #copy: VersionVector | undefined = NOTHING_SEEN;

  /** The vector as it is now. */
  get now(): VersionVector {
    this.#copy ??= { ...this.#numbers };
    return this.#copy;
  }

  /** Returns the number of a leader's last write that it includes; 0 if there is none. */
  last(origin: string): number {
    return this.#numbers[origin] ?? 0;
  }

  /** Returns whether it includes everything that another one does. */
  includesAll(other: VersionVector): boolean {
    return includesAll(this.#numbers, other);
  }

  add({ origin, number }: WriteId): void {
    if ((this.#numbers[origin] ?? 0) >= number) return;
    this.#numbers[origin] = number;
    this.#copy = undefined;
  }

  /** Adds everything that another one includes. */
  join(other: VersionVector): void {
    for (const origin in other) this.add({ origin, number: other[origin] as number });
  }
}
