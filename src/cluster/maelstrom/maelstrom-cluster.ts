import type { Cluster, FaultPort } from '../../api/cluster.js';
import type { Body } from '../../api/message.js';
import type { NetworkPlan } from '../../api/plan.js';
import { formatJson } from '../../history/json.js';
import { logFileOf } from '../log-file.js';
import { Reaper } from '../processes/guardian.js';
import { OPERATIONS_BEGIN, RealTime } from '../real-time.js';
import { ClientRequests } from './client-requests.js';
import type { Program } from './find-program.js';
import { lastWordsIn } from './last-words.js';
import { MaelstromNode } from './maelstrom-node.js';
import { type Carried, MessageNetwork } from './message-network.js';
import { exactBody, isClient, type NodeMessage, numberedLine, shortened } from './node-message.js';
import { NodeStartError } from './node-start-error.js';
import { allServices } from './services/all-services.js';
import type { Topology } from './topologies.js';

/** Options of a cluster of Maelstrom nodes. */
export interface MaelstromClusterOptions {
  readonly program: Program;
  readonly nodes: readonly string[];
  readonly seed: string;
  readonly network: NetworkPlan;
  /** Neighbours that each node is told after `init`; absent if the workload has no topology. */
  readonly topology?: Topology | undefined;
  /** Folder of the run. Logs are written to `logs/<node>.log`. */
  readonly dir: string;
  /** Called with each message sent since operations began, and its fate. Times are nanoseconds since then. */
  readonly onCarried: (carried: Carried) => void;
}

/**
 * Maximum number of reported violations of the protocol for each node. A node that violates it once often does so with
 * every line.
 */
const TOLD_BREACHES = 3;

/**
 * Creates a cluster of local processes that speak Maelstrom's protocol (github.com/jepsen-io/maelstrom,
 * `doc/protocol.md`) on standard input and output. This process passes on all messages, so that it can cut, slow and
 * clog links without an administrator's rights.
 */
