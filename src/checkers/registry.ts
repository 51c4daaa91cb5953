import type { AnomalyWords } from '../../reports/words/telling.js';
import type { History } from '../history/operation.js';
import { findNamed } from '../named.js';
import { availability } from './availability.js';
import { causalConsistency } from './causal/causal-consistency.js';
import { causalConvergence } from './causal/causal-convergence.js';
import { causalMemory } from './causal/causal-memory.js';
import { pram } from './causal/pram.js';
import { sequentialConsistency } from './causal/sequential-consistency.js';
import { monotonicWrites, writesFollowReads } from './causal/session-writes.js';
import type { AnomalyKind, Checker, Guarantee } from './checker.js';
import { cleanLogs } from './clean-logs.js';
import type { DefinedChecker } from './define-checker.js';
import { eventualVisibility } from './collections/eventual-visibility.js';
import { intentionPreservation } from './collections/intention-preservation.js';
import { logPrefix } from './collections/log-prefix.js';
import { noDoubleBooking } from './collections/no-double-booking.js';
import { noResurrection } from './collections/no-resurrection.js';
import { isolationCheckers, perKeyLinearizability, sessionCheckers } from './isolation/checkers.js';
import { transactionalConvergence } from './isolation/final-reads.js';
import { ownRow } from './collections/own-row.js';
import { setFull } from './collections/set-full.js';
import { setRecency } from './collections/set-recency.js';
import { recordTotal } from './collections/record-total.js';
import { setTotal } from './collections/set-total.js';
import { totalQueue } from './collections/total-queue.js';
import { uniqueIds } from './collections/unique-ids.js';
import { consistentPrefix } from './consistent-prefix.js';
import { convergence } from './convergence.js';
import { atLeastOnce, atMostOnce } from './delivery.js';
import { durability } from './durability.js';
import { echo } from './echo.js';
import { informedOverwrites } from './informed-overwrites.js';
import { integrity } from './integrity.js';
import { linearizability } from './linearizability.js';
import { liveness } from './liveness.js';
import { logIsolation, offsetLog } from './log/checkers.js';
import { monotonicReads } from './monotonic-reads.js';
import { fencing } from './locks/fencing.js';
import { mutualExclusion } from './locks/mutual-exclusion.js';
import { readYourWrites } from './read-your-writes.js';
import { regularRegister } from './regular-register.js';
import { safeRegister } from './safe-register.js';
import { boundedStaleness } from './staleness/bounded-staleness.js';
import { bankTotals } from './totals/bank-totals.js';
import { counterBounds } from './totals/counter-bounds.js';
import { counterTotal } from './totals/counter-total.js';
import { strongEventualConsistency } from './truth/strong-eventual-consistency.js';
import type { Parameter, Parameters, ValuesOf } from './parameter.js';
import { subjectOf } from './subjects/recognise.js';
import type { Subject } from './subjects/subject.js';
import { terryMonotonicReads, terryReadYourWrites } from './truth/terry-reads.js';
import { terryMonotonicWrites, terryWritesFollowReads } from './truth/terry-writes.js';
import { userReadYourWrites } from './user-read-your-writes.js';
import { writeQuorum } from './write-quorum.js';

/** All checkers, one for each guarantee, in the order in which verdicts list them. */
export const checkers = [
  readYourWrites,
  monotonicReads,
  monotonicWrites,
  writesFollowReads,
  userReadYourWrites,
  consistentPrefix,
  safeRegister,
  regularRegister,
  boundedStaleness,
  durability,
  convergence,
  strongEventualConsistency,
  liveness,
  availability,
  cleanLogs,
  terryReadYourWrites,
  terryMonotonicReads,
  terryMonotonicWrites,
  terryWritesFollowReads,
  integrity,
  writeQuorum,
  pram,
  causalConsistency,
  causalMemory,
  causalConvergence,
  sequentialConsistency,
  linearizability,
  mutualExclusion,
  fencing,
  counterBounds,
  counterTotal,
  bankTotals,
  setFull,
  setRecency,
  eventualVisibility,
  noResurrection,
  setTotal,
  recordTotal,
  logPrefix,
  totalQueue,
  uniqueIds,
  ownRow,
  noDoubleBooking,
  informedOverwrites,
  intentionPreservation,
  echo,
  offsetLog,
  logIsolation,
  atLeastOnce,
  atMostOnce,
  ...isolationCheckers,
  ...sessionCheckers,
  perKeyLinearizability,
  transactionalConvergence,
] satisfies readonly DefinedChecker[];

/** Name of a guarantee that comes with splitbrain. */
export type BuiltInGuarantee = (typeof checkers)[number]['guarantee'];

/** Name of a kind of anomaly that splitbrain finds. */
export type BuiltInAnomalyKind = KindOf<(typeof checkers)[number]>;

type KindOf<One> = One extends DefinedChecker<Guarantee, infer Kind> ? Kind : never;

