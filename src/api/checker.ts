import { z } from 'zod';
import { memoize } from '../base/memoize.js';
import type { Value } from '../history/event.js';
import type { GroundTruthEvent } from '../history/ground-truth.js';
import { type History, INSPECT, type Operation } from '../history/operation.js';
import type { Anomaly, AnomalyKind } from './anomaly.js';
import type { AnomalyDescription } from './explainer.js';

/** Name of a guarantee. `registry.ts` has those of splitbrain; a project may have checkers of its own. */
export type Guarantee = string;

const NAME = /^[a-z0-9]+(?:-[a-z0-9]+)*$/;
/** Maximum length of the name of a guarantee or of a kind of anomaly: both are part of a folder's name. */
const LONGEST_NAME = 60;

/** Returns whether a value can be the name of a guarantee or of a kind of anomaly. */
export function isName(text: unknown): text is string {
  return typeof text === 'string' && text.length <= LONGEST_NAME && NAME.test(text);
}

/** The evidence of a guarantee that was not checked, because the history has another subject. */
export const NOT_LOOKED_FOR = 'not looked for';

/** The result of one checker. */
export interface CheckResult {
  readonly guarantee: Guarantee;
  /** Meaning of the guarantee, in a sentence; present if it is a project's own. */
  readonly meaning?: string;
  /** `true` only if `evidence.chances` is greater than 0. */
  readonly holds: boolean | 'unknown';
  /** At most `maxAnomalies` of the anomalies, the smallest and earliest first. */
  readonly anomalies: readonly Anomaly[];
  /** Number of all anomalies. */
  readonly anomalyCount: number;
  readonly evidence: {
    /** Number of times that the guarantee could have been violated. */
    readonly checked: number;
    /** Description of such a chance, in a few words: "reads after an own acknowledged write". */
    readonly what: string;
  };
  /** Additional figures of the whole history, such as the number of lost elements. */
  readonly facts?: { readonly [name: string]: Value };
  /** The reason why the answer is `unknown`. */
  readonly why?: string;
  /** Present if the answer is `unknown` because the deadline passed. */
  readonly timedOut?: true;
  /**
   * The guarantee from which this answer and its evidence were derived, if this guarantee's own checker could not
   * decide.
   */
  readonly impliedBy?: Guarantee;
}

/** The time limit of a check, as `deadlineIn` makes it. */
export interface Deadline {
  /** Returns the milliseconds that are left; 0 once the deadline has passed. */
  remainingMs(): number;
  /**
   * Runs `work`, and interrupts it `graceMs` (default 0) after the deadline. Returns undefined if it was interrupted, or
   * not started because the deadline had passed.
   */
  run<T>(work: () => T, graceMs?: number): T | undefined;
}

/** Runs a step that a result can do without. Returns undefined if the deadline, if there is one, stopped it. */
export function beforeDeadline<T>(deadline: Deadline | undefined, work: () => T): T | undefined {
  return deadline ? deadline.run(work) : work();
}

/** Settings that a checker gets besides the history, and the guarantee's parameters. */
export interface CheckSettings {
  /** Minimum number of chances for a guarantee to count as kept; with fewer, it is `unknown`. */
  readonly minEvidence: number;
  readonly maxAnomalies: number;
  /** Revelations of the replicas, in order; only for simulations. */
  readonly groundTruth?: readonly GroundTruthEvent[];
  /** The time limit. A checker needs it only to cut optional work short, so that a proven violation is still reported. */
  readonly deadline?: Deadline | undefined;
}

/** Judges one guarantee. It is pure: no clock, no I/O, no cluster. */
export interface Checker {
  readonly guarantee: Guarantee;
  /** Description in one line, for `splitbrain list guarantees`. */
  readonly summary: string;
  /** Guarantees that follow from this one directly, by their definitions. */
  readonly implies?: readonly Guarantee[];
  /** Names of the operations that it judges (`Operation.f`); absent if it judges all. */
  readonly operations?: readonly string[];
  /** Subjects of the histories that it judges; absent if it judges all. */
  readonly dataTypes?: readonly string[];
  /** Returns whether a history with one of these subjects has anything for it to judge. Default: true. */
  readonly suits?: (history: History) => boolean;
  check(history: History, settings: CheckSettings): CheckResult;
}

/** The name of a guarantee in a file: one of splitbrain's, or one of a project's own. */
export const guaranteeSchema = z.custom<Guarantee>(isName, {
  error: 'expected the name of a guarantee, in small letters with hyphens',
});

