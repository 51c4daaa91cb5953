import {
  type Level,
  type Order,
  type SessionGuarantee,
  sessionGuarantees,
} from '../../../src/check/transaction/model/levels.js';
import {
  APPEND,
  identityOf,
  READ,
  type Transactions,
  WRITE,
} from '../../../src/check/transaction/model/transactions.js';
import type { Value } from '../../../src/history/event.js';
import { formatJson } from '../../../src/history/json.js';

/** A set of transactions, as a bit mask. */
type Some = number;

/** For each transaction, the set of its successors. */
type Relation = readonly Some[];

/** A version of a register, or an element of a list. */
interface Version {
  readonly by: number;
  readonly value: Value;
}

/** A read of another transaction's writes. */
interface Read {
  readonly by: number;
  readonly step: number;
  /** The register's version, unless it was the initial one, or all elements of a list. */
  readonly saw: readonly Version[];
  /** All elements of a list, including the reader's own. */
  readonly elements: readonly Version[];
}

/** A read, interpreted under one version order. */
interface Sight {
  readonly by: number;
  readonly step: number;
  readonly readsFrom: Some;
  readonly misses: Some;
  /** True if the reader later overwrote a version that it had missed. */
  readonly losesUpdate: boolean;
}

/** One possible version order of some objects. */
interface World {
  readonly overwrites: Relation;
  readonly sights: readonly Sight[];
}

const bit = (transaction: number): Some => 1 << transaction;
const has = (set: Some, transaction: number): boolean => (set & bit(transaction)) !== 0;
const union = (...relations: readonly Relation[]): Relation =>
  (relations[0] as Relation).map((_, from) =>
    relations.reduce((all, relation) => all | (relation[from] as Some), 0),
  );
/** Composes two relations. */
const then = (first: Relation, second: Relation): Relation =>
  first.map((set) => second.reduce((all, next, middle) => (has(set, middle) ? all | next : all), 0));
const orNothing = (relation: Relation): Relation => relation.map((set, from) => set | bit(from));
const isIrreflexive = (relation: Relation): boolean => !relation.some((set, from) => has(set, from));

function closure(relation: Relation): Relation {
  let reached = relation;
  for (let middle = 0; middle < relation.length; middle++) {
    const next = reached[middle] as Some;
    reached = reached.map((set) => (has(set, middle) ? set | next : set));
  }
  return reached;
}

const isAcyclic = (relation: Relation): boolean => isIrreflexive(closure(relation));

/** Builds a relation from a predicate. */
const relate = (size: number, holds: (from: number, to: number) => boolean): Relation =>
  Array.from({ length: size }, (_, from) =>
    Array.from({ length: size }, (_, to) => to).reduce(
      (set, to) => (from !== to && holds(from, to) ? set | bit(to) : set),
      0,
    ),
  );

/**
 * Returns whether a small register or list history satisfies an isolation level, by testing the level's definition
 * under every version order (Adya 1999; Cerone and Gotsman, "Analysing snapshot isolation", PODC 2016; Biswas and
 * Enea, "On the complexity of checking transactional consistency", OOPSLA 2019).
 *
 * Only committed transactions count, including indeterminate ones that were read from. Aborted reads, garbage reads
 * and reads of a transaction's own writes are ignored. A list read depends on the writers of all its elements.
 */
export function holdsByDefinition(transactions: Transactions, level: Level, order: Order): boolean {
  const befores = ordersOf(transactions);
  for (const world of worldsOf(transactions))
    if (isAllowed(world, level, befores[order], befores.session)) return true;
  return false;
}

/** Returns the relation of each additional order. */
function ordersOf(transactions: Transactions): { readonly [order in Order]: Relation } {
  const { operations } = transactions;
  const counts = committed(transactions);
  const session = relate(
    operations.length,
    (a, b) => a < b && counts(a) && counts(b) && operations[a]?.process === operations[b]?.process,
  );
  const time = relate(
    operations.length,
    (a, b) => counts(a) && counts(b) && (operations[a]?.completedIndex ?? 0) < (operations[b]?.index ?? 0),
  );
  return { none: relate(operations.length, () => false), session, time };
}

