import type { ZodType } from 'zod';
import type { Quorum } from '../check/staleness/prediction.js';
import type { OperationError, Value } from '../history/event.js';
import type { AnomalyKind } from './checker.js';
import type { OpenClient } from './client-functions.js';
import type { RequestResult } from './cluster.js';
import type { ForeignNodes } from './foreign-nodes.js';
import type { StartReplica } from './host.js';
import type { Body } from './message.js';
import type { PlannedOperation } from './plan.js';
import type { Claim } from './verdict.js';

/** A switch that breaks one mechanism of a target, to test whether the harness notices. */
export interface PlantedBug {
  readonly name: string;
  /** The mechanism that it breaks, and how. */
  readonly summary: string;
  /** Anomalies that reveal the bug; a campaign must find at least one of them. */
  readonly causes: readonly AnomalyKind[];
  /** Options under which the broken mechanism exists. They are defaults: options that a user sets take precedence. */
  readonly options?: Readonly<Record<string, Value>>;
  /**
   * Faults without which the bug has no effect, and which a run would not have by default. They are used if the user
   * names none.
   */
  readonly faults?: readonly string[];
  /** Workload without which the bug has no effect. It is used if the user names none. */
  readonly workload?: string;
  /** Knobs of that workload under which it has an effect. They are defaults, like `options`. */
  readonly workloadOptions?: Readonly<Record<string, Value>>;
}

/** Settings of a target's runs that have a name, such as a use case. */
export interface Preset {
  readonly name: string;
  /** Description in one line, for `splitbrain list targets NAME`. */
  readonly summary: string;
  /** Title of the documentation or paper that describes the system, if it behaves as an existing one. */
  readonly source?: string;
  /** Options of the target. Those that a user sets take precedence, and so do all other settings. */
  readonly options?: Readonly<Record<string, Value>>;
  readonly workload?: string;
  /** Number of nodes; absent if there are `places`. */
  readonly nodes?: number;
  /** Number of nodes in each place. */
  readonly regions?: Readonly<Record<string, number>>;
  /** Kinds of faults. */
  readonly faults?: readonly string[];
  /** Mean pause between two faults of one kind, and mean duration of a fault, in milliseconds. */
  readonly faultIntervalMs?: number;
  readonly faultDurationMs?: number;
  /** Share of final reads that a pass needs; 0 for a system that does not recover without an operator. */
  readonly minRecovery?: number;
}

/** The end of an operation, as its client understood the answer. */
export interface Completion {
  readonly type: 'ok' | 'fail' | 'info';
  readonly value: Value;
  readonly error?: OperationError;
}

/** Sends a request to a node. A client may do so as often as it needs, within the operation's time limit. */
export type SendRequest = (node: string, body: Body, done: (result: RequestResult) => void) => void;

/**
 * Turns operations into requests and answers into completions. Each process has its own client, which may therefore
 * keep a session's state.
 */
export interface Client {
  invoke(operation: PlannedOperation, ask: SendRequest, done: (completion: Completion) => void): void;
}

/**
 * The time after which all replicas of a target hold the same data, once all faults have healed and writes have ended.
 */
export interface Settling {
  /** Maximum time, in milliseconds; Infinity if the replicas may never agree. */
  readonly withinMs: number;
  /** The reason for this time, as a clause that follows "because". */
  readonly because: string;
}

/** Context of a client: the system to which it speaks, and its own process. */
export interface Session {
  /** The target's options, with all defaults filled in. */
  readonly options: Readonly<Record<string, Value>>;
  readonly nodes: readonly string[];
  /** Names of all keys that the run's operations are about. */
  readonly keys?: readonly string[];
  /** Name of the workload whose operations the client will carry out. */
  readonly workload?: string;
  /** Number of the client's process, which no other client has. */
  readonly process: number;
  /** Number of the client. It keeps it when an operation is not answered and the next process takes its place. */
  readonly client: number;
  /** Returns milliseconds by the client's own clock, which never runs backwards. */
  readonly nowMs: () => number;
}

