import { unsupportedOperations } from '../../api/checker.js';
import type { Distributions, KeyStaleness, Prediction, Quorum, Staleness } from '../../api/staleness.js';
import type { History } from '../../history/operation.js';
import { registerOperations } from '../register/register-checker.js';
import { type Registers, registersOf } from '../register/registers.js';
import { distributions } from './distributions.js';
import { type Legs, missProbability, simulateVisibility } from './prediction.js';
import { smallestDelta } from './smallest-delta.js';
import { smallestGamma } from './smallest-gamma.js';
import { smallestK } from './smallest-k.js';
import { zonesOf } from './zones.js';

const NS_PER_MS = 1e6;
/** Maximum number of latest writes for which the probability that a read misses all of them is predicted. */
const PREDICTED_VERSIONS = 5;

/** Options for measuring staleness. */
export interface StalenessOptions {
  /** Maximum number of keys listed. */
  readonly maxKeys: number;
  /** Data for the prediction: the target's quorums, and a source of numbers in [0, 1). */
  readonly quorum?: Quorum & { readonly random: () => number };
}

/**
 * Measures how stale the reads in a history of registers were, per key and in total. Returns undefined if there are no
 * reads, or operations other than those of registers.
 * @throws HistoryError as `registersOf`
 */
export function measureStaleness(
  history: History,
  { maxKeys, quorum }: StalenessOptions,
): Staleness | undefined {
  if (unsupportedOperations(registerOperations, history).length > 0) return undefined;
  const registers = registersOf(history);
  if (registers.reads.length === 0) return undefined;
  const keys = zonesOf(registers).map(({ key, byIndex, byTime }): KeyStaleness => ({
    ...(key !== undefined && { key }),
    k: smallestK(byIndex),
    deltaMs: smallestDelta(byTime) / NS_PER_MS,
    gammaMs: smallestGamma(byTime) / NS_PER_MS,
  }));
  const stale = keys.filter(({ k }) => k.atMost > 1);
  const felt = distributions(registers);
  const prediction = quorum && predict(history, felt, quorum);
  return {
    k: { atLeast: largest(keys, ({ k }) => k.atLeast, 1), atMost: largest(keys, ({ k }) => k.atMost, 1) },
    deltaMs: largest(keys, ({ deltaMs }) => deltaMs, 0),
    gammaMs: largest(keys, ({ gammaMs }) => gammaMs, 0),
    keys: stale.sort(worstFirst).slice(0, maxKeys),
    staleKeys: stale.length,
    impossibleReads: impossible(registers),
    ...felt,
    ...(prediction && { prediction }),
  };
}

function largest<T>(things: readonly T[], of: (thing: T) => number, least: number): number {
  return things.reduce((most, thing) => Math.max(most, of(thing)), least);
}

function worstFirst(a: KeyStaleness, b: KeyStaleness): number {
  return b.k.atLeast - a.k.atLeast || b.deltaMs - a.deltaMs || b.gammaMs - a.gammaMs;
}

function impossible({ reads }: Registers): number {
  return reads.reduce((count, { version }) => (version ? count : count + 1), 0);
}

function predict(
  history: History,
  { visibility }: Distributions,
  { n, w, r, random }: NonNullable<StalenessOptions['quorum']>,
): Prediction | undefined {
  const legs = legsOf(history, { n, w, r });
  if (legs.write.length === 0 || legs.read.length === 0) return undefined;
  // Quorums that overlap never miss a write, so nothing has to be drawn.
  const missedAfter = w + r > n ? () => 0 : simulateVisibility({ n, w, r }, legs, random);
  return {
    ...{ n, w, r },
    missAtLeast: Array.from({ length: PREDICTED_VERSIONS }, (_, index) =>
      missProbability({ n, w, r }, index + 1),
    ),
    staleShares: visibility.map(({ meanMs }) => missedAfter(meanMs)),
  };
}

/** Number of durations that stand for the distribution of each leg. */
const SAMPLES = 1_000;

/**
 * Estimates how long messages took, as far as clients can tell. An operation ends with the `w`-th or `r`-th answer of `n`, so
 * its time is that of the faster replicas; from the distribution of these that of single ones follows. Half of it counts as
 * each way.
 */
function legsOf({ operations }: History, { n, w, r }: Quorum): Legs {
  const half = (needed: number, ...names: readonly string[]): readonly number[] => {
    const durations = operations
      .filter(({ type, f, final }) => type === 'ok' && !final && names.includes(f))
      .map(({ invokedAt, completedAt }) => (completedAt - invokedAt) / 2 / NS_PER_MS)
      .sort((a, b) => a - b);
    if (durations.length === 0) return durations;
    return Array.from({ length: SAMPLES }, (_, index) => {
      const share = shareWithin(n, needed, (index + 0.5) / SAMPLES);
      return durations[Math.floor(share * durations.length)] as number;
    });
  };
  const [writes, reads] = [half(w, 'write'), half(r, 'read', 'multi-read')];
  return { write: writes, acknowledgment: writes, read: reads, response: reads };
}

/** Returns the probability that at least `needed` of `n` answers have come, if each has with the probability `each`. */
function shareWithin(n: number, needed: number, each: number): number {
  let all = 0;
  let ways = 1;
  for (let come = 0; come <= n; come++) {
    if (come >= needed) all += ways * each ** come * (1 - each) ** (n - come);
    ways = (ways * (n - come)) / (come + 1);
  }
  return Math.min(all, 1 - Number.EPSILON);
}
