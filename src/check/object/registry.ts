import { findNamed } from '../../base/collections.js';
import { bank } from './bank.js';
import { appendLog, queue, set, stack, unorderedQueue } from './collections.js';
import { fencedMutex, mutex, reentrantMutex } from './locks.js';
import type { ObjectModel } from './object-model.js';
import {
  casRegister,
  counter,
  keyValue,
  multiCounter,
  multiRegister,
  readModifyWrite,
  register,
} from './registers.js';

/** The kinds of objects against which histories can be judged. */
export const objectModels: readonly ObjectModel[] = [
  register,
  casRegister,
  multiRegister,
  multiCounter,
  keyValue,
  counter,
  bank,
  set,
  queue,
  unorderedQueue,
  stack,
  mutex,
  reentrantMutex,
  fencedMutex,
  appendLog,
  readModifyWrite,
];

/**
 * Returns the model of this name.
 * @throws UnknownNameError that lists the models there are
 */
export const objectModelNamed = (name: string): ObjectModel =>
  findNamed('model', objectModels, name, ({ name: known }) => known);
