// Artificial latency between nodes that run on one machine.

import type { Cluster, LinkImpairment } from '../../api/cluster.js';
import { distanceBetween, type Regions } from '../../api/regions.js';

/** The nominal latency that `latencyFactor` multiplies. A healthy link adds none. */
const BASE_LATENCY_MS = 1;
const MAX_SLOWED_MS = 1_000;

/** A change to a link's faults or to its inter-region latency. An absent field keeps its value. */
export interface LinkSettings extends LinkImpairment {
  readonly distanceMs?: number;
}

/** The range of the delay that a link adds. */
export interface LinkLatency {
  readonly minMs: number;
  readonly maxMs: number;
}

/** Returns the delay of a link. That of a slow link varies by half of its mean in either direction. */
export function linkLatency({ latencyFactor = 1, distanceMs = 0 }: LinkSettings): LinkLatency {
  const mean = latencyFactor > 1 ? (BASE_LATENCY_MS + distanceMs) * latencyFactor : 0;
  const clamp = (ms: number): number => Math.max(distanceMs, Math.min(MAX_SLOWED_MS, ms));
  return { minMs: clamp(mean / 2), maxMs: clamp(mean * 1.5) };
}

/** Adds inter-region latency to client requests and to the links between nodes. */
export function withRegionLatency(cluster: Cluster, regions: Regions): Cluster {
  const { nodes, faults } = cluster;
  return {
    ...cluster,
    async start(signal) {
      await cluster.start(signal);
      for (const from of nodes) {
        for (const to of nodes) {
          const distanceMs = distanceBetween(regions, from, to);
          if (distanceMs > 0) await faults.addLatency?.([from, to], distanceMs);
        }
      }
    },
    request(client, node, body, timeoutMs, done) {
      const distanceMs = distanceBetween(regions, client, node);
      if (distanceMs === 0) return cluster.request(client, node, body, timeoutMs, done);
      cluster.after(distanceMs, () =>
        cluster.request(client, node, body, Math.max(1, timeoutMs - 2 * distanceMs), (result) =>
          cluster.after(distanceMs, () => done(result)),
        ),
      );
    },
  };
}
