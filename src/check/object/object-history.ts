// Translates a history to the inputs and outputs of a model.

import type { Model, TimedOperation } from 'porcupine-ts';
import { firstIndex } from '../../base/binary-search.js';
import { describePosition, isList, positionOf, type Value } from '../../history/event.js';
import { excerpt, formatJson } from '../../history/json.js';
import { completionPositionOf, type History, INSPECT, type Operation } from '../../history/operation.js';
import { makeModel } from './make-model.js';
import { describeOperations, type ObjectModel, UnexpectedValueError } from './model.js';
import { objectModelNamed, objectModels } from './models.js';

/** Thrown when an operation does not fit a model. The message lists the operations that do. */
export class UnsupportedOperationError extends Error {
  override readonly name = 'UnsupportedOperationError';
}

/** A history in the form that `porcupine-ts` checks. */
export interface ObjectHistory {
  readonly model: Model<unknown, unknown, unknown>;
  /** The arguments with which `makeModel` recreates the model. */
  readonly arguments: Parameters<typeof makeModel>;
  /** The operations. Their times are event indexes, so that they never tie. */
  readonly operations: readonly TimedOperation<unknown, unknown>[];
  /** The number of reads that count as indeterminate because they returned null. */
  readonly unknownReads: number;
  /** The operations whose results could have contradicted the model. */
  readonly tested: readonly Operation[];
  /** The result of the first read, if the model takes an initial value and no earlier write explains that result. */
  readonly firstRead: Value | undefined;
  /** Returns the recorded operation for a translated one. */
  readonly sourceOf: (operation: TimedOperation<unknown, unknown>) => Operation;
}

/** The module from which worker threads import `makeModel`. */
export const modelModule = (): URL => new URL('./make-model.js', import.meta.url);

/** Facts about an object that its history does not contain. */
export interface ObjectOptions {
  /** The initial value. Default: that of the model. */
  readonly initial?: Value | undefined;
  /** The meaning of a read that returned null: a `value` (the default), or an `unknown` result, as in Knossos. */
  readonly nullReads?: 'value' | 'unknown' | undefined;
}

/**
 * Translates a history for the model with the given name.
 * @throws UnknownNameError if there is no such model
 * @throws UnsupportedOperationError if an operation does not fit the model
 */
export function objectHistory(
  history: History,
  name: string,
  { initial, nullReads }: ObjectOptions = {},
): ObjectHistory {
  const all = history.operations.filter(({ f, type }) => type !== 'fail' && f !== INSPECT);
  const named = objectModelNamed(name);
  const model = named.variantFor?.(new Set(all.map(({ f }) => f))) ?? named;
  if (initial !== undefined && !model.takesInitial) {
    const alternatives = objectModels.filter(({ takesInitial }) => takesInitial).map((other) => other.name);
    throw new UnsupportedOperationError(
      `The model ${model.name} always starts empty and takes no initial value. Models that take one: ${alternatives.join(', ')}.`,
    );
  }
  const isKeyed = !model.hasKeys && all.some(({ key }) => key !== undefined);
  const recorded = isKeyed ? all.filter((operation) => !isEmptyRead(operation)) : all;
  const supported = new Map(model.operations.flatMap((entry) => entry.names.map((f) => [f, entry] as const)));

  const tested: Operation[] = [];
  const initializedKeys = new Set<string | undefined>();
  let unknownReads = 0;
  const operations = recorded.map((operation): TimedOperation<unknown, unknown> => {
    const { index: call, f, key, type, completedIndex } = operation;
    const conversion = supported.get(f);
    if (!conversion)
      throw unsupported(model, operation, 'invocation', `the model ${model.name} does not support "${f}"`);
    if (isKeyed && key === undefined)
      throw unsupported(model, operation, 'invocation', 'it has no key, but other operations do');
    let event: EventKind = 'invocation';
    try {
      const input = isKeyed ? { key, input: conversion.input(operation) } : conversion.input(operation);
      if (type === 'info') return { input, call, outcome: 'info' };
      if (conversion.isRead && operation.output === null && nullReads === 'unknown') {
        unknownReads++;
        return { input, call, outcome: 'info' };
      }
      event = 'completion';
      const output = conversion.output?.(operation) ?? null;
      if (!conversion.isBlind?.(operation)) {
        if (model.infersInitial && !initializedKeys.has(key)) initializedKeys.add(key);
        else tested.push(operation);
      }
      return { input, output, call, return: completedIndex, outcome: 'ok' };
    } catch (error) {
      throw error instanceof UnexpectedValueError
        ? unsupported(model, operation, event, `expected ${error.message}`)
        : error;
    }
  });

  const firstRead = recorded.find(({ f, type }) => type === 'ok' && supported.get(f)?.isRead);
  const args: ObjectHistory['arguments'] = [
    model.model,
    initial ?? model.initial?.(recorded) ?? null,
    isKeyed,
  ];
  return {
    model: makeModel(...args),
    arguments: args,
    operations,
    unknownReads,
    tested: model.tested?.(recorded) ?? tested,
    firstRead:
      model.takesInitial && firstRead && !mayHaveBeenWritten(firstRead, recorded)
        ? firstRead.output
        : undefined,
    sourceOf: ({ call }) => recorded[firstIndex(recorded, ({ index }) => index >= call)] as Operation,
  };
}

/** Some of Jepsen's independent tests contain reads with neither a key nor a result. */
const isEmptyRead = ({ f, key, input, output }: Operation): boolean =>
  key === undefined && input === null && output === null && ['read', 'get'].includes(f);

function mayHaveBeenWritten(read: Operation, operations: readonly Operation[]): boolean {
  const value = formatJson(read.output);
  const earlier = operations.slice(
    0,
    firstIndex(operations, ({ index }) => index >= read.completedIndex),
  );
  return earlier.some(({ input }) =>
    [input, ...(isList(input) ? input : [])].some((part) => formatJson(part) === value),
  );
}

type EventKind = 'invocation' | 'completion';

function unsupported(model: ObjectModel, operation: Operation, event: EventKind, problem: string): Error {
  const { process, f, key, input, output, type } = operation;
  const position = event === 'invocation' ? positionOf(operation) : completionPositionOf(operation);
  const call = `${f}${key === undefined ? '' : ` ${key}`} ${excerpt(input)}${type === 'ok' ? ` → ${excerpt(output)}` : ''}`;
  const supports = ({ operations }: ObjectModel): boolean =>
    operations.some(({ names }) => names.includes(f));
  const alternatives = supports(model) ? [] : objectModels.filter(supports).map(({ name }) => name);
  const hint = alternatives.length > 0 ? ` Models that support "${f}": ${alternatives.join(', ')}.` : '';
  return new UnsupportedOperationError(
    `${describePosition(position).replace(/^l/, 'L')}: the operation ${call} of process ${process} does not fit: ${problem}. ${model.name} supports ${describeOperations(model)}.${hint}`,
  );
}
