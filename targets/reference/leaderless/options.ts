import { z } from 'splitbrain';
import { majorityOf, regionOf } from '../parts/cluster.js';
import type { ReplicaContext } from '../parts/replica-context.js';
import type { LeaderlessBug } from './bugs.js';

/** The options of the leaderless store, with defaults applied. */
export type LeaderlessOptions = z.output<ReturnType<typeof optionsFor>>;

/** The environment of a replica. Replica code imports only types from this file. */
export type Context = ReplicaContext<LeaderlessOptions, LeaderlessBug>;

/** Returns the number of replicas of each key, resolving 0 to all nodes. */
export const replicasPerKey = (options: { readonly replicationFactor: number }, nodeCount: number): number =>
  options.replicationFactor || nodeCount;

/** Returns the schema of the options for a cluster of this size. */
export function optionsFor(nodeCount: number) {
  const replicaCount = z.int().min(0).max(nodeCount).default(0);
  const milliseconds = z.number().min(0).default(0);
  return z
    .strictObject({
      replicationFactor: replicaCount.describe(
        'number of replicas of each key (n), chosen by consistent hashing; 0: all nodes',
      ),
      w: replicaCount.describe(
        'write quorum: number of replicas that must fsync a write before it is acknowledged; 0: a majority of n',
      ),
      r: replicaCount.describe(
        'read quorum: number of replicas that must respond to a read, or to the query phase of a write; 0: a majority of n',
      ),
      quorums: z
        .enum(['all', 'local', 'each'])
        .default('all')
        .describe(
          'replicas that count toward a quorum. all: those in any region; local: only those in the coordinator’s region; each: w in every region for writes, r in the coordinator’s region for reads',
        ),
      handoff: z
        .enum(['none', 'hints', 'sloppy-quorum'])
        .default('none')
        .describe(
          'hinted handoff for unreachable replicas. hints: the coordinator stores the write and delivers it later; sloppy-quorum: fallback nodes do so, and count toward the quorum',
        ),
      hintTtlMs: milliseconds.describe('age at which an undelivered hint is discarded; 0: never'),
      antiEntropyMs: milliseconds.describe(
        'interval at which a replica compares its Merkle tree with that of a peer; 0: never',
      ),
      antiEntropyKeys: z
        .int()
        .min(1)
        .default(100)
        .describe('maximum number of keys that a replica sends in one round of anti-entropy'),
      coordinator: z
        .enum(['node', 'client'])
        .default('node')
        .describe(
          'coordinator of a request. node: the node that the client is connected to; client: the client contacts the replicas directly',
        ),
      order: z
        .enum(['counter', 'last-write-wins'])
        .default('counter')
        .describe(
          'order of versions. counter: one more than the highest counter in a read quorum, so writes also need r replicas; last-write-wins: the coordinator’s wall clock',
        ),
      repair: z
        .enum(['write-back', 'responders', 'async', 'none'])
        .default('write-back')
        .describe(
          'read repair. write-back: the newest version is written to w replicas before the read returns; responders: only to the replicas that responded; async: after the read returns; none: no repair',
        ),
      snapshot: z
        .enum(['double-collect', 'single-collect'])
        .default('double-collect')
        .describe(
          'multi-key reads. double-collect: repeated until two passes agree; single-collect: each key is read once',
        ),
      versions: z
        .enum(['dotted', 'single-vector', 'counter', 'client-ids'])
        .default('dotted')
        .describe(
          'causality tracking for siblings. dotted: dotted version vectors; single-vector: one version vector for all siblings; counter: one counter per key; client-ids: a version vector with an entry per client, which restarts at 1 on reconnect',
        ),
      context: z
        .enum(['sent', 'omitted'])
        .default('sent')
        .describe('whether a client that saves a page sends the causal context of its last read'),
      carts: z
        .enum(['observed-remove', 'union', 'tombstones'])
        .default('observed-remove')
        .describe(
          'merging of shopping carts. observed-remove: the store keeps an observed-remove set; union: clients take the union of all siblings; tombstones: like union, with a tombstone for each removed item',
        ),
      tombstoneMs: milliseconds.describe(
        'age at which the tombstone of a deleted record is purged; 0: never',
      ),
      spares: z
        .int()
        .min(0)
        .max(nodeCount - 1)
        .default(0)
        .describe(
          'number of nodes, at the end of the list, that are not members until an operator adds them',
        ),
      join: z
        .enum(['bootstrap', 'immediate'])
        .default('bootstrap')
        .describe(
          'membership changes. bootstrap: one node at a time, which first copies the data of a read quorum, and only while quorums still intersect; immediate: each node switches as soon as it receives the command',
        ),
      phaseTimeoutMs: z
        .number()
        .positive()
        .default(300)
        .describe('time that a coordinator waits for a quorum'),
    })
    .superRefine((options, context) => {
      const { w, r, quorums, handoff, coordinator, spares } = options;
      const n = replicasPerKey(options, nodeCount);
      const reject = (path: string, message: string): void =>
        context.addIssue({ code: 'custom', path: [path], message });
      if (w > n) reject('w', `w=${w} exceeds the replication factor of ${n}`);
      if (r > n) reject('r', `r=${r} exceeds the replication factor of ${n}`);
      if (quorums !== 'all' && (w === 0 || r === 0)) {
        const name = w === 0 ? 'w' : 'r';
        reject(name, `quorums=${quorums} requires an explicit ${name}, counted per region`);
      }
      if (quorums !== 'all' && handoff === 'sloppy-quorum') {
        reject(
          'handoff',
          'handoff=sloppy-quorum requires quorums=all, because fallback nodes ignore regions',
        );
      }
      if (coordinator === 'client' && handoff === 'hints') {
        reject('handoff', 'handoff=hints requires coordinator=node, because clients do not store hints');
      }
      if (spares > 0 && n < nodeCount) {
        reject('spares', 'spares require every key to be on every node; omit replicationFactor');
      }
      if (spares > 0 && coordinator === 'client') {
        reject(
          'coordinator',
          'coordinator=client requires spares=0, because clients do not track membership',
        );
      }
    })
    .transform((options) => {
      const majority = majorityOf(replicasPerKey(options, nodeCount));
      return { ...options, w: options.w || majority, r: options.r || majority };
    });
}

/** Returns why the options are invalid for these nodes and admin commands, or undefined if they are valid. */
export function validateCluster(
  options: LeaderlessOptions,
  nodes: readonly string[],
  adminCommands: readonly string[],
): string | undefined {
  const { w, r, quorums } = options;
  const n = replicasPerKey(options, nodes.length);
  if (n < nodes.length && adminCommands.includes('members')) {
    return 'Membership changes require every key to be on every node. Omit the replicationFactor option or the members fault.';
  }
  if (quorums === 'all') return undefined;
  const regions = new Set(nodes.map(regionOf));
  if (regions.size < 2) return `quorums=${quorums} requires regions. Add --regions eu=3,us=3, for example.`;
  for (const region of regions) {
    const size = nodes.filter((node) => regionOf(node) === region).length;
    // The ring spreads the replicas of a key evenly over the regions.
    const replicas = n === nodes.length ? size : Math.min(size, Math.floor(n / regions.size));
    for (const [name, quorum] of Object.entries({ w, r })) {
      if (quorum > replicas) {
        return `With quorums=${quorums}, ${name} is counted per region. It is ${quorum}, but region ${region} has only ${replicas} of the replicas of a key.`;
      }
    }
  }
  return undefined;
}
