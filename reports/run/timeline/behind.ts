import { compareVersions, type GroundTruthEvent } from '../../../src/history/ground-truth.js';
import { metricsByPart, type ReplicaMetric } from '../../logs/replica-metrics.js';

/** How far a replica is behind the others, from some time on. */
export interface Behind {
  readonly node: string;
  /** Time in nanoseconds. */
  readonly at: number;
  /**
   * Number of entries of a shared log, or of keys, for which another replica has something newer; 0 when it has
   * everything.
   */
  readonly count: number;
  /** Time in nanoseconds at which another replica first had something that this one lacks. */
  readonly since: number;
}

/**
 * Computes how far replicas are behind the most advanced one, from the log positions that they report. Where they have
 * several logs, the differences are added up. Entries that their only holder took back are ignored.
 */
export function behindByPositions(metrics: readonly ReplicaMetric[]): Behind[] {
  const logs = [...metricsByPart(metrics, 'position')].flatMap(([part, positions]) =>
    behindInLog(positions).map((behind) => ({ ...behind, part })),
  );
  const standings = new Map<string, Map<string, Behind>>();
  return logs
    .sort((a, b) => a.at - b.at)
    .map(({ part, ...behind }) => {
      const { node, at } = behind;
      const ofNode = standings.get(node) ?? new Map<string, Behind>();
      standings.set(node, ofNode.set(part, behind));
      const lacking = [...ofNode.values()].filter(({ count }) => count > 0);
      return {
        node,
        at,
        count: lacking.reduce((sum, { count }) => sum + count, 0),
        since: lacking.length === 0 ? at : Math.min(...lacking.map(({ since }) => since)),
      };
    });
}

function behindInLog(metrics: readonly ReplicaMetric[]): Behind[] {
  const positions = new Map<string, number>();
  const first = new Map<number, { readonly at: number; readonly node: string }>();
  const counts = new Map<string, number>();
  return metrics.flatMap(({ node, at, value }) => {
    if (value === null) return [];
    const before = positions.get(node) ?? 0;
    positions.set(node, value);
    const furthest = Math.max(...positions.values());
    for (let place = before + 1; place <= value; place++) {
      if (!first.has(place)) first.set(place, { at, node });
    }
    for (let place = before; place > value; place--) {
      if (place > furthest || first.get(place)?.node === node) first.delete(place);
    }
    return [...positions].flatMap(([other, own]): Behind[] => {
      const count = furthest - own;
      if (counts.get(other) === count && other !== node) return [];
      counts.set(other, count);
      return [{ node: other, at, count, since: count === 0 ? at : (first.get(own + 1)?.at ?? at) }];
    });
  });
}

/** Computes on how many keys replicas are behind, from what they revealed. Used for stores without a shared log. */
export function behindByTruth(groundTruth: readonly GroundTruthEvent[]): Behind[] {
  const arrivals = new Map<string, { readonly at: number; readonly version: Version }[]>();
  const replicas = new Map(
    groundTruth.map(({ node }) => [
      node,
      { held: new Map<string, Version>(), lacks: new Map<string, number>() },
    ]),
  );
  const reported = new Map<string, Behind>();
  return groundTruth.flatMap(({ at, node, key, version }): Behind[] => {
    const taker = replicas.get(node);
    if (!taker) return [];
    const own = taker.held.get(key);
    if (!own || compareVersions(version, own) > 0) taker.held.set(key, version);
    const known = arrivals.get(key) ?? [];
    const newest = known.at(-1)?.version;
    const isNewest = !newest || compareVersions(version, newest) > 0;
    if (isNewest) {
      arrivals.set(key, known);
      known.push({ at, version });
      if (known.length > ARRIVALS) known.shift();
    }
    return [...(isNewest ? replicas : new Map([[node, taker]]))].flatMap(
      ([other, { held, lacks }]): Behind[] => {
        const missed = firstMissed(known, held.get(key));
        if (missed === undefined) lacks.delete(key);
        else lacks.set(key, missed);
        const count = lacks.size;
        const since = count === 0 ? at : Math.min(...lacks.values());
        const before = reported.get(other);
        if (before?.count === count && (count === 0 || before.since === since)) return [];
        const behind = { node: other, at, count, since };
        reported.set(other, behind);
        return [behind];
      },
    );
  });
}

type Version = GroundTruthEvent['version'];

/** Number of recent versions of each key that are remembered. */
const ARRIVALS = 101;

/** Returns the time at which a replica first had something newer than this. */
function firstMissed(
  arrivals: readonly { readonly at: number; readonly version: Version }[],
  held: Version | undefined,
): number | undefined {
  // Replicas lack only the latest versions, if any.
  const newest = arrivals.findLastIndex(({ version }) => held && compareVersions(version, held) <= 0);
  return arrivals[newest + 1]?.at;
}
