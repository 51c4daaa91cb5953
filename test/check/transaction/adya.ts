// A brute-force reference for the isolation levels of Adya, "Weak Consistency: A Generalized Theory and Optimistic Implementations for
// Distributed Transactions" (MIT 1999), chapters 3 and 4. It imports nothing from the checker and infers nothing: a history has a
// level if, for SOME outcome of its indeterminate transactions and SOME order of the writes to each key, it is a history in Adya's
// model and shows none of the phenomena that the level proscribes. Written values must be unique.

/** A read, with its result, or a write. */
export interface MicroOp {
  readonly f: 'r' | 'w' | 'append';
  readonly key: string;
  readonly value: number | null | readonly number[];
}

/** A transaction as its client saw it. The reads of one that is not `ok` have no known result. */
export interface Txn {
  readonly process: number;
  readonly start: number;
  readonly end: number;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly ops: readonly MicroOp[];
}

/** PL-1, PL-2, PL-CS, PL-2+, PL-SI, PL-2.99 and PL-3, by the names of the guarantees. */
export const adyaLevels = [
  'read-uncommitted',
  'read-committed',
  'cursor-stability',
  'parallel-snapshot-isolation',
  'snapshot-isolation',
  'repeatable-read',
  'serializability',
] as const;

type AdyaLevel = (typeof adyaLevels)[number];

/** The position of a micro-operation: its transaction, and its index there. */
interface Event extends MicroOp {
  readonly txn: number;
  readonly index: number;
}

interface Edge {
  readonly from: number;
  readonly to: number;
  readonly type: 'ww' | 'wr' | 'rw' | 'order';
  readonly key?: string;
}

/** Returns the name of a level with no additional order, with session order, or with real-time order. */
export const variantsOf = (level: AdyaLevel): readonly [string, string, string] => [
  level,
  `strong-session-${level}`,
  level === 'serializability' ? 'strict-serializability' : `strong-${level}`,
];

/** Returns the names of all levels and variants that a history has. */
export function levelsOf(txns: readonly Txn[]): ReadonlySet<string> {
  const held = new Set<string>();
  const events = txns.flatMap(({ ops }, txn) => ops.map((op, index): Event => ({ ...op, txn, index })));
  const writes = events.filter(({ f }) => f !== 'r');
  const reads = events.filter(({ f, txn }) => f === 'r' && txns[txn]?.outcome === 'ok');
  const shown = new Map(reads.map((read) => [read, writesShownBy(read, writes)]));
  if (![...shown].every(([read, sources]) => isPossible(read, sources, writes))) return held;
  const keys = [...new Set(events.map(({ key }) => key))];

  for (const committed of outcomesOf(txns)) {
    const orders = keys.map((key) =>
      interleavings(
        committed.map((txn) => writes.filter((write) => write.txn === txn && write.key === key)),
      ).filter((order) =>
        reads.every((read) => read.key !== key || fits(read, shown.get(read) as Event[], order, committed)),
      ),
    );
    const hasG1a = [...shown.values()].flat().some((write) => !committed.includes(write?.txn as number));
    const hasG1b = reads.some((read) => {
      const version = versionReadBy(read, shown.get(read) as Event[]);
      return writes.some((later) => version && later.key === read.key && isEarlierInTxn(version, later));
    });
    for (const versionOrders of product(orders)) {
      const edges = versionOrders.flatMap((order, index) =>
        dependencies(
          order,
          reads.filter(({ key }) => key === keys[index]),
          shown,
        ),
      );
      for (const [variant, order] of ordersBetween(txns, committed).entries()) {
        for (const level of adyaLevels) {
          const name = variantsOf(level)[variant] as string;
          if (held.has(name) || (level !== 'read-uncommitted' && (hasG1a || hasG1b))) continue;
          if (allows(level, [...edges, ...order], committed)) held.add(name);
        }
      }
    }
  }
  return held;
}

const isEarlierInTxn = (a: Event, b: Event): boolean => a.txn === b.txn && a.index < b.index;

/** Returns the writes whose values a read returned; undefined for a value that was never written. */
function writesShownBy({ key, value }: Event, writes: readonly Event[]): readonly (Event | undefined)[] {
  const values = value === null ? [] : typeof value === 'number' ? [value] : value;
  const isList = typeof value !== 'number';
  return values.map((element) =>
    writes.find((write) => write.key === key && write.value === element && (write.f === 'append') === isList),
  );
}

/** Section 3.1.2: a read is preceded by the write that it returns, and a transaction observes its own writes. */
function isPossible(read: Event, sources: readonly (Event | undefined)[], writes: readonly Event[]): boolean {
  if (sources.some((write) => !write || isEarlierInTxn(read, write))) return false;
  if (new Set(sources).size < sources.length) return false;
  const own = writes.filter((write) => write.key === read.key && isEarlierInTxn(write, read));
  return own.every((write) => (write.f === 'append' ? sources.includes(write) : sources.length > 0));
}