const readsOf = (sights: readonly Sight[], size: number): Relation =>
  relate(size, (a, b) => sights.some(({ by, readsFrom }) => by === b && has(readsFrom, a)));

const missesOf = (sights: readonly Sight[], size: number): Relation =>
  relate(size, (a, b) => sights.some((sight) => sight.by === a && has(sight.misses, b)));

/**
 * Returns whether a small history satisfies a session guarantee: under some version order, no transaction misses a
 * write that the guarantee's routes lead to (Terry et al., PDIS 1994).
 */
export function keepsByDefinition(transactions: Transactions, guarantee: SessionGuarantee): boolean {
  const { session } = ordersOf(transactions);
  const ordersAppends =
    guarantee === 'transactional-monotonic-writes' && transactions.action.includes(APPEND);
  for (const { overwrites, sights } of worldsOf(transactions)) {
    if (ordersAppends && !isIrreflexive(then(session, overwrites))) continue;
    const steps = { before: session, read: readsOf(sights, session.length) };
    const misses = missesOf(sights, session.length);
    const { routes } = sessionGuarantees[guarantee];
    const seesAll = routes.every((route) => {
      // Routes lead backward, and relations forward.
      const visible = [...route].reverse().map((step) => steps[step]);
      return isIrreflexive(then(visible.reduce(then), misses));
    });
    if (seesAll) return true;
  }
  return false;
}

function isAllowed(
  { overwrites, sights }: World,
  level: Level,
  before: Relation,
  session: Relation,
): boolean {
  const size = before.length;
  const reads = readsOf(sights, size);
  const misses = missesOf(sights, size);
  const isReadCommitted = (): boolean => isAcyclic(union(overwrites, reads, before));
  /** Returns whether no transaction misses a write of one of its predecessors. */
  const seesAll = (visible: Relation): boolean => isIrreflexive(then(visible, misses));
  switch (level) {
    case 'read-uncommitted':
      return isAcyclic(union(overwrites, before));
    case 'read-committed':
      return isReadCommitted();
    case 'monotonic-atomic-view':
      return (
        isReadCommitted() &&
        seesAll(before) &&
        !sights.some((later) =>
          sights.some(
            ({ by, step, readsFrom }) =>
              by === later.by && step < later.step && (readsFrom & later.misses) !== 0,
          ),
        )
      );
    case 'read-atomic':
      return isReadCommitted() && seesAll(union(reads, before));
    case 'cursor-stability':
      return isReadCommitted() && !sights.some(({ losesUpdate }) => losesUpdate);
    case 'causal':
      return (
        isAcyclic(union(overwrites, reads, session, before)) &&
        seesAll(closure(union(reads, session, before)))
      );
    case 'parallel-snapshot':
      return isIrreflexive(then(closure(union(before, reads, overwrites)), orNothing(misses)));
    case 'prefix':
      return isAcyclic(union(then(union(before, reads), orNothing(misses)), overwrites));
    case 'snapshot':
      return isAcyclic(then(union(before, reads, overwrites), orNothing(misses)));
    case 'repeatable-read':
    case 'serializable':
      return isAcyclic(union(before, reads, overwrites, misses));
  }
}

/** Returns whether a transaction definitely committed: it was acknowledged, or another transaction read from it. */
function committed(transactions: Transactions): (transaction: number) => boolean {
  const { operations, txnOf, action, object, values } = transactions;
  const seen = new Set<string>();
  for (const [step, value] of values.entries()) {
    if (action[step] !== READ) continue;
    for (const item of Array.isArray(value) ? value : [value]) {
      seen.add(`${object[step]} ${formatJson(item as Value)}`);
    }
  }
  const isRead = (transaction: number): boolean =>
    values.some(
      (value, step) =>
        txnOf[step] === transaction &&
        (action[step] === WRITE || action[step] === APPEND) &&
        seen.has(`${object[step]} ${formatJson(value)}`),
    );
  const found = operations.map(({ type }, number) => type === 'ok' || (type === 'info' && isRead(number)));
  return (transaction) => found[transaction] === true;
}

