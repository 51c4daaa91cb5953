import type { Random } from 'fast-check';
import type { Workload } from 'splitbrain';
import { z } from 'zod';
import { drawnBy } from '../drawn-by.js';
import { guaranteesOfLists, isolationGuarantees, sessionGuarantees } from '../isolation-guarantees.js';

type TransactionOptions = { readonly keys: number; readonly steps: number };

/** Maximum number of steps in a transaction, exclusive. */
const MAX_STEPS = 10;

/** Number of transactions after which others take the place of the lists, because whoever reads a list reads all of it. */
const LISTS_LAST = 1000;

/** Draws the steps of a transaction: the number of each one's key, and whether it reads. */
function drawSteps(random: Random, keys: number, most: number): { key: number; reads: boolean }[] {
  const steps = [];
  for (let left = random.nextInt(1, most); left > 0; left--) {
    steps.push({ key: random.nextInt(0, keys - 1), reads: random.nextInt(0, 1) === 1 });
    // Every seed has had this draw since steps were records of fast-check.
    random.nextInt(0, 1);
  }
  return steps;
}

const transactions = (name: string, summary: string, change: string): Workload<TransactionOptions> => ({
  name,
  summary,
  options: z.strictObject({
    keys: z.int().min(1).max(1000).default(10).describe('how many keys there are at a time'),
    steps: z
      .int()
      .min(1)
      .max(MAX_STEPS - 1)
      .default(4)
      .describe('how many steps a transaction has at most'),
  }),
  operations: ['txn'],
  guarantees: change === 'append' ? guaranteesOfLists : isolationGuarantees,
  // Convergence needs final reads, which the final phase adds on request.
  optionalGuarantees: [...(change === 'append' ? [] : sessionGuarantees), 'transactional-convergence'],
  final: [],
  quiescenceMs: 0,
  step: ({ client, nodeCount, keys, options }) =>
    drawnBy((random) => drawSteps(random, keys.length, options.steps)).map((steps) => ({
      f: 'txn',
      node: client % nodeCount,
      value(unique: number) {
        const first = change === 'append' ? keys.length * Math.floor(unique / LISTS_LAST) : 0;
        return steps.map(({ key, reads }, index) =>
          reads ? ['r', first + key, null] : [change, first + key, unique * MAX_STEPS + index],
        );
      },
    })),
});

/** Clients run transactions that append to lists and read them. */
export const txnListAppend = transactions(
  'txn-list-append',
  'transactions that append to lists and read them (Maelstrom)',
  'append',
);

/** Clients run transactions that read and write registers. */
export const txnRwRegister = transactions(
  'txn-rw-register',
  'transactions that read and write registers (Maelstrom)',
  'w',
);
