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

import { getOrInsert } from '../../../base/collections.js';
import { zeros } from '../../../base/int-list.js';
import { memoize } from '../../../base/memoize.js';
import { formatJson } from '../../../history/json.js';
import { cyclesIn, MAX_CYCLES, MAX_MINIMIZED } from '../model/cycles.js';
import { addOrder, type Cycle, type CycleResult, Dependencies, WW } from '../model/dependencies.js';
import { isolationLevels, type Level, type Order, type SessionGuarantee } from '../model/levels.js';
import { type Transactions, WRITE } from '../model/transactions.js';
import { Polygraph, type Rules, rulesOf, subHistoryOf } from './polygraph.js';
import { readsFrom, timelineOf, versionsIn } from './reads-from.js';
import { findSchedule } from './schedule.js';
import { cyclesInSessions } from './sessions.js';
import {
  type Budget,
  findVersionOrders,
  guessVersionOrders,
  minimizeCycle,
  propagate,
  type Solution,
  transactionsOf,
} from './solver.js';
import { conflictSetsIn } from './visibility.js';

/** Maximum number of transactions for which all version orders are tried. */
const MAX_BACKTRACKING = 60;

/** Maximum number of transactions for which the transitive closure is computed. */
const MAX_CLOSURE = 12_000;

/** Budget of version comparisons for one search, which amounts to a few seconds. */
const SEARCH_BUDGET = 4_000_000;

const NO_ORDER =
  'The search found neither a transaction order that explains all reads nor a proof that none exists.';

type Findings = readonly Cycle[] | 'unknown';

/** Returns the cycles that violate an isolation level. Inferred dependencies carry their justification in `because`. */
export function checkRegisters(transactions: Transactions, level: Level, order: Order): CycleResult {
  return resultOf(transactions, levelChecker(transactions)(level, order));
}

/** Returns the cycles that violate a session guarantee. Causal consistency implies all session guarantees. */
export function checkRegisterSessions(transactions: Transactions, guarantee: SessionGuarantee): CycleResult {
  const isCausal = levelChecker(transactions)('causal', 'none').length === 0;
  return resultOf(transactions, isCausal ? [] : cyclesInSessions(transactions, guarantee));
}

function resultOf(transactions: Transactions, cycles: Findings): CycleResult {
  const { names, object, values } = transactions;
  const { ambiguous: read } = readsFrom(transactions);
  const why =
    read === undefined
      ? undefined
      : `Several transactions may have written ${formatJson(values[read] ?? null)} to ${names[object[read] as number]}, so reads of it are ambiguous.`;
  return cycles === 'unknown' ? { cycles: [], why: why ?? NO_ORDER } : { cycles, why };
}

