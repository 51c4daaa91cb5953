import { memoize } from '../../../base/memoize.js';
import { formatJson } from '../../../history/format-json.js';
import type { Dependency } from '../dependencies.js';
import type { GuaranteeResult, Level } from '../judgement.js';
import { isolationLevels } from '../levels.js';
import type { Order } from '../order-of-transactions.js';
import type { SessionGuarantee } from '../session-guarantees.js';
import { MAX_MINIMIZED } from '../smallest-proof.js';
import type { Transactions } from '../transactions.js';
import { excerptOf } from './excerpt.js';
import { guessVersionOrders } from './guessed-orders.js';
import { HeldLevels } from './held-levels.js';
import { lostUpdatesIn } from './lost-updates.js';
import { readsFrom } from './reads-from.js';
import { transactionsOf } from './reasons.js';
import { type Rules, rulesOf } from './rules.js';
import { schedule } from './schedule.js';
import { cyclesInSessions } from './session-order.js';
import { proveFrom } from './smallest-proof.js';
import { type PlainLevel, suspectsIn } from './suspects.js';
import { findVersionOrders } from './version-orders.js';
import { writeCyclesIn } from './write-cycles.js';

type Cycles = readonly (readonly Dependency[])[];

/** Maximum number of cycles that are returned. */
const MAX_CYCLES = 20;

/** Maximum number of transactions for which all orders of versions are tried. */
const MAX_TRIED = 60;

/** Maximum number of transactions of which it is computed which one can come after which. */
const MAX_COMPARED = 12_000;

/** Maximum number of times that two versions are compared in one search, which takes some seconds. */
const PATIENCE = 4_000_000;

const NO_ORDER =
  'No order of the transactions was found that explains all reads, and no proof that there is none.';

interface Known {
  readonly held: HeldLevels;
  readonly checked: Map<string, Cycles | 'unknown'>;
}

const knownOf = memoize((transactions: Transactions): Known => {
  const held = new HeldLevels(transactions);
  // From the strongest level all others follow, and most histories have it.
  if (schedule(transactions, 'serializable', 'time') === 'holds') held.add('serializable', 'time');
  return { held, checked: new Map() };
});

/**
 * Returns cycles that prove that a history of registers lacks a level of isolation. Nobody has seen the order of versions, so some
 * dependencies follow from others, which are their `because`.
 */
export function checkRegisters(transactions: Transactions, level: Level, order: Order): GuaranteeResult {
  return resultOf(transactions, cyclesOf(transactions, level, order));
}

/** Returns cycles that prove that a history of registers lacks a session guarantee. All follow from causal consistency. */
export function checkSessionsOfRegisters(
  transactions: Transactions,
  guarantee: SessionGuarantee,
): GuaranteeResult {
  const isCausal = cyclesOf(transactions, 'causal', 'none').length === 0;
  return resultOf(transactions, isCausal ? [] : cyclesInSessions(transactions, guarantee));
}

function resultOf(transactions: Transactions, cycles: Cycles | 'unknown'): GuaranteeResult {
  const { unclear } = readsFrom(transactions);
  const why = unclear === undefined ? undefined : whyUnclear(transactions, unclear);
  if (cycles === 'unknown') return { cycles: [], why: why ?? NO_ORDER };
  return { cycles, ...(why !== undefined && { why }) };
}

/** Returns the cycles that violate a level, or `unknown`; computed once. */
function cyclesOf(transactions: Transactions, level: Level, order: Order): Cycles | 'unknown' {
  if (level === 'read-uncommitted') return writeCyclesIn(transactions, order);
  // They differ only in reads of many objects by a condition.
  if (level === 'repeatable-read') return cyclesOf(transactions, 'serializable', order);
  const { held, checked } = knownOf(transactions);
  if (held.has(level, order)) return [];
  let cycles = checked.get(`${level} ${order}`);
  if (!cycles) {
    cycles =
      longCyclesBelow(checked, level, order) ??
      (isPlain(level) ? checkPlain(transactions, level, order) : checkByOrder(transactions, level, order));
    checked.set(`${level} ${order}`, cycles);
    if (cycles.length === 0) held.add(level, order);
  }
  return cycles;
}

