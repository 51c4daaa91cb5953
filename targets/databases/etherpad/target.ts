import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { claims } from './claims.js';
import { isConnected, openClient } from './client.js';
import { type EtherpadOptions, options } from './options.js';

/** Etherpad from the npm registry: its server on the first node, and a browser with pads on each. */
export const etherpad = defineTarget<EtherpadOptions>({
  name: 'etherpad',
  summary:
    'Etherpad 1.8: pads that several users edit in their browsers at once, with a server that puts edits in order',
  options,
  claims: whereCheckable(claims),
  // Kills would mostly show how long the server takes to start.
  defaults: {
    workload: 'text',
    nodes: 3,
    operationTimeoutMs: 5_000,
    faults: ['partition', 'pause', 'slow-link'],
  },
  convergenceBound: () => ({
    withinMs: 5_000,
    because: 'pages look every 3 s whether there is something to send',
  }),
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/etherpad/image'),
    dockerfile: 'Dockerfile',
    ports: ['browser', 'server'],
    command({ dir, host, port, ports, nodes: [first], keys, options: { afterCut } }) {
      const server = `${first?.host}:${first?.ports['server']}`;
      const place = [dir, host, port, ports['server'] as number];
      return ['node', 'node.mjs', ...place, server, afterCut as string, ...keys];
    },
    env: ({ id, nodes: [first], options: { database } }): Record<string, string> =>
      id === first?.id ? { DATABASE: database as string } : {},
    joined: isConnected,
  }),
  client: openClient,
});
