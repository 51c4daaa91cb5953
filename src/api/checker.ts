// The checker interface, which built-in and custom guarantees share.
//
// A definition supplies `find`, a pure search for anomalies. `defineChecker` adds `check`, which turns the findings into
// a result: violated if there is an anomaly, satisfied if there is none and enough evidence, and otherwise unknown.

import { z } from 'zod';
import { humanize } from '../base/format.js';
import { memoize } from '../base/memoize.js';
import type { GroundTruthEvent } from '../history/ground-truth.js';
import { type History, INSPECT, type Operation } from '../history/operation.js';
import type { Anomaly, AnomalyKind, Facts, FactsOf } from './anomaly.js';
import type { AnomalyDescription } from './explainer.js';

/** The name of a built-in or custom guarantee, such as `read-your-writes`. */
export type Guarantee = string;

/** Guarantees and anomaly kinds appear in directory names, which limits their length and alphabet. */
const MAX_NAME_LENGTH = 60;
const NAME = /^[a-z0-9]+(?:-[a-z0-9]+)*$/;

/** Returns whether a value is a valid name for a guarantee or a kind of anomaly. */
export function isName(text: unknown): text is string {
  return typeof text === 'string' && text.length <= MAX_NAME_LENGTH && NAME.test(text);
}

/** Schema of a guarantee's name in a file. */
export const guaranteeSchema = z.custom<Guarantee>(isName, {
  error: 'expected the name of a guarantee, in lowercase with hyphens',
});

/** The reason why a result is unknown. */
export type UnknownReason =
  /** The guarantee does not apply to the data type or the workload, or its checker does not support `operations`. */
  | { readonly kind: 'unsupported'; readonly operations?: readonly string[] }
  /** The deadline passed. */
  | { readonly kind: 'timeout' }
  /** `evidence.checked` is less than `required`. */
  | { readonly kind: 'too-little-evidence'; readonly required: number }
  /** The checker was inconclusive, for example because it exhausted its search budget. */
  | { readonly kind: 'undecided' };

/** The result of checking one guarantee. */
export interface CheckResult {
  readonly guarantee: Guarantee;
  /** Whether the history satisfies the guarantee. It is `true` only if `evidence.checked` is positive. */
  readonly holds: boolean | 'unknown';
  /** Up to `maxAnomalies` anomalies, smallest and earliest first. */
  readonly anomalies: readonly Anomaly[];
  /** The total number of anomalies. */
  readonly anomalyCount: number;
  readonly evidence: {
    /** The number of cases in which a violation would have been detected. */
    readonly checked: number;
    /** A plural noun phrase for those cases, such as `reads after an acknowledged write`. */
    readonly what: string;
  };
  /** Statistics about the whole history, such as the number of lost elements. */
  readonly facts?: Facts;
  /** The reason why the result is unknown. */
  readonly reason?: UnknownReason;
  /** The same reason as text. */
  readonly why?: string;
  /** The guarantee from which the result and its evidence were inferred, if its own checker was inconclusive. */
  readonly impliedBy?: Guarantee;
  /** The title of a custom guarantee, unless it is derived from the name. */
  readonly title?: string;
  /** The definition of a custom guarantee, in one sentence. */
  readonly meaning?: string;
  /** All guarantees that a custom guarantee implies. */
  readonly implies?: readonly Guarantee[];
}

/** The time limit of a check. `deadlineIn` creates one. */
export interface Deadline {
  /** Returns the remaining time in milliseconds, or 0 after the deadline. */
  remainingMs(): number;
  /**
   * Runs `work` and interrupts it `graceMs` (default 0) after the deadline. Returns undefined if it was interrupted or
   * the deadline had already passed.
   */
  run<T>(work: () => T, graceMs?: number): T | undefined;
}

/** Runs optional work. Returns undefined if there is a deadline and it stopped the work. */
export function beforeDeadline<T>(deadline: Deadline | undefined, work: () => T): T | undefined {
  return deadline ? deadline.run(work) : work();
}

/** The settings that every checker receives. */
export interface CheckSettings {
  /** The minimum `evidence.checked` for a guarantee to hold. With less, the result is unknown. */
  readonly minEvidence: number;
  readonly maxAnomalies: number;
  /** The ground truth that replicas recorded, in order. Only simulations have it. */
  readonly groundTruth?: readonly GroundTruthEvent[];
  /** The time limit. A checker needs it only to skip optional work, so that it can still report a proven violation. */
  readonly deadline?: Deadline | undefined;
}

/** A parameter of a guarantee. Its command-line option and its field in the verdict schema are generated from this. */
export interface Parameter {
  readonly schema: z.ZodType;
  /** The command-line option, with its placeholder. */
  readonly option: string;
  /** The notation of the option's value; absent for a flag. */
  readonly notation?: 'count' | 'whole' | 'share' | 'duration';
  /** The description in `--help`. */
  readonly help: string;
  /** True if the guarantee can be checked without a value. Otherwise at least one of its parameters is required. */
  readonly isOptional?: true;
}

