// Session tokens. A client remembers how far it has observed each log, and a replica serves its reads only after it has
// caught up to that point. This provides read-your-writes and monotonic reads on followers.

import type { Dependencies, Position } from './log.js';

/** The point up to which a session has observed one partition. */
export interface Token {
  /** The highest position in each term. Older terms matter too, because a new leader may have lost their writes. */
  readonly positions: readonly Position[];
  /** The leader's wall-clock time of the session's last write, in milliseconds. */
  readonly wallMs?: number | undefined;
}

/** The token of a session that has observed nothing. */
export const EMPTY_TOKEN: Token = { positions: [] };

/** Returns a token that covers both tokens. */
export function mergeTokens(a: Token, b: Token): Token {
  const wallMs = Math.max(a.wallMs ?? -Infinity, b.wallMs ?? -Infinity);
  const positions = highestPerTerm([...a.positions, ...b.positions]);
  return wallMs > -Infinity ? { positions, wallMs } : { positions };
}

/** Returns the union of two sets of dependencies. */
export function mergeDependencies(a: Dependencies, b: Dependencies): Dependencies {
  const merged = { ...a };
  for (const [partition, positions] of Object.entries(b)) {
    merged[partition] = highestPerTerm([...(merged[partition] ?? []), ...positions]);
  }
  return merged;
}

function highestPerTerm(positions: readonly Position[]): readonly Position[] {
  const byTerm = new Map<number, Position>();
  for (const position of positions) {
    if (position.at > (byTerm.get(position.term)?.at ?? 0)) byTerm.set(position.term, position);
  }
  return [...byTerm.values()];
}
