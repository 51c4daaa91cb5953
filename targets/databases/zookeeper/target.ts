import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { claims } from './claims.js';
import { isJoined, openClient } from './client.js';
import { options, type ZookeeperOptions } from './options.js';

/** ZooKeeper from Debian's packages, with each node in a container. */
export const zookeeper = defineTarget<ZookeeperOptions>({
  name: 'zookeeper',
  summary:
    'ZooKeeper 3.9: registers that are read at any node, with sync or a write before it if that is wanted',
  options,
  claims: whereCheckable(claims),
  // It takes seconds to find a leader. With all kinds of faults it would hardly ever have one.
  defaults: { nodes: 3, faults: ['partition', 'kill'] },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/zookeeper/image'),
    dockerfile: 'Dockerfile',
    // Ports for the other nodes are not named here: only the leader listens on one of them.
    command: ({ id, dir, port, nodes }) => [
      ...['sh', 'start-node', dir, port, nodes.findIndex((node) => node.id === id) + 1],
      ...nodes.map(({ host }) => host),
    ],
    joined: isJoined,
  }),
  client: openClient,
});
