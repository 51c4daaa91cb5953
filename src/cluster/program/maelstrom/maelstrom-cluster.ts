// Runs unmodified Maelstrom nodes (https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md): local processes
// that exchange JSON messages on standard input and output. The controller routes every message, so network faults need
// no root privileges. A message reaches its receiver as the sender wrote it, apart from an added `id`.
//
// Reading order: this file, maelstrom-node.ts, message-network.ts, node-message.ts. Then services.ts (lin-kv and the
// like), topologies.ts and program.ts.

import type { Cluster, FaultPort, RequestResult } from '../../../api/cluster.js';
import type { NetworkPlan } from '../../../api/plan.js';
import { NodeStartError } from '../../real/errors.js';
import { PendingRequests } from '../../real/pending-requests.js';
import { Reaper } from '../../real/process-group.js';
import { Supervisor } from '../../real/supervisor.js';
import { MaelstromNode } from './maelstrom-node.js';
import { MessageNetwork } from './message-network.js';
import {
  createMessage,
  exactBody,
  isClient,
  lineWithId,
  type NodeMessage,
  quoteLine,
  type RoutedMessage,
} from './node-message.js';
import type { Program } from './program.js';
import { createServices } from './services.js';
import type { Topology } from './topologies.js';

/** Maximum number of protocol violations reported per node. A node that commits one often does so on every line. */
const MAX_VIOLATIONS = 3;

interface MaelstromClusterOptions {
  readonly program: Program;
  readonly nodes: readonly string[];
  readonly seed: string;
  readonly network: NetworkPlan;
  /** The topology to send after `init`, if the workload has one. */
  readonly topology?: Topology | undefined;
  /** The run's directory. */
  readonly dir: string;
  /** Called with each message that was sent after operations began. Its times are relative to that moment. */
  readonly onMessage: (routed: RoutedMessage) => void;
}

interface ClientRequest {
  readonly client: string;
  readonly node: string;
  isDelivered: boolean;
}

