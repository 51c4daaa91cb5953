import type { Reason } from '../../api/anomaly.js';
import { beforeDeadline, type Deadline, type FoundAnomaly } from '../../api/checker.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { kindOfCycle } from './cycle-kind.js';
import type { ToldStep } from './cycle-story.js';
import { type Dependency, OVERWRITES, PRECEDES, READS } from './dependencies.js';
import { type Check, checkObjects } from './judge-objects.js';
import type { OddRead } from './judgement.js';
import { analyseLists } from './lists.js';
import { MAX_MINIMIZED, smallestProof } from './smallest-proof.js';
import { stepNameOf, type Transactions } from './transactions.js';

const reasons: Readonly<Record<number, readonly [ToldStep['reason'], Reason]>> = {
  [OVERWRITES]: ['overwrites', 'ww'],
  [READS]: ['reads', 'wr'],
  [PRECEDES]: ['precedes', 'real time'],
};

/**
 * Returns the anomaly that a cycle of dependencies proves, with the transactions that are needed for that.
 * @param judge returns the cycles that the violated level forbids
 * @param deadline after it, the cycle is reported as it was found
 */
export function cycleAnomaly(
  found: readonly Dependency[],
  all: Transactions,
  { hasSmallestProofs, witnessOf }: Check,
  check: (transactions: Transactions) => readonly (readonly Dependency[])[],
  deadline?: Deadline,
): FoundAnomaly {
  const short = witnessOf ? withoutIntermediateAppends(found, all) : found;
  const proof =
    hasSmallestProofs || short.length > MAX_MINIMIZED
      ? undefined
      : beforeDeadline(deadline, () => smallestProof(all, needed(short, all, witnessOf), check));
  const { cycle, transactions } = proof ?? { cycle: short, transactions: all };
  const { by, operations, names, object, values } = transactions;
  const members = new Set(cycle.map(({ from }) => from));
  const operationOf = (number: number): Operation => operations[number] as Operation;
  const witness = new Witness();
  const told = (dependency: Dependency): ToldStep => {
    const { from, to, kind, step, because } = dependency;
    const [reason, relation] = reasons[kind] ?? ['misses', 'rw'];
    const inSession = kind === PRECEDES && operationOf(from).process === operationOf(to).process;
    witness.add(operationOf(from), operationOf(to));
    witness.relate(operationOf(from), operationOf(to), inSession ? 'session order' : relation);
    const read =
      kind === OVERWRITES && step >= 0
        ? checkObjects(transactions).witnessOf?.(step, from, members)
        : undefined;
    const seenBy = read === undefined ? undefined : operationOf(by[read] as number);
    witness.add(seenBy);
    return {
      from: operationOf(from).index,
      to: operationOf(to).index,
      reason,
      ...(step >= 0 && {
        key: names[object[step] as number] as string,
        value: values[step] ?? null,
        by: stepNameOf(transactions, step),
      }),
      ...(seenBy && { seenBy: seenBy.index }),
      ...(because && { because: because.map(told) }),
    };
  };
  const steps = cycle.map(told);
  const { relations } = witness;
  return {
    kind: kindOfCycle(cycle, transactions),
    operations: witness.operations,
    relations,
    facts: { steps: steps as unknown as readonly never[] },
  };
}

/**
 * Returns a cycle on lists with each chain of ww dependencies on one list contracted to a single one. The graph has edges only between
 * adjacent appends, but the version order is transitive.
 */
function withoutIntermediateAppends(
  cycle: readonly Dependency[],
  transactions: Transactions,
): readonly Dependency[] {
  const { object } = transactions;
  const { place } = analyseLists(transactions);
  const isObserved = ({ kind, because }: Dependency): boolean => kind === OVERWRITES && !because;
  const short: Dependency[] = [];
  for (const next of cycle) {
    const last = short.at(-1);
    const isChain =
      last &&
      isObserved(last) &&
      isObserved(next) &&
      object[last.step] === object[next.step] &&
      last.from !== next.to;
    // Where appends of transactions are interleaved, the chain may lead backward in the list.
    if (isChain && (place[last.step] as number) < (place[next.step] as number))
      short[short.length - 1] = { ...next, from: last.from };
    else short.push(next);
  }
  return short;
}

/** Returns the transactions of a cycle, and those whose reads show the order of its writes. */
function needed(
  cycle: readonly Dependency[],
  { by }: Transactions,
  witnessOf: Check['witnessOf'],
): readonly number[] {
  const steps = cycle.flatMap((one) => [one, ...(one.because ?? [])]);
  const members = new Set(steps.flatMap(({ from, to }) => [from, to]));
  const readers = steps.flatMap(({ from, kind, step }) => {
    const read = kind === OVERWRITES && step >= 0 ? witnessOf?.(step, from, members) : undefined;
    return read === undefined ? [] : [by[read] as number];
  });
  return [...members, ...readers];
}

/** Returns the anomaly that an odd read is. */
export function oddAnomaly({ kind, step, other, value }: OddRead, transactions: Transactions): FoundAnomaly {
  const { operations, by, names, object } = transactions;
  const operationOf = (one: number): Operation => operations[by[one] as number] as Operation;
  const witness = new Witness();
  if (other !== undefined) witness.add(operationOf(other));
  witness.add(operationOf(step));
  if (other !== undefined && kind !== 'incompatible-order')
    witness.relate(operationOf(other), operationOf(step), 'wr');
  return {
    kind,
    key: names[object[step] as number] as string,
    operations: witness.operations,
    relations: witness.relations,
    facts: { value: value ?? null },
  };
}
