// Runs servers in Docker containers, and builds the image that they need.

import { relative, resolve, sep } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { ServerContext } from '../../../api/server.js';
import type { Address } from '../../../base/address.js';
import { withTimeout } from '../../../base/timeout.js';
import { DockerError } from '../../real/errors.js';
import { type Addresses, nodeAddressOf } from '../../real/server-clients.js';
import { packAgent } from '../../runtime/docker/code-archive.js';
import {
  type ContainerClusterOptions,
  createContainerCluster,
  type DockerCluster,
} from '../../runtime/docker/container-cluster.js';
import { type ContainerProgram, DATA_DIR } from '../../runtime/docker/container-settings.js';
import type { Engine } from '../../runtime/docker/engine.js';
import {
  buildImage,
  ensureBaseImage,
  ensureImage,
  ensureReplicaImage,
  type ImageOptions,
  replicaDockerfileOn,
  shortHash,
  withImageLock,
} from '../../runtime/docker/images.js';
import { type ServerClusterOptions, Servers } from './servers.js';

/** Where the working directory is copied to in a container. */
const WORK_DIR = '/splitbrain/work';
const FIRST_PORT = 7000;
const POLL_MS = 50;
/** A build that takes longer than this is assumed not to be fully cached. */
const CACHED_BUILD_MS = 2_000;

interface ServerContainersOptions extends ServerClusterOptions, ContainerClusterOptions {
  /** A base image that overrides the definition's. */
  readonly image?: string | undefined;
  /** One of the definition's versions. Default: the first. */
  readonly version?: string | undefined;
}

/** The working directory and a tar archive of it. */
interface WorkDir {
  readonly cwd: string;
  readonly tar: Buffer;
}

const posixRelative = (from: string, to: string): string => relative(from, to).split(sep).join('/');

/** Archives the working directory, without `.git` and without the directory in which runs are stored. */
async function packWorkDir(cwd: string, runDir: string): Promise<WorkDir> {
  const store = [resolve(runDir, '..'), runDir]
    .map((dir) => posixRelative(cwd, dir))
    .find((path) => path !== '' && !path.startsWith('..'));
  const excludes = ['.git', ...(store === undefined ? [] : [store])].map((path) => `--exclude=./${path}`);
  const { failed, stdout, shortMessage } = await execa('tar', ['-c', ...excludes, '-C', cwd, '.'], {
    encoding: 'buffer',
    maxBuffer: 4e9,
    reject: false,
  });
  if (failed) throw new DockerError(`Cannot archive the working directory ${cwd}. ${shortMessage}`);
  return { cwd, tar: Buffer.from(stdout) };
}

/** Builds the user's Dockerfile with the working directory as its context, and returns the tag. */
async function buildDockerfile(
  engine: Engine,
  dockerfile: string,
  args: Readonly<Record<string, string>>,
  { cwd, tar }: WorkDir,
  { signal, note }: ImageOptions,
): Promise<string> {
  const file = resolve(cwd, dockerfile);
  const path = posixRelative(cwd, file);
  if (path.startsWith('../')) {
    throw new DockerError(
      `The Dockerfile ${file} must be inside its build context, the working directory ${cwd}.`,
    );
  }
  const tag = `splitbrain-dockerfile:${shortHash([file, ...Object.values(args)].join(' '))}`;
  const notice = setTimeout(() => note?.(`Building the image of ${dockerfile}…`), CACHED_BUILD_MS);
  try {
    await withImageLock(tag, signal, () =>
      buildImage(engine, { tag, from: file, context: tar, dockerfile: path, args }, signal),
    );
    return tag;
  } finally {
    clearTimeout(notice);
  }
}