const known = new WeakMap<Transactions, readonly World[]>();

/** Returns all version orders of all objects. */
function worldsOf(transactions: Transactions): readonly World[] {
  let worlds = known.get(transactions);
  if (!worlds) {
    const { names, operations } = transactions;
    const start: World = { overwrites: operations.map(() => 0), sights: [] };
    worlds = names.reduce<readonly World[]>(
      (sofar, _, object) => {
        const choices = worldsOfObject(transactions, object);
        return sofar.flatMap(({ overwrites, sights }) =>
          choices.map((choice) => ({
            overwrites: union(overwrites, choice.overwrites),
            sights: [...sights, ...choice.sights],
          })),
        );
      },
      [start],
    );
    known.set(transactions, worlds);
  }
  return worlds;
}

function worldsOfObject(transactions: Transactions, object: number): readonly World[] {
  const { operations, values, txnOf, action } = transactions;
  const counts = committed(transactions);
  const steps = [...values.keys()].filter((step) => transactions.object[step] === object);
  const isList = steps.some((step) => action[step] === APPEND || Array.isArray(values[step]));
  const versions = new Map<Value, Version>();
  for (const step of steps) {
    const writer = txnOf[step] as number;
    if (!counts(writer) || (action[step] !== WRITE && action[step] !== APPEND)) continue;
    const value = values[step] as Value;
    // A transaction installs one version of a register, its last write. An intermediate read counts as a read of that
    // version.
    const own = isList ? undefined : [...versions.values()].find((version) => version.by === writer);
    versions.set(identityOf(value), own ?? { by: writer, value });
  }
  const reads = steps.flatMap((step): readonly Read[] => {
    if (action[step] !== READ) return [];
    const value = values[step] as Value;
    const items = (isList ? (value ?? []) : value === null ? [] : [value]) as readonly Value[];
    const found = items.flatMap((item) => versions.get(identityOf(item)) ?? []);
    const reader = txnOf[step] as number;
    const saw = found.filter((version) => version.by !== reader);
    const isClear = isList || (found.length === items.length && saw.length === found.length);
    return isClear ? [{ by: reader, step, saw, elements: isList ? found : [] }] : [];
  });
  return permutations([...new Set(versions.values())]).flatMap((order) => {
    const sights = reads.map((read) => sightOf(read, order, isList));
    const overwrites = relate(operations.length, (a, b) =>
      order.some(
        (version, index) => version.by === a && order.slice(index + 1).some((later) => later.by === b),
      ),
    );
    return sights.includes(undefined) ? [] : [{ overwrites, sights: sights as readonly Sight[] }];
  });
}

/** Interprets a read under a version order, or returns undefined if the order contradicts it. */
function sightOf(
  { by, step, saw, elements }: Read,
  order: readonly Version[],
  isList: boolean,
): Sight | undefined {
  const ofOthers = order.filter((version) => version.by !== by);
  const end = isList ? saw.length : ofOthers.indexOf(saw[0] as Version) + 1;
  if (elements.some((version, index) => order[index] !== version)) return undefined;
  const missed = ofOthers.slice(end);
  const setOf = (some: readonly Version[]): Some => some.reduce((set, version) => set | bit(version.by), 0);
  const lastOwn = order.findLastIndex((version) => version.by === by);
  const losesUpdate = missed.some((version) => order.indexOf(version) < lastOwn);
  return { by, step, readsFrom: setOf(saw), misses: setOf(missed), losesUpdate };
}

function permutations<Item>(items: readonly Item[]): readonly (readonly Item[])[] {
  if (items.length === 0) return [[]];
  return items.flatMap((first, index) =>
    permutations(items.toSpliced(index, 1)).map((rest) => [first, ...rest]),
  );
}
