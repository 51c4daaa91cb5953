import type { ClockSetting, DiskFailure } from '../../../api/cluster.js';
import type { LinkLatency } from '../../link-latency.js';

/** The packets that a container drops. Addresses are IPv4. */
export interface Drops {
  /** Addresses from which all packets are dropped. */
  readonly sources: readonly string[];
  /** Addresses from which a share of the packets, in (0, 1], is dropped. */
  readonly lossy: readonly (readonly [source: string, share: number])[];
  /**
   * Clients' requests to these ports, or answers from them, that are dropped. All addresses except those of the peers
   * belong to clients.
   */
  readonly clients?: {
    readonly ports: readonly number[];
    readonly peers: readonly string[];
    readonly requests: boolean;
    readonly answers: boolean;
  };
}

/** IPv4 addresses whose packets arrive late, each with the time that they take. */
export type LateSources = readonly (readonly [source: string, latency: LinkLatency])[];

/** A container's server as a program with its environment. */
export interface Program {
  /** The program and its arguments. */
  readonly words: readonly string[];
  /** Environment variables beside those of the container. */
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** Signal that tells the program to end. Default: SIGTERM. */
  readonly stopSignal?: NodeJS.Signals;
  /** Written to `config.json` in the agent's folder before each start. */
  readonly config?: object;
  /** True to begin each line of the output with the milliseconds since the start, as replicas do. */
  readonly stamps?: boolean;
}

/**
 * A request of the controller to a container's agent. Requests and answers are newline-delimited JSON on the agent's
 * standard input and output. Requests are carried out in the order in which they come.
 */
export type AgentRequest =
  /** Starts the server unless it runs. The answer has its process id, and comes before the server is ready. */
  | { readonly do: 'start'; readonly program: Program }
  /** Checks whether all of these ports accept connections at this address. */
  | { readonly do: 'try'; readonly host: string; readonly ports: readonly number[] }
  /** Tells the server to end. The answer comes at once. */
  | { readonly do: 'shut-down' }
  /** Kills the server and its child processes with SIGKILL. The answer comes when it is gone. */
  | { readonly do: 'kill' }
  /**
   * Takes back what the server, which has ended, had not synced, or makes it durable. The answer is the number of writes. Only
   * for a disk with faults, as all that follows about disks, except that any disk can be full.
   */
  | { readonly do: 'lose-unsynced' | 'settle' }
  /** Sends SIGSTOP or SIGCONT to the server and its child processes. The answer is false if it does not run. */
  | { readonly do: 'pause' | 'resume' }
  /** Drops these packets from now on, and no others. */
  | { readonly do: 'drop'; readonly drops: Drops }
  /** Lets packets from these sources arrive late from now on, and from no others. */
  | { readonly do: 'delay'; readonly sources: LateSources }
  /** Lets the node's disk fail from now on. */
  | { readonly do: 'fail-disk'; readonly how: DiskFailure }
  /** Mends a disk that failed. */
  | { readonly do: 'mend-disk' }
  /** Lets each sync take so many milliseconds more. */
  | { readonly do: 'slow-disk'; readonly syncMs: number }
  /** Empties the server's data, copies them, or replaces them by the last copy. */
  | { readonly do: 'wipe' | 'copy' | 'put-back' }
  /** Sets the error of the server's wall clock, which also holds after a restart. */
  | { readonly do: 'clock'; readonly setting: ClockSetting };

/** Result of each request. */
export interface AgentResults {
  readonly start: { readonly pid: number };
  readonly try: boolean;
  readonly 'shut-down': null;
  readonly kill: null;
  readonly 'lose-unsynced': number;
  readonly settle: number;
  readonly pause: boolean;
  readonly resume: boolean;
  readonly drop: null;
  readonly delay: null;
  readonly 'fail-disk': null;
  readonly 'mend-disk': null;
  readonly 'slow-disk': null;
  readonly wipe: null;
  readonly copy: null;
  readonly 'put-back': null;
  readonly clock: null;
}

/** A request with the id by which its answer is recognised. */
export type NumberedRequest = AgentRequest & { readonly id: number };

/** A line from the agent: the answer to a request, or an event. */
export type AgentLine =
  | { readonly id: number; readonly result: unknown }
  | { readonly id: number; readonly error: string }
  | { readonly event: 'hello'; readonly node: string }
  | {
      readonly event: 'exit';
      readonly pid: number;
      readonly code: number | null;
      readonly signal: string | null;
    };
