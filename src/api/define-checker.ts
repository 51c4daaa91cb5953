import { memoize } from '../base/memoize.js';
import { INSPECT } from '../check/core/inspection.js';
import type { History, Operation } from '../history/operation.js';
import {
  type Anomaly,
  type AnomalyKind,
  type Checker,
  type CheckResult,
  type CheckSettings,
  type Guarantee,
  NOT_LOOKED_FOR,
} from './checker.js';
import type { AnomalyDescription } from './explainer.js';
import type { Parameters, ValuesOf } from './parameter.js';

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
  /** Description for `splitbrain list checkers`, where it can be more exact than the meaning. */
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