/** Builds the servers' image if necessary: the target's base, the tools of the replica image, and the target's packages. */
async function ensureServerImage(
  engine: Engine,
  { definition, image = definition.image, version = definition.versions?.[0] }: ServerContainersOptions,
  workDir: WorkDir,
  options: ImageOptions,
): Promise<string> {
  const { dockerfile, packages = [] } = definition;
  const tools = await ensureReplicaImage(engine, options);
  if (image !== undefined) await ensureBaseImage(engine, options, image);
  // A Dockerfile that builds on the replica image does not need the tools installed again.
  const args = { BASE: image ?? tools, ...(version !== undefined && { VERSION: version }) };
  const custom =
    dockerfile === undefined ? image : await buildDockerfile(engine, dockerfile, args, workDir, options);
  const base = custom ?? tools;
  const { Id, RootFS } = await engine.getImage(base).inspect();
  const { RootFS: toolsFS } = await engine.getImage(tools).inspect();
  const hasTools = toolsFS.Layers?.every((layer, index) => layer === RootFS.Layers?.[index]) ?? false;
  const install = `RUN apt-get update && apt-get install -y --no-install-recommends ${packages.join(' ')} && rm -rf /var/lib/apt/lists/*`;
  const text = [
    hasTools ? `FROM ${base}\nUSER root` : replicaDockerfileOn(base),
    // This label makes the tag change with the base image.
    `LABEL splitbrain=image splitbrain.base=${Id}`,
    ...(packages.length > 0 ? [install] : []),
    `WORKDIR ${WORK_DIR}\n`,
  ].join('\n');
  const from =
    custom === undefined
      ? `the packages ${packages.join(', ')}`
      : `${custom}, which must be based on Debian 12 or later so that Node.js and nftables can be installed`;
  return ensureImage(engine, { tag: `splitbrain-server:${shortHash(text)}`, from, text }, options);
}

/** Creates a cluster of servers with one container per node. */
export function createServerContainers(options: ServerContainersOptions): DockerCluster {
  const servers = new Servers(options);
  const { cwd, ports: portNames, startTimeoutMs } = servers;
  const byName = (addresses: readonly Address[]): Addresses =>
    Object.fromEntries(portNames.map((name, index) => [name, addresses[index] as Address]));
  const addresses = (node: string): Addresses => byName(supervisor.node(node).addresses);

  /** Returns a node's context as it sees it inside its container. */
  function innerContextOf(id: string): ServerContext {
    const nodes = options.nodes.map((node) => {
      const { peerHost: host, ports } = supervisor.node(node);
      return nodeAddressOf(node, byName(ports.map((port) => ({ host, port }))));
    });
    return servers.context(id, nodes, DATA_DIR);
  }
  const contextOf = (id: string): ServerContext => ({
    ...innerContextOf(id),
    ...nodeAddressOf(id, addresses(id)),
  });

  const program: ContainerProgram = {
    // Port numbers differ between nodes, as they do for local processes, because some servers identify nodes by them.
    portsOf: (index) => portNames.map((_, port) => FIRST_PORT + index * portNames.length + port),
    async prepare(engine, imageOptions) {
      await servers.install();
      const workDir = await packWorkDir(cwd, options.dir);
      const { files, agent } = await packAgent();
      const image = await ensureServerImage(engine, options, workDir, imageOptions);
      return { image, files: [...files, { tar: workDir.tar, path: WORK_DIR }], agent };
    },
    commandOf: (id) => ({
      ...servers.command(innerContextOf(id)),
      cwd: WORK_DIR,
      stopSignal: options.definition.stopSignal,
      addsTimestamps: true,
    }),
    untilReady(id, _pid, signal) {
      const container = supervisor.node(id);
      const message = `it was not ready within ${startTimeoutMs} ms. In a container it must listen on ${container.peerHost} or 0.0.0.0, on port ${container.ports.join(', ')}; other nodes cannot reach 127.0.0.1`;
      const poll = async (polling: AbortSignal): Promise<void> => {
        while (!polling.aborted && !(await container.isListening())) await sleep(POLL_MS);
        await servers.untilReady(contextOf(id), polling);
      };
      return withTimeout(startTimeoutMs, message, poll, signal);
    },
    crashReasonOf: ({ description, wasReady }) => (wasReady ? `it ${description}` : undefined),
    isFullSystem: true,
  };
  const { cluster, supervisor, runId } = createContainerCluster(program, options);
  return { ...servers.withClients({ cluster, supervisor, addresses, contextOf }), runId };
}