/** Creates a cluster of Maelstrom nodes. */
export function createMaelstromCluster(options: MaelstromClusterOptions): Cluster {
  const { program, nodes, seed, network: plan, topology, dir } = options;
  const supervisor = new Supervisor<MaelstromNode>(nodes, dir);
  const { time } = supervisor;
  const reaper = new Reaper();
  const requests = new PendingRequests<RequestResult, ClientRequest>();
  const services = createServices(seed, () => time.now() / 1e6);
  const network = new MessageNetwork({ seed, plan, nodes, time, deliver, onRouted });
  /** All violations so far, which are replayed to listeners that register late. */
  const violations: (readonly [node: string, description: string])[] = [];
  const violationListeners: ((node: string, description: string) => void)[] = [];
  let operationsBeganAt = Infinity;
  let stopping: Promise<void> | undefined;
  let messageId = 0;

  for (const id of nodes) {
    const onExit = (crashReason: string | undefined): void => {
      requests.settleAll({ kind: 'reset' }, ({ node, isDelivered }) => node === id && isDelivered);
      if (crashReason !== undefined) supervisor.reportCrash(id, crashReason);
    };
    const node = new MaelstromNode({
      ...{ id, nodes, program, topology, log: supervisor.log(id), reaper },
      nextMessageId: () => ++messageId,
      onMessage: (message) => time.guard(route)(message),
      onProtocolViolation: (description) => time.guard(reportViolation)(id, description),
      onExit: (crashReason) => time.guard(onExit)(crashReason),
    });
    supervisor.nodes.set(id, node);
  }

  function reportViolation(node: string, description: string): void {
    if (stopping || violations.filter(([culprit]) => culprit === node).length >= MAX_VIOLATIONS) return;
    violations.push([node, description]);
    for (const listener of violationListeners) listener(node, description);
  }

  function onRouted({ sentAt, arrivedAt, ...routed }: RoutedMessage): void {
    if (sentAt < operationsBeganAt) return;
    const arrival = arrivedAt !== undefined && { arrivedAt: arrivedAt - operationsBeganAt };
    options.onMessage({ ...routed, sentAt: sentAt - operationsBeganAt, ...arrival });
  }

  function route(message: NodeMessage): void {
    const { from, to, body, line } = message;
    if (!supervisor.nodes.has(to) && !services.has(to) && !isClient(to)) {
      return reportViolation(
        from,
        `sent a message to ${JSON.stringify(to)}, which does not exist. Nodes: ${nodes.join(', ')}. Services: ${[...services.keys()].join(', ')}. Clients: any that has sent it a request.`,
      );
    }
    if (isClient(to) && body.in_reply_to === undefined && /_ok$|^error$/.test(String(body.type))) {
      reportViolation(
        from,
        `responded to a client without "in_reply_to", the "msg_id" of the request: ${quoteLine(line)}`,
      );
    }
    network.send(message);
  }

  function deliverToNode(node: MaelstromNode, message: NodeMessage): boolean {
    const isRunning = node.send(lineWithId(message, ++messageId));
    if (!isClient(message.from)) return isRunning;
    const id = message.body.msg_id as number;
    const request = requests.get(id);
    if (request && isRunning) request.isDelivered = true;
    else requests.settle(id, { kind: 'refused' });
    return isRunning;
  }

  function deliver(message: NodeMessage): boolean {
    const { from, to, body } = message;
    const node = supervisor.nodes.get(to);
    if (node) return deliverToNode(node, message);
    const service = services.get(to);
    if (service) {
      const response = service(from, exactBody(message));
      // Without a `msg_id`, the sender could not match a response to its request.
      if (body.msg_id !== undefined)
        network.send(createMessage(to, from, { ...response, in_reply_to: body.msg_id }));
    } else if (typeof body.in_reply_to === 'number' && requests.get(body.in_reply_to)?.client === to) {
      requests.settle(body.in_reply_to, { kind: 'reply', body: exactBody(message) });
    }
    return true;
  }

  async function restart(node: MaelstromNode): Promise<void> {
    if (node.isRunning) return;
    try {
      await node.start();
      await node.sendTopology();
    } catch (error) {
      if (!(error instanceof NodeStartError)) throw error;
      supervisor.reportCrash(node.id, error.message);
    }
  }

  const onAllNodes = (action: (node: MaelstromNode) => Promise<void>): Promise<unknown> =>
    Promise.all([...supervisor.nodes.values()].map(action));
  const stop = (): Promise<void> => (stopping ??= supervisor.stop(() => onAllNodes((node) => node.kill())));

  async function start(signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted();
    const abort = (): void => void stop();
    signal?.addEventListener('abort', abort);
    try {
      await onAllNodes((node) => node.start());
      await onAllNodes((node) => node.sendTopology());
    } catch (error) {
      await stop();
      throw error;
    } finally {
      signal?.removeEventListener('abort', abort);
    }
    signal?.throwIfAborted();
  }

  const faults: FaultPort = {
    ...supervisor.faults,
    partition: (links) => network.change(links, { cut: true }),
    heal: (links) => network.change(links, { cut: false }),
    impair: (links, impairment) => network.change(links, impairment),
    restart: (ids) => supervisor.each(ids, restart),
  };

  return {
    ...supervisor.cluster,
    kind: 'processes',
    faults,
    start,
    stop,
    request(client, node, body, timeoutMs, done) {
      const { id: receiver } = supervisor.node(node);
      const id = ++messageId;
      const cancelTimeout = time.after(timeoutMs, () => requests.settle(id, { kind: 'timeout' }));
      requests.add(id, { client, node, isDelivered: false }, (result) => {
        cancelTimeout();
        done(result);
      });
      network.send(createMessage(client, receiver, { ...body, msg_id: id }));
    },
    onProtocolViolation(listener) {
      violationListeners.push(listener);
      for (const [node, description] of violations) listener(node, description);
    },
    run(main, runOptions) {
      operationsBeganAt = time.now();
      return supervisor.cluster.run(main, runOptions);
    },
  };
}
