import { memoize } from '../../base/memoize.js';
import { compareVersions, type GroundTruthEvent } from '../../history/ground-truth.js';
import type { Register, Registers, Version } from '../register/registers.js';

/** The position of each version of a key in the replicas' own order; the initial one has 0. */
export type Ranks = ReadonlyMap<Version, number>;

const ordersOf = memoize(() => new Map<readonly GroundTruthEvent[], ReadonlyMap<Register, Ranks>>());

/**
 * Returns the replicas' own order of each key's versions, computed once for all callers. Keys without a total order are
 * left out: two of their writes have the same version, or one write has two.
 */
export function trueOrder(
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
