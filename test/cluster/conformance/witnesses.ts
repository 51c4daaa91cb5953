// Creates a cluster of witnesses for each column of the fault matrix.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { CLIENTS, type Cluster, type RequestResult } from '../../../src/api/cluster.js';
import {
  existing,
  type ExistingNode,
  type FaultCommands,
  type VerifyCommands,
} from '../../../src/api/existing.js';
import type { StartReplica } from '../../../src/api/host.js';
import type { Body } from '../../../src/api/message.js';
import type { NetworkPlan } from '../../../src/api/plan.js';
import { type Address, formatAddress } from '../../../src/base/address.js';
import { maelstromProgram } from '../../../src/cluster/program/maelstrom/maelstrom-program.js';
import { replicaProgram } from '../../../src/cluster/program/replica.js';
import { createRealCluster } from '../../../src/cluster/real/real-cluster.js';
import type { ClusterContext } from '../../../src/cluster/real/runtime.js';
import { DockerRuntime } from '../../../src/cluster/runtime/docker/docker-runtime.js';
import { createExistingCluster } from '../../../src/cluster/runtime/existing/existing-cluster.js';
import { LocalRuntime } from '../../../src/cluster/runtime/local/local-runtime.js';
import { Simulation } from '../../../src/cluster/simulation/simulation.js';
import { faults } from '../../../src/nemesis/registry.js';
import type { MatrixColumn } from '../../../src/run/fault-matrix.js';
import { createDockerCluster, createProcessesCluster } from '../clusters.js';
import type { Witnesses } from './trial.js';

const nodes = ['n1', 'n2', 'n3'];
const module = new URL('./fixtures/witness.mjs', import.meta.url);
const replicas = { target: { module }, options: {}, nodes };
const needs = faults.flatMap((fault) => fault.needs);

/** A modeled network that loses nothing and is about as fast as a real one. */
const network: NetworkPlan = {
  minLatencyMs: 1,
  meanLatencyMs: 0,
  latency: 'uniform',
  loss: 0,
  duplication: 0,
  reordering: false,
};

async function simulated(): Promise<Witnesses> {
  const { start } = (await import(module.href)) as { start: StartReplica };
  const disk = { minSyncMs: 1, maxSyncMs: 2 };
  return {
    cluster: new Simulation({ seed: '1', nodes, options: {}, bugs: [], network, clocks: {}, disk }, start),
  };
}

function maelstrom(dir: string): Witnesses {
  const script = join(import.meta.dirname, 'fixtures', 'maelstrom-witness.mjs');
  const options = {
    executable: { file: process.execPath, arguments: [script] },
    seed: '1',
    network,
    onMessage() {},
  };
  const program = (context: ClusterContext) => maelstromProgram(options, context);
  return {
    cluster: createRealCluster({ nodes, dir, runtime: new LocalRuntime(), program }),
    isDiskless: true,
  };
}

/** The argument of any command of an existing cluster. */
type Subject = ExistingNode & { from: ExistingNode; offsetMs: number; driftPpm: number };

const callUrl = 'fetch(process.argv[1]).then(({ ok }) => process.exit(ok ? 0 : 1))';

/** Returns commands that call these functions through a web server, as a cloud's command-line tool would. */
async function remoteCommands<Commands>(
  actions: Record<keyof Commands, (subject: Subject) => unknown>,
): Promise<Commands> {
  const server = createServer(({ url = '' }, response) => {
    const [name, subject] = JSON.parse(decodeURIComponent(url.slice(1))) as [keyof Commands, Subject];
    const respond = (result: unknown) => response.writeHead(result === false ? 500 : 200).end();
    Promise.resolve(actions[name](subject)).then(respond, () => respond(false));
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const { port } = server.address() as AddressInfo;
  const commandFor = (name: string) => (subject: Subject) => [
    ...[process.execPath, '--eval', callUrl],
    `http://127.0.0.1:${port}/${encodeURIComponent(JSON.stringify([name, subject]))}`,
  ];
  return Object.fromEntries(Object.keys(actions).map((name) => [name, commandFor(name)])) as Commands;
}

async function askDirectly(machines: Cluster, node: string, body: Body): Promise<Body> {
  const result = await new Promise<RequestResult>((done) => machines.request('c1', node, body, 30_000, done));
  if (result.kind !== 'reply') throw new Error(result.kind);
  return result.body;
}

/** Returns the definition of an existing cluster that has every command, and whose machines are containers. */
async function existingNodes(machines: Cluster, addressOf: (node: string) => string) {
  const { faults: port, monitor } = machines;
  return existing({
    addresses: Object.fromEntries(nodes.map((node) => [node, addressOf(node)])),
    commandTimeoutMs: 60_000,
    commands: await remoteCommands<FaultCommands>({
      kill: ({ node }) => port.kill([node], 'kept'),
      restart: ({ node }) => port.restart([node]),
      pause: ({ node }) => port.pause([node]),
      resume: ({ node }) => port.resume([node]),
      partition: ({ from, node }) => port.partition([[from.node, node]]),
      heal: ({ from, node }) => port.heal([[from.node, node]]),
      setClock: ({ node, offsetMs, driftPpm }) => port.setClock(node, { offsetMs, driftPpm }),
      resetClock: ({ node }) => port.setClock(node, { offsetMs: 0, driftPpm: 0 }),
      fillDisk: ({ node }) => port.failDisk([node], 'full'),
      freeDisk: ({ node }) => port.healDisk([node]),
    }),
    // A kill needs no command, because the node refuses connections.
    verify: await remoteCommands<Omit<VerifyCommands, 'kill'>>({
      pause: async ({ node }) => (await monitor?.process(node)) === 'paused',
      partition: async ({ from, node }) => Number((await monitor?.links([[from.node, node]]))?.dropped) > 0,
      setClock: async ({ node }) => Math.abs(Number(await monitor?.clock(node))) > 10,
      fillDisk: async ({ node }) =>
        'failure' in (await askDirectly(machines, node, { type: 'write', text: 'x'.repeat(100_000) })),
    }),
  });
}

/** Starts containers, and returns an existing cluster that knows them only by their addresses and through commands. */
async function existingCluster(dir: string): Promise<Witnesses> {
  let context: ClusterContext;
  const machines = createRealCluster({
    nodes,
    dir: join(dir, 'machines'),
    runtime: new DockerRuntime({ needs: ['clock', 'diskFull'] }),
    program: (created) => replicaProgram(module, {})((context = created)),
  });
  await machines.start();
  const { definition } = await existingNodes(machines, (node) =>
    formatAddress(Object.values(context.network().addresses(node, CLIENTS))[0] as Address),
  );
  const cluster = createExistingCluster({
    ...{ definition, nodes, keys: [], options: {}, dir, cwd: dir },
    client: ({ node }) => ({ ask: (_key, body) => askDirectly(machines, node, body as Body) }),
  });
  const stop = async (): Promise<void> => {
    try {
      await cluster.stop();
    } finally {
      await machines.stop();
    }
  };
  return { cluster: { ...cluster, stop }, hasClientFunctions: true };
}

/** For each column, a function that creates a cluster in a directory, without starting it. */
export const createWitnesses: Record<MatrixColumn, (dir: string) => Witnesses | Promise<Witnesses>> = {
  simulation: simulated,
  processes: (dir) => ({ cluster: createProcessesCluster({ ...replicas, dir }) }),
  docker: (dir) => ({ cluster: createDockerCluster({ ...replicas, dir, needs }) }),
  existing: existingCluster,
  maelstrom,
};