/** A parameter of a guarantee. The command line, the schema of verdicts and the types of promises come from it. */
export interface Parameter {
  readonly schema: z.ZodType;
  /** The option of the command line, with its placeholder. */
  readonly option: string;
  /** Notation of its value on the command line; absent if the option has no value. */
  readonly notation?: 'count' | 'whole' | 'share' | 'duration';
  /** Description for `--help`. */
  readonly help: string;
  /** True if the guarantee can be judged without it. Otherwise one of the guarantee's parameters must be given. */
  readonly isOptional?: true;
}

/** The parameters of a guarantee, by name. */
export type Parameters = { readonly [name: string]: Parameter };

/** Values of parameters. */
export type ValuesOf<Known extends Parameters> = {
  readonly [name in keyof Known]?: z.output<Known[name]['schema']>;
};

/** Values of the guarantees' parameters, by name. */
export interface ParameterValues {
  readonly copies?: number;
  readonly maxStaleMs?: number;
  readonly maxStaleVersions?: number;
  readonly minAvailability?: number;
  readonly negativeBalances?: boolean;
}

/** An anomaly as a checker returns it. */
export interface FoundAnomaly extends Partial<Omit<Anomaly, 'guarantee' | 'operations'>> {
  /** The operations that prove it, or their indexes, in the order in which they are explained. */
  readonly operations: readonly (Operation | number)[];
}

/** The result of a search for anomalies. */
export interface Findings<Found extends FoundAnomaly = Anomaly> {
  /** Anomalies, in any order. */
  readonly anomalies: readonly Found[];
  /** Number of all anomalies, if `anomalies` does not contain all. */
  readonly count?: number;
  /** Number of times that the guarantee could have been violated. */
  readonly checked: number;
  /** Additional figures of the whole history. */
  readonly facts?: CheckResult['facts'];
  /** The reason why the absence of anomalies proves nothing, if that is so. */
  readonly why?: string;
  /** Present if that reason is the deadline. */
  readonly timedOut?: true;
}

/** The definition of a guarantee. All that splitbrain knows about the guarantee comes from here. */
export interface CheckerDefinition<
  Name extends Guarantee = Guarantee,
  Kind extends AnomalyKind = AnomalyKind,
  Known extends Parameters = Parameters,
> extends Omit<Checker, 'guarantee' | 'summary' | 'check'> {
  /** Name of the guarantee, in small letters with hyphens: `read-your-writes`. */
  readonly guarantee: Name;
  /** Name for people: `Read your writes`. */
  readonly title: string;
  /** Place in the picture of guarantees: column and row, the strongest at the top. Absent if it is not drawn there. */
  readonly position?: readonly [column: number, row: number];
  /** True if it depends on the state of replicas in the end, so that they must have had time to settle. */
  readonly needsQuiescence?: true;
  /** Guarantee of which it is a stricter variant. Reports tell its result only where that says more. */
  readonly variantOf?: Guarantee;
  /** Meaning of the guarantee in a sentence, for somebody who has forgotten it. */
  readonly meaning: string;
  /** Description for `splitbrain list guarantees`, where it can be more exact than the meaning. */
  readonly summary?: string;
  /** Its parameters, such as the number of copies that a write must have. */
  readonly parameters?: Known;
  /** Noun phrase for chances to fail, in the plural: `reads after an own acknowledged write`. */
  readonly what: string;
  /** Searches a whole history for anomalies. It must be pure: the same history gives the same answer. */
  readonly find: (history: History, settings: CheckSettings & ValuesOf<Known>) => Findings<FoundAnomaly>;
  /** How each kind of its anomalies is told, unless another guarantee has anomalies of that kind and tells them. */
  readonly anomalies?: { readonly [kind in Kind]: AnomalyDescription };
}

/** A checker with the words for its guarantee. */
export type DefinedChecker<
  Name extends Guarantee = Guarantee,
  Kind extends AnomalyKind = AnomalyKind,
  Known extends Parameters = Parameters,
> = Checker &
  Pick<
    CheckerDefinition<Name, Kind, Known>,
    | 'guarantee'
    | 'title'
    | 'position'
    | 'needsQuiescence'
    | 'variantOf'
    | 'meaning'
    | 'parameters'
    | 'anomalies'
  >;

/**
 * Makes a checker. It sorts anomalies, the smallest first, limits their number, and answers `unknown` if there is too
 * little evidence.
 */
export function defineChecker<
  const Name extends Guarantee,
  Kind extends AnomalyKind = never,
  Known extends Parameters = Record<never, never>,
