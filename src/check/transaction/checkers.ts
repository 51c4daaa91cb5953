// Isolation checking for transaction histories, following Adya ("Weak Consistency", MIT 1999) and Elle (Kingsbury and
// Alvaro, VLDB 2020).
//
// A transaction is a sequence of steps (Elle's micro-operations) on objects: lists, registers or sets of rows. From
// the values that were read we infer ww, wr and rw dependencies between transactions. A history violates an isolation
// level if it contains a read that the level forbids outright (such as G1a or G1b), or a dependency cycle of a
// forbidden shape (G0, G1c, G-single, G2). Every reported anomaly is a proof. If the history is ambiguous or a search
// runs out of budget, the result is unknown, never a guess.
//
// Reading order: `model/` defines transactions, levels, the dependency graph and the cycle search. `lists/`,
// `sets.ts` and `registers/` infer dependencies for one kind of object each. This file defines the checkers,
// `counterexample.ts` minimizes what they find, and `anomalies.ts` names and explains it. `convergence.ts` compares
// final reads.

import {
  beforeDeadline,
  type Checker,
  type CheckSettings,
  defineChecker,
  type Findings,
  type FoundAnomaly,
} from '../../api/checker.js';
import { memoize } from '../../base/memoize.js';
import { type CycleKind, isolationAnomalies, kindOfCycle } from './anomalies.js';
import { cycleCounterexample, readCounterexample } from './counterexample.js';
import { checkLists, checkListSessions } from './lists/check.js';
import { analyzeLists } from './lists/version-order.js';
import type { CycleResult } from './model/dependencies.js';
import {
  guaranteeOf,
  impliedBy,
  isolationLevels,
  type Level,
  levels,
  type Order,
  orders,
  type ReadAnomaly,
  type ReadAnomalyKind,
  type SessionGuarantee,
  sessionGuarantees,
} from './model/levels.js';
import {
  acknowledgedPartOf,
  countEvidence,
  type ObjectType,
  objectTypeOf,
  projectionOf,
  stepsByObject,
  type Transactions,
  transactionsIn,
} from './model/transactions.js';
import { checkRegisters, checkRegisterSessions } from './registers/check.js';
import { registerReadAnomalies } from './registers/reads-from.js';
import { checkSets, setsIn } from './sets.js';

const EVIDENCE = 'reads of keys that transactions write';

/** The analysis of a history, for the kind of object that its transactions access. */
interface ObjectChecker {
  readonly objects: ObjectType;
  readonly readAnomalies: readonly ReadAnomaly[];
  readonly check: (level: Level, order: Order) => CycleResult;
  readonly checkSessions: (guarantee: SessionGuarantee) => CycleResult;
}

/** Selects the analysis for a history. Memoized. */
export const checkObjects = memoize((transactions: Transactions): ObjectChecker => {
  const objects = objectTypeOf(transactions);
  switch (objects) {
    case 'sets':
      return {
        objects,
        readAnomalies: setsIn(transactions).readAnomalies,
        check: (level, order) => checkSets(transactions, level, order),
        checkSessions: () => ({ cycles: [], why: 'Session guarantees are not checked for predicate reads.' }),
      };
    case 'registers':
      return {
        objects,
        readAnomalies: registerReadAnomalies(transactions),
        check: (level, order) => checkRegisters(transactions, level, order),
        checkSessions: (guarantee) => checkRegisterSessions(transactions, guarantee),
      };
    case 'lists':
      return {
        objects,
        readAnomalies: analyzeLists(transactions).readAnomalies,
        check: (level, order) => checkLists(transactions, level, order),
        checkSessions: (guarantee) => checkListSessions(transactions, guarantee),
      };
  }
});

/** What each additional order adds to the definition of a level. */
const orderMeanings = {
  none: '',
  session: ' The transactions of a session take effect in session order.',
  time: ' A transaction takes effect after all those that completed before it started.',
};

/** A checker for each isolation level, and for its session-order and real-time variants. */
export const isolationCheckers: readonly Checker[] = orders.flatMap((order) =>
  levels.flatMap((level) => define(level, order) ?? []),
);

function define(level: Level, order: Order): Checker | undefined {
  const guarantee = guaranteeOf(level, order);
  if (guarantee === undefined) return undefined;
  const { meaning } = isolationLevels[level];
  const plain = guaranteeOf(level, 'none') ?? guaranteeOf(level, 'session');
  return defineChecker<ReadAnomalyKind | CycleKind>({
    guarantee,
    title: guarantee.charAt(0).toUpperCase() + guarantee.slice(1).replaceAll('-', ' '),
    meaning: `${meaning}.${level === 'causal' && order === 'session' ? '' : orderMeanings[order]}`,
    implies: impliedBy(level, order),
    ...(plain !== undefined && plain !== guarantee && { variantOf: plain }),
    dataTypes: ['list-append', 'rw-register', 'selected-rows'],
    ...(order === 'time' && { appliesTo: ({ isUntimed }) => isUntimed !== true }),
    what: EVIDENCE,
    find: (history, settings) => levelFindings(transactionsIn(history), settings, level, order),
    anomalies: isolationAnomalies,
  });
}

