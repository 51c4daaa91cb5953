import {
  defineTarget,
  exemptFromCorruption,
  exemptFromPowerLoss,
  server,
  type ServerContext,
  whereCheckable,
} from 'splitbrain';
import { dockerImage, nodeIndex, slowStart } from '../database.js';
import { openClient } from './client.js';
import { claims, type KafkaOptions, options } from './options.js';
import { beginTransaction, connect, connectProducer } from './producer.js';

/** Returns true if a node sees all brokers, and a leader for every topic. It creates missing topics. */
async function hasJoined(node: ServerContext): Promise<boolean> {
  const { brokers } = await connect(node, []).use((client) => client.metadata({ topics: [] }));
  // A topic cannot be created with more replicas than there are live brokers.
  if (brokers.size < node.nodes.length) return false;
  return connectProducer(node, node.id).use(async (client) => {
    const { topics } = await client.metadata({ topics: [...node.keys] });
    if (node.keys.some((key) => (topics.get(key)?.partitions[0]?.leader ?? -1) < 0)) return false;
    // A broker allocates producer IDs and creates the transaction log on first use.
    const { producer } = node.options as KafkaOptions;
    if (producer === 'idempotent' || producer === 'transactional') await client.initIdempotentProducer({});
    if (producer === 'transactional') await beginTransaction(client);
    return true;
  });
}

/** Apache Kafka in KRaft mode. Every node is both a broker and a controller. */
export const kafka = defineTarget<KafkaOptions>({
  name: 'kafka',
  summary: 'Kafka 4: replicated logs, acknowledged by the leader or by all in-sync replicas',
  options,
  operations: ['send', 'poll'],
  validate({ acks, producer, minInsyncReplicas, replicationFactor }) {
    if (minInsyncReplicas > replicationFactor)
      return `minInsyncReplicas cannot exceed replicationFactor: use -o minInsyncReplicas=${replicationFactor}.`;
    if (acks === 'leader' && (producer === 'idempotent' || producer === 'transactional'))
      return `Kafka allows producer=${producer} only with acks=all.`;
    return undefined;
  },
  claims: whereCheckable(claims),
  exemptions: () => [
    // See "Application vs. OS Flush Management" in Kafka's documentation, and KIP-966.
    exemptFromPowerLoss(
      'Kafka relies on replication, and does not fsync records before it acknowledges them',
    ),
    exemptFromCorruption('a replica that has lost records can still be elected as an in-sync replica'),
  ],
  defaults: { workload: 'kafka', ...slowStart },
  nodes: server({
    ...dockerImage('kafka'),
    versions: ['4.4.0', '3.9.1'],
    ports: ['client', 'controller'],
    command({ id, dir, host, ports, nodes, options }) {
      const { replicationFactor, minInsyncReplicas, uncleanElection } = options as KafkaOptions;
      const replicas = Math.min(replicationFactor, nodes.length);
      const minIsr = Math.min(minInsyncReplicas, nodes.length);
      return [
        ...['sh', 'start-node', dir, nodeIndex({ id, nodes }) + 1],
        nodes.map((node, index) => `${index + 1}@${node.host}:${node.ports['controller']}`).join(','),
        `listeners=CLIENT://${host}:${ports['client']},CONTROLLER://${host}:${ports['controller']}`,
        `default.replication.factor=${replicas}`,
        `min.insync.replicas=${minIsr}`,
        `transaction.state.log.replication.factor=${replicas}`,
        `transaction.state.log.min.isr=${minIsr}`,
        `unclean.leader.election.enable=${uncleanElection}`,
      ];
    },
    startTimeoutMs: 300_000,
    joined: hasJoined,
    driver: '@platformatic/kafka',
  }),
  client: openClient,
});