>(definition: CheckerDefinition<Name, Kind, Known>): DefinedChecker<Name, Kind, Known> {
  const { what, find, ...words } = definition;
  const { guarantee, meaning, operations } = words;
  return {
    ...words,
    summary: words.summary ?? meaning.charAt(0).toLowerCase() + meaning.slice(1).replace(/\.$/, ''),
    check(history, settings): CheckResult {
      const foreign = operations ? operationsBeside(operations, history) : [];
      const findings: Findings<FoundAnomaly> =
        operations && foreign.length > 0
          ? { anomalies: [], checked: 0, why: doesNotKnow(foreign, operations) }
          : find(history, settings as CheckSettings & ValuesOf<Known>);
      const { checked, facts } = findings;
      const anomalies = findings.anomalies.map((anomaly) => completed(anomaly, guarantee));
      const found = {
        guarantee,
        anomalies: limited(smallestFirst(anomalies), settings.maxAnomalies),
        anomalyCount: findings.count ?? anomalies.length,
        evidence: { checked, what: foreign.length > 0 ? NOT_LOOKED_FOR : what },
        ...(facts && { facts }),
      };
      if (anomalies.length > 0 || found.anomalyCount > 0) return { ...found, holds: false };
      const why = findings.why ?? tooLittle(checked, what, settings);
      return why === undefined
        ? { ...found, holds: true }
        : { ...found, holds: 'unknown', why, ...(findings.timedOut && { timedOut: true }) };
    },
  };
}

/** Returns the kind of an anomaly to which its checker gives none. */
export const violationOf = (guarantee: Guarantee): AnomalyKind => `${guarantee}-violation`;

function completed(found: FoundAnomaly, guarantee: Guarantee): Anomaly {
  return {
    ...found,
    kind: found.kind ?? violationOf(guarantee),
    guarantee,
    operations: found.operations.map(indexOf),
    relations: found.relations ?? [],
    facts: found.facts ?? {},
  };
}

/** Returns the index of an operation; an index is returned unchanged. */
export const indexOf = (operation: Operation | number): number =>
  typeof operation === 'number' ? operation : operation?.index;

/**
 * Returns whether a checker judges operations of this name. Every checker accepts inspections of replicas, although
 * they are not its own operations.
 */
export function knows({ operations }: Pick<Checker, 'operations'>, name: string): boolean {
  return !operations || name === INSPECT || operations.includes(name);
}

const namesIn = memoize((history: History): readonly string[] => {
  const all = new Set<string>();
  for (const { f, type } of history.operations) if (type !== 'fail' && f !== INSPECT) all.add(f);
  return [...all];
});

/**
 * Returns the names of a history's other operations, except for those that certainly had no effect. Inspections of
 * replicas do not count, because they exist for all objects.
 */
export function operationsBeside(known: readonly string[], history: History): readonly string[] {
  return namesIn(history).filter((name) => !known.includes(name));
}

function doesNotKnow(foreign: readonly string[], known: readonly string[]): string {
  const list = new Intl.ListFormat('en-GB').format(known);
  return `The history has operations that this checker does not know: ${foreign.join(', ')}. It knows ${list}.`;
}

/**
 * Returns why there is too little evidence. Without any chance to fail a guarantee never holds, however small the
 * required minimum is.
 */
function tooLittle(checked: number, what: string, { minEvidence }: CheckSettings): string | undefined {
  const needed = Math.max(1, minEvidence);
  return checked < needed ? `Too little evidence: ${checked} ${what}, but ${needed} are needed.` : undefined;
}

function smallestFirst(anomalies: readonly Anomaly[]): Anomaly[] {
  const end = ({ operations }: Anomaly): number => operations.at(-1) ?? 0;
  return [...anomalies].sort((a, b) => a.operations.length - b.operations.length || end(a) - end(b));
}

/** Keeps at most `max` anomalies, in order. The first of each kind takes precedence, so that a frequent kind hides no other. */
function limited(anomalies: readonly Anomaly[], max: number): readonly Anomaly[] {
  if (anomalies.length <= max) return anomalies;
  const firsts = new Map<AnomalyKind, Anomaly>();
  for (const anomaly of anomalies) if (!firsts.has(anomaly.kind)) firsts.set(anomaly.kind, anomaly);
  const kept = new Set([...new Set([...firsts.values(), ...anomalies.slice(0, max)])].slice(0, max));
  return anomalies.filter((anomaly) => kept.has(anomaly));
}

/**
 * Thrown when a checker contradicts another, or the facts known from a simulation. This is a bug in splitbrain, which
 * no verdict may hide, so it ends the check whatever the history contains.
 */
export class ContradictionError extends Error {
  override readonly name = 'ContradictionError';
}
