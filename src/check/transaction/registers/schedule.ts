// Searches for a schedule that reproduces every read under a given isolation level, with conflict-driven learning as
// in SAT solvers.
//
// Transactions are committed greedily in completion order. A blocked transaction first commits its blocker,
// recursively. If the blockers form a wait-for cycle, the search undoes the latest decision involved and learns a
// constraint that forbids it. A cycle that depends on no decision cannot be avoided, and its transactions are
// returned as a conflict set. A schedule proves that the level holds; a conflict set still has to be confirmed by the
// solver.

import { getOrInsert } from '../../../base/collections.js';
import { zeros } from '../../../base/int-list.js';
import type { Transactions } from '../model/transactions.js';
import type { Rules } from './polygraph.js';
import { timelineOf } from './reads-from.js';
import {
  type Blocker,
  type Conflict,
  type Decision,
  RegisterStore,
  unconditional,
} from './register-store.js';

/** Search budget: scheduling attempts per transaction. */
const MAX_ATTEMPTS = 50;

/** Maximum size of a conflict set. */
const MAX_CONFLICT_SET = 2_000;

/** Either a schedule exists, or the search gave up, or it found a conflict set. */
type Outcome = 'holds' | 'unknown' | ReadonlySet<number>;

/** Searches for a schedule that satisfies the rules of an isolation level. */
export function findSchedule(transactions: Transactions, rules: Rules): Outcome {
  const { order } = rules;
  const { begins, ends, byEnd, previous } = timelineOf(transactions);
  const store = new RegisterStore(transactions, rules);
  const rank = zeros(begins.length);
  for (let index = 0; index < byEnd.length; index++) rank[byEnd[index] as number] = index;
  /** All transactions before this position in `byEnd` have committed. */
  let ended = 0;
  const nextToEnd = (): number => {
    while (ended < byEnd.length && store.hasCommitted(byEnd[ended] as number)) ended++;
    return byEnd[ended] ?? -1;
  };
  /** Transactions that are released from real-time order, which the search otherwise uses as a heuristic. */
  const relaxed = new Set<number>();
  const checkStart = (txn: number): Blocker | undefined => {
    const earlier = order === 'session' ? (previous[txn] as number) : -1;
    if (earlier >= 0 && !store.hasCommitted(earlier)) return { ...unconditional, first: earlier };
    const first = nextToEnd();
    if (relaxed.has(txn) || (ends[first] as number) >= (begins[txn] as number)) return undefined;
    return { ...unconditional, first, inRealTime: order === 'time' ? [] : [txn] };
  };
  let budget = MAX_ATTEMPTS * byEnd.length + 10_000;
  const applies = ({ decisions, inRealTime }: Conflict): boolean => {
    budget -= decisions.length + inRealTime.length;
    if (inRealTime.some((txn) => relaxed.has(txn))) return false;
    return decisions.every((decision) => store.isInEffect(decision));
  };
  /** The learned constraints on each transaction. */
  const learned = new Map<number, Constraint[]>();
  const isActive = (constraint: Constraint): boolean =>
    !constraint.firsts.some((first) => store.hasCommitted(first)) && applies(constraint);

  /** The wait-for chain: each transaction is blocked by the next one. */
  const waiting: Waiting[] = [];
  /** The position of each transaction in the chain. Entries of other transactions are stale. */
  const positionOf = zeros(begins.length);
  for (; budget > 0; budget--) {
    const txn = waiting.at(-1)?.blocker.first ?? nextToEnd();
    if (txn < 0) return 'holds';
    const constraint = learned.get(txn)?.find(isActive);
    const blocker = constraint ? blockerFrom(constraint, txn, applies) : store.blockerOf(txn, checkStart);
    if (!blocker) {
      store.end(txn);
      waiting.pop();
      continue;
    }
    positionOf[txn] = waiting.push({ txn, blocker }) - 1;
    const start = positionOf[blocker.first] as number;
    if (waiting[start]?.txn !== blocker.first) continue;
    const cycle = shorten(waiting.slice(start));
    waiting.length = 0;
    const conflict = conflictOf(cycle);
    if (conflict.because.length > MAX_CONFLICT_SET) return 'unknown';
    const fail = cycle.findLast((link) => link.blocker.fail)?.blocker.fail;
    const [inRealTime] = conflict.inRealTime;
    if (fail) fail(conflict);
    else if (conflict.decisions.length > 0) {
      const wrong = conflict.decisions
        .map(({ earlier }) => earlier)
        .reduce((latest, next) => (store.positionOf(next) > store.positionOf(latest) ? next : latest));
      getOrInsert(learned, wrong, () => []).push(constraintFrom(conflict, wrong));
      store.undo(store.positionOf(wrong), (reopened) => (ended = Math.min(ended, rank[reopened] as number)));
    } else if (inRealTime === undefined) return new Set(conflict.because);
    else relaxed.add(inRealTime);
  }
  return 'unknown';
}

