import { type Dependencies, type Dependency, OVERWRITES } from './dependencies.js';

type Cycle = readonly Dependency[];

/** Maximum number of dependencies that are looked at, over all orders that are tried. */
const MAX_LOOKS = 30_000_000;

/** A transaction that appended what nobody has read. */
export interface Writer {
  /** Its node in the graph. */
  readonly node: number;
  /** Its last step that appended to the list. */
  readonly step: number;
}

/** The order of two unread appends to the same list. */
interface Guess {
  readonly from: Writer;
  readonly to: Writer;
  /** Dependencies that lead from the first one to the second one; absent if it is only a guess. */
  readonly because?: Cycle;
}

/**
 * Searches for an order of the appends that nobody has read without forbidden cycles: where snapshots are kept, of two transactions
 * that append to the same list one must end before the other one begins. Returns a proof that there is none, no cycle if there is
 * one, or `unknown`.
 * @param unread the writers of each list
 * @param graph returns a new graph of the certain dependencies
 * @param cyclesOf returns the forbidden cycles of a graph
 */
export function cyclesInAllOrders(
  unread: readonly (readonly Writer[])[],
  graph: () => Dependencies,
  cyclesOf: (graph: Dependencies) => readonly Cycle[],
): readonly Cycle[] | 'unknown' {
  let looks = 0;
  /** Returns a forbidden cycle that these guesses cause. */
  const cycleWith = (guesses: readonly Guess[]): Cycle | undefined => {
    const guessed = graph();
    looks += guessed.size + guessed.edgeCount;
    // No certain dependency has a step below -1.
    for (const [index, { from, to }] of guesses.entries())
      guessed.add(from.node, to.node, OVERWRITES, -2 - index);
    return cyclesOf(guessed)[0];
  };
  const certain: Guess[] = [];
  const told = (cycle: Cycle): Cycle =>
    cycle.map((one) => {
      const guess = certain[-2 - one.step];
      return guess ? { ...one, step: guess.to.step, because: guess.because ?? [] } : one;
    });

  let open = unread.flatMap((writers) =>
    writers.flatMap((writer, index) => writers.slice(index + 1).map((other) => [writer, other] as const)),
  );
  // Where one order of two writers is impossible, the other one is certain, and may decide about further ones.
  for (let before = Infinity; open.length < before && looks < MAX_LOOKS;) {
    before = open.length;
    const next: (typeof open)[number][] = [];
    for (const [one, other] of open) {
      let isOpen = true;
      for (const [from, to] of [
        [one, other],
        [other, one],
      ] as const) {
        const cycle = cycleWith([...certain, { from, to }]);
        if (!cycle) continue;
        const index = cycle.findIndex(({ step }) => step === -2 - certain.length);
        if (index < 0) return [told(cycle)];
        certain.push({
          from: to,
          to: from,
          because: told([...cycle.slice(index + 1), ...cycle.slice(0, index)]),
        });
        isOpen = false;
        break;
      }
      if (isOpen) next.push([one, other]);
      if (looks > MAX_LOOKS) return 'unknown';
    }
    open = next;
  }
  const cycle = cycleWith(certain);
  if (cycle) return [told(cycle)];
  return fitsSomeOrder(unread, cycleWith, () => looks > MAX_LOOKS) ? [] : 'unknown';
}

/** Returns whether some order of all writers causes no cycle. */
function fitsSomeOrder(
  unread: readonly (readonly Writer[])[],
  cycleWith: (guesses: readonly Guess[]) => Cycle | undefined,
  isTooLong: () => boolean,
): boolean {
  const nameOf = (orders: readonly (readonly Writer[])[]): string =>
    orders.map((order) => order.map(({ node }) => node).join(' ')).join(', ');
  const open = [unread];
  const tried = new Set([nameOf(unread)]);
  while (!isTooLong()) {
    const orders = open.pop();
    if (!orders) return false;
    const guesses: Guess[] = [];
    /** For each guess its list, and the place of its second writer there. */
    const places: (readonly [list: number, at: number])[] = [];
    for (const [list, order] of orders.entries()) {
      for (const [index, to] of order.entries()) {
        const from = order[index - 1];
        if (!from) continue;
        guesses.push({ from, to });
        places.push([list, index]);
      }
    }
    const cycle = cycleWith(guesses);
    if (!cycle) return true;
    // Every order without this cycle has two of its neighbours the other way round.
    for (const { step } of cycle) {
      const place = places[-2 - step];
      if (!place) continue;
      const next = orders.map((order, list) => (list === place[0] ? swapped(order, place[1]) : order));
      const name = nameOf(next);
      if (tried.has(name)) continue;
      tried.add(name);
      open.push(next);
    }
  }
  return false;
}

/** Returns a list in which an item has changed places with the one before it. */
const swapped = <Item>(order: readonly Item[], index: number): readonly Item[] => [
  ...order.slice(0, index - 1),
  order[index] as Item,
  order[index - 1] as Item,
  ...order.slice(index + 1),
];
