import { addExact, type Integer, isInteger } from 'porcupine-ts';
import { z } from 'zod';
import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, capitalizedActor } from '../../api/explainer.js';
import { showName } from '../../base/escape.js';
import { say, strong, valuePart } from '../../base/sentence.js';
import { completionPositionOf, HistoryError, isMap } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';

const reading = ['read', 'multi-read'];

/**
 * Bank totals (Jepsen's bank workload): transfers `{"from": A, "to": B, "amount": N}` move money between accounts, so
 * every read of all balances, `{A: 7, B: 3}`, has the same total. No balance is negative unless that is allowed.
 *
 *     p1  ├─ read {a: 7, b: 3} ─┤
 *     p2      ├─ transfer 5 from a to b ─┤
 *     p3                 ├─ read {a: 2, b: 3} ─┤
 *
 * The total is that of an `initial` operation, whose value holds the first balances; without one, it is that of the
 * read which ended first. An account that a read lacks, or reads as null, counts as 0. Each key is a separate bank.
 */
export const bankTotals = defineChecker({
  guarantee: 'bank-totals',
  title: 'Bank totals',
  meaning: 'Transfers neither make nor lose money, and no balance falls below 0.',
  operations: ['transfer', 'initial', ...reading],
  dataTypes: ['bank'],
  what: 'reads of all balances, beside the one that sets the total',
  parameters: {
    negativeBalances: {
      schema: z.boolean(),
      option: '--negative-balances',
      help: 'accounts may be overdrawn',
      isOptional: true,
    },
  },
  find({ operations }, { negativeBalances = false }): Findings {
    const sources = sourcesOf(operations);
    const anomalies: Anomaly[] = [];
    let checked = 0;
    for (const read of operations) {
      if (!readsAll(read)) continue;
      const balances = balancesOf(read);
      if (!negativeBalances) {
        const account = Object.keys(balances).find((name) => (balances[name] ?? 0) < 0);
        if (account !== undefined) anomalies.push(negativeBalance(read, account, balances[account] ?? 0));
      }
      const source = sources.get(read.key);
      if (!source || source.operation === read) continue;
      checked++;
      const total = totalOf(balances);
      if (total !== source.total) anomalies.push(wrongTotal(source, read, total));
    }
    return { anomalies, checked };
  },
  anomalies: {
    /** The balances of a bank did not have their initial total. */
    'wrong-total': {
      object: 'the bank',
      headline: (key) => `Money of ${key} was made or lost`,
      explain(explainer) {
        const [source, read] = explainer.operations;
        const [expected, total] = [explainer.fact('expected'), explainer.fact('total')];
        if (!source || !read || typeof expected !== 'number' || typeof total !== 'number') return undefined;
        const first =
          source.f === 'initial'
            ? say`In the beginning the accounts of ${explainer.key} held ${explainer.value(expected)} in all`
            : say`${capitalizedActor(source)}'s read, the first to end (${explainer.at(source.completedAt)}), found ${explainer.value(expected)} in all accounts of ${explainer.key} together`;
        const off = explainer.value(Math.abs(total - expected));
        return {
          sentence: say`${first}. At ${explainer.at(read.invokedAt)} ${actorName(read)} began to read all balances and found ${explainer.value(total)}: ${off} ${strong(total < expected ? 'had vanished, which no transfer can do.' : 'had come from nowhere, which no transfer can do.')}`,
        };
      },
    },
    /** A balance was below 0. */
    'negative-balance': {
      object: 'the bank',
      headline: (key) => `An account of ${key} is overdrawn`,
      explain(explainer) {
        const [read] = explainer.operations;
        const [account, balance] = [explainer.fact('account'), explainer.fact('balance')];
        if (!read || typeof account !== 'string' || typeof balance !== 'number') return undefined;
        return {
          sentence: say`At ${explainer.at(read.invokedAt)} ${actorName(read)} began to read all balances, and account ${valuePart(showName(account))} held ${explainer.value(balance)}: ${strong('more had been taken from it than it had.')}`,
        };
      },
    },
  },
});

/** The operation that determines the total. */
interface Source {
  readonly operation: Operation;
  readonly total: Integer;
}

function sourcesOf(operations: readonly Operation[]): Map<string | undefined, Source> {
  const sources = new Map<string | undefined, Operation>();
  for (const operation of operations) {
    if (!readsAll(operation) && !(operation.f === 'initial' && operation.type === 'ok')) continue;
    const known = sources.get(operation.key);
    if (!known || comesBefore(operation, known)) sources.set(operation.key, operation);
  }
  const found = [...sources].map(
    ([key, operation]) => [key, { operation, total: totalOf(balancesOf(operation)) }] as const,
  );
  return new Map(found);
}

function comesBefore(a: Operation, b: Operation): boolean {
  if ((a.f === 'initial') !== (b.f === 'initial')) return a.f === 'initial';
  return a.completedIndex < b.completedIndex;
}

function wrongTotal({ operation, total: expected }: Source, read: Operation, total: Integer): Anomaly {
  return new Witness()
    .add(operation, read)
    .inRealTime(operation, read)
    .anomaly({
      kind: 'wrong-total',
      guarantee: 'bank-totals',
      ...keyOf(read),
      facts: { expected, total },
    });
}

function negativeBalance(read: Operation, account: string, balance: Integer): Anomaly {
  return new Witness().add(read).anomaly({
    kind: 'negative-balance',
    guarantee: 'bank-totals',
    ...keyOf(read),
    facts: { account, balance },
  });
}

const keyOf = ({ key }: Operation): { key?: string } => (key === undefined ? {} : { key });

const readsAll = ({ f, type }: Operation): boolean => type === 'ok' && reading.includes(f);

type Balances = Readonly<Record<string, Integer | null>>;

/**
 * Returns the balances in an operation's answer.
 * @throws HistoryError when they are not whole numbers by account
 */
function balancesOf(operation: Operation): Balances {
  const { f, input, output } = operation;
  // An operation that sets the balances may be acknowledged without repeating them.
  const balances = f === 'initial' && !isMap(output) ? input : output;
  const fits = isMap(balances) && Object.values(balances).every((one) => one === null || isInteger(one));
  if (fits) return balances as Balances;
  throw new HistoryError(
    completionPositionOf(operation),
    `expected the balances of this ${f} as whole numbers by account, such as {"a": 7, "b": 3}, but they are ${formatJson(balances)}. Count fractions in their smallest unit, such as cents.`,
  );
}

function totalOf(balances: Balances): Integer {
  let total: Integer = 0;
  for (const account in balances) total = addExact(total, balances[account] ?? 0);
  return total;
}
