import {
  beforeDeadline,
  type CheckSettings,
  defineChecker,
  type DefinedChecker,
  type Findings,
  type FoundAnomaly,
} from '../../api/checker.js';
import { isolationAnomalies } from './anomalies.js';
import { type CycleKind, kindOfCycle } from './cycle-kind.js';
import { acknowledgedPartOf, projectionOf } from './excerpt.js';
import { checkObjects, isOfRows } from './judge-objects.js';
import { type GuaranteeResult, type Level, levels, type OddReadKind } from './judgement.js';
import { guaranteeOf, impliedBy, type IsolationGuarantee, isolationLevels } from './levels.js';
import { type Order, orders } from './order-of-transactions.js';
import { cycleAnomaly, oddAnomaly } from './proofs.js';
import { type SessionGuarantee, sessionGuarantees } from './session-guarantees.js';
import { stepsByObject, type Transactions, transactionsIn } from './transactions.js';

const CHANCES = 'reads of objects that transactions change';

type IsolationChecker = DefinedChecker<IsolationGuarantee, OddReadKind | CycleKind>;

const beyond: { readonly [order in Order]: string } = {
  none: '',
  session: ' Transactions of a session come in its order.',
  time: ' Transactions that began after others had ended come after them.',
};

const prefixes: { readonly [order in Order]: string } = {
  none: '',
  session: 'Strong session ',
  time: 'Strong ',
};

/** The levels of isolation, each also for the order of sessions, and for that of real time. */
export const isolationCheckers: readonly IsolationChecker[] = orders.flatMap((order) =>
  levels.flatMap((level) => define(level, order) ?? []),
);

function define(level: Level, order: Order): IsolationChecker | undefined {
  const guarantee = guaranteeOf(level, order);
  if (guarantee === undefined) return undefined;
  const { title, meaning } = isolationLevels[level];
  const plain = guaranteeOf(level, 'none') ?? guaranteeOf(level, 'session');
  return defineChecker<IsolationGuarantee, OddReadKind | CycleKind>({
    guarantee,
    title: titleOf(guarantee, title, order),
    meaning: `${meaning}.${level === 'causal' && order === 'session' ? '' : beyond[order]}`,
    implies: impliedBy(level, order),
    ...(plain !== undefined && plain !== guarantee && { variantOf: plain }),
    dataTypes: ['list-append', 'rw-register', 'selected-rows'],
    ...(order === 'time' && { suits: ({ isUntimed }) => isUntimed !== true }),
    what: CHANCES,
    find: (history, settings) => levelFindings(transactionsIn(history), settings, level, order),
    anomalies: isolationAnomalies,
  });
}

/** Checks transactions against an isolation level. */
function levelFindings(
  transactions: Transactions,
  settings: CheckSettings,
  level: Level,
  order: Order,
): Findings<FoundAnomaly> {
  const allowsDirtyReads = level === 'read-uncommitted';
  const check = (some: Transactions): Findings<FoundAnomaly> =>
    findingsIn(some, settings, isolationLevels[level].forbids, allowsDirtyReads, (part) =>
      checkObjects(part).check(level, order),
    );
  const findings = check(transactions);
  if (!allowsDirtyReads || findings.count === 0 || isOfRows(transactions)) return findings;
  // Where dirty reads are allowed, a read does not prove that the writer committed. Removing writers only removes anomalies.
  const proven = { ...check(acknowledgedPartOf(transactions)), checked: findings.checked };
  // No outcome of its writer explains an element that is read twice.
  const repeated = findings.anomalies.filter(({ kind }) => kind === 'repeated-element');
  return proven.count === 0 ? { ...proven, anomalies: repeated, count: repeated.length } : proven;
}

/** Checks transactions, and returns the smallest counterexamples. */
function findingsIn(
  transactions: Transactions,
  { maxAnomalies, deadline }: CheckSettings,
  forbids: readonly OddReadKind[],
  allowsDirtyReads: boolean,
  check: (transactions: Transactions) => GuaranteeResult,
): Findings<FoundAnomaly> {
  const objects = checkObjects(transactions);
  // Odd reads prove a violation even if the search for cycles does not finish.
  const { cycles, why } = beforeDeadline(deadline, () => check(transactions)) ?? {
    cycles: [],
    why: 'The search timed out.',
  };
  const odd = objects.oddReads.filter(
    ({ kind, isOverwritten }) => forbids.includes(kind) && !(allowsDirtyReads && isOverwritten),
  );
  const told = forbids.flatMap((forbid) => odd.filter(({ kind }) => kind === forbid).slice(0, maxAnomalies));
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
    cycleAnomaly(cycle, transactions, objects, (some) => check(some).cycles, deadline),
  );
  return {
    anomalies: [...told.map((one) => oddAnomaly(one, transactions)), ...proven],
    count: odd.length + cycles.length,
    checked: objects.checked,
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
    what: CHANCES,
    find(history, settings) {
      const transactions = transactionsIn(history);
      const forbids: OddReadKind[] = ['garbage-read', 'repeated-element', 'future-read'];
      if (guarantee === 'transactional-read-your-writes') forbids.push('internal-inconsistency');
      if (guarantee === 'transactional-monotonic-writes') forbids.push('reordered-appends');
      const findings = findingsIn(transactions, settings, forbids, true, (part) =>
        checkObjects(part).checkSessions(guarantee),
      );
      const unordered = checkObjects(transactions).oddReads.find(({ kind }) => outsideVersionOrder.has(kind));
      if (!unordered) return findings;
      const key = transactions.names[transactions.object[unordered.step] as number] as string;
      const why = `A read of ${key} has no position in the version order (${unordered.kind}), so it cannot be compared with others.`;
      return { why, ...findings };
    },
  });
});

/** Anomalies that the session guarantees allow, but that leave a read unchecked. */
const outsideVersionOrder: ReadonlySet<OddReadKind> = new Set(['aborted-read', 'incompatible-order']);

/**
 * Per-key linearizability: the projection of the history to each key is strictly serializable, where the steps of a transaction on
 * that key form one operation. It is what linearizability means for transactions; it does not require atomicity across keys.
 */
export const perKeyLinearizability = defineChecker({
  guarantee: 'per-key-linearizability',
  title: 'Per-key linearizability',
  meaning: 'On each single key, transactions take effect one at a time, in an order that respects real time.',
  dataTypes: ['list-append', 'rw-register', 'selected-rows'],
  suits: ({ isUntimed }) => isUntimed !== true,
  what: CHANCES,
  find(history, settings) {
    const transactions = transactionsIn(history);
    const { checked, check, oddReads } = checkObjects(transactions);
    if (oddReads.length === 0) {
      // It follows from strict serializability, which most histories have and which is usually checked anyway.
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

function titleOf(guarantee: IsolationGuarantee, title: string, order: Order): string {
  if (guarantee === 'strict-serializability') return 'Strict serializability';
  if (guarantee === 'transactional-causal-consistency') return title;
  return order === 'none' ? title : prefixes[order] + title.toLowerCase();
}
