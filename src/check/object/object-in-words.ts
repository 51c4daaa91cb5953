import type { Explainer } from '../../api/explainer.js';

/** Objects of the models by which linearizability is judged, by the name of the model. */
const ofModels: Readonly<Record<string, string>> = {
  queue: 'the queue',
  'unordered queue': 'the queue',
  stack: 'the stack',
  bank: 'the bank',
  counter: 'the counter',
  set: 'the set',
  'grow-only set': 'the set',
  'append log': 'the log',
  mutex: 'the lock',
  'reentrant mutex': 'the lock',
  'fenced mutex': 'the lock',
  'key-value': 'the store',
  'multi-register': 'the registers',
  'multi-counter': 'the counters',
};

/** Names the object of a model that an anomaly is about, such as `the queue`; `the register` where there is no model. */
export function objectOfModel(explainer: Explainer): string {
  const model = explainer.fact('model');
  const object = typeof model === 'string' ? ofModels[model.replace(/^keyed /, '')] : undefined;
  return object === 'the set' ? setOrLog(explainer) : (object ?? 'the register');
}

/** Names a set. Logs that are read as a whole are also judged as the set of their entries. */
export const setOrLog = ({ operations }: Explainer): string =>
  operations.some(({ f }) => f === 'append') ? 'the log' : 'the set';