/** Defaults for runs of a target, where the general ones do not suit it. */
export interface TargetDefaults {
  readonly workload?: string;
  /** Number of nodes. */
  readonly nodes?: number;
  /** Kinds of faults. */
  readonly faults?: readonly string[];
  /** Time, in milliseconds, that a client waits for an answer. */
  readonly operationTimeoutMs?: number;
  /** Duration of the operations, in milliseconds. */
  readonly timeLimitMs?: number;
  /** Mean pause between two faults of a kind, in milliseconds. Nodes that start slowly need a long one. */
  readonly faultIntervalMs?: number;
  /** Regular expressions, such as `panic`; a log line that matches one fails the run. */
  readonly failOnLog?: readonly string[];
}

/** A system under test. */
export interface Target<Options extends Record<string, Value> = Record<string, Value>> {
  readonly name: string;
  /** Description in one line, for `splitbrain list targets`. */
  readonly summary: string;
  /**
   * Returns the schema of its options for this number of nodes, with defaults and descriptions. It refuses unknown
   * names and impossible values.
   */
  options(nodeCount: number): ZodType<Options>;
  /**
   * Options that change how the target behaves, such as timeouts, each with the values that a swarm may draw if the
   * user does not set it. A draw that would change the target's promises is not used.
   */
  readonly swarmOptions?: Readonly<Record<string, readonly Value[]>>;
  /**
   * Options for timeouts of replicas that answer each other within 30 ms. On a slower real cluster they become longer in
   * proportion, unless the user set any of them.
   */
  readonly timeouts?: readonly string[];
  /** Names of the operations that its clients support. Workloads with other operations are refused. */
  readonly operations: readonly string[];
  readonly bugs: readonly PlantedBug[];
  /** Rare states that its replicas mark (`Host.probe`). A campaign reports which of them it never reached. */
  readonly probes?: readonly string[];
  /** Requests of an operator that its replicas support, such as `promote`. Faults make them. */
  readonly adminCommands?: readonly string[];
  /**
   * Returns why it cannot run with these options on these nodes, as a sentence; undefined if it can. Where nodes have places,
   * their names begin with them.
   * @param orders requests of an operator that the run will make
   * @param operations names of the workload's operations
   */
  refusal?(
    options: Options,
    nodes: readonly string[],
    orders: readonly string[],
    operations: readonly string[],
  ): string | undefined;
  /**
   * Returns the guarantees that it promises to clients of this workload, under these options and with this many nodes.
   * @param roundTripMs longest round trip between the regions of the nodes; 0 or absent without regions
   */
  claims(options: Options, nodeCount: number, workload?: string, roundTripMs?: number): readonly Claim[];
  /**
   * Returns how soon its replicas agree under these options after faults of these kinds. Final reads that come earlier
   * cannot fail a run, and replicas that disagree are polled for twice as long, at least 10 s. If absent: within the
   * default quiescence period.
   * @param roundTripMs as for `promises`
   */
  settling?(options: Options, faultKinds: readonly string[], roundTripMs?: number): Settling;
  /** Returns how many replicas answer for a write and for a read; only for targets whose staleness depends on it. */
  quorum?(options: Options, nodeCount: number): Quorum;
  /** Options under which the sizes of quorums alone decide what clients get, so that they can be compared. */
  readonly plainQuorums?: Readonly<Record<string, Value>>;
  /**
   * Returns the number of nodes that suffice to serve clients, however the others fail. Absent or undefined if it does
   * not claim to.
   */
  quorumSize?(options: Options, nodeCount: number): number | undefined;
  /** Its presets (`--preset`). */
  readonly presets?: readonly Preset[];
  /** Defaults for its runs, where they differ from those of all runs. */
  readonly defaults?: TargetDefaults;
  /** Starts a replica; `options` also holds `bugs: string[]`. Absent if there are `nodes`. */
  readonly start?: StartReplica;
  /** Its nodes, if they are not replicas on `Host`: programs in any language, or machines that already run. */
  readonly nodes?: ForeignNodes | undefined;
  /** Makes clients from ordinary functions, if the nodes are servers of their own. */
  readonly client?: OpenClient | undefined;
  /**
   * File URL of the compiled module that exports `start`, which real clusters run in separate processes. If absent, the
   * module from which the target was loaded is bundled for them.
   */
  readonly module?: URL;
  connect(session: Session): Client;
}

/** A target whose nodes are replicas on `Host`. */
export type ReplicatedTarget<Options extends Record<string, Value> = Record<string, Value>> =
  Target<Options> & { readonly start: StartReplica };