export function createMaelstromCluster(options: MaelstromClusterOptions): Cluster {
  const { program, nodes, seed, network: plan, topology, dir, onCarried } = options;
  const time = new RealTime();
  const reaper = new Reaper();
  const requests = new ClientRequests(time);
  const services = allServices(seed, () => time.now() / 1e6);
  const crashListeners: ((node: string, why: string) => void)[] = [];
  const breachListeners: ((node: string, what: string) => void)[] = [];
  /** Violations that happened before a listener was registered. */
  const early: (readonly [node: string, what: string])[] = [];
  const told = new Map<string, number>();
  let beganAt: number | undefined;
  let stopping: Promise<void> | undefined;
  let messageId = 0;

  const logFile = (id: string): string => logFileOf(dir, id);

  const breach = (node: string, what: string): void => {
    const count = (told.get(node) ?? 0) + 1;
    told.set(node, count);
    if (count > TOLD_BREACHES || stopping) return;
    if (breachListeners.length === 0) early.push([node, what]);
    for (const listener of breachListeners) listener(node, what);
  };

  const crashed = (node: string, why: string): void => {
    if (!stopping) for (const listener of crashListeners) listener(node, why);
  };

  const carrier = new MessageNetwork({
    seed,
    plan,
    nodes,
    time,
    deliver,
    onCarried: ({ sentAt, arrivedAt, ...carried }) => {
      if (beganAt === undefined || sentAt < beganAt) return;
      onCarried({
        ...carried,
        sentAt: sentAt - beganAt,
        ...(arrivedAt !== undefined && { arrivedAt: arrivedAt - beganAt }),
      });
    },
  });

  const members = new Map(
    nodes.map((id) => [
      id,
      new MaelstromNode({
        id,
        nodes,
        program,
        topology,
        logFile: logFile(id),
        reaper,
        time,
        nextMessageId: () => ++messageId,
        onMessage: (message) => time.guard(post)(message),
        onProtocolViolation: (what) => time.guard(breach)(id, what),
        onEnd: (how) =>
          time.guard(() => {
            requests.breakAll(id);
            if (how !== undefined) crashed(id, `its program ended ${how}${lastWordsIn(logFile(id))}`);
          })(),
      }),
    ]),
  );

  /** Sends a node's message if its receiver exists. */
  function post(message: NodeMessage): void {
    const { from, to, body, line } = message;
    if (!members.has(to) && !services.has(to) && !isClient(to)) {
      breach(
        from,
        `sent a message to ${JSON.stringify(to)}, which does not exist. Nodes: ${nodes.join(', ')}. Services: ${[...services.keys()].join(', ')}. Clients: those that have sent it a request.`,
      );
      return;
    }
    if (isClient(to) && body.in_reply_to === undefined && /_ok$|^error$/.test(String(body.type))) {
      breach(
        from,
        `answered a client without "in_reply_to", the "msg_id" of its request: ${shortened(line)}`,
      );
    }
    carrier.send(message);
  }

  function deliver(message: NodeMessage): boolean {
    const { from, to, body } = message;
    const member = members.get(to);
    if (member) {
      const isDelivered = member.write(numberedLine(message, ++messageId));
      if (isClient(from)) requests.arrived(body.msg_id as number, isDelivered);
      return isDelivered;
    }
    const service = services.get(to);
    if (service) {
      // Without a `msg_id` the sender could not tell which request an answer belongs to.
      const { msg_id: id } = body;
      const answer = service.answer(from, exactBody(message));
      if (id !== undefined) carrier.send(write(to, from, { ...answer, in_reply_to: id }));
    } else if (typeof body.in_reply_to === 'number') {
      requests.answered(to, body.in_reply_to, () => exactBody(message));
    }
    return true;
  }

  const each = async (
    ids: readonly string[],
    deed: (node: MaelstromNode) => void | Promise<void>,
  ): Promise<void> => {
    if (!stopping) await Promise.all(ids.map(async (id) => deed(memberOf(id))));
  };

  const memberOf = (id: string): MaelstromNode => {
    const member = members.get(id);
    if (!member) throw new Error(`There is no node ${id}. Nodes: ${nodes.join(', ')}.`);
    return member;
  };

  const faults: FaultPort = {
    nodes,
    partition: (links) => carrier.change(links, { cut: true }),
    heal: (links) => carrier.change(links, { cut: false }),
    impair: (links, impairment) => carrier.change(links, impairment),
    setClock: () => Promise.reject(new Error('Local processes share the clock of this machine.')),
    failDisk: () => Promise.reject(new Error('The disk of local processes is that of this machine.')),
    healDisk: () => {},
    kill: (ids) => each(ids, (node) => node.kill()),
    shutDown: (ids) => each(ids, (node) => node.kill()),
    restart: (ids) =>
      each(ids, async (node) => {
        if (node.isRunning) return;
        try {
          await node.start();
          await node.introduce();
        } catch (error) {
          if (!(error instanceof NodeStartError)) throw error;
          crashed(node.id, error.message);
        }
      }),
    pause: (ids) => each(ids, (node) => node.pause()),
    resume: (ids) => each(ids, (node) => node.resume()),
    after: (delayMs, action) => time.after(delayMs, action),
  };

  const endAll = async (): Promise<void> => {
    await Promise.all([...members.values()].map((node) => node.kill()));
  };

  const stop = (): Promise<void> => {
    stopping ??= endAll().then(() => time.close());
    return stopping;
  };

  async function start(signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted();
    const abort = (): void => void stop();
    signal?.addEventListener('abort', abort);
    try {
      const all = [...members.values()];
      await Promise.all(all.map((node) => node.start()));
      await Promise.all(all.map((node) => node.introduce()));
    } catch (error) {
      await stop();
      throw error;
    } finally {
      signal?.removeEventListener('abort', abort);
    }
    signal?.throwIfAborted();
  }

  return {
    kind: 'processes',
    nodes,
    faults,
    start,
    now: () => time.now(),
    after: (delayMs, action) => time.after(delayMs, action),
    request(client, node, body, timeoutMs, done) {
      memberOf(node);
      const id = ++messageId;
      requests.wait(id, client, node, timeoutMs, done);
      carrier.send(write(client, node, { ...body, msg_id: id }));
    },
    onCrash: (listener) => {
      crashListeners.push(listener);
    },
    onProtocolViolation: (listener) => {
      breachListeners.push(listener);
      for (const [node, what] of early.splice(0)) listener(node, what);
    },
    run: (main, runOptions) => {
      for (const node of members.values()) node.note(OPERATIONS_BEGIN);
      beganAt = time.now();
      return time.run(main, runOptions);
    },
    stop,
  };
}

/** Returns a message from a client or a service. */
function write(from: string, to: string, body: Body): NodeMessage {
  return { from, to, body, line: formatJson({ src: from, dest: to, body }) };
}
