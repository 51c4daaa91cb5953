import type { SingleLeaderOptions } from './options.js';
import type { Position } from '../parts/position.js';

/** The positions or the time up to which a session has seen the data. A replica must have reached them before it answers. */
export interface Token {
  /**
   * The newest position of each term. Those of older terms matter too: if writes can be lost, a newer leader may lack
   * them.
   */
  readonly positions: readonly Position[];
  /** Time of the newest write, by the leader's wall clock, in milliseconds. */
  readonly wallMs?: number;
}

/** The token of a session that has seen nothing. */
export const NO_TOKEN: Token = { positions: [] };

/** Positions that a session has seen, by partition. */
export type Seen = { readonly [partition: string]: readonly Position[] };

/** Combines what two sessions have seen. */
export function seenTogether(one: Seen, other: Seen): Seen {
  const both: Record<string, readonly Position[]> = { ...one };
  for (const [partition, positions] of Object.entries(other)) {
    both[partition] = newestOfTerms([...(both[partition] ?? []), ...positions]);
  }
  return both;
}

/** The state that a replica shows. */
export interface Shown {
  readonly applied: Position;
  /** Returns the term of the entry at an index of its log. */
  readonly termAt: (at: number) => number | undefined;
  /** Time up to which the replica had all entries that its leader had committed, in milliseconds by a wall clock. */
  readonly asOfMs: number;
}

/** Combines two tokens: what a session has seen that has seen both. */
export function joined(one: Token, other: Token): Token {
  const wallMs = Math.max(one.wallMs ?? -Infinity, other.wallMs ?? -Infinity);
  const positions = newestOfTerms([...one.positions, ...other.positions]);
  return wallMs > -Infinity ? { positions, wallMs } : { positions };
}

function newestOfTerms(positions: readonly Position[]): readonly Position[] {
  const newest: Position[] = [];
  for (const position of positions) {
    const known = newest.findIndex(({ term }) => term === position.term);
    if (known < 0 && position.at > 0) newest.push(position);
    else if (known >= 0 && (newest[known] as Position).at < position.at) newest[known] = position;
  }
  return newest;
}

/**
 * Returns whether a replica has what a token demands. `lost`: it never will, because what the session saw was rolled
 * back, and another entry is in its place.
 */
export function satisfies(
  { applied, termAt, asOfMs }: Shown,
  { positions, wallMs }: Token,
  { reads, clockBoundMs }: Pick<SingleLeaderOptions, 'reads' | 'clockBoundMs'>,
): 'yes' | 'not-yet' | 'lost' {
  if (reads === 'wall-clock-token') {
    return wallMs === undefined || asOfMs - clockBoundMs >= wallMs ? 'yes' : 'not-yet';
  }
  if (positions.some(({ at }) => applied.at < at)) return 'not-yet';
  if (reads === 'position-token') return 'yes';
  return positions.every(({ term, at }) => termAt(at) === term) ? 'yes' : 'lost';
}
