import type { Host } from 'splitbrain/replica';

/** The values that a statement's functions return where it is executed. */
export interface Surroundings {
  /** Time of day, in milliseconds, at which the statement began: `NOW()`. */
  readonly now: number;
  /** Time of day, in milliseconds, at which the function is called: `SYSDATE()`. */
  readonly sysdate: number;
  /** Random number, uniform in [0, 1), from a seed: `RAND()`. */
  readonly random: number;
  /** Unique text: `UUID()`. */
  readonly uuid: string;
  /** Name of the node: `@@hostname`. */
  readonly host: string;
  /** Term of the leader that appended the statement. */
  readonly term: number;
}

/** The values of functions that the log holds beside a statement. */
export type Fixed = Partial<Surroundings>;

/** Formats a whole number in hexadecimal digits. With a `bigint` that takes a fraction of the time. */
const hex = (whole: number): string => BigInt(whole).toString(16);

/** Returns the values that functions have on a node now. */
export function surroundingsOf(host: Pick<Host, 'id' | 'clock' | 'random'>, term: number): Surroundings {
  const { id } = host;
  const now = host.clock.wall();
  const drawn = host.random();
  // Like a UUID of version 1: a time, a node, and a part that distinguishes ids of the same time.
  const uuid = `${hex(Math.round(now * 1_000))}-${hex(Math.floor(drawn * 2 ** 32))}-${id}`;
  return { now, sysdate: now, random: drawn, uuid, host: id, term };
}
