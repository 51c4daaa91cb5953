import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { claims } from './claims.js';
import { agree, openClient } from './client.js';
import { type GitOptions, options } from './options.js';

/** Path of the repositories that a node serves: its clone, and the one that is the hub on the first node. */
const paths = { anywhere: 'clone/.git', hub: 'hub' };

/** Git as a store with several masters: logs in files, to which users append in clones of their own. */
export const git = defineTarget<GitOptions>({
  name: 'git',
  summary:
    'Git: logs in files, to which users append in clones of their own, which are merged again and again',
  options,
  claims: whereCheckable(claims),
  defaults: { workload: 'append-log', nodes: 3, operationTimeoutMs: 5_000 },
  nodes: server({
    cwd: shippedFolder('targets/databases/git/image'),
    packages: ['git'],
    ports: ['http', 'git'],
    command({ id, dir, host, port, ports, nodes, options: { merging } }) {
      const isWithHub = merging === 'hub';
      const sources = isWithHub ? nodes.slice(0, 1) : nodes.filter((node) => node.id !== id);
      const urls = sources.map(
        (node) => `git://${node.host}:${node.ports['git']}/${paths[isWithHub ? 'hub' : 'anywhere']}`,
      );
      return ['node', 'clone.mjs', dir, host, port, ports['git'] as number, merging as string, ...urls];
    },
    joined: agree,
  }),
  client: openClient,
});