/** Returns the cycles that violate a weaker level, if they are known and too long to be minimized again for this one. */
function longCyclesBelow(checked: Known['checked'], level: Level, order: Order): Cycles | undefined {
  // Causal consistency includes session order, so it follows from other levels only if they do, too.
  const weaker = isolationLevels[level].implies.filter((name) => name !== 'causal' || order === 'session');
  for (const name of [`${level} none`, ...weaker.map((other) => `${other} ${order}`)]) {
    const cycles = checked.get(name);
    if (!cycles || cycles === 'unknown' || cycles.length === 0) continue;
    if (cycles.every((cycle) => transactionsOf(cycle).size > MAX_MINIMIZED)) return cycles;
  }
  return undefined;
}

function checkPlain(transactions: Transactions, level: PlainLevel, order: Order): Cycles | 'unknown' {
  const suspects = suspectsIn(transactions, level, order);
  const cycles = prove(transactions, suspects, rulesOf[level], order);
  return cycles.length > 0 || suspects.length === 0 ? cycles : 'unknown';
}

/** Judges a level that depends on the order in which versions followed each other. */
function checkByOrder(
  transactions: Transactions,
  level: Exclude<Level, 'read-uncommitted' | 'repeatable-read' | PlainLevel>,
  order: Order,
): Cycles | 'unknown' {
  const rules = rulesOf[level];
  // These are found at once, and the search for a schedule may take long.
  const lost = level === 'prefix' ? [] : prove(transactions, lostUpdatesIn(transactions), rules, order);
  if (lost.length > 0) return lost;
  // A schedule is one order of all transactions, so it can only show the stronger level.
  const attempt = schedule(transactions, level === 'parallel-snapshot' ? 'snapshot' : level, order);
  if (attempt === 'holds') return [];
  const violating = (weaker: Level, weakerOrder: Order): readonly ReadonlySet<number>[] => {
    const cycles = cyclesOf(transactions, weaker, weakerOrder);
    return cycles === 'unknown' ? [] : cycles.map(transactionsOf);
  };
  const searches = [
    () => (attempt === 'unknown' ? [] : [attempt]),
    ...isolationLevels[level].implies
      .filter((weaker) => weaker !== 'repeatable-read')
      .map((weaker) => () => violating(weaker, order)),
    ...(order === 'none' ? [] : [() => violating(level, 'none')]),
  ];
  for (const search of searches) {
    const cycles = prove(transactions, search(), rules, order);
    if (cycles.length > 0) return cycles;
  }
  return compareAll(transactions, rules, order);
}

/** Returns the smallest proofs from groups of transactions that may violate a level. */
function prove(
  transactions: Transactions,
  groups: readonly Iterable<number>[],
  rules: Rules,
  order: Order,
): Cycles {
  return groups.slice(0, MAX_CYCLES).flatMap((some) => {
    const proof = proveFrom(transactions, [...some], rules, order, { left: PATIENCE });
    return typeof proof === 'string' ? [] : [proof];
  });
}

/** Searches an order of versions, or a contradiction, among all transactions. */
function compareAll(transactions: Transactions, rules: Rules, order: Order): Cycles | 'unknown' {
  const all = [...transactions.operations.keys()];
  if (all.length > MAX_COMPARED) return 'unknown';
  const patience = { left: PATIENCE };
  const search = all.length > MAX_TRIED ? guessVersionOrders : findVersionOrders;
  const answer = search(excerptOf(transactions, all), rules, order, patience);
  if (typeof answer === 'string') return answer === 'holds' ? [] : answer;
  const proof = proveFrom(transactions, [...transactionsOf(answer)], rules, order, patience);
  return typeof proof === 'string' ? [answer] : [proof];
}

const isPlain = (level: Level): level is PlainLevel =>
  level === 'read-committed' ||
  level === 'monotonic-atomic-view' ||
  level === 'read-atomic' ||
  level === 'causal';

function whyUnclear({ names, object, values }: Transactions, read: number): string {
  const value = formatJson(values[read] ?? null);
  return `Several transactions may have written ${value} to ${names[object[read] as number]}, so nobody can tell from whom it was read.`;
}
