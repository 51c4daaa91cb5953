import type { Address } from '../../base/address.js';
import type { Program } from './agent/protocol.js';
import type { EnsureImageOptions } from './base-image.js';
import type { Engine } from './engine.js';

/** Files that are unpacked in a container before it is started. */
export interface Unpacked {
  readonly tar: Buffer;
  /** Folder in the image into which the files are unpacked. */
  readonly path: string;
}

/** The image, files and agent of a cluster's containers. */
export interface ContainerContents {
  readonly image: string;
  readonly files: readonly Unpacked[];
  /** Path of the compiled agent in the container. */
  readonly agent: string;
}

/** The end of a server. */
export interface ServerEnd {
  readonly code: number | null;
  /** Description of the end, such as "with exit code 1". */
  readonly how: string;
  /** True if the server had become ready before. */
  readonly served: boolean;
  /** Last lines of the node's log. */
  readonly log: string;
}

/** A container in which a server has been started. */
export interface ServerContainer {
  /** Name of the node. */
  readonly id: string;
  readonly ports: readonly number[];
  /** Address at which clients reach the first port. */
  readonly address: Address;
  /** Addresses at which clients reach each port. */
  readonly addresses: readonly Address[];
  /** The container's address in the run's network. */
  readonly peerHost: string;
  /** Returns true if the server accepts connections on all of its ports, at the address that its peers use. */
  listens(): Promise<boolean>;
}

/** The servers that run in a cluster's containers: replicas, or programs in any language. */
export interface ContainedServers {
  /** Returns the ports of the node at a position, from 0. */
  readonly portsOf: (at: number) => readonly number[];
  readonly prepare: (engine: Engine, options: EnsureImageOptions) => Promise<ContainerContents>;
  /** Returns the program of a node's server. Called before each start, when all containers have their addresses. */
  readonly programOf: (node: string) => Program;
  /**
   * Resolves when a server that runs as this process is ready. Rejects if that takes too long, or with the signal's
   * reason.
   */
  readonly serves: (container: ServerContainer, pid: number, signal: AbortSignal) => Promise<void>;
  /** Returns the reason of a crash, or undefined if the target did not cause the server's end. */
  readonly crashOf: (end: ServerEnd) => string | undefined;
  /**
   * Size of a node's own disk in megabytes, which can be filled. By default a node writes to this machine's disk, which never
   * is.
   */
  readonly diskMb?: number;
  /** True if the server needs root's usual capabilities in its container, for example to change its user. */
  readonly isWholeMachine: boolean;
}
