import * as porcupine from 'porcupine-ts';
import type { Value } from '../../history/event.js';
import { scalarOf } from '../core/values.js';

type AnyModel = porcupine.Model<unknown, unknown, unknown>;

/** The name of a model in `porcupine-ts`. */
export type ModelName =
  | 'register'
  | 'readModifyWrite'
  | 'multiRegister'
  | 'multiCounter'
  | 'keyValue'
  | 'bank'
  | 'counter'
  | 'set'
  | 'growOnlySet'
  | 'queue'
  | 'unorderedQueue'
  | 'stack'
  | 'appendLog'
  | 'mutex'
  | 'reentrantMutex'
  | 'fencedMutex';

const factories: Readonly<Record<ModelName, (initial: porcupine.Scalar) => unknown>> = {
  register: (initial) => porcupine.register(initial),
  readModifyWrite: (initial) => porcupine.readModifyWrite(initial),
  multiRegister: (initial) => porcupine.multiRegister(initial),
  multiCounter: () => porcupine.multiCounter,
  // The model only compares and concatenates values, so numbers work, too.
  keyValue: (missing) => porcupine.keyValue(missing as string | null),
  bank: () => porcupine.bank,
  counter: (initial) => porcupine.counterFrom(typeof initial === 'bigint' ? initial : Number(initial)),
  set: () => porcupine.set(),
  growOnlySet: () => porcupine.growOnlySet(),
  queue: () => porcupine.queue(),
  unorderedQueue: () => porcupine.unorderedQueue(),
  stack: () => porcupine.stack(),
  appendLog: () => porcupine.appendLog(),
  mutex: () => porcupine.mutex,
  reentrantMutex: () => porcupine.reentrantMutex,
  fencedMutex: () => porcupine.fencedMutex,
};

/**
 * Creates a model by name. Worker threads need this, because a model cannot be sent to them.
 * @param isKeyed true if each key is a separate object
 */
export function makeModel(name: ModelName, initial: Value, isKeyed: boolean): AnyModel {
  const model = factories[name](scalarOf(initial)) as AnyModel;
  return isKeyed ? porcupine.keyed(model) : model;
}