/** A learned constraint: one of `firsts` must commit before the constrained transaction does. */
interface Constraint extends Conflict {
  readonly firsts: readonly number[];
  /** Candidates that also failed to commit first, each with its conflict. */
  readonly failures: (Conflict & { readonly first: number })[];
}

/** A blocker that may come from a learned constraint. */
interface LearnedBlocker extends Blocker {
  /** Records that this candidate cannot commit first either. Absent if there is no alternative candidate. */
  readonly fail?: (conflict: Conflict) => void;
}

/** Learns that `wrong` must not commit first again while the conflict's other decisions are in effect. */
function constraintFrom(conflict: Conflict, wrong: number): Constraint {
  const firsts = conflict.decisions.filter(({ earlier }) => earlier === wrong).map(({ later }) => later);
  const decisions = conflict.decisions.filter(({ earlier }) => earlier !== wrong);
  return { ...conflict, decisions, firsts: [...new Set(firsts)], failures: [] };
}

/** Returns the blocker that a learned constraint imposes on a transaction. */
function blockerFrom(
  constraint: Constraint,
  txn: number,
  applies: (conflict: Conflict) => boolean,
): LearnedBlocker {
  const { firsts, decisions, inRealTime, because } = constraint;
  const failures = constraint.failures.filter(applies);
  const first = firsts.find((candidate) => !failures.some((failure) => failure.first === candidate));
  if (first !== undefined) {
    const fail = (conflict: Conflict): number => constraint.failures.push({ ...conflict, first });
    return { first, decisions, inRealTime, because, ...(firsts.length > 1 && { fail }) };
  }
  // No candidate can commit first, so the transaction waits for itself.
  return {
    first: txn,
    decisions: [...decisions, ...failures.flatMap((failure) => failure.decisions)],
    inRealTime: [...inRealTime, ...failures.flatMap((failure) => failure.inRealTime)],
    because: [...because, ...failures.flatMap((failure) => failure.because)],
  };
}

/** A transaction in the wait-for chain. */
interface Waiting {
  readonly txn: number;
  readonly blocker: LearnedBlocker;
}

/**
 * Shortens a wait-for cycle. Two transactions that would overwrite the same version wait for the same readers, so
 * they are interchangeable, and the part of the cycle between them is a cycle too.
 */
function shorten(cycle: readonly Waiting[]): readonly Waiting[] {
  const pair = firstInterchangeable(cycle);
  if (!pair) return cycle;
  const [index, next] = pair;
  const [first, second] = [cycle[index] as Waiting, cycle[next] as Waiting];
  const inner = [...cycle.slice(index + 1, next), transfer(first, second.txn)];
  const outer = [...cycle.slice(0, index), transfer(second, first.txn), ...cycle.slice(next + 1)];
  return shorten(inner.length <= outer.length ? inner : outer);
}

/** Returns the positions of the first two transactions that would overwrite the same version. */
function firstInterchangeable(cycle: readonly Waiting[]): readonly [index: number, next: number] | undefined {
  let pair: readonly [number, number] | undefined;
  /** For each version, the next position at which it would be overwritten. */
  const positions = new Map<number, number>();
  for (let i = cycle.length - 1; i >= 0; i--) {
    const waiting = cycle[i] as Waiting;
    const own = waiting.blocker.decisions.filter((decision) => isOwn(waiting, decision));
    const next = Math.min(...own.map(({ version }) => positions.get(version) ?? Infinity));
    if (next < Infinity) pair = [i, next];
    for (const { version } of own) positions.set(version, i);
  }
  return pair;
}

/** Returns the decisions and transactions that a wait-for cycle depends on. */
function conflictOf(cycle: readonly Waiting[]): Conflict {
  const decisions = cycle.flatMap(({ blocker }) => blocker.decisions);
  const byPair = new Map(decisions.map((decision) => [`${decision.earlier} ${decision.later}`, decision]));
  return {
    decisions: [...byPair.values()],
    inRealTime: [...new Set(cycle.flatMap(({ blocker }) => blocker.inRealTime))],
    because: [...new Set(cycle.flatMap(({ txn, blocker }) => [txn, ...blocker.because]))],
  };
}

const isOwn = ({ txn }: Waiting, { later, version }: Decision): boolean => later === txn && version >= 0;

/** Transfers a blocker to another transaction that would overwrite the same version. */
function transfer(waiting: Waiting, txn: number): Waiting {
  const decisions = waiting.blocker.decisions.map((decision) =>
    isOwn(waiting, decision) ? { ...decision, later: txn } : decision,
  );
  return { txn, blocker: { ...waiting.blocker, decisions } };
}
