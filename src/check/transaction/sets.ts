import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { Dependencies, MISSES, OVERWRITES, PASSES, READS } from './dependencies.js';
import type { OddRead } from './judgement.js';
import { ADD, identityOf, READ, REMOVE, stepsByObject, stepsOf, type Transactions } from './transactions.js';

/** The dependencies between transactions that follow from the sets of a history, and the reads that no order explains. */
export interface SetAnalysis {
  readonly dependencies: Dependencies;
  readonly oddReads: readonly OddRead[];
  /** Elements of each set, by their identities. */
  readonly members: readonly ReadonlyMap<Value, Member>[];
  /** Number of open orders: a reader lacks an element that somebody removed, so it came before it was added or after that. */
  readonly openCount: number;
  /** The reason why some dependencies are missing, as a sentence; absent if there are all. */
  readonly why?: string;
}

/** An element with the steps that added and removed it. */
export interface Member {
  readonly element: Value;
  readonly added: number;
  readonly removed: number[];
}

/** The elements of a set that were certainly added, in the order of the steps that added them. */
interface Certain {
  readonly members: readonly Member[];
  readonly placeOf: ReadonlyMap<Value, number>;
  /** For each place the node that leads to everybody who added this or a later element that nobody removed. */
  readonly nodes: readonly (number | undefined)[];
  /** Places of those that were removed. */
  readonly removed: readonly number[];
}

/**
 * Finds out what the reads of sets say about the order of transactions. Each element is added once.
 * @param isLikely returns for each open order whether to take the likelier one; absent to leave all open
 */
