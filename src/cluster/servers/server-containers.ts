import { relative, resolve, sep } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { Cluster } from '../../api/cluster.js';
import { type ServerContext, toArgv } from '../../api/server.js';
import type { Address } from '../../base/address.js';
import { packAgent } from '../docker/agent-code.js';
import type { ServerContainer } from '../docker/contained-servers.js';
import { type ContainerClusterOptions, createContainerCluster } from '../docker/container-cluster.js';
import { DATA_FOLDER } from '../docker/container-settings.js';
import { DockerError } from '../docker/docker-error.js';
import type { Addresses } from '../relay/relay-network.js';
import { installOnce } from './install.js';
import type { Joins } from './kept-nodes.js';
import { addressOf, placeOf } from './node-address.js';
import type { ServerClusterOptions } from './server-cluster.js';
import { ensureServerImage, WORK_FOLDER } from './server-image.js';
import { START_TIMEOUT_MS } from './server-process.js';
import { withClients } from './with-clients.js';

const FIRST_PORT = 7000;

/** Milliseconds between two checks whether a node is ready. */
const POLL_MS = 50;

/** Packs a folder as a tar, without `.git` and without the folder in which splitbrain stores runs. */
async function packFolder(cwd: string, runFolder: string): Promise<Buffer> {
  const store = [resolve(runFolder, '..'), runFolder]
    .map((folder) => relative(cwd, folder).split(sep).join('/'))
    .find((path) => path !== '' && !path.startsWith('..'));
  const without = ['.git', ...(store === undefined ? [] : [store])].map((path) => `--exclude=./${path}`);
  const { failed, stdout, shortMessage } = await execa('tar', ['-c', ...without, '-C', cwd, '.'], {
    encoding: 'buffer',
    maxBuffer: 4e9,
    reject: false,
  });
  if (failed) throw new DockerError(`The working folder ${cwd} could not be packed. ${shortMessage}`);
  return Buffer.from(stdout);
}

/**
 * Creates a cluster of servers in any language, each in its own container. Clients call them through the target's own
 * functions.
 */
export function createServerContainers(
  request: ServerClusterOptions &
    Pick<ContainerClusterOptions, 'memoryMb' | 'hasFaultyDisks' | 'note' | 'reach'> & {
      /** Image on which to build instead of the definition's own. */
      readonly image?: string | undefined;
      /** One of the definition's versions; by default the first. */
      readonly version?: string | undefined;
    },
): Cluster & { readonly runId: string } {
  const { definition, client, nodes, options, bugs, keys = [] } = request;
  const { ports: names = ['main'], startTimeoutMs = START_TIMEOUT_MS, ready } = definition;
  const cwd = resolve(definition.cwd ?? request.cwd);
  const joins: Joins = new Map();

  const named = (addresses: readonly Address[]): Addresses =>
    Object.fromEntries(names.map((name, index) => [name, addresses[index] as Address]));
  const toldTo = (id: string): ServerContext => {
    const all = nodes.map((node) => {
      const { peerHost: host, ports } = containerOf(node);
      return addressOf(node, named(ports.map((port) => ({ host, port }))));
    });
    return placeOf(id, all, { dir: DATA_FOLDER, options, bugs, keys, joins: joins.get(id) });
  };

  /** Returns a node's description, but with the addresses at which this machine reaches it. */
  const reachedAt = (id: string): ServerContext => ({
    ...toldTo(id),
    ...addressOf(id, named(containerOf(id).addresses)),
  });

  async function untilReady(container: ServerContainer, signal: AbortSignal): Promise<void> {
    while (!signal.aborted && !(await container.listens())) await sleep(POLL_MS);
    // `ready` runs in this process.
    while (ready && !signal.aborted && !(await ready(reachedAt(container.id)))) await sleep(POLL_MS);
  }

  const { cluster, time, containerOf } = createContainerCluster(
    {
      // Each node has other port numbers, as local processes have, because some servers identify nodes by them.
      portsOf: (at) => names.map((_, port) => FIRST_PORT + at * names.length + port),
      async prepare(engine, ensure) {
        await installOnce(definition, cwd);
        const tar = await packFolder(cwd, request.dir);
        const { files, agent } = await packAgent();
        const image = await ensureServerImage(
          engine,
          { ...definition, given: request.image, version: request.version ?? definition.versions?.[0] },
          { cwd, tar },
          ensure,
        );
        return { image, files: [...files, { tar, path: WORK_FOLDER }], agent };
      },
      programOf(id) {
        const told = toldTo(id);
        const env: Record<string, string> = { PYTHONUNBUFFERED: '1' };
        for (const [name, value] of Object.entries(definition.env?.(told) ?? {})) env[name] = String(value);
        return {
          words: toArgv(definition.command(told)),
          env,
          cwd: WORK_FOLDER,
          ...(definition.stopSignal && { stopSignal: definition.stopSignal }),
          stamps: true,
        };
      },
      async serves(container, _, signal) {
        const { peerHost, ports } = container;
        const patience = new AbortController();
        const over = AbortSignal.any([signal, patience.signal]);
        try {
          await Promise.race([
            untilReady(container, over),
            new Promise((_, reject) => over.addEventListener('abort', () => reject(over.reason as Error))),
            sleep(startTimeoutMs, undefined, { signal: over }).then(() => {
              throw new Error(
                `it did not serve within ${startTimeoutMs} ms. In a container it has to listen on its own host, ${peerHost}, or on 0.0.0.0, at ${ports.join(', ')}; others cannot reach it on 127.0.0.1`,
              );
            }),
          ]);
        } finally {
          patience.abort();
        }
        signal.throwIfAborted();
      },
      crashOf: ({ how, served }) => (served ? `it ended ${how}` : undefined),
      isWholeMachine: true,
    },
    request,
  );
  const served = withClients({
    cluster,
    time,
    addresses: (node) => named(containerOf(node).addresses),
    goneSince: (node) => containerOf(node).goneSince,
    joining: { definition, nodes, joins, placeOf: reachedAt },
    dir: request.dir,
    client,
    options,
  });
  return { ...served, runId: cluster.runId };
}
