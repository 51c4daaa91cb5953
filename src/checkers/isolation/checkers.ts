import type { History } from '../../history/operation.js';
import { beforeDeadline, type CheckSettings } from '../checker.js';
import { defineChecker, type DefinedChecker, type Findings, type FoundAnomaly } from '../define-checker.js';
import { isolationAnomalies } from './anomalies.js';
import type { CycleKind } from './cycle-kind.js';
import { type Judgement, type Level, levels, type OddReadKind } from './judgement.js';
import { guaranteeOf, impliedBy, type IsolationGuarantee, isolationLevels } from './levels.js';
import { type Order, orders } from './order-of-transactions.js';
import { judgeObjects } from './judge-objects.js';
import { cycleAnomaly, oddAnomaly } from './proofs.js';
import { type SessionGuarantee, sessionGuarantees } from './session-guarantees.js';
import { type Transactions, transactionsIn } from './transactions.js';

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
  const { title, meaning, forbids } = isolationLevels[level];
  const plain = guaranteeOf(level, 'none') ?? guaranteeOf(level, 'session');
  return defineChecker<IsolationGuarantee, OddReadKind | CycleKind>({
    guarantee,
    title: titleOf(guarantee, title, order),
    meaning: `${meaning}.${level === 'causal' && order === 'session' ? '' : beyond[order]}`,
    implies: impliedBy(level, order),
    ...(plain !== undefined && plain !== guarantee && { variantOf: plain }),
    about: ['list-append', 'rw-register', 'selected-rows'],
    ...(order === 'time' && { suits: ({ isUntimed }) => isUntimed !== true }),
    what: CHANCES,
    find: (history, settings) =>
      findingsIn(history, settings, forbids, (transactions) =>
        judgeObjects(transactions).judge(level, order),
      ),
    anomalies: isolationAnomalies,
  });
}

/** Judges a history, and returns the smallest proofs. */
function findingsIn(
  history: History,
  { maxAnomalies, deadline }: CheckSettings,
  forbids: readonly OddReadKind[],
  judge: (transactions: Transactions) => Judgement,
): Findings<FoundAnomaly> {
  const transactions = transactionsIn(history);
  const objects = judgeObjects(transactions);
  // Odd reads prove a violation even if the search for cycles does not finish.
  const { cycles, why } = beforeDeadline(deadline, () => judge(transactions)) ?? {
    cycles: [],
    why: 'The search timed out.',
  };
  const odd = objects.oddReads.filter(({ kind }) => forbids.includes(kind));
  const told = forbids.flatMap((one) => odd.filter(({ kind }) => kind === one).slice(0, maxAnomalies));
  const smallest = [...cycles].sort((a, b) => a.length - b.length).slice(0, maxAnomalies);
  const proven = smallest.map((cycle) =>
    cycleAnomaly(cycle, transactions, objects, (some) => judge(some).cycles, deadline),
  );
  return {
    anomalies: [...told.map((one) => oddAnomaly(one, transactions)), ...proven],
    count: odd.length + cycles.length,
    chances: objects.chances,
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
    about: ['list-append', 'rw-register'],
    what: CHANCES,
    find: (history, settings) =>
      findingsIn(history, settings, [], (transactions) =>
        judgeObjects(transactions).judgeSessions(guarantee),
      ),
  });
});

function titleOf(guarantee: IsolationGuarantee, title: string, order: Order): string {
  if (guarantee === 'strict-serializability') return 'Strict serializability';
  if (guarantee === 'transactional-causal-consistency') return title;
  return order === 'none' ? title : prefixes[order] + title.toLowerCase();
}
