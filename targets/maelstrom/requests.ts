import { type Body, ErrorCode, type PlannedOperation, type Value } from 'splitbrain';
import type { Fields } from './answers.js';

/** The request for one operation of a workload, as defined in Maelstrom's `doc/workloads.md`. */
export interface Request {
  readonly ask: (operation: PlannedOperation) => Body;
  /** Fields that the answer must have. */
  readonly fields: Fields;
  /** Returns the operation's result from the answer. Default: its own argument. */
  readonly result?: (answer: Body) => Value;
  /** Result of the operation if the answer is an error with this code. */
  readonly resultOfError?: { readonly code: number; readonly value: Value };
}

type Requests = Readonly<Record<string, Request>>;

/**
 * Returns the number of a key, because Maelstrom's keys are numbers: histories call key 4 `k4`. Other keys stay texts.
 */
export const numberOfKey = (key: string): string => /^k(\d+)$/.exec(key)?.[1] ?? key;

const keyOf = ({ key = '' }: PlannedOperation): string | number => {
  const name = numberOfKey(key);
  return name === key ? key : Number(name);
};

const field =
  (name: string) =>
  (answer: Body): Value =>
    answer[name] as Value;

const linKv: Requests = {
  read: {
    ask: (operation) => ({ type: 'read', key: keyOf(operation) }),
    fields: { value: 'anything' },
    result: field('value'),
    resultOfError: { code: ErrorCode.keyDoesNotExist, value: null },
  },
  write: {
    ask: (operation) => ({ type: 'write', key: keyOf(operation), value: operation.value }),
    fields: {},
  },
  cas: {
    ask(operation) {
      const [from, to] = operation.value as readonly [Value, Value];
      return { type: 'cas', key: keyOf(operation), from, to };
    },
    fields: {},
  },
};

const counter: Requests = {
  add: { ask: ({ value }) => ({ type: 'add', delta: value }), fields: {} },
  read: { ask: () => ({ type: 'read' }), fields: { value: 'whole number' }, result: field('value') },
};

const txn: Requests = {
  txn: {
    ask: ({ value }) => ({ type: 'txn', txn: value }),
    fields: { txn: 'list' },
    result: field('txn'),
  },
};

const byWorkload: Readonly<Record<string, Requests>> = {
  echo: {
    echo: {
      ask: ({ value }) => ({ type: 'echo', echo: value }),
      fields: { echo: 'anything' },
      result: field('echo'),
    },
  },
  'unique-ids': {
    generate: { ask: () => ({ type: 'generate' }), fields: { id: 'anything' }, result: field('id') },
  },
  broadcast: {
    broadcast: { ask: ({ value }) => ({ type: 'broadcast', message: value }), fields: {} },
    read: { ask: () => ({ type: 'read' }), fields: { messages: 'list' }, result: field('messages') },
  },
  'g-set': {
    add: { ask: ({ value }) => ({ type: 'add', element: value }), fields: {} },
    read: { ask: () => ({ type: 'read' }), fields: { value: 'list' }, result: field('value') },
  },
  'g-counter': counter,
  'pn-counter': counter,
  'txn-list-append': txn,
  'txn-rw-register': txn,
};

/** Returns the requests of a workload; for one that Maelstrom does not have, those of its key-value store. */
export const requestsOf = (workload: string): Requests => byWorkload[workload] ?? linKv;

/** Names of all operations that nodes support. */
export const operationNames: readonly string[] = [
  ...new Set([linKv, ...Object.values(byWorkload)].flatMap((requests) => Object.keys(requests))),
  // Operations of the workload kafka. They are not in the table, because its clients remember what they have read.
  'send',
  'poll',
];
