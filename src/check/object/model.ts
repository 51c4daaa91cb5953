// The interface between recorded operations and the sequential specifications (models) of `porcupine-ts`.

import type { Integer, Scalar } from 'porcupine-ts';
import { isList, isMap, type Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { type Fields, scalarOf } from '../core/values.js';
import type { ModelName } from './make-model.js';

/** An operation that a model supports. Its conversions throw `UnexpectedValueError` on malformed values. */
export interface ModelOperation {
  /** Its names in histories. Messages use the first. */
  readonly names: readonly string[];
  /** A description of its argument, such as `VALUE` or `[EXPECTED, NEW]`, if it has one. */
  readonly argument?: string;
  /** True if it returns the object's value and changes nothing. */
  readonly isRead?: true;
  /** Converts the invocation to the model's input. */
  input(operation: Operation): unknown;
  /** Converts a successful completion to the model's output. Default: null. */
  output?(operation: Operation): unknown;
  /** Returns true if the operation is always legal and reveals nothing, like a blind write. It is then not evidence. */
  isBlind?(operation: Operation): boolean;
}

/** A kind of object whose histories can be checked for linearizability. */
export interface ObjectModel {
  readonly name: string;
  readonly summary: string;
  readonly operations: readonly ModelOperation[];
  /** The model in `porcupine-ts`. */
  readonly model: ModelName;
  /** True if the model handles keys itself. Otherwise each key is a separate object. */
  readonly hasKeys?: boolean;
  /** True if the user may set the initial value. */
  readonly takesInitial?: boolean;
  /** True if the first read defines the initial value, and so is not evidence. */
  readonly infersInitial?: boolean;
  /** Returns the default initial value. Default: null. */
  initial?(operations: readonly Operation[]): Value;
  /** Returns the operations that could have contradicted the model. Default: all successful ones that are not blind. */
  tested?(operations: readonly Operation[]): readonly Operation[];
  /** Returns a variant of the model if a history with these operation names needs one. */
  variantFor?(names: ReadonlySet<string>): ObjectModel | undefined;
}

/** Lists the operations of a model in one line. */
export const describeOperations = ({ operations }: ObjectModel): string =>
  operations.map(({ names: [name], argument = '' }) => `${name} ${argument}`.trim()).join(', ');

/** Thrown when a value does not fit a model. The message describes the expected value. */
export class UnexpectedValueError extends Error {
  override readonly name = 'UnexpectedValueError';
}

function reject(expected: string): never {
  throw new UnexpectedValueError(expected);
}

/** Like `scalarOf`, but never quotes strings, because the model concatenates them. */
export const textOf = (value: Value): Scalar => (typeof value === 'string' ? value : scalarOf(value));

/** Converts a value to an item of a queue or a stack. */
export function itemOf(value: Value): string | number | bigint {
  const item = scalarOf(value) ?? reject('a value other than null, which means "empty"');
  return typeof item === 'boolean' ? String(item) : item;
}

/** Returns a value that must be a number. */
export const numberOf = (value: Value): Integer =>
  typeof value === 'number' || typeof value === 'bigint' ? value : reject('a number');

/** Returns a value that must be a map. */
export const mapOf = (value: Value): Fields => (isMap(value) ? value : reject('a map'));

/** Converts a result that must be a list. */
export const listOf = (value: Value): Scalar[] =>
  isList(value) ? value.map(scalarOf) : reject('a list as the result');

/** Converts the argument of a compare-and-set. */
export function casArguments(input: Value, convert = scalarOf): { expected: Scalar; value: Scalar } {
  if (!isList(input) || input.length !== 2) reject('[EXPECTED, NEW]');
  return { expected: convert(input[0] ?? null), value: convert(input[1] ?? null) };
}

/** Returns the key of an operation that must have one. */
export const keyOf = ({ key }: Operation): string => key ?? reject('a key');