/** Returns the function that checks a history against a level. Results are cached, and each one speeds up related levels. */
const levelChecker = memoize((transactions: Transactions) => {
  const { begins, ends, previous } = timelineOf(transactions);
  /** True if no two transactions of a session overlap, in which case real time implies session order. */
  const isSequential = previous.every(
    (before, txn) => before < 0 || (ends[before] as number) < (begins[txn] as number),
  );
  const satisfied = new Set<string>();
  const results = new Map<string, Findings>();
  const schedules = new Map<string, ReturnType<typeof findSchedule>>();
  const schedule = (level: keyof typeof rulesOf, order: Order): ReturnType<typeof findSchedule> =>
    getOrInsert(schedules, `${level} ${order}`, () =>
      findSchedule(transactions, { ...rulesOf[level], order }),
    );
  // The strongest level implies all others, and most histories satisfy it.
  if (schedule('serializable', 'time') === 'holds') satisfy('serializable', 'time');
  return check;

  function check(level: Level, order: Order): Findings {
    if (level === 'read-uncommitted') return writeCyclesIn(transactions, order);
    // The two levels differ only in predicate reads.
    if (level === 'repeatable-read') return check('serializable', order);
    if (satisfied.has(`${level} ${order}`)) return [];
    const cycles = getOrInsert(
      results,
      `${level} ${order}`,
      () => longCyclesBelow(level, order) ?? search(level, order),
    );
    if (cycles.length === 0) satisfy(level, order);
    return cycles;
  }

  /** Records that a level holds, along with all that it implies. */
  function satisfy(level: Level, order: Order): void {
    if (satisfied.has(`${level} ${order}`)) return;
    satisfied.add(`${level} ${order}`);
    const hasSessions = order === 'session' || (order === 'time' && isSequential);
    for (const implied of isolationLevels[level].implies) {
      // Causal consistency always includes session order.
      satisfy(implied === 'causal' && !hasSessions ? 'read-atomic' : implied, order);
    }
    if (hasSessions) satisfy(level, 'session');
    satisfy(level, 'none');
  }

  /** Reuses the cycles of a weaker level if they are too long to minimize again for this one. */
  function longCyclesBelow(level: Level, order: Order): Findings | undefined {
    const weaker = isolationLevels[level].implies.filter((name) => name !== 'causal' || order === 'session');
    for (const name of [`${level} none`, ...weaker.map((implied) => `${implied} ${order}`)]) {
      const cycles = results.get(name);
      if (!cycles || cycles === 'unknown' || cycles.length === 0) continue;
      if (cycles.every((cycle) => transactionsOf(cycle).size > MAX_MINIMIZED)) return cycles;
    }
    return undefined;
  }

  function search(level: keyof typeof rulesOf, order: Order): Findings {
    const rules = { ...rulesOf[level], order };
    /** Turns conflict sets into minimal cycles, dropping those that contain no violation. */
    const prove = (conflictSets: readonly Iterable<number>[]): readonly Cycle[] =>
      conflictSets.slice(0, MAX_CYCLES).flatMap((conflictSet) => {
        const proof = proveFrom(transactions, [...conflictSet], rules, { left: SEARCH_BUDGET });
        return typeof proof === 'string' ? [] : [proof];
      });
    if (rules.sees !== 'all') {
      const conflictSets = conflictSetsIn(transactions, rules);
      const cycles = prove(conflictSets);
      return cycles.length > 0 || conflictSets.length === 0 ? cycles : 'unknown';
    }
    // Lost updates are cheap to find, whereas the schedule search can be slow.
    let cycles = level === 'prefix' ? [] : prove(lostUpdatesIn(transactions));
    if (cycles.length > 0) return cycles;
    // A schedule is a total order, so for parallel snapshot isolation it can only establish the stronger level.
    const outcome = schedule(level === 'parallel-snapshot' ? 'snapshot' : level, order);
    if (outcome === 'holds') return [];
    if (outcome !== 'unknown') cycles = prove([outcome]);
    // A violation of a weaker level is a conflict set too.
    const proveWeaker = (weaker: Level, weakerOrder: Order): void => {
      const found = cycles.length === 0 && check(weaker, weakerOrder);
      if (found && found !== 'unknown') cycles = prove(found.map(transactionsOf));
    };
    for (const weaker of isolationLevels[level].implies)
      if (weaker !== 'repeatable-read') proveWeaker(weaker, order);
    if (order !== 'none') proveWeaker(level, 'none');
    return cycles.length > 0 ? cycles : solveAll(transactions, rules);
  }
});

/** Runs the solver on the whole history. */
function solveAll(transactions: Transactions, rules: Rules): Findings {
  const all = [...transactions.operations.keys()];
  if (all.length > MAX_CLOSURE) return 'unknown';
  const budget = { left: SEARCH_BUDGET };
  const search = all.length > MAX_BACKTRACKING ? guessVersionOrders : findVersionOrders;
  const solution = search(subHistoryOf(transactions, all), rules, budget);
  if (typeof solution === 'string') return solution === 'holds' ? [] : solution;
  const proof = proveFrom(transactions, [...transactionsOf(solution)], rules, budget);
  return [typeof proof === 'string' ? solution : proof];
}

/** Up to this many transactions, minimization removes them one at a time. */
const FEW = 8;

/** Maximum number of transactions for which an attempt to shorten a cycle compares all pairs of versions. */
const MAX_EXHAUSTIVE = 200;

/** Number of later versions with which each version is compared in larger attempts. */
const NEIGHBORS = 8;

/** Solves a sub-history. If it violates the level, minimizes the cycle by delta debugging. */
function proveFrom(
  transactions: Transactions,
  members: readonly number[],
  rules: Rules,
  budget: Budget,
): Solution {
  const proof = findVersionOrders(subHistoryOf(transactions, members), rules, budget);
  if (typeof proof === 'string') return proof;
  const attempt = (rest: readonly number[]): Cycle | undefined => {
    const part = subHistoryOf(transactions, rest);
    // Missing a cycle only leaves the counterexample longer, so large attempts skip the quadratic search.
    if (rest.length > MAX_EXHAUSTIVE) return propagate(new Polygraph(part, rules), [], budget, NEIGHBORS);
    const solution = findVersionOrders(part, rules, budget);
    return typeof solution === 'string' ? undefined : solution;
  };
  const { size } = transactionsOf(proof);
  return minimizeCycle(proof, attempt, {
    firstChunkSize: size > FEW ? size >> 1 : 1,
    // A long cycle from which no large chunk could be removed is reported as is.
    shouldStop: (remaining, chunkSize) => remaining > MAX_MINIMIZED && remaining > FEW * chunkSize,
  });
}

/** Finds pairs of transactions that read and overwrote the same version, together with its writer. */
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
  return cyclesIn(graph, all, 'g0');
}
