// The version order that the replicas of a simulation recorded, and the register guarantees that it certifies.

import type { Guarantee } from '../../api/checker.js';
import { groupBy } from '../../base/collections.js';
import { memoize } from '../../base/memoize.js';
import { compareVersions, type GroundTruthEvent } from '../../history/ground-truth.js';
import type { Read, Register, Registers, Version } from '../register/registers.js';

/** The position of each version of a key in the replicas' version order. The initial version has rank 0. */
export type Ranks = ReadonlyMap<Version, number>;

const ordersOf = memoize(() => new Map<readonly GroundTruthEvent[], ReadonlyMap<Register, Ranks>>());

/**
 * Returns the replicas' version order for each key. Omits keys without a total order, where two writes share a
 * version or one write has two. Memoized.
 */
export function recordedOrder(
  registers: Registers,
  groundTruth: readonly GroundTruthEvent[],
): ReadonlyMap<Register, Ranks> {
  const orders = ordersOf(registers);
  const order = orders.get(groundTruth) ?? orderOf(registers, groundTruth);
  orders.set(groundTruth, order);
  return order;
}

function orderOf(
  { byKey }: Registers,
  groundTruth: readonly GroundTruthEvent[],
): ReadonlyMap<Register, Ranks> {
  const versionsOf = new Map<Register, Map<Version, GroundTruthEvent['version']>>();
  const disordered = new Set<Register>();
  for (const { key, value, version } of groundTruth) {
    const register = byKey.get(key);
    const written = register?.find(value);
    if (!register || !written?.write) continue;
    let versions = versionsOf.get(register);
    if (!versions) versionsOf.set(register, (versions = new Map<Version, GroundTruthEvent['version']>()));
    const before = versions.get(written);
    if (!before) versions.set(written, version);
    else if (before !== version && compareVersions(before, version) !== 0) disordered.add(register);
  }
  const order = new Map<Register, Ranks>();
  for (const [register, versions] of versionsOf) {
    const sorted = [...versions].sort(([, a], [, b]) => compareVersions(a, b));
    const total = sorted.every(([, version], index) => {
      const next = sorted[index + 1];
      return !next || compareVersions(version, next[1]) !== 0;
    });
    if (!total || disordered.has(register)) continue;
    const ranks = new Map<Version, number>([[register.initial, 0]]);
    for (const [version] of sorted) ranks.set(version, ranks.size);
    order.set(register, ranks);
  }
  return order;
}

/** An event at which a version was known to have taken effect, or at which an operation that involves it started. */
interface Moment {
  readonly time: number;
  readonly rank: number;
  readonly isStart: boolean;
}

/**
 * Returns the guarantees for which the replicas' version order is a certificate: under that order, no operation goes
 * back past a version that took effect before it started. A certified guarantee holds regardless of what a checker
 * reports. An uncertified one may still hold under another order.
 */
export function certifiedGuarantees(registers: Registers, order: ReadonlyMap<Register, Ranks>): Guarantee[] {
  const proven: Guarantee[] = [];
  if (registers.reads.some(({ version }) => !version)) return [];
  const readsOf = groupBy(registers.reads, ({ register }) => register);
  const everywhere = (holds: (register: Register, ranks: Ranks, reads: readonly Read[]) => boolean) =>
    [...registers.byKey.values()].every((register) => {
      const ranks = order.get(register) ?? new Map([[register.initial, 0]]);
      const reads = readsOf.get(register) ?? [];
      return allRanked(register, ranks) && holds(register, ranks, reads);
    });
  if (everywhere(respectsRealTime)) proven.push('linearizability');
  if (everywhere((...args) => respectsRealTime(...args, acknowledged))) proven.push('regular-register');
  if (!everywhere((register, ranks) => respectsRealTime(register, ranks, [], acknowledged))) return proven;
  if (everywhere((...args) => respectsSessions(...args, 'writes'))) proven.push('read-your-writes');
  if (everywhere((...args) => respectsSessions(...args, 'reads'))) proven.push('monotonic-reads');
  return proven;
}

/** Returns whether every write that definitely took effect has a rank. */
function allRanked({ versions }: Register, ranks: Ranks): boolean {
  return versions.every((version) => version.firstSeen === Infinity || ranks.has(version));
}

const seen = (version: Version): number => version.firstSeen;
const acknowledged = (version: Version): number => version.acknowledged;

/** Returns whether no write or read ranks below a version that took effect before it started. */
export function respectsRealTime(
  { versions }: Register,
  ranks: Ranks,
  reads: readonly Read[],
  tookEffect: (version: Version) => number = seen,
): boolean {
  const moments: Moment[] = [];
  for (const version of versions) {
    const rank = ranks.get(version);
    if (rank === undefined) continue;
    moments.push({ time: version.invoked, rank, isStart: true });
    if (tookEffect(version) < Infinity) moments.push({ time: tookEffect(version), rank, isStart: false });
  }
  for (const { version, operation } of reads) {
    moments.push({ time: operation.index, rank: rankOf(ranks, version), isStart: true });
  }
  moments.sort((a, b) => a.time - b.time);
  let highest = 0;
  for (const { rank, isStart } of moments) {
    if (!isStart) highest = Math.max(highest, rank);
    else if (rank < highest) return false;
  }
  return true;
}

/**
 * Returns whether no session reads a version that ranks below its own earlier acknowledged writes, or its earlier
 * reads.
 */
function respectsSessions(
  { versions }: Register,
  ranks: Ranks,
  reads: readonly Read[],
  earlier: 'writes' | 'reads',
): boolean {
  const moments = reads.map(({ operation, version }) => ({
    time: operation.index,
    session: operation.process,
    rank: rankOf(ranks, version),
    isRead: true,
  }));
  if (earlier === 'writes') {
    for (const version of versions) {
      if (version.write?.type !== 'ok') continue;
      const { index: time, process: session } = version.write;
      moments.push({ time, session, rank: rankOf(ranks, version), isRead: false });
    }
  }
  moments.sort((a, b) => a.time - b.time);
  const highest = new Map<number, number>();
  for (const { session, rank, isRead } of moments) {
    const before = highest.get(session) ?? 0;
    if (isRead && rank < before) return false;
    if (earlier === 'reads' || !isRead) highest.set(session, Math.max(before, rank));
  }
  return true;
}

/**
 * Returns the rank of a version. An unranked version counts as the lowest, so it can never cause a false certificate.
 */
function rankOf(ranks: Ranks, version: Version | undefined): number {
  return (version && ranks.get(version)) ?? -1;
}
