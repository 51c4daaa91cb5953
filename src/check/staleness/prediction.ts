import type { Quorum } from '../../api/staleness.js';
import { countUpTo } from './ranks.js';

/** Durations of messages, in milliseconds, as samples to draw from (WARS: write, acknowledgment, read, response). */
export interface Legs {
  /** From the coordinator to a replica with a write, and back with its acknowledgment. */
  readonly write: readonly number[];
  readonly acknowledgment: readonly number[];
  /** From the coordinator to a replica with a read, and back with the replica's value. */
  readonly read: readonly number[];
  readonly response: readonly number[];
}

/**
 * Returns the probability that a read misses all of the `k` latest acknowledged writes: (C(n−w, r) / C(n, r))^k. The
 * quorums are random and never grow: a write reaches `w` replicas and no more (Bailis and others, "Probabilistically
 * bounded staleness for practical partial quorums", VLDB 2012). A store that forwards writes to the other replicas is
 * fresher than that.
 */
export function missProbability({ n, w, r }: Quorum, k: number): number {
  let miss = 1;
  // C(n−w, r) / C(n, r), factor by factor: the i-th replica that is asked is none of the w.
  for (let asked = 0; asked < r; asked++) miss *= Math.max(0, n - w - asked) / (n - asked);
  return miss ** k;
}

/** Moments of one replica in a trial, in milliseconds after the write or the read began. */
interface Times {
  stored: number;
  asked: number;
  acknowledged: number;
  answered: number;
}

const acknowledgedAt = ({ acknowledged }: Times): number => acknowledged;
const answeredAt = ({ answered }: Times): number => answered;

/** Sorts by insertion, which for a few replicas takes a fraction of the time of `sort`. */
function sortFew(replicas: Times[], timeOf: (replica: Times) => number): void {
  for (let next = 1; next < replicas.length; next++) {
    const replica = replicas[next] as Times;
    const time = timeOf(replica);
    let index = next;
    for (; index > 0 && timeOf(replicas[index - 1] as Times) > time; index--)
      replicas[index] = replicas[index - 1] as Times;
    replicas[index] = replica;
  }
}

/**
 * Simulates how long after a write's acknowledgment reads see it, by Monte Carlo (WARS, same paper). Writes and reads
 * go to all replicas at once, a write is acknowledged after `w` answers, and a read returns the newest of the first
 * `r`.
 * @param random returns numbers in [0, 1)
 * @param trials number of pairs of a write and a read that are drawn
 * @returns a function from a time after the acknowledgment, in milliseconds, to the share of reads begun then that
 *   miss the write
 * @throws Error when there are no samples of a leg
 */
export function simulateVisibility(
  { n, w, r }: Quorum,
  legs: Legs,
  random: () => number,
  trials = 10_000,
): (ms: number) => number {
  const draw = (name: keyof Legs): number => {
    const samples = legs[name];
    const drawn = samples[Math.floor(random() * samples.length)];
    if (drawn === undefined)
      throw new Error(`Expected samples of how long a ${name} takes, but there are none.`);
    return drawn;
  };
  const visibleAt = new Float64Array(trials);
  const replicas = Array.from({ length: n }, () => ({ stored: 0, asked: 0, acknowledged: 0, answered: 0 }));
  for (let trial = 0; trial < trials; trial++) {
    for (const replica of replicas) {
      replica.stored = draw('write');
      replica.asked = draw('read');
      replica.acknowledged = replica.stored + draw('acknowledgment');
      replica.answered = replica.asked + draw('response');
    }
    sortFew(replicas, acknowledgedAt);
    const acknowledged = replicas[w - 1]?.acknowledged ?? Infinity;
    sortFew(replicas, answeredAt);
    // A replica shows the write to all reads that reach it after it has stored the write.
    let visible = Infinity;
    for (let answer = 0; answer < r && answer < n; answer++) {
      const { stored, asked } = replicas[answer] as Times;
      visible = Math.min(visible, stored - acknowledged - asked);
    }
    visibleAt[trial] = visible;
  }
  visibleAt.sort();
  return (ms) => 1 - countUpTo(visibleAt, ms) / trials;
}
