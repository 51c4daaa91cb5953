// Checks read-write register histories. Reads reveal wr dependencies but not the version order, so a level holds if
// some version order produces no forbidden cycle. Deciding this is polynomial up to causal consistency and
// NP-complete from prefix consistency upward (Biswas and Enea, "On the complexity of checking transactional
// consistency", OOPSLA 2019).
//
// Fast, near-linear algorithms either show that a level holds or return a conflict set: a few transactions that
// probably violate it. A slower, exact solver then turns the conflict set into a minimal cycle. A violation is
// reported only with such a cycle.
//
// Reading order: `reads-from.ts` indexes the history. `visibility.ts` decides the weak levels. `schedule.ts` searches
// for a valid execution of the strong levels on `register-store.ts`. `polygraph.ts` and `solver.ts` are the exact
// solver. `sessions.ts` checks the session guarantees.

import { deltaDebug } from '../../../base/delta-debug.js';
import { zeros } from '../../../base/int-list.js';
import { memoize } from '../../../base/memoize.js';
import { formatJson } from '../../../history/json.js';
import { cyclesIn, g0Cycles, MAX_MINIMIZED } from '../model/cycles.js';
import { addOrder, type Cycle, type CycleResult, Dependencies, WW } from '../model/dependencies.js';
import { isolationLevels, type Level, type Order, type SessionGuarantee } from '../model/levels.js';
import { type Transactions, WRITE } from '../model/transactions.js';
import { Polygraph, type Rules, rulesOf, subHistoryOf } from './polygraph.js';
import { readsFrom, timelineOf, versionsIn } from './reads-from.js';
import { schedule } from './schedule.js';
import { cyclesInSessions } from './sessions.js';
import {
  type Budget,
  findVersionOrders,
  guessVersionOrders,
  propagate,
  type Solution,
  transactionsOf,
} from './solver.js';
import { conflictSetsIn, type WeakLevel } from './visibility.js';

const MAX_CYCLES = 20;

/** Maximum number of transactions for which all version orders are tried. */
const MAX_BACKTRACKING = 60;

/** Maximum number of transactions for which the transitive closure is computed. */
const MAX_CLOSURE = 12_000;

/** Budget of version comparisons for one search, which amounts to a few seconds. */
const SEARCH_BUDGET = 4_000_000;

const NO_ORDER =
  'The search found neither a transaction order that explains all reads nor a proof that none exists.';

interface Cache {
  readonly held: SatisfiedLevels;
  readonly checked: Map<string, readonly Cycle[] | 'unknown'>;
}

const cacheOf = memoize((transactions: Transactions): Cache => {
  const satisfied = new SatisfiedLevels(transactions);
  // The strongest level implies all others, and most histories satisfy it.
  if (schedule(transactions, 'serializable', 'time') === 'holds') satisfied.add('serializable', 'time');
  return { held: satisfied, checked: new Map() };
});

/** Returns the cycles that violate an isolation level. Inferred dependencies carry their justification in `because`. */
export function checkRegisters(transactions: Transactions, level: Level, order: Order): CycleResult {
  return resultOf(transactions, cyclesOf(transactions, level, order));
}

/** Returns the cycles that violate a session guarantee. Causal consistency implies all session guarantees. */
export function checkRegisterSessions(transactions: Transactions, guarantee: SessionGuarantee): CycleResult {
  const isCausal = cyclesOf(transactions, 'causal', 'none').length === 0;
  return resultOf(transactions, isCausal ? [] : cyclesInSessions(transactions, guarantee));
}

function resultOf(transactions: Transactions, cycles: readonly Cycle[] | 'unknown'): CycleResult {
  const { ambiguous } = readsFrom(transactions);
  const why = ambiguous === undefined ? undefined : describeAmbiguity(transactions, ambiguous);
  if (cycles === 'unknown') return { cycles: [], why: why ?? NO_ORDER };
  return { cycles, why };
}

/** Memoized. */
function cyclesOf(transactions: Transactions, level: Level, order: Order): readonly Cycle[] | 'unknown' {
  if (level === 'read-uncommitted') return writeCyclesIn(transactions, order);
  // The two levels differ only in predicate reads.
  if (level === 'repeatable-read') return cyclesOf(transactions, 'serializable', order);
  const { held: satisfied, checked: results } = cacheOf(transactions);
  if (satisfied.has(level, order)) return [];
  let cycles = results.get(`${level} ${order}`);
  if (!cycles) {
    cycles =
      longCyclesBelow(results, level, order) ??
      (isWeak(level) ? checkWeak(transactions, level, order) : checkByOrder(transactions, level, order));
    results.set(`${level} ${order}`, cycles);
    if (cycles.length === 0) satisfied.add(level, order);
  }
  return cycles;
}

