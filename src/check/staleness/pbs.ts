// Probabilistically bounded staleness (Bailis, Venkataraman, Franklin, Hellerstein and Stoica, "Probabilistically
// bounded staleness for practical partial quorums", VLDB 2012).

import type { Distributions, Prediction, Quorum } from '../../api/staleness.js';
import { upperBound } from '../../base/binary-search.js';
import type { History } from '../../history/operation.js';

/** Samples of the message latencies of the WARS model (write, acknowledgment, read, response), in milliseconds. */
export interface Legs {
  /** From the coordinator to a replica with a write, and back with the acknowledgment. */
  readonly write: readonly number[];
  readonly acknowledgment: readonly number[];
  /** From the coordinator to a replica with a read, and back with the value. */
  readonly read: readonly number[];
  readonly response: readonly number[];
}

/**
 * Returns the probability that a read misses all of the `k` latest writes: (C(n−w, r) / C(n, r))^k. It assumes random
 * quorums that never expand, so a store that forwards writes to the other replicas is fresher.
 */
export function missProbability({ n, w, r }: Quorum, k: number): number {
  let miss = 1;
  // C(n−w, r) / C(n, r) as a product: none of the r replicas that are read is among the w.
  for (let i = 0; i < r; i++) miss *= Math.max(0, n - w - i) / (n - i);
  return miss ** k;
}

/** The times of one replica in a trial, in milliseconds after the write or the read started. */
interface Times {
  stored: number;
  requested: number;
  acknowledged: number;
  responded: number;
}

const acknowledgedAt = ({ acknowledged }: Times): number => acknowledged;
const respondedAt = ({ responded }: Times): number => responded;

/** Insertion sort, which is much faster than `sort` for a few replicas. */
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
 * Estimates t-visibility by a Monte Carlo simulation of the WARS model. Requests go to all replicas, a write is
 * acknowledged after `w` responses, and a read returns the newest of the first `r`.
 * @param random returns numbers in [0, 1)
 * @param trials number of simulated pairs of a write and a read
 * @returns the fraction of reads that miss a write, as a function of the milliseconds since its acknowledgment
 * @throws Error if a leg has no samples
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
    if (drawn === undefined) throw new Error(`Expected latency samples for the ${name} leg, but found none.`);
    return drawn;
  };
  const visibleAt = new Float64Array(trials);
  const replicas = Array.from({ length: n }, () => ({
    stored: 0,
    requested: 0,
    acknowledged: 0,
    responded: 0,
  }));
  for (let trial = 0; trial < trials; trial++) {
    for (const replica of replicas) {
      replica.stored = draw('write');
      replica.requested = draw('read');
      replica.acknowledged = replica.stored + draw('acknowledgment');
      replica.responded = replica.requested + draw('response');
    }
    sortFew(replicas, acknowledgedAt);
    const acknowledged = replicas[w - 1]?.acknowledged ?? Infinity;
    sortFew(replicas, respondedAt);
    // A replica returns the write to every read that arrives after it stored the write.
    let visible = Infinity;
    for (let i = 0; i < r && i < n; i++) {
      const { stored, requested } = replicas[i] as Times;
      visible = Math.min(visible, stored - acknowledged - requested);
    }
    visibleAt[trial] = visible;
  }
  visibleAt.sort();
  return (ms) => 1 - upperBound(visibleAt, ms) / trials;
}

/** The prediction covers missing up to this many writes. */
const PREDICTED_VERSIONS = 5;

/** Predicts the staleness of a history from its quorums and latencies. Returns undefined if it lacks reads or writes. */
export function predict(
  history: History,
  { visibility }: Distributions,
  { random, n, w, r }: Quorum & { readonly random: () => number },
): Prediction | undefined {
  const quorum = { n, w, r };
  const write = estimateLatencies(history, ['write'], n, w);
  const read = estimateLatencies(history, ['read', 'multi-read'], n, r);
  if (write.length === 0 || read.length === 0) return undefined;
  // Overlapping quorums never miss a write.
  const missedAfter =
    w + r > n
      ? () => 0
      : simulateVisibility(quorum, { write, acknowledgment: write, read, response: read }, random);
  return {
    ...quorum,
    missAtLeast: Array.from({ length: PREDICTED_VERSIONS }, (_, index) => missProbability(quorum, index + 1)),
    staleShares: visibility.map(({ meanMs }) => missedAfter(meanMs)),
  };
}

/** Number of samples that represent the distribution of each leg. */
const SAMPLES = 1_000;

/**
 * Estimates one-way message latencies from operation latencies. An operation completes with the `needed`-th of `n`
 * responses, so its latency is an order statistic, which this inverts. Each direction gets half of a round trip.
 */
function estimateLatencies(
  { operations }: History,
  names: readonly string[],
  n: number,
  needed: number,
): number[] {
  const durations = operations
    .filter(({ type, f, final }) => type === 'ok' && !final && names.includes(f))
    .map(({ invokedAt, completedAt }) => (completedAt - invokedAt) / 2 / 1e6)
    .sort((a, b) => a - b);
  if (durations.length === 0) return durations;
  return Array.from({ length: SAMPLES }, (_, index) => {
    const quantile = binomialTail(n, needed, (index + 0.5) / SAMPLES);
    return durations[Math.floor(quantile * durations.length)] as number;
  });
}

/** Returns the probability of at least `needed` successes in `n` trials with probability `p`, capped below 1. */
function binomialTail(n: number, needed: number, p: number): number {
  let sum = 0;
  let combinations = 1;
  for (let successes = 0; successes <= n; successes++) {
    if (successes >= needed) sum += combinations * p ** successes * (1 - p) ** (n - successes);
    combinations = (combinations * (n - successes)) / (successes + 1);
  }
  return Math.min(sum, 1 - Number.EPSILON);
}
