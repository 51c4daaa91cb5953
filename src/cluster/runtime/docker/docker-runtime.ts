// Runs each node in two containers on a private bridge network, with Docker or Podman.
//
//   holder: our image, extra capabilities      server: the user's image, as its own user
//   ┌─────────────────────────────────┐        ┌───────────────────────────────────┐
//   │ agent ── nftables, NFQUEUE      │ socket │ launcher                          │
//   │   ├──── skew-clock (ptrace) ────┼────────┼─► └─ entrypoint ── other processes│
//   │   └──── faulty-disk (FUSE) ─────┼────────┼─► data directory                  │
//   └───────────────── shared network and PID namespaces ──────────────────────────┘
//
// Invariants:
// - Containers live as long as the cluster. Killing a node kills only its server, so addresses and packet filters persist.
// - Nothing is mounted on this machine. The faulty disk exists only in the mount namespace of the server's container.
// - Everything is labeled with its run and its owner, so that it can be removed even after the controller has died.
// - No request to the engine can hang forever.
//
// Reading order: this file, container-settings.ts, node-containers.ts, agent-channel.ts, then agent/. engine.ts,
// engine-watch.ts, images.ts, server-image.ts, resources.ts and code-archive.ts deal with Docker itself.

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { type Capability, DEFAULT_MEMORY_MB, type KeptCluster } from '../../../api/cluster.js';
import { shortPath } from '../../../base/files.js';
import { whenAllSettled } from '../../../base/timeout.js';
import { FilteredNetwork } from '../../network/packet-filter.js';
import type { ClusterContext, Deployment, Program, Runtime } from '../../real/runtime.js';
import { packAgent } from './code-archive.js';
import { DEFAULT_DATA_DIR } from './container-settings.js';
import { type Engine, openEngine } from './engine.js';
import { NodeContainers } from './node-containers.js';
import { createRunNetwork, type Reach, removeRun, runLabels, sweep } from './resources.js';
import { prepareImages } from './server-image.js';

/** Port numbers differ between nodes, as they do for local processes, because some servers identify nodes by them. */
const FIRST_PORT = 7000;

/** Options for the Docker runtime. */
export interface DockerOptions {
  /** The memory limit of each container. */
  readonly memoryMb?: number | undefined;
  /** The capabilities that the run's faults need. Clocks and disks are prepared for faults only if necessary. */
  readonly needs?: readonly Capability[];
  /** Whether `keep` may be called. Other runs do not sweep such containers away. */
  readonly mayKeep?: boolean | undefined;
  /** Receives notices about slow steps, such as building an image. */
  readonly note?: (text: string) => void;
  /** How clients reach the nodes. Default: at the containers' addresses, if this machine can reach them. */
  readonly reach?: Reach;
}

/** The runtime of `--cluster docker`. Only images remain after `remove`. */
export class DockerRuntime implements Runtime {
  readonly kind = 'docker';
  /** The value of the label `splitbrain.run` on the containers, volumes and network. */
  readonly runId = randomBytes(4).toString('hex');
  readonly #options: DockerOptions;
  #engine: Engine | undefined;
  #containers = new Map<string, NodeContainers>();
  #dataDir = DEFAULT_DATA_DIR;
  #dir = '';
  #isKept = false;

  constructor(options: DockerOptions = {}) {
    this.#options = options;
  }

  async create(context: ClusterContext, program: Program, signal: AbortSignal): Promise<Deployment> {
    const { memoryMb = DEFAULT_MEMORY_MB, needs = [], mayKeep, note, reach } = this.#options;
    const { container = {}, ports } = program;
    const { dataDir, diskMb = 0 } = container;
    this.#dataDir = dataDir ?? DEFAULT_DATA_DIR;
    this.#dir = context.dir;
    const code = packAgent(container.modules);
    const engine = (this.#engine = await openEngine());
    const labels = runLabels(this.runId, mayKeep);
    signal.throwIfAborted();
    const [images, network] = await whenAllSettled([
      prepareImages(engine, container, context.dir, { signal, note }),
      createRunNetwork(engine, this.runId, labels, reach),
      sweep(engine).catch((error: Error) =>
        note?.(`Cannot remove the leftovers of earlier runs: ${error.message}`),
      ),
    ]);
    signal.throwIfAborted();
    const shared = {
      ...{ ...images, engine, code, labels, network, dataDir, memoryMb, diskMb },
      hasFaultyDisk: needs.some(
        (need) => need === 'power' || need === 'fsync' || (need === 'diskFull' && !diskMb),
      ),
      hasUdpOnlyPorts: ports.some(({ isUdpOnly }) => isUdpOnly),
      skewsClock: needs.includes('clock'),
    };
    this.#containers = new Map(
      context.nodes.map((id, index) => {
        const numbers = ports.map(({ number }, port) => number ?? FIRST_PORT + index * ports.length + port);
        const spec = { ...shared, id, name: this.#nameOf(id), ports: numbers };
        return [id, new NodeContainers(spec, context, program)];
      }),
    );
    const created = await whenAllSettled(
      [...this.#containers].map(async ([id, containers]) => [id, await containers.create(signal)] as const),
    );
    const filtered = new FilteredNetwork(new Map(created));
    await filtered.install();
    return {
      nodes: new Map(created.map(([id, { node }]) => [id, node])),
      network: filtered,
      pathOf: code.pathOf,
    };
  }

  async remove(): Promise<void> {
    try {
      if (this.#engine && !this.#isKept) await removeRun(this.#engine, this.runId);
    } finally {
      for (const containers of this.#containers.values()) containers.close();
    }
  }

  async keep(): Promise<KeptCluster> {
    await Promise.all([...this.#containers.values()].map((containers) => containers.detach()));
    this.#isKept = true;
    const names = [...this.#containers.keys()].map((id) => this.#nameOf(id));
    return {
      description: [
        `The containers are still running: ${names.join(', ')}`,
        `  Open a shell:  docker exec -it ${names[0]} sh (or in ${names[0]}-holder, if the image has none)`,
        `  Copy the data: docker cp ${names[0]}:${this.#dataDir} .`,
        `  Read the logs: ${shortPath(join(this.#dir, 'logs'))}`,
        '  Remove them:   npx splitbrain clean',
      ].join('\n'),
      remove: async () => void (await removeRun(this.#engine as Engine, this.runId)),
    };
  }

  #nameOf(node: string): string {
    return `splitbrain-${this.runId}-${node}`;
  }
}
