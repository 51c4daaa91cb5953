import type { AnomalyKind } from '../../api/anomaly.js';
import type {
  Checker,
  DefinedChecker,
  Guarantee,
  Parameter,
  Parameters,
  ParameterValues,
} from '../../api/checker.js';
import type { AnomalyDescription } from '../../api/explainer.js';
import { findNamed } from '../../base/collections.js';
import type { History } from '../../history/operation.js';
import { causalConsistency } from '../causal/causal-consistency.js';
import { causalConvergence } from '../causal/causal-convergence.js';
import { causalMemory } from '../causal/causal-memory.js';
import { pram } from '../causal/pram.js';
import { sequentialConsistency } from '../causal/sequential-consistency.js';
import { monotonicWrites, writesFollowReads } from '../causal/session-writes.js';
import { eventualVisibility } from '../collection/eventual-visibility.js';
import { intentionPreservation } from '../collection/intention-preservation.js';
import { logPrefix } from '../collection/log-prefix.js';
import { noDoubleBooking } from '../collection/no-double-booking.js';
import { noResurrection } from '../collection/no-resurrection.js';
import { ownRow } from '../collection/own-row.js';
import { recordTotal } from '../collection/record-total.js';
import { setFull } from '../collection/set-full.js';
import { setRecency } from '../collection/set-recency.js';
import { setTotal } from '../collection/set-total.js';
import { totalQueue } from '../collection/total-queue.js';
import { uniqueIds } from '../collection/unique-ids.js';
import { bankTotals } from '../counter/bank-totals.js';
import { counterBounds } from '../counter/counter-bounds.js';
import { counterTotal } from '../counter/counter-total.js';
import { type DataType, dataTypeOf } from '../data-types/data-types.js';
import { strongEventualConsistency } from '../ground-truth/strong-eventual-consistency.js';
import { terryMonotonicReads, terryReadYourWrites } from '../ground-truth/terry-reads.js';
import { terryMonotonicWrites, terryWritesFollowReads } from '../ground-truth/terry-writes.js';
import { fencing } from '../lock/fencing.js';
import { mutualExclusion } from '../lock/mutual-exclusion.js';
import { logIsolation, offsetLog } from '../log/checkers.js';
import { informedOverwrites } from '../register/informed-overwrites.js';
import { integrity } from '../register/integrity.js';
import { linearizability } from '../register/linearizability.js';
import { regularRegister, safeRegister } from '../register/regular-register.js';
import { convergence } from '../replication/convergence.js';
import { atLeastOnce, atMostOnce } from '../replication/delivery.js';
import { durability, writeQuorum } from '../replication/durability.js';
import { consistentPrefix } from '../session/consistent-prefix.js';
import { monotonicReads } from '../session/monotonic-reads.js';
import { readYourWrites, userReadYourWrites } from '../session/read-your-writes.js';
import { boundedStaleness } from '../staleness/bounded-staleness.js';
import { availability } from '../system/availability.js';
import { cleanLogs } from '../system/clean-logs.js';
import { echo } from '../system/echo.js';
import { liveness } from '../system/liveness.js';
import { isolationCheckers, perKeyLinearizability, sessionCheckers } from '../transaction/checkers.js';
import { transactionalConvergence } from '../transaction/convergence.js';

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
export const anomalyWords: ReadonlyMap<AnomalyKind, AnomalyDescription> = new Map(
  checkers.flatMap(({ anomalies }) => Object.entries(anomalies ?? {})),
);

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
export function checkersAbout({ name, checkedAs = name }: DataType, history: History): readonly Checker[] {
  const checks = (about: readonly string[]): boolean => about.includes(checkedAs);
  return checkers.filter(
    ({ dataTypes: about, suits }) => (!about || checks(about)) && (suits?.(history) ?? true),
  );
}

/** Returns the checkers that can judge a history with its subject; none if the subject is not recognised. */
export function checkersFor(history: History): readonly Checker[] {
  const dataType = dataTypeOf(history);
  return dataType ? checkersAbout(dataType, history) : [];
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
