import type { Arbitrary } from 'fast-check';
import type { ZodType } from 'zod';
import type { Capability } from './capabilities.js';
import type { Guarantee } from './checker.js';
import type { AdminPort } from './cluster.js';
import type { FaultFields } from './fault-fields.js';

/** Something that has been started and ends later, in the cluster's time. */
export interface Later {
  whenEnded(done: () => void, failed: (error: Error) => void): void;
}

/** Heals an injected fault. */
export type Heal = () => void | Promise<void> | Later;

/** Guarantees that a target may break under this fault, although it keeps them under all others. */
export interface MayBreak {
  /** The guarantees. Those from which one of them follows are included. */
  readonly guarantees: readonly Guarantee[] | 'all';
  /** The reason, as a clause that follows "because": `an acknowledged write may have been on that disk alone`. */
  readonly because: string;
}

/** One kind of fault: its fields, how they are drawn, and how it is injected. */
export interface Fault<Fields extends object = object> {
  /** Name in `--faults` and in plans. */
  readonly kind: string;
  /** Description in one line, for `splitbrain list faults`. */
  readonly summary: string;
  /** Abilities that a cluster needs for this fault. */
  readonly needs: readonly Capability[];
  /**
   * Present if no target can be expected to keep all of its promises under this fault. Such a fault must be requested
   * by name. In its runs these guarantees are judged as not promised, and the verdict says so.
   */
  readonly mayBreak?: MayBreak;
  /**
   * Present if the target itself carries out the fault, at an operator's request of this type. Such a fault must be
   * requested by name, and only works on targets that know the request.
   */
  readonly adminCommand?: string;
  /**
   * True if the fault must be requested by name although it breaks no promise. So are faults that came later: what is drawn for
   * a seed without `--faults` stays the same.
   */
  readonly mustBeNamed?: boolean;
  /** True if the fault only makes sense where nodes have places. */
  readonly needsRegions?: boolean;
  /** Present if the fault happens once, after all others have been healed, and lasts this many milliseconds. */
  readonly atEnd?: { readonly lastsMs: number };
  /** Schema of the fault's own fields in a plan, beside `id`, `kind`, `atMs` and `durationMs`. */
  readonly fields: ZodType<Fields>;
  /**
   * Draws the fields for a cluster of these nodes.
   * @param quorum number of nodes with which the target can go on; default: all
   * @param places the nodes of each place, if they have places
   */
  draw(
    nodes: readonly string[],
    quorum?: number,
    regions?: readonly (readonly string[])[],
  ): Arbitrary<Fields>;
  /**
   * Describes the fault in one line for reports: `kill n1`. Returns undefined if a field is missing, as in histories from
   * elsewhere.
   */
  describe(fields: FaultFields): string | undefined;
  /** Injects the fault, and returns a function that heals it. */
  inject(port: AdminPort, fields: Fields): Heal | Promise<Heal>;
}

/** The kinds of faults that a run can have. */
export interface KnownFaults {
  readonly faults: readonly Fault[];
  /**
   * Returns the fault of this kind.
   * @throws UnknownNameError that lists the kinds there are
   */
  fault(kind: string): Fault;
}
