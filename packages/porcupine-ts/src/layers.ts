/** An operation in the form that the search uses: times, and numbers for everything else. */
export interface SearchOperation {
  readonly call: number;
  /** `Infinity` if the outcome is unknown. */
  readonly return: number;
  /** Number of its step in `Transitions`. */
  readonly step: number;
  readonly role: Role;
  /** True if it may have had no effect, but otherwise took effect before its return. */
  readonly isOptional?: boolean;
}

/**
 * The assumption that the search may make about an operation:
 *
 * - `reader`: it never changes the state.
 * - `overwriter`: it is always allowed, and the state after it does not depend on the one before.
 * - `updater`: nothing.
 */
export type Role = 'reader' | 'overwriter' | 'updater';

/** Returns the kind of slot that an operation holds. Operations that may be skipped have two bits each, see `Masks`. */
export const slotRole = ({ role, isOptional = false }: SearchOperation): Role =>
  isOptional && role === 'updater' ? 'overwriter' : role;

/** Equal operations of unknown outcome. It makes no difference which of them take effect, so they are only counted. */
export interface Unknowns {
  readonly step: number;
  readonly role: Role;
  /** Operations in order of call. */
  readonly operations: readonly number[];
  /** The first layer in which each of them is under way. */
  readonly since: readonly number[];
}

/**
 * A history that is divided at its returns. Between two returns any of the operations under way may take effect; at a
 * return its operation must have. Each operation under way holds a slot, which is a bit in the search's masks and is
 * reused afterwards. So the width of the masks depends on the history's concurrency, not on its length. Each role has
 * its own slots.
 */
export interface Layers {
  /** The operation that returns at the end of each layer, in order. */
  readonly returning: readonly number[];
  readonly slots: Readonly<Record<Role, number>>;
  readonly slotOf: readonly number[];
  /** The readers under way in layer `l`: `readers[readersFrom[l]]` up to `readers[readersFrom[l + 1]]`. */
  readonly readers: readonly number[];
  readonly readersFrom: readonly number[];
  /** The same for overwriters and updaters. */
  readonly writers: readonly number[];
  readonly writersFrom: readonly number[];
  readonly unknowns: readonly Unknowns[];
}

/**
 * Divides a history into layers. At equal times calls come before returns, so the operations are concurrent. Plain
 * arrays are used, because most histories are small, and typed arrays take longer to create than to fill.
 */
export function layersOf(operations: readonly SearchOperation[]): Layers {
  const at = (position: number): SearchOperation => operations[position] as SearchOperation;
  const calls: number[] = [];
  for (let position = 0; position < operations.length; position++) {
    if (at(position).return < Infinity) calls.push(position);
  }
  const returning = calls.slice().sort((a, b) => at(a).return - at(b).return || a - b);
  calls.sort((a, b) => at(a).call - at(b).call || a - b);
  const slots = new Slots();
  const slotOf = new Array<number>(operations.length).fill(0);
  const [readers, writers] = [new UnderWay(), new UnderWay()];
  let called = 0;
  for (const ends of returning) {
    const end = at(ends).return;
    for (; called < calls.length; called++) {
      const position = calls[called] as number;
      const operation = at(position);
      if (operation.call > end) break;
      slotOf[position] = slots.take(slotRole(operation));
      (operation.role === 'reader' ? readers : writers).now.push(position);
    }
    readers.endLayer();
    writers.endLayer();
    (at(ends).role === 'reader' ? readers : writers).leave(ends);
    slots.free(slotRole(at(ends)), slotOf[ends] as number);
  }
  return {
    returning,
    slots: slots.counts,
    slotOf,
    readers: readers.all,
    readersFrom: readers.from,
    writers: writers.all,
    writersFrom: writers.from,
    unknowns: returning.length < operations.length ? unknownsOf(operations, returning) : [],
  };
}

/** Maximum number of operations whose layers are not measured: they take 400 MB at most. */
const FEW = 10_000;

/**
 * Returns the approximate number of bytes of the layers of a history, or 0 for a short one. Where all operations overlap, it
 * grows with the square of their number.
 */
export function bytesOfLayers(operations: readonly SearchOperation[]): number {
  if (operations.length <= FEW) return 0;
  const returning = operations.filter((operation) => operation.return < Infinity);
  const calls = Float64Array.from(returning, ({ call }) => call).sort();
  const returns = Float64Array.from(returning, (operation) => operation.return).sort();
  let underWay = 0;
  let called = 0;
  for (let returned = 0; returned < returns.length; returned++) {
    while (called < calls.length && (calls[called] as number) <= (returns[returned] as number)) called++;
    underWay += called - returned;
  }
  return 8 * underWay;
}

/** The operations under way, layer by layer. */
class UnderWay {
  readonly now: number[] = [];
  readonly all: number[] = [];
  readonly from: number[] = [0];

  endLayer(): void {
    for (const operation of this.now) this.all.push(operation);
    this.from.push(this.all.length);
  }

  /** Removes an operation; the others stay in order of call. */
  leave(operation: number): void {
    const { now } = this;
    for (let i = now.indexOf(operation) + 1; i < now.length; i++) now[i - 1] = now[i] as number;
    now.pop();
  }
}

/** Slots that are assigned and released, for each role. */
class Slots {
  readonly counts: Record<Role, number> = { reader: 0, overwriter: 0, updater: 0 };
  readonly #free: Record<Role, number[]> = { reader: [], overwriter: [], updater: [] };

  take(role: Role): number {
    return this.#free[role].pop() ?? this.counts[role]++;
  }

  free(role: Role, slot: number): void {
    this.#free[role].push(slot);
  }
}

/**
 * Groups the operations of unknown outcome. Those that were called after the last return or that only read are left
 * out, because they have no influence.
 */
function unknownsOf(operations: readonly SearchOperation[], returning: readonly number[]): Unknowns[] {
  const ends = returning.map((position) => (operations[position] as SearchOperation).return);
  const last = ends.at(-1) ?? -Infinity;
  const byStep = new Map<number, number[]>();
  for (let position = 0; position < operations.length; position++) {
    const { call, return: end, step, role } = operations[position] as SearchOperation;
    if (end < Infinity || role === 'reader' || call > last) continue;
    const group = byStep.get(step);
    if (group) group.push(position);
    else byStep.set(step, [position]);
  }
  return [...byStep].map(([step, group]) => {
    const callOf = (position: number): number => (operations[position] as SearchOperation).call;
    group.sort((a, b) => callOf(a) - callOf(b) || a - b);
    const { role } = operations[group[0] as number] as SearchOperation;
    const since = group.map((position) => firstNotBefore(ends, callOf(position)));
    return { step, role, operations: group, since };
  });
}

/** Returns the first index in sorted times whose time is not before the given one. */
function firstNotBefore(times: readonly number[], time: number): number {
  let [low, high] = [0, times.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((times[middle] as number) < time) low = middle + 1;
    else high = middle;
  }
  return low;
}