export function analyseSets(transactions: Transactions, isLikely?: (open: number) => boolean): SetAnalysis {
  const { operations, by, does, names, object: objects, values } = transactions;
  const dependencies = new Dependencies(operations.length);
  const oddReads: OddRead[] = [];
  const sets: ReadonlyMap<Value, Member>[] = [];
  /** Numbers of the open orders, by reader and by the step that added the element. */
  const opens = new Map<string, number>();
  let why: string | undefined;
  const stepsOn = stepsByObject(transactions);
  const writerOf = (step: number): number => by[step] as number;
  const typeOf = (step: number): string | undefined => operations[writerOf(step)]?.type;

  for (const [object, name] of names.entries()) {
    const members = new Map<Value, Member>();
    sets.push(members);
    const reads: { readonly step: number; readonly shown: ReadonlySet<Value> }[] = [];
    const removals: number[] = [];
    /** Reason why nobody can tell what the reads of this set say. */
    let unclear: string | undefined;
    for (const step of stepsOn(object)) {
      const value = values[step] as Value;
      if (does[step] === ADD) {
        const before = members.get(identityOf(value));
        // A client that tries again after a failure adds the same row.
        if (before && typeOf(step) === 'fail') continue;
        if (before && typeOf(before.added) !== 'fail')
          unclear = `The same row was added to ${name} twice, so nobody can tell who read which one.`;
        members.set(identityOf(value), { element: value, added: step, removed: [] });
      } else if (does[step] === REMOVE) removals.push(step);
      else if (does[step] === READ) reads.push({ step, shown: rowsIn(step, value) });
    }
    for (const step of removals) {
      if (typeOf(step) === 'fail') continue;
      const member = members.get(identityOf(values[step] as Value));
      if (!member || (typeOf(step) === 'ok' && member.removed.some((one) => typeOf(one) === 'ok')))
        unclear ??= `A row was removed from ${name} that was not there any more, or never, so removals say nothing.`;
      member?.removed.push(step);
    }
    why ??= unclear;
    if (unclear !== undefined) continue;
    const seen = new Set(reads.flatMap(({ shown }) => [...shown]));
    const certain = [...members.values()].filter(
      ({ element, added }) =>
        typeOf(added) === 'ok' || (typeOf(added) === 'info' && seen.has(identityOf(element))),
    );
    const connected = connectSuffixes(certain);
    for (const read of reads) checkRead(read, members, connected);
  }
  return {
    dependencies,
    oddReads,
    members: sets,
    openCount: opens.size,
    ...(why !== undefined && { why }),
  };

  /** Returns what a read shows, and notes a row that is there twice. */
  function rowsIn(step: number, value: Value): ReadonlySet<Value> {
    const rows = Array.isArray(value) ? (value as readonly Value[]) : [];
    if (value !== null && !Array.isArray(value)) oddReads.push({ kind: 'garbage-read', step, value });
    const shown = new Set<Value>();
    for (const row of rows) {
      if (shown.has(identityOf(row))) oddReads.push({ kind: 'repeated-element', step, value: row });
      shown.add(identityOf(row));
    }
    return shown;
  }

  /** Adds nodes that lead to everybody who added an element that stays, or a later one. */
  function connectSuffixes(members: readonly Member[]): Certain {
    const nodes: (number | undefined)[] = members.map(() => undefined);
    const removed: number[] = [];
    let next: number | undefined;
    for (let i = members.length - 1; i >= 0; i--) {
      const member = members[i] as Member;
      const writer = writerOf(member.added);
      for (const removal of member.removed) dependencies.add(writer, writerOf(removal), OVERWRITES, removal);
      if (member.removed.length > 0) removed.push(i);
      else {
        const node = dependencies.addNode();
        dependencies.add(node, writer, PASSES, member.added);
        if (next !== undefined) dependencies.add(node, next, PASSES);
        next = node;
      }
      nodes[i] = next;
    }
    const placeOf = new Map(members.map(({ element }, index) => [identityOf(element), index]));
    return { members, placeOf, nodes, removed };
  }

  function checkRead(
    { step, shown }: { readonly step: number; readonly shown: ReadonlySet<Value> },
    members: ReadonlyMap<Value, Member>,
    certain: Certain,
  ): void {
    const { placeOf, nodes, removed } = certain;
    const reader = writerOf(step);
    for (const element of shown) {
      const member = members.get(element);
      const value = member?.element ?? element;
      if (!member) oddReads.push({ kind: 'garbage-read', step, value });
      else if (typeOf(member.added) === 'fail')
        oddReads.push({ kind: 'aborted-read', step, other: member.added, value });
      else {
        dependencies.add(writerOf(member.added), reader, READS, member.added);
        for (const removal of member.removed)
          if (typeOf(removal) === 'ok') dependencies.add(reader, writerOf(removal), MISSES, removal);
        const own = member.removed.some((removal) => writerOf(removal) === reader && removal < step);
        if (own || (writerOf(member.added) === reader && member.added > step))
          oddReads.push({ kind: own ? 'internal-inconsistency' : 'future-read', step, value });
      }
    }
    // From the last shown element on all others are missing; before it they are few.
    let last = -1;
    for (const element of shown) last = Math.max(last, placeOf.get(element) ?? -1);
    for (let i = 0; i <= last; i++) lack(certain.members[i] as Member, false);
    const isOwn = stepsOf(transactions, reader).some(
      (own) =>
        does[own] === ADD &&
        objects[own] === objects[step] &&
        (placeOf.get(identityOf(values[own] as Value)) ?? -1) > last,
    );
    const first = nodes[last + 1];
    if (!isOwn && first !== undefined) dependencies.add(reader, first, MISSES);
    // Those that stay are connected with that, so that only removed ones are left.
    for (const index of isOwn ? certain.members.keys() : removed)
      if (index > last) lack(certain.members[index] as Member, !isOwn);

    function lack({ element, added, removed }: Member, isConnected: boolean): void {
      if (shown.has(identityOf(element))) return;
      const writer = writerOf(added);
      if (removed.length === 0) {
        if (writer === reader && added < step)
          oddReads.push({ kind: 'internal-inconsistency', step, value: element });
        else if (!isConnected) dependencies.add(reader, writer, MISSES, added);
        return;
      }
      const removal = removed[0] as number;
      const own = removed.find((one) => writerOf(one) === reader);
      if (own !== undefined && own > step && (writer !== reader || added < step))
        oddReads.push({
          kind: writer === reader ? 'internal-inconsistency' : 'non-repeatable-read',
          step,
          value: element,
        });
      if (writer === reader || own !== undefined) return;
      const [add, read, remove] = [writer, reader, writerOf(removal)].map(
        (one) => operations[one] as Operation,
      );
      const isLater =
        (add as Operation).completedIndex < (read as Operation).index &&
        (remove as Operation).index < (read as Operation).completedIndex;
      // A transaction reads all sets at one moment, so that it lacks an element for one reason.
      const name = `${reader} ${added}`;
      const open = opens.get(name) ?? opens.size;
      opens.set(name, open);
      const isLikelier = isLikely?.(open);
      if (isLikelier === undefined) return;
      if (isLater === isLikelier) dependencies.add(writerOf(removal), reader, READS, removal);
      else dependencies.add(reader, writer, MISSES, added);
    }
  }
}
