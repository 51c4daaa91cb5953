/** Mark of classes whose instances hide nothing: all of their fields can be read. */
export const SEEN: unique symbol = Symbol('splitbrain: seen');

/** The part of a function's behaviour that is not in its code. */
export interface Captured {
  /** Number of the place in the code where the function was made. */
  readonly site: number;
  /** Number of variables that it uses of the functions around it, `this` among them. */
  readonly count: number;
  /** Returns the present value of the variable with this number. Throws if it has none yet. */
  readonly read: (at: number) => unknown;
}

const captured = new WeakMap<object, Captured>();

/** Site of functions that were made with `bind`. */
const BOUND = -1;

/** Returns what a function has captured; undefined if its code was not prepared, so that nobody knows. */
export const capturedBy = (action: object): Captured | undefined => captured.get(action);

/** Remembers what a new function has captured, and returns the function. Prepared code calls it. */
export function see<T extends object>(
  action: T,
  site: number,
  count: number,
  read: (at: number) => unknown,
): T {
  captured.set(action, { site, count, read });
  return action;
}

type Bindable = { bind(...given: readonly unknown[]): unknown };

/** Does what `action.bind(…given)` does, and remembers what was bound. Prepared code calls it. */
export function bind(action: Bindable, ...given: readonly unknown[]): unknown {
  const bound = action.bind(...given);
  if (typeof action !== 'function' || typeof bound !== 'function') return bound;
  const parts = [action, ...given];
  return see(bound, BOUND, parts.length, (index) => parts[index]);
}
