// Runs the nodes that `server()` defines: programs in any language, which clients call through the target's own
// functions.
//
// This file has what is independent of where the servers run. server-cluster.ts runs them as local processes, and
// server-containers.ts in Docker. operator.ts implements failover and membership changes with the target's hooks.

import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { OpenClient } from '../../../api/client-functions.js';
import type { Cluster } from '../../../api/cluster.js';
import { type NodeAddress, type ServerContext, type ServerDefinition, toArgv } from '../../../api/server.js';
import { anySignal } from '../../../base/timeout.js';
import { NodeStartError } from '../../real/errors.js';
import { connectionError, measureRoundTrip } from '../../real/probes.js';
import { type Addresses, nodeAddressOf, ServerClients } from '../../real/server-clients.js';
import type { ClusterWithoutClients, SupervisedNode, Supervisor } from '../../real/supervisor.js';
import { createOperator, type Joins, untilJoined } from './operator.js';

const DEFAULT_START_TIMEOUT_MS = 30_000;
const POLL_MS = 50;

/** Options for a cluster of servers. */
export interface ServerClusterOptions {
  readonly definition: ServerDefinition;
  readonly client: OpenClient;
  readonly nodes: readonly string[];
  readonly options: ServerContext['options'];
  readonly bugs: readonly string[];
  /** All keys that the run uses. Default: none. */
  readonly keys?: readonly string[];
  /** The run's directory. */
  readonly dir: string;
  /** The working directory of the commands, unless the definition sets one. */
  readonly cwd: string;
}

/** A cluster in which servers run, before it has clients. */
interface Runtime {
  readonly cluster: ClusterWithoutClients;
  readonly supervisor: Supervisor<SupervisedNode & { readonly downSince: number | undefined }>;
  /** Returns the addresses at which clients reach a node. */
  readonly addresses: (node: string) => Addresses;
  /** Returns a node's context, with addresses that this process can reach. */
  readonly contextOf: (node: string) => ServerContext;
}

const installations = new WeakMap<ServerDefinition, Promise<void>>();

async function runInstall(command: readonly string[], cwd: string): Promise<void> {
  const [program, ...args] = toArgv(command);
  const { failed, all, shortMessage } = await execa(program, args, {
    cwd,
    all: true,
    reject: false,
    stdin: 'ignore',
  });
  if (failed)
    throw new NodeStartError(`The servers could not be installed. ${shortMessage}\n${all.slice(-4_000)}`);
}

/** The servers of one run. */
export class Servers {
  readonly cwd: string;
  readonly ports: readonly string[];
  readonly startTimeoutMs: number;
  readonly #options: ServerClusterOptions;
  readonly #joins: Joins = new Map();

  constructor(options: ServerClusterOptions) {
    const {
      cwd = options.cwd,
      ports = ['main'],
      startTimeoutMs = DEFAULT_START_TIMEOUT_MS,
    } = options.definition;
    this.#options = options;
    this.cwd = resolve(cwd);
    this.ports = ports;
    this.startTimeoutMs = startTimeoutMs;
  }

  /** Runs the definition's `install` command, at most once per process. */
  async install(): Promise<void> {
    const { definition } = this.#options;
    if (!definition.install) return;
    if (!installations.has(definition))
      installations.set(definition, runInstall(definition.install, this.cwd));
    await installations.get(definition);
  }

  /**
   * Returns a node's current context.
   * @param nodes all nodes, with the addresses at which this node reaches them
   */
  context(id: string, nodes: readonly NodeAddress[], dir: string): ServerContext {
    const { options, bugs, keys = [] } = this.#options;
    const self = nodes.find((node) => node.id === id) as NodeAddress;
    const peers = nodes.filter((node) => node !== self).map(({ address }) => address);
    const joinedIds = this.#joins.get(id);
    const joins = joinedIds && nodes.filter((node) => joinedIds.includes(node.id));
    return { ...self, peers, nodes, dir, options, bugs, keys, ...(joins && { joins }) };
  }

  /** Returns the command line and the additional environment of a node. */
  command(context: ServerContext): {
    readonly argv: readonly string[];
    readonly env: Record<string, string>;
  } {
    const { definition } = this.#options;
    const argv = toArgv(definition.command(context));
    // Python would otherwise buffer its output, and log lines would get late timestamps.
    const env: Record<string, string> = { PYTHONUNBUFFERED: '1' };
    for (const [name, value] of Object.entries(definition.env?.(context) ?? {})) env[name] = String(value);
    return { argv, env };
  }

  /** Polls the definition's `ready` check until it passes or the signal is aborted. */
  async untilReady(context: ServerContext, signal: AbortSignal): Promise<void> {
    const { ready } = this.#options.definition;
    while (ready && !signal.aborted && !(await ready(context))) await sleep(POLL_MS);
  }

  /** Completes a cluster with clients, the `joined` check, and the target's failover and membership hooks. */
  withClients({ cluster, supervisor, addresses, contextOf }: Runtime): Cluster {
    const { definition, client, nodes, options } = this.#options;
    const { time, stopped } = supervisor;
    const joining = { definition, nodes, contextOf };
    const operator = createOperator({
      ...joining,
      faults: cluster.faults,
      joins: this.#joins,
      signal: stopped,
    });
    const nodeAddresses = (): NodeAddress[] => nodes.map((id) => nodeAddressOf(id, addresses(id)));
    const downSince = (node: string): number | undefined => supervisor.nodes.get(node)?.downSince;
    const clients = new ServerClients({
      open: client,
      time,
      options,
      addresses: nodeAddresses,
      downSince,
      peerAddresses: () => nodes.flatMap((node) => contextOf(node).nodes),
      leader: definition.leader && ((node, call) => definition.leader?.(contextOf(node), call)),
    });
    const activeNodes = (): string[] => nodes.filter((node) => !operator.isHeld(node));
    return {
      ...cluster,
      faults: operator.faults,
      onCrash: (listener) =>
        cluster.onCrash((node, reason) => {
          if (!operator.isHeld(node)) listener(node, reason);
        }),
      async start(signal) {
        await cluster.start(signal);
        const [unjoined] = await untilJoined(joining, anySignal(signal, stopped));
        if (!unjoined) return;
        const tail = supervisor.log(unjoined.node).tail();
        await cluster.stop();
        throw new NodeStartError(`Node ${unjoined.node} ${unjoined.reason}.\n${tail}`);
      },
      ...(definition.joined && {
        untilJoined: () => untilJoined({ ...joining, nodes: activeNodes() }, stopped),
      }),
      watchLeader: clients.watchLeader,
      roundTripMs: () => measureRoundTrip(nodeAddresses(), connectionError),
      request: (_client, node, body, timeoutMs, done) => clients.request(node, body, timeoutMs, done),
      stop() {
        clients.close();
        return cluster.stop();
      },
    };
  }
}
