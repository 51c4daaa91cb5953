import type { Dependency } from '../dependencies.js';
import type { Order } from '../order-of-transactions.js';
import { type Excerpt, excerptOf, type Version } from './excerpt.js';
import { OrderGraph } from './order-graph.js';
import { allOf, type Given, transactionsOf, without } from './reasons.js';
import type { Rules } from './rules.js';
import { timelineOf } from './timeline.js';
import {
  type Answer,
  completeOrders,
  findVersionOrders,
  type Patience,
  undecided,
} from './version-orders.js';

/** Maximum number of pairs of versions whose order is guessed. */
const MAX_GUESSES = 100_000;

/** Maximum number of transactions among which a contradiction is searched in between. */
const MAX_INVOLVED = 50;

/** Maximum number of times that two versions are compared in such a search. */
const PATIENCE_FOR_PART = 100_000;

/** A guess which of two versions came first. */
interface Guess extends Given {
  /** Dependency that stands for the guess where others follow from it. */
  readonly mark: Dependency;
}

/**
 * Guesses the order of all versions at once: those whose transactions ended first come first. Where this closes a circle, one of the
 * guesses in it is turned round. If there is only one, the other way is certain.
 */
export function guessVersionOrders(excerpt: Excerpt, rules: Rules, order: Order, patience: Patience): Answer {
  const certain: Given[] = [];
  /** For each pair of versions that was turned round the number of times, and the transactions that were the reason. */
  const turns = new Map<string, number>();
  const reasonsOf = new Map<string, ReadonlySet<number>>();
  const nameOf = (one: Version, other: Version): string =>
    `${Math.min(one.step, other.step)} ${Math.max(one.step, other.step)}`;
  const { ends } = timelineOf(excerpt.transactions);
  const endOf = ({ by }: Version): number => ends[excerpt.members[by] as number] as number;
  while (patience.left > 0) {
    const graph = new OrderGraph(excerpt, rules, order);
    const cycle = completeOrders(graph, certain, patience);
    if (cycle) return cycle;
    const guesses: Guess[] = [];
    for (const [one, other] of undecided(graph, rules)) {
      const isFirst = endOf(one) < endOf(other) === ((turns.get(nameOf(one, other)) ?? 0) % 2 === 0);
      const mark = { from: -1, to: -1, kind: -1, step: -1 };
      guesses.push({ earlier: isFirst ? one : other, later: isFirst ? other : one, because: [mark], mark });
      if (guesses.length > MAX_GUESSES) return 'unknown';
    }
    if (guesses.length === 0) return 'holds';
    const circle = completeOrders(new OrderGraph(excerpt, rules, order), [...certain, ...guesses], patience);
    if (!circle) return 'holds';
    const reasons = allOf(circle);
    const wrong = guesses.filter(({ mark }) => reasons.has(mark));
    const [only] = wrong;
    if (!only) return circle;
    if (wrong.length === 1) {
      certain.push({ earlier: only.later, later: only.earlier, because: without(circle, only.mark) });
      continue;
    }
    const turnsOf = ({ earlier, later }: Guess): number => turns.get(nameOf(earlier, later)) ?? 0;
    const gapOf = ({ earlier, later }: Guess): number => Math.abs(endOf(earlier) - endOf(later));
    const turned = wrong.reduce((best, one) =>
      turnsOf(one) < turnsOf(best) || (turnsOf(one) === turnsOf(best) && gapOf(one) < gapOf(best))
        ? one
        : best,
    );
    const name = nameOf(turned.earlier, turned.later);
    turns.set(name, turnsOf(turned) + 1);
    const involved = new Set(
      [...(reasonsOf.get(name) ?? []), ...transactionsOf(circle)].filter((one) => one >= 0),
    );
    reasonsOf.set(name, involved);
    // Neither way was possible, so perhaps nothing else is needed for a contradiction.
    if (turnsOf(turned) > 1 && involved.size <= MAX_INVOLVED) {
      const part = excerptOf(excerpt.transactions, [...involved]);
      const answer = findVersionOrders(part, rules, order, { left: PATIENCE_FOR_PART });
      if (typeof answer !== 'string') return answer;
    }
  }
  return 'unknown';
}
