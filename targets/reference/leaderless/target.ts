import { cachedByNodeCount, type ReplicatedTarget, whereCheckable } from 'splitbrain';
import { bugs } from './bugs.js';
import { claims } from './claims.js';
import { connect, operations } from './client.js';
import { optionsFor } from './options-schema.js';
import { copiesOn, type LeaderlessOptions } from './options.js';
import { refusal } from './refusal.js';
import { start } from './replica.js';

const HOUR_MS = 3_600_000;

/** Each key on three nodes, two of which must answer. */
const threeCopies = { replicationFactor: 3, w: 2, r: 2 } as const;

/**
 * A Dynamo-style leaderless store of registers. Any node coordinates reads and writes over all replicas; w, r, the
 * version order and the read repair are options. The defaults make it linearizable.
 */
export const leaderless: ReplicatedTarget<LeaderlessOptions> = {
  name: 'leaderless',
  summary: 'reads and writes go to several equal replicas, which repair each other; linearizable by default',
  options: cachedByNodeCount(optionsFor),
  swarmOptions: { phaseTimeoutMs: [150, 900] },
  timeouts: ['phaseTimeoutMs'],
  operations,
  bugs,
  probes: [
    'the replicas of a read quorum disagree',
    'a read writes back',
    'a write is confirmed by too few replicas',
    'too few replicas answer a query',
    'a request reaches a node that is still starting',
    'two writes have the same counter',
    'a read of several keys needs a third attempt',
    'a read of several keys is given up',
    'a replica receives a version that it need not store',
    'another write became durable first',
    'an incomplete record is cut off after a crash',
    'a request of an older epoch arrives',
    'a new member has copied the data of the others',
    'the members change during an operation',
    'the log begins anew',
    'another node stands in for a replica',
    'a write is kept for another node',
    'two replicas find out that they differ',
    'a deletion is forgotten',
  ],
  adminCommands: ['members'],
  validate: refusal,
  presets: [
    {
      name: 'dynamo',
      summary:
        'Amazon’s Dynamo: three replicas on a ring of five, stand-ins that count, comparisons by Merkle trees, and carts that clients join',
      options: {
        ...threeCopies,
        handoff: 'sloppy-quorum',
        repair: 'async',
        antiEntropyMs: 1_000,
        carts: 'union',
      },
      workload: 'cart',
    },
    {
      name: 'cassandra',
      summary:
        'Apache Cassandra at QUORUM: the latest time wins, reads repair those that answered, hints are kept for three hours and deletions for ten days',
      options: {
        ...threeCopies,
        order: 'last-write-wins',
        repair: 'responders',
        handoff: 'hints',
        hintTtlMs: 3 * HOUR_MS,
        tombstoneMs: 240 * HOUR_MS,
      },
    },
    {
      name: 'riak',
      summary:
        'Riak KV: stand-ins that count, versions side by side with dotted version vectors, and active anti-entropy',
      options: { ...threeCopies, handoff: 'sloppy-quorum', repair: 'async', antiEntropyMs: 1_000 },
      workload: 'wiki',
    },
    {
      name: 'voldemort',
      summary:
        'Project Voldemort: clients ask the replicas themselves, with one version vector for each value; only reads repair',
      options: { ...threeCopies, coordinator: 'client', repair: 'async', versions: 'single-vector' },
      workload: 'wiki',
    },
  ],
  claims: whereCheckable(claims),
  convergenceBound: ({ antiEntropyMs, handoff }) => ({
    withinMs: 1_000 + 12 * antiEntropyMs + (handoff === 'none' ? 0 : 1_000),
    because:
      antiEntropyMs > 0
        ? `replicas compare their keys with one other every ${antiEntropyMs} ms`
        : 'nodes deliver what they have kept for others',
  }),
  quorum: ({ w, r, replicationFactor }, nodeCount) => ({
    n: copiesOn({ replicationFactor }, nodeCount),
    w,
    r,
  }),
  quorumOnlyOptions: { repair: 'none', order: 'last-write-wins', coordinator: 'client' },
  // Wherever a key is, enough of its replicas must be among those that are left.
  quorumSize: ({ replicationFactor, w, r, spares, quorums }, nodeCount) =>
    spares === 0 && quorums === 'all'
      ? nodeCount - copiesOn({ replicationFactor }, nodeCount) + Math.max(w, r)
      : undefined,
  start,
  module: new URL('./replica.js', import.meta.url),
  connect,
};
