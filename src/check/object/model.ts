import type { Scalar, Integer } from 'porcupine-ts';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { isList, scalarOf } from '../core/values.js';
import type { ModelName } from './make-model.js';

/** An operation of recorded histories that a model supports. */
export interface ModelOperation {
  /** Names of the operation in recorded histories; messages show the first. */
  readonly names: readonly string[];
  /** True if the operation answers what the object holds, and changes nothing. */
  readonly isRead?: true;
  /** Description of its argument: `VALUE`, `[EXPECTED, NEW]`. Empty if there is none. */
  readonly takes: string;
  /**
   * Returns the model's input.
   * @throws Unfit when the argument is wrong
   */
  ask(operation: Operation): unknown;
  /**
   * Returns true if the operation is always allowed and its answer says nothing about the object, like that of a write:
   * it then proves nothing.
   */
  isBlind?(operation: Operation): boolean;
  /**
   * Returns the model's output; only called for operations that are `ok`. Default: `null`.
   * @throws Unfit when the answer is wrong
   */
  answer?(operation: Operation): unknown;
}

/** A kind of object against which histories can be judged. */
export interface ObjectModel {
  readonly name: string;
  readonly summary: string;
  readonly operations: readonly ModelOperation[];
  /** Name of the model in `porcupine-ts`. */
  readonly model: ModelName;
  /** True if the model's operations name their keys themselves. Otherwise there is one object for each key. */
  readonly hasKeys?: boolean;
  /** Returns the initial value, unless the user sets one. Default: null. */
  initial?(operations: readonly Operation[]): Value;
  /** True if the user may set the initial value. */
  readonly takesInitial?: boolean;
  /** True if the initial value is whatever the first read returns, so that this read proves nothing. */
  readonly isToldByFirstRead?: boolean;
  /**
   * Returns the operations whose answers could have contradicted the model. Default: all that are answered and not blind.
   */
  tested?(operations: readonly Operation[]): readonly Operation[];
  /** Returns the model that histories with these names of operations need instead, if there is one. */
  instead?(names: ReadonlySet<string>): ObjectModel | undefined;
}

/** Lists the operations that a model supports, in one line. */
export const describeOperations = ({ operations }: ObjectModel): string =>
  operations.map(({ names: [name = ''], takes }) => (takes === '' ? name : `${name} ${takes}`)).join(', ');

/** Thrown when an operation's value does not fit the model; the message says what is expected. */
export class UnexpectedValueError extends Error {
  override readonly name = 'Unfit';
}

/** Converts a value like `scalarOf`, but keeps texts, because others are appended to them. */
export const textOf = (value: Value): Scalar => (typeof value === 'string' ? value : scalarOf(value));

/** Converts a value to an item of a queue or stack. */
export function itemOf(value: Value): string | number | bigint {
  if (value === null) throw new UnexpectedValueError('a value other than null, which stands for "empty"');
  const item = scalarOf(value);
  return typeof item === 'boolean' || item === null ? String(item) : item;
}

/** Converts the value that was removed from a queue or stack; null if it was empty. */
export const takenOf = (value: Value): string | number | bigint | null =>
  value === null ? null : itemOf(value);

export function numberOf(value: Value): Integer {
  if (typeof value !== 'number' && typeof value !== 'bigint') throw new UnexpectedValueError('a number');
  return value;
}

/** Returns the expected and the new value of a compare-and-set. */
export function pairOf(value: Value, of = scalarOf): readonly [expected: Scalar, value: Scalar] {
  if (!isList(value) || value.length !== 2) throw new UnexpectedValueError('[EXPECTED, NEW]');
  return [of(value[0] ?? null), of(value[1] ?? null)];
}

/** Returns the key that an operation must have. */
export function keyOf({ key }: Operation): string {
  if (key === undefined) throw new UnexpectedValueError('a key');
  return key;
}

/** Returns whether an operation changed anything, or null if its answer does not say so. */
export const changeOf = ({ output }: Operation): boolean | null =>
  typeof output === 'boolean' ? output : null;