/** The parameters of a guarantee, by name. */
export type Parameters = { readonly [name: string]: Parameter };

/** The values of a guarantee's parameters. */
export type ValuesOf<Params extends Parameters> = {
  readonly [name in keyof Params]?: z.output<Params[name]['schema']>;
};

/** The parameter values that a claim can carry. Add those of custom guarantees by declaration merging. */
export interface ParameterValues {
  readonly copies?: number;
  readonly maxStaleMs?: number;
  readonly maxStaleVersions?: number;
  readonly minAvailability?: number;
  readonly negativeBalances?: boolean;
}

/** An anomaly as `find` returns it. Only `operations` is required. */
export interface FoundAnomaly extends Partial<Omit<Anomaly, 'guarantee' | 'operations'>> {
  /** The operations that prove the anomaly, or their indexes, in the order in which they are explained. */
  readonly operations: readonly (Operation | number)[];
}

/** The result of a search for anomalies. */
export interface Findings<Found extends FoundAnomaly = Anomaly> {
  /** The anomalies, in any order. */
  readonly anomalies: readonly Found[];
  /** The total number of anomalies, if `anomalies` omits some. */
  readonly count?: number;
  /** The number of cases in which a violation would have been detected. */
  readonly checked: number;
  /**
   * The number of operations that led to a final state, if all of that state was checked. It can meet the minimum
   * evidence in place of `checked`, which depends on the size of the state and does not grow with a longer run.
   */
  readonly covered?: number;
  /** Statistics about the whole history. */
  readonly facts?: Facts | undefined;
  /** Set if the absence of anomalies proves nothing; explains why. */
  readonly why?: string;
  /** Set along with `why` if the deadline stopped the search. */
  readonly timedOut?: true;
}

/** The definition of a guarantee. Only `guarantee` and `find` are required. */
export interface CheckerDefinition<
  Kind extends AnomalyKind = AnomalyKind,
  Params extends Parameters = Parameters,
> {
  /** The name, in lowercase with hyphens: `read-your-writes`. */
  readonly guarantee: Guarantee;
  /** The display name: `Read your writes`. Default: derived from the name. */
  readonly title?: string;
  /** The definition, in one sentence. Default: the summary. */
  readonly meaning?: string;
  /** The description in `splitbrain list guarantees`. Default: derived from the meaning. */
  readonly summary?: string;
  /** A plural noun phrase for what `Findings.checked` counts: `reads after an acknowledged write`. */
  readonly what?: string;
  /** The guarantees that this one directly implies. */
  readonly implies?: readonly Guarantee[];
  /** The guarantee of which this is a stricter variant. Reports show a variant only if it adds information. */
  readonly variantOf?: Guarantee;
  /** The cell in the hierarchy diagram, with the strongest guarantees at the top. Default: not drawn. */
  readonly position?: readonly [column: number, row: number];
  /** True if the guarantee concerns the final state of replicas, which therefore need a quiescence period. */
  readonly needsQuiescence?: true;
  /** The operations (`Operation.f`) that the checker supports. Default: all. */
  readonly operations?: readonly string[];
  /** The data types that the checker supports. Default: all. */
  readonly dataTypes?: readonly string[];
  /** Returns whether a history of a supported data type contains anything to check. Default: true. */
  readonly appliesTo?: (history: History) => boolean;
  /** The parameters, whose values come from the claim and are passed to `find` with the settings. */
  readonly parameters?: Params;
  /** Searches a history for anomalies. It must be pure: no clock, no I/O and no randomness. */
  find(this: void, history: History, settings: CheckSettings & ValuesOf<Params>): Findings<FoundAnomaly>;
  /** The description of each kind of anomaly. If several guarantees share a kind, only one describes it. */
  readonly anomalies?: { readonly [kind in Kind]: AnomalyDescription<FactsOf<kind>> };
}

/** A guarantee and the means to check it. `defineChecker` creates one. */
export interface Checker extends Omit<CheckerDefinition, 'find'> {
  readonly title: string;
  readonly meaning: string;
  readonly summary: string;
  readonly what: string;
  readonly find: (history: History, settings: CheckSettings) => Findings<FoundAnomaly>;
  /** Checks a history. The result is unknown if the history has operations that the checker does not support. */
  check(history: History, settings: CheckSettings): CheckResult;
}

/**
 * Defines a guarantee by a search for its anomalies.
 * @throws TypeError if the name is invalid or `find` is missing
 */
export function defineChecker<
  Kind extends AnomalyKind = never,
  Params extends Parameters = Record<never, never>,