/** How each kind of anomaly that splitbrain finds is told. */
export const anomalyWords: ReadonlyMap<AnomalyKind, AnomalyWords> = new Map(
  checkers.flatMap(({ anomalies }) => Object.entries(anomalies ?? {})),
);

type ParametersOf<One> =
  One extends DefinedChecker<Guarantee, AnomalyKind, infer Known>
    ? string extends keyof Known
      ? never
      : Known
    : never;

/** Values of the guarantees' parameters, by name. */
export type ParameterValues = ValuesOf<Together<ParametersOf<(typeof checkers)[number]>>>;

/** All members of a union together. */
type Together<Union> = (Union extends unknown ? (one: Union) => void : never) extends (all: infer All) => void
  ? All extends Parameters
    ? All
    : never
  : never;

/** The parameters of all guarantees, each with the guarantee that has it. */
export const parameters: readonly (Parameter & {
  readonly name: keyof ParameterValues;
  readonly guarantee: BuiltInGuarantee;
})[] = checkers.flatMap(({ guarantee, parameters: own = {} }) =>
  Object.entries(own as Parameters).map(([name, one]) => ({
    ...one,
    name: name as keyof ParameterValues,
    guarantee,
  })),
);

/** Returns the values of parameters among other fields. */
export const parametersIn = (given: ParameterValues): ParameterValues =>
  Object.fromEntries(
    parameters.flatMap(({ name }) => (given[name] === undefined ? [] : [[name, given[name]]])),
  );

/** Returns whether the parameters suffice to judge a guarantee. */
export function isDetermined(guarantee: Guarantee, given: ParameterValues): boolean {
  const own = parameters.filter((parameter) => parameter.guarantee === guarantee);
  return own.length === 0 || own.some(({ name, isOptional }) => isOptional ?? given[name] !== undefined);
}

/** The guarantees that splitbrain can check. */
export const guarantees: readonly BuiltInGuarantee[] = checkers.map(({ guarantee }) => guarantee);

const byName: ReadonlyMap<Guarantee, DefinedChecker> = new Map(
  checkers.map((checker) => [checker.guarantee, checker]),
);

/** Returns the checker of a guarantee that comes with splitbrain; undefined for a project's own. */
export const builtInChecker = (guarantee: Guarantee): DefinedChecker | undefined => byName.get(guarantee);

/** Returns whether a guarantee comes with splitbrain. */
export const isBuiltIn = (guarantee: Guarantee): boolean => byName.has(guarantee);

/** Returns the checkers that judge histories with this subject and find anything to judge in this one. */
export function checkersAbout({ name, judgedAs = name }: Subject, history: History): readonly Checker[] {
  const judges = (about: readonly string[]): boolean => about.includes(judgedAs);
  return checkers.filter(({ about, suits }) => (!about || judges(about)) && (suits?.(history) ?? true));
}

/** Returns the checkers that can judge a history with its subject; none if the subject is not recognised. */
export function checkersFor(history: History): readonly Checker[] {
  const subject = subjectOf(history);
  return subject ? checkersAbout(subject, history) : [];
}

/** Names that stand for several guarantees. */
export const guaranteeGroups: { readonly [name: string]: readonly Guarantee[] } = {
  terry: [
    'terry-read-your-writes',
    'terry-monotonic-reads',
    'terry-monotonic-writes',
    'terry-writes-follow-reads',
  ],
  'exactly-once': ['at-least-once', 'at-most-once'],
  session: ['read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'],
  causal: ['pram', 'causal-consistency', 'causal-memory', 'causal-convergence'],
  quorum: ['safe-register', 'regular-register', 'durability', 'integrity', 'write-quorum'],
};

/**
 * Returns the checker of a guarantee.
 * @param known all checkers; default: those of splitbrain
 * @throws UnknownNameError that lists the names there are
 */
export function checkerOf(guarantee: string, known: readonly Checker[] = checkers): Checker {
  return findNamed('guarantee', known, guarantee, (checker) => checker.guarantee);
}

/**
 * Returns the guarantees for which these names stand, each once, in the order of the checkers. A name is that of a
 * guarantee or of a group.
 * @param known all checkers; default: those of splitbrain
 * @throws UnknownNameError that lists the names there are
 */
export function guaranteesNamed(
  names: readonly string[],
  known: readonly Checker[] = checkers,
): readonly Guarantee[] {
  const choices = [
    ...known.map(({ guarantee }) => ({ name: guarantee, guarantees: [guarantee] })),
    ...Object.entries(guaranteeGroups).map(([name, members]) => ({ name, guarantees: members })),
  ];
  const chosen = new Set(
    names.flatMap((name) => findNamed('guarantee', choices, name, (choice) => choice.name).guarantees),
  );
  return known.flatMap(({ guarantee }) => (chosen.has(guarantee) ? [guarantee] : []));
}
