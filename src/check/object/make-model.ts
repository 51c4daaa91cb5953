import * as porcupine from 'porcupine-ts';
import type { Value } from '../../history/event.js';
import { scalarOf } from '../core/values.js';

type AnyModel = porcupine.Model<unknown, unknown, unknown>;

const factories = {
  register: (initial: porcupine.Scalar) => porcupine.register(initial),
  readModifyWrite: (initial: porcupine.Scalar) => porcupine.readModifyWrite(initial),
  multiRegister: (initial: porcupine.Scalar) => porcupine.multiRegister(initial),
  multiCounter: () => porcupine.multiCounter,
  // The model only compares and concatenates values, so numbers work, too.
  keyValue: (missing: porcupine.Scalar) => porcupine.keyValue(missing as string | null),
  bank: () => porcupine.bank,
  counter: (initial: porcupine.Scalar) =>
    porcupine.counterFrom(typeof initial === 'bigint' ? initial : Number(initial)),
  set: () => porcupine.set(),
  growOnlySet: () => porcupine.growOnlySet(),
  queue: () => porcupine.queue(),
  unorderedQueue: () => porcupine.unorderedQueue(),
  stack: () => porcupine.stack(),
  appendLog: () => porcupine.appendLog(),
  mutex: () => porcupine.mutex,
  reentrantMutex: () => porcupine.reentrantMutex,
  fencedMutex: () => porcupine.fencedMutex,
} as const satisfies Readonly<Record<string, (initial: porcupine.Scalar) => unknown>>;

/** The name of a model in `porcupine-ts`. */
export type ModelName = keyof typeof factories;

/**
 * Creates a model by name. Worker threads need this, because a model cannot be sent to them.
 * @param isKeyed true if each key is a separate object
 */
export function makeModel(name: ModelName, initial: Value, isKeyed: boolean): AnyModel {
  const model = factories[name](scalarOf(initial)) as AnyModel;
  return isKeyed ? porcupine.keyed(model) : model;
}
