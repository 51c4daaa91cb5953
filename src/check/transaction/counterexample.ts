// Turns cycles and anomalous reads into the anomalies that a checker reports. A cycle is first minimized by delta debugging, so that
// every transaction in the counterexample is needed for the violation.

import type { Reason } from '../../api/anomaly.js';
import { beforeDeadline, type Deadline, type FoundAnomaly } from '../../api/checker.js';
import { deltaDebug } from '../../base/delta-debug.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { type CycleStep, kindOfCycle } from './anomalies.js';
import { analyzeLists, findOrderingRead } from './lists/version-order.js';
import { MAX_MINIMIZED } from './model/cycles.js';
import { type Cycle, type Dependency, PRECEDES, WR, WW } from './model/dependencies.js';
import type { ReadAnomaly } from './model/levels.js';
import { ADD, APPEND, type ObjectType, REMOVE, restrictTo, type Transactions } from './model/transactions.js';

const relations: Record<CycleStep['type'], Reason> = {
  ww: 'ww',
  wr: 'wr',
  rw: 'rw',
  session: 'session order',
  rt: 'real time',
};

const functionNames: Record<number, CycleStep['f']> = {
  [APPEND]: 'append',
  [ADD]: 'add',
  [REMOVE]: 'remove',
};

/** A forbidden cycle, with the history to which its numbers refer. */
interface Proof {
  readonly transactions: Transactions;
  readonly cycle: Cycle;
}

/**
 * Minimizes a cycle and returns it as an anomaly.
 * @param check returns the cycles that the violated level forbids
 * @param deadline if it passes, the cycle is reported as it was found
 */
export function cycleCounterexample(
  found: Cycle,
  history: Transactions,
  objects: ObjectType,
  check: (transactions: Transactions) => readonly Cycle[],
  deadline?: Deadline,
): FoundAnomaly {
  const isLists = objects === 'lists';
  const proof = { transactions: history, cycle: isLists ? contractAppends(found, history) : found };
  // The register solver minimizes its cycles itself.
  if (objects === 'registers' || proof.cycle.length > MAX_MINIMIZED) return toAnomaly(proof, isLists);
  return toAnomaly(beforeDeadline(deadline, () => minimize(proof, isLists, check)) ?? proof, isLists);
}

/** Removes transactions until each remaining one is needed. Returns undefined if the cycle's transactions alone violate nothing. */
function minimize(
  { transactions, cycle }: Proof,
  isLists: boolean,
  check: (transactions: Transactions) => readonly Cycle[],
): Proof | undefined {
  const edges = cycle.flatMap((edge) => [edge, ...(edge.because ?? [])]);
  const members = new Set(edges.flatMap(({ from, to }) => [from, to]));
  const observers = isLists ? edges.flatMap((edge) => observerOf(edge, transactions, members) ?? []) : [];
  const needed = [...new Set([...members, ...observers])].sort((a, b) => a - b);
  let proof: Proof | undefined;
  const attempt = (rest: readonly number[]): readonly number[] | undefined => {
    const part = restrictTo(transactions, rest);
    const [shortest] = check(part).toSorted((a, b) => a.length - b.length);
    if (shortest) proof = { transactions: part, cycle: shortest };
    return shortest && rest;
  };
  if (attempt(needed)) deltaDebug(needed, attempt);
  return proof;
}

/** Returns the transaction whose read proves a ww dependency on a list, if it is not one of `members`. */
function observerOf(
  { from, kind, step }: Dependency,
  transactions: Transactions,
  members: ReadonlySet<number>,
): number | undefined {
  const read = kind === WW && step >= 0 ? findOrderingRead(transactions, step, from, members) : undefined;
  return read === undefined ? undefined : transactions.txnOf[read];
}

function toAnomaly({ transactions, cycle }: Proof, isLists: boolean): FoundAnomaly {
  const { action, operations, names, object, values } = transactions;
  const members = new Set(cycle.map(({ from }) => from));
  const witness = new Witness();
  const toStep = (dependency: Dependency): CycleStep => {
    const { kind, step, because } = dependency;
    const [from, to] = [operations[dependency.from], operations[dependency.to]] as [Operation, Operation];
    const type = typeOf(kind, from.process === to.process);
    const seenBy = isLists ? operations[observerOf(dependency, transactions, members) ?? -1] : undefined;
    witness.add(from, to, seenBy).relate(from, to, relations[type]);
    return {
      from: from.index,
      to: to.index,
      type,
      ...(step >= 0 && {
        key: names[object[step] as number] as string,
        value: values[step] ?? null,
        f: functionNames[action[step] as number] ?? 'write',
      }),
      ...(seenBy && { seenBy: seenBy.index }),
      ...(because && { because: because.map(toStep) }),
    };
  };
  const steps = cycle.map(toStep);
  return {
    kind: kindOfCycle(cycle, transactions),
    operations: witness.operations,
    relations: witness.relations,
    facts: { steps },
  };
}

function typeOf(kind: number, isSameSession: boolean): CycleStep['type'] {
  if (kind === PRECEDES) return isSameSession ? 'session' : 'rt';
  if (kind === WW) return 'ww';
  return kind === WR ? 'wr' : 'rw';
}

/** Contracts each chain of ww edges on one list. The graph links only adjacent appends, but the version order is transitive. */
function contractAppends(cycle: Cycle, transactions: Transactions): Cycle {
  const { object } = transactions;
  const { position } = analyzeLists(transactions);
  const isObserved = ({ kind, because }: Dependency): boolean => kind === WW && !because;
  const short: Dependency[] = [];
  for (const next of cycle) {
    const last = short.at(-1);
    const isChain =
      last &&
      isObserved(last) &&
      isObserved(next) &&
      object[last.step] === object[next.step] &&
      last.from !== next.to;
    // If the appends of several transactions are interleaved, the chain may lead backward in the list.
    if (isChain && (position[last.step] as number) < (position[next.step] as number))
      short[short.length - 1] = { ...next, from: last.from };
    else short.push(next);
  }
  return short;
}

/** Returns an anomalous read as an anomaly. The reader is its last operation. */
export function readCounterexample(
  { kind, step, other, value }: ReadAnomaly,
  transactions: Transactions,
): FoundAnomaly {
  const { operations, txnOf, names, object, values } = transactions;
  const reader = operations[txnOf[step] as number];
  const source = other === undefined ? undefined : operations[txnOf[other] as number];
  const isPairOfReads = kind === 'incompatible-order';
  const witness = new Witness().add(source, reader);
  if (!isPairOfReads) witness.relate(source, reader, 'wr');
  return {
    kind,
    key: names[object[step] as number] as string,
    operations: witness.operations,
    relations: witness.relations,
    facts: isPairOfReads
      ? { here: values[other as number] ?? null, there: values[step] ?? null }
      : { value: value ?? null },
  };
}
