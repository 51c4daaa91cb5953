// The protocol between the controller and a container's agent: remote calls as newline-delimited JSON on the agent's
// standard input and output. Calls are executed one at a time, in order.

import type { ClockSetting, DiskFailure } from '../../../../api/cluster.js';
import type { LinkLatency } from '../../../real/latency.js';

/** The incoming packets that a container drops, by IPv4 source address. */
export interface Drops {
  /** The sources whose packets are all dropped. */
  readonly sources: readonly string[];
  /** The sources for which a fraction in (0, 1] of the packets is dropped. */
  readonly lossy: readonly (readonly [source: string, fraction: number])[];
  /** Client traffic on these ports to drop. Any address that is not a peer's belongs to a client. */
  readonly clients?: {
    readonly ports: readonly number[];
    readonly peers: readonly string[];
    readonly requests: boolean;
    readonly responses: boolean;
  };
}

/** The IPv4 sources whose packets are delayed. */
export type Delays = readonly (readonly [source: string, latency: LinkLatency])[];

/** How to run a container's server. */
export interface ServerCommand {
  readonly argv: readonly string[];
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** The signal for a graceful shutdown. Default: SIGTERM. */
  readonly stopSignal?: NodeJS.Signals | undefined;
  /** Written to `config.json` in the agent's directory before each start. */
  readonly config?: object;
  /** Whether to prefix each line of output with the milliseconds since the start. */
  readonly addsTimestamps?: boolean;
}

/** The methods of an agent. Those marked "FUSE" have an effect only if the container has a faulty disk. */
export interface AgentMethods {
  /** Starts the server unless it is running, and returns its process ID without waiting for it to be ready. */
  start(command: ServerCommand): number;
  /** Returns whether all these ports accept connections. */
  isListening(host: string, ports: readonly number[]): boolean;
  /** Sends the stop signal, without waiting. */
  shutDown(): void;
  /** Kills the server and its descendants, and waits until they have exited. */
  kill(): void;
  /** Signals the server and its descendants, and returns whether it is running. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): boolean;
  /** Replaces the rules that drop packets. */
  setDrops(drops: Drops): void;
  /** Replaces the rules that delay packets. */
  setDelays(delays: Delays): void;
  /** Sets the error of the server's wall clock, which persists across restarts. */
  setClock(setting: ClockSetting): void;
  /** Makes the disk fail. Failures other than `full` need FUSE. */
  failDisk(failure: DiskFailure): void;
  healDisk(): void;
  /** FUSE: adds latency to every fsync. */
  slowDisk(syncMs: number): void;
  /** FUSE: rolls back the writes that were not fsynced, and returns their number. The server must be down. */
  losePower(): number;
  /** FUSE: makes all writes durable. */
  flushDisk(): void;
  wipeDisk(): void;
  backUpDisk(): void;
  restoreDisk(): void;
}

/** A call of an agent's method. */
export interface AgentRequest {
  readonly id: number;
  readonly method: keyof AgentMethods;
  readonly args: readonly unknown[];
}

/** A line from the agent: the response to a call, or an event. */
export type AgentLine =
  | { readonly id: number; readonly result: unknown }
  | { readonly id: number; readonly error: string }
  | { readonly event: 'hello' }
  | { readonly event: 'exit'; readonly code: number | null; readonly signal: string | null };
