import type { Guarantee } from '../../api/checker.js';
import { operationsBeside } from '../../api/define-checker.js';
import type { Value } from '../../history/event.js';
import type { History } from '../../history/operation.js';
import { keyOfStep, stepsOf } from '../../history/steps.js';
import type { DataType } from '../data-types/subject.js';
import { objectModelNamed } from '../object/registry.js';
import { isFields } from '../object/values.js';
import { checkersAbout } from '../pipeline/registry.js';
import { asIfEmptyAtFirst, type InitialValues, withInitialWrites } from '../register/initial-values.js';
import { registersToldByValue } from '../register/registers.js';

/** Returns the same initial value for every key of a history. */
export function everywhere(initial: Value, { operations }: History): InitialValues {
  const keys = operations.flatMap(({ f, key, input, output }): readonly (string | undefined)[] => {
    if (f === 'txn') return stepsOf(input).map(keyOfStep);
    return f === 'multi-read' && isFields(output) ? Object.keys(output) : [key];
  });
  return new Map(keys.map((key) => [key, initial]));
}

/** The guarantees by which a history can be judged, and the model that is used for linearizability, if there is one. */
export interface Means {
  readonly history: History;
  readonly guarantees: readonly Guarantee[];
  readonly model?: string | undefined;
  /** Present if a read of null has an unknown result, because registers did not begin with null. */
  readonly nullReads?: 'unknown';
}

const isRegister = ({ name, checkedAs = name }: DataType): boolean => checkedAs === 'register';

/** Returns the means for judging a history as it is. */
export function meansFor(dataType: DataType, history: History): Means {
  const model =
    dataType.model !== undefined && knowsAll(dataType.model, history) ? dataType.model : undefined;
  if (model === undefined && isRegister(dataType) && !isToldByValue(dataType, history))
    return meansOfModel(dataType, history);
  const guarantees = checkersAbout(dataType, history).map(({ guarantee }) => guarantee);
  return {
    history,
    model,
    guarantees: model === undefined ? guarantees : [...guarantees, 'linearizability'],
  };
}

const knowsAll = (model: string, history: History): boolean =>
  operationsBeside(
    objectModelNamed(model).operations.flatMap(({ names }) => names),
    history,
  ).length === 0;

/** Returns the means for judging a history of registers with these initial values. */
export function meansFrom(initial: InitialValues, dataType: DataType, history: History): Means {
  if (dataType.name === 'rw-register') return meansFor(dataType, { ...history, initialValues: initial });
  const emptied = isToldByValue(dataType, history) ? asIfEmptyAtFirst(history, initial) : undefined;
  if (emptied) return meansFor(dataType, emptied);
  const write = dataType.name === 'read-modify-write' ? 'swap' : 'write';
  return { ...meansOfModel(dataType, withInitialWrites(history, initial, write)), nullReads: 'unknown' };
}

/**
 * Returns the means for registers whose values are written repeatedly. A value then does not identify the write that a
 * read has seen, so the checker has to try orders.
 */
function meansOfModel({ model }: DataType, history: History): Means {
  const areReadTogether = history.operations.some(({ f }) => f === 'multi-read');
  return {
    history,
    guarantees: ['linearizability'],
    model: model ?? (areReadTogether ? 'multi-register' : 'register'),
  };
}

/**
 * Returns whether each value in a history of registers is written only once, so that it identifies its write. For transactions their
 * own checkers find that out.
 */
export const isToldByValue = (dataType: DataType, history: History): boolean =>
  dataType.name === 'rw-register' || (isRegister(dataType) && registersToldByValue(history) !== undefined);