/** Reuses the cycles of a weaker level if they are too long to minimize again for this one. */
function longCyclesBelow(
  results: Cache['checked'],
  level: Level,
  order: Order,
): readonly Cycle[] | undefined {
  // Causal consistency includes session order, so only the session variants of other levels imply it.
  const weaker = isolationLevels[level].implies.filter((name) => name !== 'causal' || order === 'session');
  for (const name of [`${level} none`, ...weaker.map((implied) => `${implied} ${order}`)]) {
    const cycles = results.get(name);
    if (!cycles || cycles === 'unknown' || cycles.length === 0) continue;
    if (cycles.every((cycle) => transactionsOf(cycle).size > MAX_MINIMIZED)) return cycles;
  }
  return undefined;
}

function checkWeak(transactions: Transactions, level: WeakLevel, order: Order): readonly Cycle[] | 'unknown' {
  const conflictSets = conflictSetsIn(transactions, level, order);
  const cycles = prove(transactions, conflictSets, rulesOf[level], order);
  return cycles.length > 0 || conflictSets.length === 0 ? cycles : 'unknown';
}

/** Checks a level that depends on the version order. */
function checkByOrder(
  transactions: Transactions,
  level: Exclude<Level, 'read-uncommitted' | 'repeatable-read' | WeakLevel>,
  order: Order,
): readonly Cycle[] | 'unknown' {
  const rules = rulesOf[level];
  // Lost updates are cheap to find, whereas the schedule search can be slow.
  const lost = level === 'prefix' ? [] : prove(transactions, lostUpdatesIn(transactions), rules, order);
  if (lost.length > 0) return lost;
  // A schedule is a total order, so for parallel snapshot isolation it can only establish the stronger level.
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
  return solveAll(transactions, rules, order);
}

/** Turns conflict sets into minimal cycles, dropping those that contain no violation. */
function prove(
  transactions: Transactions,
  conflictSets: readonly Iterable<number>[],
  rules: Rules,
  order: Order,
): readonly Cycle[] {
  return conflictSets.slice(0, MAX_CYCLES).flatMap((conflictSet) => {
    const proof = proveFrom(transactions, [...conflictSet], rules, order, { left: SEARCH_BUDGET });
    return typeof proof === 'string' ? [] : [proof];
  });
}

/** Runs the solver on the whole history. */
function solveAll(transactions: Transactions, rules: Rules, order: Order): readonly Cycle[] | 'unknown' {
  const all = [...transactions.operations.keys()];
  if (all.length > MAX_CLOSURE) return 'unknown';
  const budget = { left: SEARCH_BUDGET };
  const search = all.length > MAX_BACKTRACKING ? guessVersionOrders : findVersionOrders;
  const solution = search(subHistoryOf(transactions, all), rules, order, budget);
  if (typeof solution === 'string') return solution === 'holds' ? [] : solution;
  const proof = proveFrom(transactions, [...transactionsOf(solution)], rules, order, budget);
  return typeof proof === 'string' ? [solution] : [proof];
}

const isWeak = (level: Level): level is WeakLevel =>
  level === 'read-committed' ||
  level === 'monotonic-atomic-view' ||
  level === 'read-atomic' ||
  level === 'causal';

function describeAmbiguity({ names, object, values }: Transactions, read: number): string {
  const value = formatJson(values[read] ?? null);
  return `Several transactions may have written ${value} to ${names[object[read] as number]}, so reads of it are ambiguous.`;
}

/** Up to this many transactions, minimization removes them one at a time. */
const FEW = 8;

/** Maximum number of transactions for which an attempt to shorten a cycle compares all pairs of versions. */
const MAX_EXHAUSTIVE = 200;

/** Number of later versions with which each version is compared in larger attempts. */
const NEIGHBORS = 8;

/**
 * Solves a sub-history. If it violates the level, shrinks the cycle by delta debugging until every transaction is
 * needed.
 */
