import { memoize } from '../../base/memoize.js';
import type { Value } from '../../history/event.js';
import { cyclesIn, cyclesWithOneMiss } from './cycles.js';
import { type Dependency, MISSES, OVERWRITES, PRECEDES, READS } from './dependencies.js';
import { allCycles, committed, type Forbidden, prefixes, snapshots, writes } from './forbidden-cycles.js';
import type { GuaranteeResult, Level } from './judgement.js';
import type { Order } from './order-of-transactions.js';
import { ranksIn } from './ranks.js';
import { analyseSets, type SetAnalysis } from './sets.js';
import { type Tangle, tanglesIn } from './tangles.js';
import { ADD, identityOf, READ, stepsOf, type Transactions } from './transactions.js';

type Cycles = readonly (readonly Dependency[])[];

/** The cycles that each level forbids by their form alone. Reads of sets are selections, which repeatable reads may repeat otherwise. */
const forms: { readonly [level in Level]?: Forbidden } = {
  'read-uncommitted': writes,
  'read-committed': committed,
  'cursor-stability': committed,
  'repeatable-read': committed,
  prefix: prefixes,
  snapshot: snapshots,
  serializable: allCycles,
};

const NO_ORDER =
  'Reads lack elements that were removed, and the search found no order in which each came before or after them.';

interface Known extends SetAnalysis {
  readonly tangles: readonly Tangle[];
}

/** Analyses of histories: of what is certain, and for each choice of orders that was tried. */
const choicesOf = memoize(() => new Map<number | 'certain', Known>());

/** Maximum number of open orders of which all combinations are tried, and maximum number of transactions. */
const MAX_OPEN = 10;
const MAX_TRIED = 60;

/**
 * Returns what the sets of a history say, and its tangles; computed once.
 * @param choice bits of the open orders that are not the likelier ones; `certain` leaves them open
 */
export function setsIn(transactions: Transactions, choice: number | 'certain' = 'certain'): Known {
  const choices = choicesOf(transactions);
  let found = choices.get(choice);
  if (!found) {
    const analysis = analyseSets(
      transactions,
      choice === 'certain' ? undefined : (open) => ((choice >> open) & 1) === 0,
    );
    found = { ...analysis, tangles: tanglesIn(transactions, analysis.dependencies) };
    choices.set(choice, found);
  }
  return found;
}

/** Returns cycles that prove that a history of sets lacks a level of isolation. */
export function checkSets(transactions: Transactions, level: Level, order: Order): GuaranteeResult {
  const { openCount, why } = setsIn(transactions);
  const cyclesOf = (choice: number | 'certain'): Cycles =>
    setsIn(transactions, choice).tangles.flatMap((tangle) => checkTangle(transactions, tangle, level, order));
  const checked = (cycles: Cycles, reason = why): GuaranteeResult => ({
    cycles,
    ...(reason !== undefined && { why: reason }),
  });
  const certain = cyclesOf('certain');
  if (certain.length > 0 || openCount === 0) return checked(certain);
  const likely = cyclesOf(0);
  if (likely.length === 0) return checked([]);
  if (openCount > MAX_OPEN || transactions.operations.length > MAX_TRIED) return checked([], why ?? NO_ORDER);
  for (let choice = 1; choice < 2 ** openCount; choice++)
    if (cyclesOf(choice).length === 0) return checked([]);
  return checked(likely);
}

function checkTangle(transactions: Transactions, tangle: Tangle, level: Level, order: Order): Cycles {
  const { members } = tangle;
  const form = forms[level];
  if (form) return cyclesIn(tangle.graph(order), members, form);
  const graph = tangle.graph(level === 'causal' && order === 'none' ? 'session' : order);
  const cycles = cyclesIn(graph, members, committed);
  if (cycles.length > 0) return cycles;
  const ranks = ranksIn(graph, [OVERWRITES, READS, PRECEDES]) as Int32Array;
  const missing = (kinds: readonly number[], limit?: number): Cycles =>
    cyclesWithOneMiss(graph, members, ranks, kinds, limit);
  if (level === 'causal') return missing([READS, PRECEDES]);
  if (level === 'parallel-snapshot') return missing([OVERWRITES, READS, PRECEDES]);
  if (level === 'read-atomic') return missing([READS, PRECEDES], 2);
  return [...missing([PRECEDES], 2), ...missedLater(transactions, members)];
}

/** Finds transactions that read from another one, and later in the same transaction missed something that it added. */
function missedLater(transactions: Transactions, readers: Int32Array): Cycles {
  const { does, object, values, by } = transactions;
  const { members } = setsIn(transactions);
  const rowsOf = (read: number): readonly Value[] => {
    const value = values[read];
    return Array.isArray(value) ? (value as readonly Value[]) : [];
  };
  const isShown = (read: number, add: number): boolean =>
    rowsOf(read).some((value) => identityOf(value) === identityOf(values[add] as Value));
  const findMissed = (writer: number, reads: readonly number[]): number | undefined =>
    stepsOf(transactions, writer).find(
      (add) =>
        does[add] === ADD &&
        members[object[add] as number]?.get(identityOf(values[add] as Value))?.removed.length === 0 &&
        reads.some((read) => object[read] === object[add] && !isShown(read, add)),
    );
  return [...readers].flatMap((reader) => {
    const reads = stepsOf(transactions, reader).filter((step) => does[step] === READ);
    for (const [index, read] of reads.entries()) {
      for (const value of rowsOf(read)) {
        const added = members[object[read] as number]?.get(identityOf(value))?.added;
        const writer = added === undefined ? reader : (by[added] as number);
        if (writer === reader || added === undefined) continue;
        const missed = findMissed(writer, reads.slice(index + 1));
        if (missed === undefined) continue;
        const proof = [
          { from: reader, to: writer, kind: MISSES, step: missed },
          { from: writer, to: reader, kind: READS, step: added },
        ];
        return [proof];
      }
    }
    return [];
  });
}
