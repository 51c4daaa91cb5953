// What runs in a node's container, and the settings with which the container is created.

import type { ContainerCreateOptions } from 'dockerode';
import type { Exit } from '../../real/process-group.js';
import type { ServerCommand } from './agent/protocol.js';
import type { Engine } from './engine.js';
import type { ImageOptions } from './images.js';
import { NODE_LABEL, runLabels, type RunNetwork } from './resources.js';

/** The directory for all of splitbrain's files in a container. */
export const ROOT_DIR = '/splitbrain';
/** The node's disk, which is a tmpfs if its size is limited. */
const DISK_DIR = `${ROOT_DIR}/disk`;
/** The server's data directory. */
export const DATA_DIR = `${DISK_DIR}/data`;

/** The image and files of a cluster's containers. */
export interface ContainerContents {
  readonly image: string;
  /** Archives to extract into each container before it starts. */
  readonly files: readonly { readonly tar: Buffer; readonly path: string }[];
  /** The path of the agent in the container. */
  readonly agent: string;
}

/** What a cluster's containers run: replica servers, or a user's servers. */
export interface ContainerProgram {
  /** Returns the ports of the node with this zero-based index. Clients use the first. */
  readonly portsOf: (index: number) => readonly number[];
  readonly prepare: (engine: Engine, options: ImageOptions) => Promise<ContainerContents>;
  /** Returns a node's command. Called before each start, when all containers have addresses. */
  readonly commandOf: (node: string) => ServerCommand;
  /** Resolves when a node's server, running as this process, is ready. Rejects on a timeout or an abort. */
  readonly untilReady: (node: string, pid: number, signal: AbortSignal) => Promise<void>;
  /** Returns the reason for an exit that counts as a crash of the target, or else undefined. */
  readonly crashReasonOf: (
    exit: Omit<Exit, 'wasSpawned'> & { wasReady: boolean; logTail: string },
  ) => string | undefined;
  /** The size of a private disk that can be filled. Without one, nodes write to this machine's disk. */
  readonly diskMb?: number;
  /** Whether the server may fork and needs root's default capabilities, for example to switch users. */
  readonly isFullSystem: boolean;
}

/** The specification of a node's container. */
export interface ContainerSpec {
  readonly runId: string;
  readonly id: string;
  readonly network: RunNetwork;
  readonly program: ContainerProgram;
  readonly contents: ContainerContents;
  readonly ports: readonly number[];
  /** The memory limit, excluding the disk. */
  readonly memoryMb: number;
  /** Whether the data directory is a FUSE mount that supports all disk faults. */
  readonly hasFaultyDisk: boolean;
}

/** Returns the Docker options for a node's container. */
export function containerSettings(spec: ContainerSpec): ContainerCreateOptions {
  const { runId, id, network, program, contents, ports, memoryMb, hasFaultyDisk } = spec;
  const { diskMb = 0, isFullSystem } = program;
  const isPublished = network.reach === 'published-port';
  const memory = (memoryMb + diskMb) * 1024 ** 2;
  const forEachPort = <Value>(value: Value): Record<string, Value> =>
    Object.fromEntries(ports.map((port) => [`${port}/tcp`, value]));
  return {
    name: `splitbrain-${runId}-${id}`,
    Hostname: id,
    Image: contents.image,
    // This overrides the entry point of a custom image.
    Entrypoint: ['node'],
    Cmd: [contents.agent, ROOT_DIR, ...(hasFaultyDisk ? ['faulty-disk'] : [])],
    Labels: { ...runLabels(runId), [NODE_LABEL]: id },
    // The agent's standard input closes as soon as the controller disconnects.
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    ...(isPublished && { ExposedPorts: forEachPort({}) }),
    HostConfig: {
      NetworkMode: network.name,
      AutoRemove: true,
      // Docker's init reaps the orphans of a killed server. A replica has no children.
      Init: isFullSystem,
      ...(!isFullSystem && { CapDrop: ['ALL'] }),
      CapAdd: ['NET_ADMIN', ...(hasFaultyDisk ? ['SYS_ADMIN'] : [])],
      SecurityOpt: ['no-new-privileges', ...(hasFaultyDisk ? ['apparmor=unconfined'] : [])],
      ...(hasFaultyDisk && {
        Devices: [{ PathOnHost: '/dev/fuse', PathInContainer: '/dev/fuse', CgroupPermissions: 'rwm' }],
      }),
      PidsLimit: 512,
      Memory: memory,
      // This disables swap, which would make a replica look slow.
      MemorySwap: memory,
      // A tmpfs can be size-limited without any privileges on this machine's file systems.
      ...(diskMb > 0 && { Tmpfs: { [DISK_DIR]: `rw,exec,mode=755,size=${diskMb}m` } }),
      LogConfig: { Type: 'none', Config: {} },
      ...(isPublished && { PortBindings: forEachPort([{ HostIp: '127.0.0.1', HostPort: '' }]) }),
    },
  };
}
