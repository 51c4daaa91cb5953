/** Positions in the picture of an anomaly, in pixels. */
export interface Frame {
  /** Width of the column with the names of rows; time runs to the right of it. */
  readonly gutter: number;
  readonly width: number;
  /** Lower edge of the rows. */
  readonly bottom: number;
  /** Returns the x coordinate of a time in nanoseconds; times after all others are at the right edge. */
  readonly x: (ns: number) => number;
  /**
   * Returns the x coordinate at which a message was sent or received. Such times are slightly apart; those after all
   * others are close to them.
   */
  readonly sent: (ns: number) => number;
  /** Returns the centre of a row; undefined where there is no such row. */
  readonly y: (row: string) => number | undefined;
  /** Formats a time. */
  readonly moment: (ns: number) => string;
  /** Returns the x coordinate of the mark for a write that a replica received. */
  readonly step: (step: { readonly node: string; readonly at: number }) => number | undefined;
  /** Returns the step in which a time is reached: the number of the last operation that had begun. */
  readonly rank: (ns: number) => number;
}

/** Returns the number of columns that a text takes in a monospaced font; East Asian characters and emoji take two. */
export function columns(text: string): number {
  let count = 0;
  for (const character of text) count += (character.codePointAt(0) as number) >= 0x1100 ? 2 : 1;
  return count;
}

/** Rounds a coordinate to a tenth of a pixel. */
export function round(number: number): number {
  return Math.round(number * 10) / 10;
}

/** Width of a character in the labels of pictures, in pixels. */
export const CHARACTER = 7.3;

const known = new Set(['partition', 'clock', 'kill', 'pause']);

/** Returns the class that colours a kind of fault; unknown kinds share one. */
export function faultClass(kind: string): string {
  return known.has(kind) ? `fault-${kind}` : 'fault-other';
}

/** Returns the class that colours a completed operation. */
export function operationClass(f: string): 'read' | 'write' | 'other' {
  if (f === 'write') return 'write';
  return f === 'read' || f === 'multi-read' ? 'read' : 'other';
}