function proveFrom(
  transactions: Transactions,
  members: readonly number[],
  rules: Rules,
  order: Order,
  budget: Budget,
): Solution {
  const check = (numbers: readonly number[]): Solution =>
    findVersionOrders(subHistoryOf(transactions, numbers), rules, order, budget);
  // Any cycle is a proof, and a missed one only leaves the counterexample longer, so large attempts skip the quadratic search.
  const attempt = (numbers: readonly number[]): Solution =>
    numbers.length <= MAX_EXHAUSTIVE
      ? check(numbers)
      : (propagate(new Polygraph(subHistoryOf(transactions, numbers), rules, order), [], budget, NEIGHBORS) ??
        'unknown');
  let proof = check(members);
  if (typeof proof === 'string') return proof;
  const needed = [...transactionsOf(proof)];
  const shrink = (rest: readonly number[]): number[] | undefined => {
    const smaller = attempt(rest);
    if (typeof smaller === 'string') return undefined;
    proof = smaller;
    return [...transactionsOf(smaller)];
  };
  deltaDebug(needed, shrink, {
    firstChunkSize: needed.length > FEW ? needed.length >> 1 : 1,
    // A long cycle from which no large chunk could be removed is reported as is.
    shouldStop: (remaining, chunkSize) => remaining > MAX_MINIMIZED && remaining > FEW * chunkSize,
  });
  return proof;
}

/** The levels that a history is known to satisfy, closed under implication. */
class SatisfiedLevels {
  readonly #satisfied = new Set<string>();
  readonly #isSequential: boolean;

  constructor(transactions: Transactions) {
    this.#isSequential = isSequential(transactions);
  }

  add(level: Level, order: Order): void {
    if (this.has(level, order)) return;
    this.#satisfied.add(`${level} ${order}`);
    for (const implied of isolationLevels[level].implies) {
      // Causal consistency always includes session order.
      if (implied !== 'causal' || order === 'session' || (order === 'time' && this.#isSequential))
        this.add(implied, order);
      else for (const weaker of isolationLevels.causal.implies) this.add(weaker, order);
    }
    if (order === 'time' && this.#isSequential) this.add(level, 'session');
    if (order !== 'none') this.add(level, 'none');
  }

  has(level: Level, order: Order): boolean {
    return this.#satisfied.has(`${level} ${order}`);
  }
}

/** Returns whether no two transactions of a session overlap, in which case real time implies session order. */
function isSequential(transactions: Transactions): boolean {
  const { begins, ends, previous } = timelineOf(transactions);
  return previous.every((before, txn) => before < 0 || (ends[before] as number) < (begins[txn] as number));
}

/**
 * Finds pairs of transactions that read the same version and both overwrote it. Each result includes the version's
 * writer.
 */
function lostUpdatesIn(transactions: Transactions): readonly (readonly number[])[] {
  const { txnOf } = transactions;
  const { first, readers } = versionsIn(transactions, true);
  const found: (readonly number[])[] = [];
  for (let version = 0; version + 1 < first.length; version++) {
    const start = first[version] as number;
    if ((first[version + 1] as number) - start < 2) continue;
    const writer = txnOf[version];
    found.push([...(writer === undefined ? [] : [writer]), ...readers.subarray(start, start + 2)]);
  }
  return found;
}

/**
 * Returns the write cycles (G0) among the acknowledged transactions. Read uncommitted allows stale and dirty reads,
 * so only a transaction that both reads and writes a register reveals the version order: its write follows every
 * version that it read earlier, and precedes every other transaction's version that it reads later.
 */
function writeCyclesIn(transactions: Transactions, order: Order): readonly Cycle[] {
  const { txnOf, action, firstStep, names, object, operations } = transactions;
  const { source } = readsFrom(transactions);
  const graph = new Dependencies(operations.length);
  /** For each register, the current transaction's nearest write in the direction of the scan; stale entries belong to others. */
  const nearest = zeros(names.length).fill(-1);
  const visit = (step: number): void => {
    const register = object[step] as number;
    if (action[step] === WRITE) nearest[register] = step;
    const [version, own] = [source[step] as number, nearest[register] as number];
    const [reader, writer] = [txnOf[step] as number, txnOf[version] as number];
    if (version < 0 || txnOf[own] !== reader) return;
    if (operations[reader]?.type !== 'ok' || operations[writer]?.type !== 'ok') return;
    if (own < step) graph.add(reader, writer, WW, version);
    else graph.add(writer, reader, WW, own);
  };
  const steps = firstStep.at(-1) as number;
  for (let step = 0; step < steps; step++) visit(step);
  nearest.fill(-1);
  for (let step = steps - 1; step >= 0; step--) visit(step);
  if (graph.edgeCount === 0) return [];
  const all = Int32Array.from(operations.keys());
  addOrder(graph, transactions, all, order);
  return cyclesIn(graph, all, g0Cycles);
}
