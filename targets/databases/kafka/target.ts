import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { slowStart } from '../slow-start.js';
import { claims } from './claims.js';
import { isJoined, openClient } from './client.js';
import { type KafkaOptions, options } from './options.js';

/** Kafka as Apache publishes it, without ZooKeeper, with each node in a container. */
export const kafka = defineTarget<KafkaOptions>({
  name: 'kafka',
  summary: 'Kafka 4: logs of messages, acknowledged by their leader or by all replicas in sync',
  options,
  operations: ['send', 'poll'],
  validate({ acks, producer, minInSync, replicas }) {
    if (minInSync > replicas)
      return `No more replicas can be in sync than there are: use -o minInSync=${replicas}.`;
    if (acks === 'leader' && (producer === 'idempotent' || producer === 'transactional'))
      return `Kafka allows producer=${producer} only with acks=all.`;
    return undefined;
  },
  claims: whereCheckable(claims),
  defaults: { workload: 'kafka', ...slowStart },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/kafka/image'),
    dockerfile: 'Dockerfile',
    versions: ['4.4.0', '3.9.1'],
    ports: ['client', 'controller'],
    command({ id, dir, host, ports, nodes, options }) {
      const { replicas, minInSync, uncleanElection } = options as KafkaOptions;
      const [copies, inSync] = [Math.min(replicas, nodes.length), Math.min(minInSync, nodes.length)];
      return [
        ...['sh', 'start-node', dir, nodes.findIndex((node) => node.id === id) + 1],
        nodes.map((node, index) => `${index + 1}@${node.host}:${node.ports['controller']}`).join(','),
        `listeners=CLIENT://${host}:${ports['client']},CONTROLLER://${host}:${ports['controller']}`,
        `default.replication.factor=${copies}`,
        `min.insync.replicas=${inSync}`,
        `transaction.state.log.replication.factor=${copies}`,
        `transaction.state.log.min.isr=${inSync}`,
        `unclean.leader.election.enable=${uncleanElection}`,
      ];
    },
    startTimeoutMs: 300_000,
    joined: isJoined,
  }),
  client: openClient,
});
