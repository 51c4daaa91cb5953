import { type ClusterKind, findProgram, type Target, type UnsupportedCapabilities } from 'splitbrain';
import { claimsOf } from './claims.js';
import { connect } from './client.js';
import { type MaelstromOptions, optionsSchema } from './options-schema.js';
import { operationNames } from './requests.js';

const unable: UnsupportedCapabilities = {
  corrupt: 'the protocol has no checksums, so a damaged message would not be known for one',
  clock: 'local processes share the clock of this machine, which must not be changed',
  power: 'this machine still writes what a killed process had not synced',
  diskFull: 'local processes share this machine’s disk',
  fsync: 'local processes share this machine’s disk',
  hardware: 'nodes use real CPUs and disks',
};

/**
 * Nodes in any language that speak Maelstrom's protocol on standard input and output (github.com/jepsen-io/maelstrom).
 * Their programs run unchanged: `--bin "python3 node.py"`.
 */
export const maelstrom: Target<MaelstromOptions> = {
  name: 'maelstrom',
  summary: 'nodes in any language that speak Maelstrom’s protocol: --bin "python3 node.py"',
  options: () => optionsSchema,
  operations: operationNames,
  bugs: [],
  // The fault of Maelstrom's own nemesis. A node that keeps all data in memory may lose them when it is killed.
  // Its clients wait for 5 s, so nodes may take their time.
  defaults: { workload: 'lin-kv', faults: ['partition'], operationTimeoutMs: 5_000 },
  claims: (_options, _nodeCount, workload) => claimsOf(workload),
  nodes: {
    form: 'maelstrom',
    clusters: ['processes'],
    clusterRestriction: 'Its nodes are programs of their own, which are started on this machine.',
    nameOf: (at) => `n${at}`,
    checkPrerequisites: ({ bin }) => void findProgram(String(bin)),
    unsupported: (_cluster: ClusterKind) => unable,
  },
  connect,
};
