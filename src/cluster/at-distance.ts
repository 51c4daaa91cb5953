import type { Cluster } from '../api/cluster.js';
import { distanceBetween, type Regions } from '../api/regions.js';

/**
 * Puts the nodes and clients of a cluster on this machine as far apart as their places are: all messages between them take
 * longer. Between nodes that needs a cluster that can delay messages (`FaultPort.stretch`).
 */
export function atDistance(cluster: Cluster, regions: Regions): Cluster {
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
      if (distanceMs === 0) {
        cluster.request(client, node, body, timeoutMs, done);
        return;
      }
      cluster.after(distanceMs, () =>
        cluster.request(client, node, body, Math.max(1, timeoutMs - 2 * distanceMs), (result) =>
          cluster.after(distanceMs, () => done(result)),
        ),
      );
    },
  };
}