function levelFindings(
  transactions: Transactions,
  settings: CheckSettings,
  level: Level,
  order: Order,
): Findings<FoundAnomaly> {
  const allowsDirtyReads = level === 'read-uncommitted';
  const check = (history: Transactions): Findings<FoundAnomaly> =>
    findingsIn(history, settings, isolationLevels[level].forbids, allowsDirtyReads, (part) =>
      checkObjects(part).check(level, order),
    );
  const findings = check(transactions);
  if (!allowsDirtyReads || findings.count === 0 || checkObjects(transactions).objects === 'sets')
    return findings;
  // Where dirty reads are allowed, a read does not prove that the writer committed. Removing writers only removes anomalies.
  const proven = { ...check(acknowledgedPartOf(transactions)), checked: findings.checked };
  // An element that is read twice is an anomaly regardless of its writer's outcome.
  const repeated = findings.anomalies.filter(({ kind }) => kind === 'repeated-element');
  return proven.count === 0 ? { ...proven, anomalies: repeated, count: repeated.length } : proven;
}

/** Runs a check and returns its smallest counterexamples. */
function findingsIn(
  transactions: Transactions,
  { maxAnomalies, deadline }: CheckSettings,
  forbids: readonly ReadAnomalyKind[],
  allowsDirtyReads: boolean,
  check: (transactions: Transactions) => CycleResult,
): Findings<FoundAnomaly> {
  const { objects, readAnomalies } = checkObjects(transactions);
  // Read anomalies prove a violation even if the cycle search does not finish.
  const { cycles, why } = beforeDeadline(deadline, () => check(transactions)) ?? {
    cycles: [],
    why: 'The search timed out.',
  };
  const forbidden = readAnomalies.filter(
    ({ kind, isOverwritten }) => forbids.includes(kind) && !(allowsDirtyReads && isOverwritten),
  );
  const reported = forbids.flatMap((wanted) =>
    forbidden.filter(({ kind }) => kind === wanted).slice(0, maxAnomalies),
  );
  // The shortest cycle of each kind is kept even beyond the limit, so that frequent anomalies do not hide rare ones.
  const kinds = new Set<CycleKind>();
  const smallest = cycles
    .toSorted((a, b) => a.length - b.length)
    .filter((cycle, index) => {
      const known = kinds.size;
      kinds.add(kindOfCycle(cycle, transactions));
      return index < maxAnomalies || kinds.size > known;
    });
  const proven = smallest.map((cycle) =>
    cycleCounterexample(cycle, transactions, objects, (part) => check(part).cycles, deadline),
  );
  return {
    anomalies: [...reported.map((read) => readCounterexample(read, transactions)), ...proven],
    count: forbidden.length + cycles.length,
    checked: countEvidence(transactions),
    ...(why !== undefined && { why }),
  };
}

/** The session guarantees for transactions on lists and registers. */
export const sessionCheckers = (Object.keys(sessionGuarantees) as SessionGuarantee[]).map((guarantee) => {
  const { title, meaning } = sessionGuarantees[guarantee];
  return defineChecker<SessionGuarantee>({
    guarantee,
    title,
    meaning,
    dataTypes: ['list-append', 'rw-register'],
    what: EVIDENCE,
    find(history, settings) {
      const transactions = transactionsIn(history);
      const forbids: ReadAnomalyKind[] = ['garbage-read', 'repeated-element', 'future-read'];
      if (guarantee === 'transactional-read-your-writes') forbids.push('internal-inconsistency');
      if (guarantee === 'transactional-monotonic-writes') forbids.push('reordered-appends');
      const findings = findingsIn(transactions, settings, forbids, true, (part) =>
        checkObjects(part).checkSessions(guarantee),
      );
      const unordered = checkObjects(transactions).readAnomalies.find(({ kind }) =>
        outsideVersionOrder.has(kind),
      );
      if (!unordered) return findings;
      const key = transactions.names[transactions.object[unordered.step] as number] as string;
      const why = `A read of ${key} has no position in the version order (${unordered.kind}), so it cannot be compared with others.`;
      return { why, ...findings };
    },
  });
});

/** Anomalies that the session guarantees allow, but that leave a read unchecked. */
const outsideVersionOrder: ReadonlySet<ReadAnomalyKind> = new Set(['aborted-read', 'incompatible-order']);

/**
 * Per-key linearizability: the projection of the history onto each key is strictly serializable, where a
 * transaction's steps on that key form one operation. It does not require atomicity across keys.
 */
export const perKeyLinearizability = defineChecker({
  guarantee: 'per-key-linearizability',
  title: 'Per-key linearizability',
  meaning: 'On each key, transactions take effect one at a time, in an order that respects real time.',
  dataTypes: ['list-append', 'rw-register', 'selected-rows'],
  appliesTo: ({ isUntimed }) => isUntimed !== true,
  what: EVIDENCE,
  find(history, settings) {
    const transactions = transactionsIn(history);
    const { check, readAnomalies } = checkObjects(transactions);
    const checked = countEvidence(transactions);
    if (readAnomalies.length === 0) {
      // Strict serializability implies it, usually holds, and has usually been checked already.
      const { cycles, why } = check('serializable', 'time');
      if (cycles.length === 0 && why === undefined) return { anomalies: [], checked };
    }
    const stepsOn = stepsByObject(transactions);
    const anomalies: FoundAnomaly[] = [];
    let count = 0;
    let why: string | undefined;
    for (const [object, key] of transactions.names.entries()) {
      const maxAnomalies = Math.max(0, settings.maxAnomalies - anomalies.length);
      const projection = projectionOf(transactions, stepsOn(object));
      const findings = levelFindings(projection, { ...settings, maxAnomalies }, 'serializable', 'time');
      for (const anomaly of findings.anomalies) anomalies.push({ ...anomaly, key });
      count += findings.count ?? 0;
      why ??= findings.why;
    }
    return { anomalies, count, checked, ...(why !== undefined && { why }) };
  },
});