/** Returns whether a read is possible if the committed writes to its key happened in this order. */
function fits(
  read: Event,
  sources: readonly Event[],
  order: readonly Event[],
  committed: readonly number[],
): boolean {
  const visible = sources.filter(({ txn }) => committed.includes(txn));
  if (typeof read.value !== 'number') return visible.every((write, index) => order[index] === write);
  // The version is not older than the transaction's earlier writes, and is older than its later ones.
  return visible.every((version) =>
    order.every(
      (write, index) =>
        write.txn !== read.txn || index <= order.indexOf(version) === write.index < read.index,
    ),
  );
}

/** Returns the last write of another transaction that a read shows. */
const versionReadBy = (read: Event, sources: readonly Event[]): Event | undefined =>
  sources.findLast(({ txn }) => txn !== read.txn);

/** Section 3.1.4: the edges of the direct serialization graph on one key, closed under the version order. */
function dependencies(
  order: readonly Event[],
  reads: readonly Event[],
  shown: ReadonlyMap<Event, readonly (Event | undefined)[]>,
): readonly Edge[] {
  const edges: Edge[] = [];
  const add = (from: Event, to: Event, type: Edge['type']): void => {
    if (from.txn !== to.txn) edges.push({ from: from.txn, to: to.txn, type, key: from.key });
  };
  for (const [index, write] of order.entries())
    for (const later of order.slice(index + 1)) add(write, later, 'ww');
  for (const read of reads) {
    const sources = shown.get(read) as readonly Event[];
    for (const write of sources) add(write, read, 'wr');
    for (const later of order.slice(order.indexOf(sources.at(-1) as Event) + 1)) add(read, later, 'rw');
  }
  return edges;
}

/** Returns the edges of no order, of session order, and of real-time order. */
function ordersBetween(txns: readonly Txn[], committed: readonly number[]): readonly (readonly Edge[])[] {
  const where = (precedes: (a: Txn, b: Txn) => boolean): readonly Edge[] =>
    committed.flatMap((from) =>
      committed
        .filter((to) => precedes(txns[from] as Txn, txns[to] as Txn))
        .map((to): Edge => ({ from, to, type: 'order' })),
    );
  return [
    [],
    where((a, b) => a.process === b.process && a.start < b.start),
    where((a, b) => a.outcome === 'ok' && a.end < b.start),
  ];
}

function allows(level: AdyaLevel, edges: readonly Edge[], committed: readonly number[]): boolean {
  const only = (...types: readonly Edge['type'][]): readonly Edge[] =>
    edges.filter(({ type }) => types.includes(type));
  if (level === 'read-uncommitted') return !hasCycle(only('ww', 'order')); // G0
  const flows = only('ww', 'wr', 'order');
  if (hasCycle(flows)) return false; // G1c
  switch (level) {
    case 'read-committed':
      return true;
    case 'cursor-stability': // G-cursor
      return !only('rw').some((rw) =>
        reaches(
          only('ww').filter(({ key }) => key === rw.key),
          rw.to,
          rw.from,
        ),
      );
    case 'parallel-snapshot-isolation': // G-single
      return !only('rw').some((rw) => reaches(flows, rw.to, rw.from));
    case 'snapshot-isolation': // G-SIa and G-SIb, for some commit order and some start point of each transaction
      return interleavings(committed.map((txn) => [txn])).some((commits) =>
        commits.every((txn, commit) => {
          const before = flows.filter(({ to }) => to === txn).map(({ from }) => commits.indexOf(from));
          const start = Math.max(-1, ...before) + 1;
          return (
            start <= commit &&
            only('rw').every(({ from, to }) => from !== txn || commits.indexOf(to) >= start)
          );
        }),
      );
    case 'repeatable-read': // G2-item; without predicates it is G2
    case 'serializability':
      return !hasCycle(edges);
  }
}

function reaches(edges: readonly Edge[], from: number, to: number): boolean {
  const reached = new Set([from]);
  for (const node of reached) for (const edge of edges) if (edge.from === node) reached.add(edge.to);
  return reached.has(to);
}

const hasCycle = (edges: readonly Edge[]): boolean => edges.some(({ from, to }) => reaches(edges, to, from));

/** Returns every possible set of committed transactions. */
function outcomesOf(txns: readonly Txn[]): readonly (readonly number[])[] {
  const choices = txns.map(({ outcome }, txn) => ({ ok: [[txn]], fail: [[]], info: [[], [txn]] })[outcome]);
  return product<readonly number[]>(choices).map((chosen) => chosen.flat());
}

function product<Item>(choices: readonly (readonly Item[])[]): readonly (readonly Item[])[] {
  return choices.reduce<readonly (readonly Item[])[]>(
    (prefixes, options) => prefixes.flatMap((prefix) => options.map((option) => [...prefix, option])),
    [[]],
  );
}

/** Returns all merges of some sequences that keep the order within each. */
function interleavings<Item>(sequences: readonly (readonly Item[])[]): readonly (readonly Item[])[] {
  if (sequences.every(({ length }) => length === 0)) return [[]];
  return sequences.flatMap((sequence, index) =>
    sequence.length === 0
      ? []
      : interleavings(sequences.with(index, sequence.slice(1))).map((rest) => [sequence[0] as Item, ...rest]),
  );
}
