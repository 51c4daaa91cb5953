import type { Level } from '../judgement.js';
import type { Order } from '../order-of-transactions.js';
import { isolationLevels } from '../levels.js';
import type { Transactions } from '../transactions.js';
import { timelineOf } from './timeline.js';

/** The levels of isolation that a history has been found to have, from which others follow. */
export class HeldLevels {
  readonly #held = new Set<string>();
  readonly #isSequential: boolean;

  constructor(transactions: Transactions) {
    this.#isSequential = isSequential(transactions);
  }

  add(level: Level, order: Order): void {
    if (this.has(level, order)) return;
    this.#held.add(`${level} ${order}`);
    for (const one of isolationLevels[level].implies) {
      // Causal consistency always includes the order of sessions.
      if (one !== 'causal' || order === 'session' || (order === 'time' && this.#isSequential))
        this.add(one, order);
      else for (const weaker of isolationLevels.causal.implies) this.add(weaker, order);
    }
    if (order === 'time' && this.#isSequential) this.add(level, 'session');
    if (order !== 'none') this.add(level, 'none');
  }

  has(level: Level, order: Order): boolean {
    return this.#held.has(`${level} ${order}`);
  }
}

/** Returns whether each transaction of a session began after the one before it had ended, so that real time includes the session. */
function isSequential(transactions: Transactions): boolean {
  const { begins, ends, previous } = timelineOf(transactions);
  return previous.every((before, one) => before < 0 || (ends[before] as number) < (begins[one] as number));
}
