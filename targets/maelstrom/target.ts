import { defineTarget, type Guarantee, maelstromNodes, maelstromOptions } from 'splitbrain';
import { connect, operations } from './client.js';

/** The guarantees that Maelstrom checks for each workload (its doc/workloads.md). */
const guaranteesByWorkload: Readonly<Record<string, readonly Guarantee[]>> = {
  'unique-ids': ['unique-ids'],
  echo: ['echo'],
  broadcast: ['eventual-visibility', 'set-full'],
  'g-set': ['eventual-visibility', 'set-full'],
  'g-counter': ['eventual-visibility'],
  'pn-counter': ['eventual-visibility'],
  kafka: ['offset-log'],
  'txn-list-append': ['strict-serializability'],
  'lin-kv': ['linearizability'],
  register: ['linearizability'],
};

/** Unmodified programs that speak Maelstrom's protocol (github.com/jepsen-io/maelstrom) on standard input and output. */
export const maelstrom = defineTarget({
  name: 'maelstrom',
  summary: 'nodes in any language that speak Maelstrom’s protocol: --bin "python3 node.py"',
  options: maelstromOptions,
  operations,
  // Maelstrom's own fault and timeout. Its nodes keep their state in memory, so a kill may legitimately lose data.
  defaults: { workload: 'lin-kv', faults: ['partition'], operationTimeoutMs: 5_000 },
  claims: (_options, _nodeCount, workload = '') =>
    (guaranteesByWorkload[workload] ?? []).map((guarantee) => ({
      guarantee,
      because: `Maelstrom’s ${workload} workload requires it`,
    })),
  nodes: maelstromNodes,
  connect,
});
