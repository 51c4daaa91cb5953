// The settings with which a node's two containers are created. All privileges that splitbrain uses are listed here.

import type { ContainerCreateOptions, HostConfig } from 'dockerode';
import { BOOTSTRAP } from './agent-channel.js';
import { LAUNCHER, SHARED_DIR } from './agent/protocol.js';
import { NODE_LABEL, ROLE_LABEL, type RunNetwork } from './resources.js';

/** The parent of the default data directory. It is a tmpfs if the disk's size is limited. */
const DISK_DIR = `${SHARED_DIR}/disk`;
/** The data directory, unless the image has its own. */
export const DEFAULT_DATA_DIR = `${DISK_DIR}/data`;

/** Podman sends this even to remove a container by force, and would wait ten seconds for SIGTERM to work. */
const STOP_SIGNAL = 'SIGKILL';

const HOLDER_CAPABILITIES = [
  // To filter packets, and to check that clients can reach the server's port.
  ...['NET_ADMIN', 'NET_BIND_SERVICE'],
  // To signal the server's processes, see their files, skew their clocks and reset their connections, whoever they run as.
  ...['KILL', 'SYS_PTRACE'],
  // To back up, restore and corrupt the server's files.
  ...['DAC_OVERRIDE', 'CHOWN', 'FOWNER', 'FSETID'],
];
/** To mount FUSE inside the server's container. */
const FAULTY_DISK_CAPABILITIES = ['SYS_ADMIN', 'SYS_CHROOT', 'MKNOD'];

/** The specification of a node's containers. */
export interface ContainerSpec {
  readonly id: string;
  /** The name of the server's container and of the shared volume. */
  readonly name: string;
  /** The labels of everything that belongs to the run. */
  readonly labels: Readonly<Record<string, string>>;
  readonly network: RunNetwork;
  readonly holderImage: string;
  readonly image: string;
  /** The user to run the server as. Default: the image's. */
  readonly user: string | undefined;
  readonly ports: readonly number[];
  readonly hasUdpOnlyPorts: boolean;
  /** The image's data directory, if it has its own. */
  readonly dataDir: string | undefined;
  /** The memory limit, excluding the disk. */
  readonly memoryMb: number;
  /** The size of the disk if it is a tmpfs, and otherwise 0. */
  readonly diskMb: number;
  /** Whether the data directory is a FUSE mount that supports all disk faults. */
  readonly hasFaultyDisk: boolean;
}

function commonHostConfig({ name, memoryMb, diskMb }: ContainerSpec): HostConfig {
  const memory = (memoryMb + diskMb) * 1024 ** 2;
  return {
    Binds: [`${name}:${SHARED_DIR}`],
    SecurityOpt: ['no-new-privileges'],
    PidsLimit: 2_048,
    Memory: memory,
    // This disables swap, which would make a server look slow.
    MemorySwap: memory,
    LogConfig: { Type: 'none', Config: {} },
  };
}

/** Returns the Docker options for the container that owns a node's namespaces and runs its agent. */
export function holderSettings(spec: ContainerSpec): ContainerCreateOptions {
  const { id, name, labels, network, holderImage, ports, hasFaultyDisk } = spec;
  const isPublished = network.reach === 'published-port';
  const protocols = spec.hasUdpOnlyPorts ? ['tcp', 'udp'] : ['tcp'];
  const forEachPort = <Value>(value: Value): Record<string, Value> =>
    Object.fromEntries(ports.flatMap((port) => protocols.map((protocol) => [`${port}/${protocol}`, value])));
  return {
    name: `${name}-holder`,
    Hostname: id,
    Image: holderImage,
    Cmd: ['node', '--eval', BOOTSTRAP],
    StopSignal: STOP_SIGNAL,
    Labels: { ...labels, [NODE_LABEL]: id, [ROLE_LABEL]: 'holder' },
    // The agent's standard input closes as soon as the controller disconnects.
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    ...(isPublished && { ExposedPorts: forEachPort({}) }),
    NetworkingConfig: { EndpointsConfig: { [network.name]: { Aliases: [id] } } },
    HostConfig: {
      ...commonHostConfig(spec),
      NetworkMode: network.name,
      CapDrop: ['ALL'],
      CapAdd: [...HOLDER_CAPABILITIES, ...(hasFaultyDisk ? FAULTY_DISK_CAPABILITIES : [])],
      ...(hasFaultyDisk && {
        SecurityOpt: ['no-new-privileges', 'apparmor=unconfined'],
        Devices: [{ PathOnHost: '/dev/fuse', PathInContainer: '/dev/fuse', CgroupPermissions: 'rwm' }],
      }),
      ...(isPublished && { PortBindings: forEachPort([{ HostIp: '127.0.0.1', HostPort: '' }]) }),
    },
  };
}

/** Returns the Docker options for the container of the server's image, which joins the namespaces of its holder. */
export function serverSettings(spec: ContainerSpec, holderId: string): ContainerCreateOptions {
  const { id, name, labels, image, user, dataDir, diskMb } = spec;
  return {
    name,
    Image: image,
    Entrypoint: [...LAUNCHER],
    StopSignal: STOP_SIGNAL,
    ...(user !== undefined && { User: user }),
    Labels: { ...labels, [NODE_LABEL]: id, [ROLE_LABEL]: 'server' },
    // A health check would keep running while the node is supposed to be down.
    Healthcheck: { Test: ['NONE'] },
    ...(dataDir !== undefined && { Volumes: { [dataDir]: {} } }),
    HostConfig: {
      ...commonHostConfig(spec),
      NetworkMode: `container:${holderId}`,
      PidMode: `container:${holderId}`,
      // An entrypoint that starts as root needs the default capabilities to switch users. Raw sockets evade filters.
      CapDrop: user === undefined ? ['NET_RAW'] : ['ALL'],
      // A tmpfs can be size-limited without any privileges on this machine's file systems.
      ...(diskMb > 0 && { Tmpfs: { [DISK_DIR]: `rw,exec,mode=755,size=${diskMb}m` } }),
    },
  };
}
