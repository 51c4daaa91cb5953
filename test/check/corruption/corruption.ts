// Vocabulary of the corruption tests. A valid history is a list of operations that do not overlap, produced by a
// sequential model of the data type. That makes it obvious what a guarantee forbids, without asking any checker.
import type { Value } from '../../../src/history/event.js';
import type { Draft } from '../make-history.js';

/** An operation of a sequential history. Its times follow from its position. */
export type Step = Omit<Draft, 'invoked' | 'ended'>;

/** Returns a random integer from 0 up to, but not including, `bound`. */
export type Random = (bound: number) => number;

/** A way to corrupt a valid history. */
export interface Corruption {
  readonly name: `${'drop' | 'duplicate' | 'invent' | 'reorder' | 'delay'}: ${string}`;
  /** Guarantees that every corrupted history violates. */
  readonly violates: readonly string[];
  /** Returns the history corrupted at this step, or undefined if the corruption does not apply there. */
  readonly apply: (step: Step, history: Position) => readonly Step[] | undefined;
}

/** A position in a valid history. */
export interface Position {
  readonly all: readonly Step[];
  readonly before: readonly Step[];
  readonly after: readonly Step[];
  /** Returns the history with a different result for the step at this position. */
  readonly returning: (value: Value) => readonly Step[];
}

/** Valid histories of one data type, and their corruptions. */
export interface DataType {
  /** Name of the data type, as given to `--as`. */
  readonly name: string;
  readonly generate: (random: Random) => readonly Step[];
  readonly corruptions: readonly Corruption[];
}

export const NODES = ['n1', 'n2', 'n3'];
/** A value that no client writes. */
export const GARBAGE = 999_999;

export const isOk = ({ type = 'ok' }: Step): boolean => type === 'ok';

/** Returns the successful steps with this name. */
export const successful = (steps: readonly Step[], f: string): readonly Step[] =>
  steps.filter((step) => step.f === f && isOk(step));

/** Returns one operation per node for the final phase. */
export const finalSteps = (f: string, value: Value, key?: string): Step[] =>
  NODES.map((node, index) => ({ process: 100 + index, f, value, node, final: true, ...(key && { key }) }));

/** Returns the history with the results of all final operations changed. */
export const withFinals = (steps: readonly Step[], change: (step: Step) => Value): readonly Step[] =>
  steps.map((step) => (step.final ? { ...step, value: change(step) } : step));

/** Gives the steps consecutive times, 1 ms apart. */
export const timed = (steps: readonly Step[]): Draft[] =>
  steps.map((step, index) => ({ ...step, invoked: index * 1e6, ended: index * 1e6 + 5e5 }));
