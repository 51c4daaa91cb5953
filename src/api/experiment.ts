import type { History, Operation } from '../history/operation.js';
import type { RunSettings } from '../run/settings.js';
import type { AnomalyKind } from './anomaly.js';
import type { Guarantee } from './checker.js';
import type { Script } from './script.js';
import type { Verdict } from './verdict.js';

/** The results of a run, beside its history. */
export interface Traces {
  /** Verdict on the guarantees that the experiment names. */
  readonly verdict: Verdict;
  /** Log lines of all nodes, those of each node in their order. */
  readonly logs: readonly { readonly node: string; readonly text: string }[];
}

/** An observation that a run can show, other than the violation of a guarantee. */
export interface Observation {
  /** The observation as a clause, such as `no write is acknowledged while a follower is down`. */
  readonly what: string;
  readonly isSeen: (history: History, traces: Traces) => boolean;
  /** Finds the operations that show it, the most telling first; absent where it shows only in final states or logs. */
  readonly shownBy?: (history: History, traces: Traces) => readonly Operation[];
  /** Guarantees that it needs in the verdict. */
  readonly guarantees?: readonly Guarantee[];
}

/** An observation that no run may show. */
export interface Rule extends Observation {
  /** Counts the chances that a run had to show it. A run without any chance says nothing about the rule. */
  readonly checked: (history: History, traces: Traces) => number;
}

/** Returns an observation that is made exactly when some operations show it. */
export function observationOf(
  what: string,
  shownBy: (history: History, traces: Traces) => readonly Operation[],
): Observation & Required<Pick<Observation, 'shownBy'>> {
  return { what, shownBy, isSeen: (history, traces) => shownBy(history, traces).length > 0 };
}

/** An anomaly, or another observation, that a design must show under some fault. */
export type Shows =
  | {
      readonly guarantee: Guarantee;
      /** Kinds of anomalies that count. */
      readonly kinds: readonly AnomalyKind[];
    }
  | Observation;

/** The violation of a guarantee, or another observation, that a design must never show. */
export type Never = Guarantee | Rule;

/**
 * A replication design under faults, and what it must and must never show. Its script, a directed schedule, shows the
 * anomaly at once. A campaign of random plans must find it too within a number of seeds, and must never break the rules
 * in `never`.
 */
export interface Experiment {
  /** Unique name, such as `SL1`. */
  readonly id: string;
  /** The design in a line. */
  readonly design: string;
  /** The design's fault and its consequences, in one or two sentences. */
  readonly description: string;
  readonly target: string;
  readonly workload: string;
  readonly nodes: number;
  /** Number of nodes in each place, such as `{ eu: 2, us: 1 }`; absent if it makes no difference where they are. */
  readonly regions?: RunSettings['regions'];
  /** Target options that differ from the defaults. */
  readonly options: RunSettings['options'];
  /** Further options for a cluster of another size than `nodes`. */
  readonly optionsOn?: (nodes: number) => RunSettings['options'];
  readonly bugs?: readonly string[];
  /** For `bounded-staleness`: maximum time in milliseconds for which a returned value may have been overwritten. */
  readonly maxStaleMs?: number;
  /** The anomaly that the design must show; absent where the design is sound. */
  readonly shows?: Shows;
  /** Guarantees and rules that no run may break, whatever the faults. */
  readonly never: readonly Never[];
  /** The directed schedule that shows the anomaly at once; absent only where there is nothing to show. */
  readonly script?: Script;
  /** Reason, as a clause, why the script shows nothing on a real cluster. */
  readonly onlySimulated?: string;
  /** Reason, as a clause, why the script needs exactly `nodes` nodes. */
  readonly onlyNodes?: string;
  /** The random plans. Settings that are missing here have their defaults. */
  readonly campaign: {
    /** Number of plans, within which the anomaly must be found and no rule may be broken. */
    readonly seeds: number;
    /** Options that differ from the script's, such as automatic failover where the script has an operator. */
    readonly options?: RunSettings['options'];
    readonly settings?: Partial<
      Omit<RunSettings, 'seed' | 'target' | 'workload' | 'nodes' | 'options' | 'bugs'>
    >;
  };
}

/** A group of experiments on one topic, whose names begin with the same letters. */
export interface ExperimentGroup {
  /** The topic. */
  readonly about: string;
  readonly experiments: readonly Experiment[];
}
