import type { Value } from '../history/event.js';
import type { History } from '../history/operation.js';
import type { Guarantee } from './checker.js';
import { operationsBeside } from './define-checker.js';
import { asIfEmptyAtFirst, type InitialValues, withInitialWrites } from './initial-values.js';
import { objectModelNamed } from './objects/registry.js';
import { isFields } from './objects/values.js';
import { registersToldByValue } from './registers.js';
import { checkersAbout } from './registry.js';
import type { Subject } from './subjects/subject.js';
import { keyOfStep, stepsOf } from '../history/steps.js';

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

const isRegister = ({ name, judgedAs = name }: Subject): boolean => judgedAs === 'register';

/** Returns the means for judging a history as it is. */
export function meansFor(subject: Subject, history: History): Means {
  const model = subject.model !== undefined && knowsAll(subject.model, history) ? subject.model : undefined;
  if (model === undefined && isRegister(subject) && !isToldByValue(subject, history))
    return meansOfModel(subject, history);
  const guarantees = checkersAbout(subject, history).map(({ guarantee }) => guarantee);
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
export function meansFrom(initial: InitialValues, subject: Subject, history: History): Means {
  if (subject.name === 'rw-register') return meansFor(subject, { ...history, initialValues: initial });
  const emptied = isToldByValue(subject, history) ? asIfEmptyAtFirst(history, initial) : undefined;
  if (emptied) return meansFor(subject, emptied);
  const write = subject.name === 'read-modify-write' ? 'swap' : 'write';
  return { ...meansOfModel(subject, withInitialWrites(history, initial, write)), nullReads: 'unknown' };
}

/**
 * Returns the means for registers whose values are written repeatedly. A value then does not identify the write that a
 * read has seen, so the checker has to try orders.
 */
function meansOfModel({ model }: Subject, history: History): Means {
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
export const isToldByValue = (subject: Subject, history: History): boolean =>
  subject.name === 'rw-register' || (isRegister(subject) && registersToldByValue(history) !== undefined);