>(definition: CheckerDefinition<Kind, Params>): Checker {
  const { guarantee, operations, summary, meaning = summary ?? '' } = definition;
  const find = definition.find as Checker['find'];
  if (!isName(guarantee) || typeof find !== 'function') {
    throw new TypeError(
      'A checker needs a guarantee name, in lowercase with hyphens, and a find function: defineChecker({ guarantee: "one-passenger-a-seat", find(history) { … } }).',
    );
  }
  const checker: Checker = {
    ...(definition as CheckerDefinition),
    title: definition.title ?? humanize(guarantee),
    meaning,
    summary: summary ?? meaning.charAt(0).toLowerCase() + meaning.slice(1).replace(/\.$/, ''),
    what: definition.what ?? 'cases',
    find,
    check(history, settings) {
      const unsupported = operations ? unsupportedOperations(operations, history) : [];
      if (unsupported.length === 0) return resultOf(checker, find(history, settings), settings);
      const why = `This checker does not support the operations ${unsupported.join(', ')}. Supported: ${operations?.join(', ')}.`;
      return unknownResult(guarantee, { kind: 'unsupported', operations: unsupported }, why);
    },
  };
  return checker;
}

/** Converts a checker's findings to its result. A guarantee never holds without evidence, even if `minEvidence` is 0. */
export function resultOf(
  { guarantee, what }: Checker,
  { anomalies, count = anomalies.length, checked, covered = 0, facts, why, timedOut }: Findings<FoundAnomaly>,
  { minEvidence, maxAnomalies }: CheckSettings,
): CheckResult {
  const complete = anomalies.map((anomaly) => withDefaults(anomaly, guarantee));
  const result = {
    guarantee,
    anomalies: selectAnomalies(complete, maxAnomalies),
    anomalyCount: count,
    evidence: { checked, what },
    ...(facts && { facts }),
  };
  if (anomalies.length > 0 || count > 0) return { ...result, holds: false };

  const required = Math.max(1, minEvidence);
  if (why === undefined && Math.max(checked, covered) >= required) return { ...result, holds: true };

  const gap: UnknownReason =
    checked < required ? { kind: 'too-little-evidence', required } : { kind: 'undecided' };
  return {
    ...result,
    holds: 'unknown',
    reason: timedOut ? { kind: 'timeout' } : gap,
    why: why ?? `Too little evidence: ${checked} ${what} (minimum: ${required}).`,
  };
}

/** Returns the result for a guarantee whose checker did not run or did not finish. */
export function unknownResult(guarantee: Guarantee, reason: UnknownReason, why: string): CheckResult {
  const evidence = { checked: 0, what: 'operations' };
  return { guarantee, holds: 'unknown', anomalies: [], anomalyCount: 0, evidence, reason, why };
}

/** Returns whether a guarantee was not checked because it does not apply to the history. */
export const isUnsupported = ({ reason }: CheckResult): boolean => reason?.kind === 'unsupported';

/** Returns the default kind of a guarantee's anomalies. */
export const violationOf = (guarantee: Guarantee): AnomalyKind => `${guarantee}-violation`;

/** Returns the index of an operation, or an index unchanged. */
export const indexOf = (operation: Operation | number): number =>
  typeof operation === 'number' ? operation : operation?.index;

function withDefaults(found: FoundAnomaly, guarantee: Guarantee): Anomaly {
  return {
    ...found,
    kind: found.kind ?? violationOf(guarantee),
    guarantee,
    operations: found.operations.map(indexOf),
    relations: found.relations ?? [],
    facts: found.facts ?? {},
  };
}

/** Returns the `max` smallest anomalies. The first of each kind takes precedence, so a frequent kind hides no other. */
function selectAnomalies(found: readonly Anomaly[], max: number): readonly Anomaly[] {
  const end = ({ operations }: Anomaly): number => operations.at(-1) ?? 0;
  const sorted = found.toSorted((a, b) => a.operations.length - b.operations.length || end(a) - end(b));
  if (sorted.length <= max) return sorted;
  const firsts = new Map<AnomalyKind, Anomaly>();
  for (const anomaly of sorted) if (!firsts.has(anomaly.kind)) firsts.set(anomaly.kind, anomaly);
  const kept = new Set([...new Set([...firsts.values(), ...sorted.slice(0, max)])].slice(0, max));
  return sorted.filter((anomaly) => kept.has(anomaly));
}

/** Returns whether a checker supports an operation. All checkers accept replica inspections. */
export function supportsOperation({ operations }: Pick<Checker, 'operations'>, name: string): boolean {
  return !operations || name === INSPECT || operations.includes(name);
}

const operationNames = memoize((history: History): readonly string[] => {
  const names = new Set<string>();
  for (const { f, type } of history.operations) if (type !== 'fail' && f !== INSPECT) names.add(f);
  return [...names];
});

/** Returns the operation names in a history that are not `supported`, ignoring failed operations and inspections. */
export function unsupportedOperations(supported: readonly string[], history: History): readonly string[] {
  return operationNames(history).filter((name) => !supported.includes(name));
}

/** Thrown when a checker contradicts another checker or the ground truth. This is a bug in splitbrain. */
export class ContradictionError extends Error {
  override readonly name = 'ContradictionError';
}
