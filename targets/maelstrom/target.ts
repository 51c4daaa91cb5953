import { type ClusterKind, findProgram, type Inabilities, type Target } from 'splitbrain';
import { claimsOf } from './claims.js';
import { connect } from './client.js';
import { type MaelstromOptions, optionsSchema } from './options-schema.js';
import { operationNames } from './requests.js';

const unable: Inabilities = {
  corrupt: 'the protocol has no checksums, so a damaged message would not be known for one',
  clock: 'local processes share the clock of this machine, which must not be changed',
  power: 'this machine still writes what a killed process had not synced',
  fill: 'the disk is this machine’s own',
  syncs: 'the disk is this machine’s own',
  machines: 'the disk and the processor are this machine’s own',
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
    whyNotElsewhere: 'Its nodes are programs of their own, which are started on this machine.',
    nameOf: (at) => `n${at}`,
    requireStartable: ({ bin }) => void findProgram(String(bin)),
    cannot: (_cluster: ClusterKind) => unable,
  },
  connect,
};
