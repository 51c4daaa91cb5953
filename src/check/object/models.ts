import type { Integer } from 'porcupine-ts';
import { findNamed } from '../../base/collections.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { Operation } from '../../history/operation.js';
import { isReadStep, keyOfStep, stepsOf } from '../../history/steps.js';
import { type Fields, isFields, isList, scalarOf } from '../core/values.js';
import { testedAcquires } from '../lock/holds.js';
import {
  changeOf,
  itemOf,
  keyOf,
  type ModelOperation,
  numberOf,
  type ObjectModel,
  pairOf,
  takenOf,
  textOf,
  UnexpectedValueError,
} from './model.js';

const always = (): boolean => true;

/** The input of all reads. */
const READ = { f: 'read' };

const read: ModelOperation = {
  names: ['read', 'get', 'r'],
  isRead: true,
  takes: '',
  ask: () => READ,
  answer: ({ output }) => scalarOf(output),
};

const cas: ModelOperation = {
  names: ['cas', 'compare-and-set'],
  takes: '[EXPECTED, NEW]',
  ask({ input }) {
    const [expected, value] = pairOf(input);
    return { f: 'cas', expected, value };
  },
  answer: ({ output }) => output !== false,
};

/** A register, the most common object of histories. */
export const casRegister: ObjectModel = {
  name: 'cas-register',
  summary: 'a register with compare-and-set; one that answers false has found another value than it expected',
  model: 'register',
  takesInitial: true,
  operations: [
    read,
    {
      names: ['write', 'put', 'set', 'w'],
      takes: 'VALUE',
      isBlind: always,
      ask: ({ input }) => ({ f: 'write', value: scalarOf(input) }),
    },
    cas,
  ],
};

export const register: ObjectModel = {
  ...casRegister,
  name: 'register',
  summary: 'a register, with compare-and-set or without',
};

export const readModifyWrite: ObjectModel = {
  name: 'read-modify-write',
  summary: 'a register on which a write answers the value that it replaces; or on which all writes are cas',
  model: 'readModifyWrite',
  takesInitial: true,
  operations: [
    read,
    {
      names: ['swap', 'get-and-set', 'read-modify-write', 'rmw'],
      takes: 'VALUE',
      ask: ({ input }) => ({ f: 'swap', value: scalarOf(input) }),
      answer: ({ output }) => scalarOf(output),
    },
  ],
  instead: (names) =>
    cas.names.some((name) => names.has(name)) ? { ...casRegister, name: 'read-modify-write' } : undefined,
};

export const counter: ObjectModel = {
  name: 'counter',
  summary: 'a number that is added to, and read',
  model: 'counter',
  takesInitial: true,
  initial: () => 0,
  operations: [
    {
      names: ['read', 'get'],
      takes: '',
      ask: () => ({ f: 'read' }),
      // A counter that no client has changed yet may not exist.
      answer: ({ output }) => numberOf(output ?? 0),
    },
    {
      names: ['add', 'inc', 'increment'],
      takes: 'AMOUNT',
      isBlind: always,
      ask: ({ input }) => ({ f: 'add', amount: input === null ? 1 : numberOf(input) }),
    },
    {
      names: ['subtract', 'dec', 'decrement'],
      takes: 'AMOUNT',
      isBlind: always,
      ask: ({ input }) => ({ f: 'add', amount: input === null ? -1 : -numberOf(input) }),
    },
    {
      names: ['add-and-get'],
      takes: 'AMOUNT',
      ask: ({ input }) => ({ f: 'add-and-get', amount: numberOf(input) }),
      answer: ({ output }) => numberOf(output),
    },
  ],
};

export const keyValue: ObjectModel = {
  name: 'key-value',
  summary:
    'a store of texts by key; a key that is not there reads as null, or as "" where the history does so',
  model: 'keyValue',
  hasKeys: true,
  takesInitial: true,
  initial: readsMissingAs,
  operations: [
    {
      names: ['get', 'read'],
      isRead: true,
      takes: '',
      ask: (operation) => ({ f: 'get', key: keyOf(operation) }),
      answer: ({ output }) => textOf(output),
    },
    ...(['put', 'append'] as const).map((f): ModelOperation => ({
      names: f === 'put' ? ['put', 'write', 'set'] : ['append'],
      takes: 'VALUE',
      isBlind: always,
      ask: (operation) => ({ f, key: keyOf(operation), value: textOf(operation.input) }),
    })),
    {
      names: ['delete', 'remove', 'del'],
      takes: '',
      isBlind: always,
      ask: (operation) => ({ f: 'delete', key: keyOf(operation) }),
    },
    {
      ...cas,
      ask(operation) {
        const [expected, value] = pairOf(operation.input, textOf);
        return { f: 'cas', key: keyOf(operation), expected, value };
      },
    },
  ],
};

/** Returns "" if a read answered it although no client wrote it, otherwise null. */
function readsMissingAs(operations: readonly Operation[]): Value {
  const isEmptyRead = ({ type, f, output }: Operation): boolean =>
    type === 'ok' && output === '' && (f === 'get' || f === 'read');
  return operations.some(isEmptyRead) && !operations.some(({ input }) => input === '') ? '' : null;
}

export const multiRegister: ObjectModel = {
  name: 'multi-register',
  summary: 'registers that are read and written together, by key or in transactions',
  model: 'multiRegister',
  hasKeys: true,
  takesInitial: true,
  operations: [
    {
      names: ['txn'],
      takes: '[[r KEY null], [w KEY VALUE], …]',
      isBlind: ({ input }) => !microOperations(input).some(([f]) => isRead(f)),
      ask: ({ input }) => ({ f: 'txn', steps: microOperations(input).map(stepOf) }),
      answer: ({ output }) =>
        microOperations(output).map(([f, , value = null]) => (isRead(f) ? scalarOf(value) : null)),
    },
    {
      names: ['read', 'multi-read'],
      isRead: true,
      takes: '',
      ask: (operation) => ({ f: 'read', keys: Object.keys(valuesByKey(operation, operation.output)) }),
      answer: (operation) => scalars(valuesByKey(operation, operation.output)),
    },
    {
      names: ['write', 'multi-write'],
      takes: 'VALUE or {KEY: VALUE, …}',
      isBlind: always,
      ask: (operation) => ({ f: 'write', values: scalars(valuesByKey(operation, operation.input)) }),
    },
  ],
};

export const multiCounter: ObjectModel = {
  name: 'multi-counter',
  summary: 'counters that transactions read and change together',
  model: 'multiCounter',
  hasKeys: true,
  operations: [
    {
      names: ['txn'],
      takes: '[[r KEY null], [inc KEY AMOUNT], …]',
      isBlind: ({ input }) => !stepsOf(input).some(isReadStep),
      ask: ({ input }) => ({
        steps: stepsOf(input).map((step) =>
          isReadStep(step) ? ['r', keyOfStep(step)] : ['inc', keyOfStep(step), numberOf(step[2] ?? 1)],
        ),
      }),
      answer: ({ output }) =>
        stepsOf(output).map((step) => (isReadStep(step) ? numberOf(step[2] ?? 0) : null)),
    },
  ],
};

type MicroOperation = readonly [f: Value, key: Value, value?: Value];

const isRead = (f: Value): boolean => f === 'r' || f === 'read';

function microOperations(value: Value): readonly MicroOperation[] {
  const isMicro = (item: Value): boolean =>
    isList(item) && item.length >= 2 && ['r', 'read', 'w', 'write'].includes(item[0] as string);
  if (!isList(value) || !value.every(isMicro))
    throw new UnexpectedValueError('a list of [r, KEY, null] and [w, KEY, VALUE]');
  return value as readonly MicroOperation[];
}

function stepOf([f, key, value = null]: MicroOperation): readonly unknown[] {
  const name = String(scalarOf(key));
  return isRead(f) ? ['r', name] : ['w', name, scalarOf(value)];
}

/** Returns the values that an operation read or wrote, by key. */
function valuesByKey({ key, type }: Operation, value: Value): Fields {
  if (key !== undefined) return { [key]: value };
  if (isFields(value)) return value;
  if (type === 'info') return {};
  throw new UnexpectedValueError('a key, or a map of values by key');
}

const scalars = (values: Fields): Readonly<Record<string, unknown>> =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [key, scalarOf(value)]));

const growOnlySet: ObjectModel = {
  name: 'set',
  summary: '',
  model: 'growOnlySet',
  operations: [
    {
      names: ['add'],
      takes: 'ELEMENT',
      isBlind: always,
      ask: ({ input }) => ({ f: 'add', value: scalarOf(input) }),
    },
    {
      names: ['read', 'get'],
      takes: '',
      ask: () => ({ f: 'read' }),
      answer({ output }) {
        if (!isList(output)) throw new UnexpectedValueError('a list of the elements as the answer');
        return output.map(scalarOf);
      },
    },
  ],
};

const elementwise = (f: 'add' | 'remove' | 'contains', names: readonly string[]): ModelOperation => ({
  names,
  takes: 'ELEMENT',
  isBlind: (operation) => f !== 'contains' && changeOf(operation) === null,
  ask: ({ input }) => ({ f, value: scalarOf(input) }),
  answer(operation) {
    const change = changeOf(operation);
    if (f === 'contains' && change === null) throw new UnexpectedValueError('true or false as the answer');
    return change;
  },
});

export const set: ObjectModel = {
  name: 'set',
  summary: 'a set that is asked about single elements; or one that only grows and is read as a whole',
  model: 'set',
  operations: [
    elementwise('add', ['add']),
    elementwise('remove', ['remove', 'delete']),
    elementwise('contains', ['contains', 'has']),
    ...growOnlySet.operations.slice(1),
  ],
  instead: (names) => (names.has('read') || names.has('get') ? growOnlySet : undefined),
};

export const queue: ObjectModel = {
  name: 'queue',
  summary: 'first in, first out; an empty queue answers null',
  model: 'queue',
  operations: [
    {
      names: ['enqueue', 'offer', 'put', 'send'],
      takes: 'VALUE',
      isBlind: always,
      ask: ({ input }) => ({ f: 'enqueue', value: itemOf(input) }),
    },
    {
      names: ['dequeue', 'poll', 'take', 'receive'],
      takes: '',
      ask: () => ({ f: 'dequeue' }),
      answer: ({ output }) => takenOf(output),
    },
  ],
};

export const unorderedQueue: ObjectModel = {
  ...queue,
  name: 'unordered-queue',
  summary: 'a queue that gives its items back in any order',
  model: 'unorderedQueue',
};

export const stack: ObjectModel = {
  name: 'stack',
  summary: 'last in, first out; an empty stack answers null',
  model: 'stack',
  operations: [
    {
      names: ['push'],
      takes: 'VALUE',
      isBlind: always,
      ask: ({ input }) => ({ f: 'push', value: itemOf(input) }),
    },
    { names: ['pop'], takes: '', ask: () => ({ f: 'pop' }), answer: ({ output }) => takenOf(output) },
  ],
};

export const appendLog: ObjectModel = {
  name: 'append-log',
  summary: 'a log that is appended to, and read from its beginning or from a position',
  model: 'appendLog',
  operations: [
    {
      names: ['append'],
      takes: 'VALUE',
      isBlind: ({ input, output }) => typeof output !== 'number' || output === input,
      ask: ({ input }) => ({ f: 'append', value: scalarOf(input) }),
      // An answer that repeats the value is an acknowledgement, not a position.
      answer: ({ input, output }) => (typeof output === 'number' && output !== input ? output : null),
    },
    {
      names: ['read', 'get', 'r'],
      takes: 'POSITION or null',
      ask({ input }) {
        if (input !== null && !(Number.isInteger(input) && (input as number) >= 0)) {
          throw new UnexpectedValueError('a position from 0, or null for the beginning');
        }
        return input === null ? { f: 'read' } : { f: 'read', from: input };
      },
      answer({ output }) {
        if (output === null) return [];
        if (!isList(output)) throw new UnexpectedValueError('a list of the entries as the answer');
        return output.map(scalarOf);
      },
    },
  ],
};

const lock = (f: 'acquire' | 'release', names: readonly string[]): ModelOperation => ({
  names,
  takes: '',
  ask: () => ({ f }),
});

/** For locks that have an owner, which is the process. */
const lockOf = (f: 'acquire' | 'release', names: readonly string[]): ModelOperation => ({
  ...lock(f, names),
  ask: ({ process }) => ({ f, client: process }),
});

const acquire = ['acquire', 'lock'];
const release = ['release', 'unlock'];

export const mutex: ObjectModel = {
  name: 'mutex',
  summary: 'a lock that one may hold at a time',
  model: 'mutex',
  tested: testedAcquires,
  operations: [lock('acquire', acquire), lock('release', release)],
};

export const reentrantMutex: ObjectModel = {
  name: 'reentrant-mutex',
  summary: 'a lock that the process that holds it may acquire again, and must release as often',
  model: 'reentrantMutex',
  tested: testedAcquires,
  operations: [lockOf('acquire', acquire), lockOf('release', release)],
};

export const fencedMutex: ObjectModel = {
  name: 'fenced-mutex',
  summary: 'a lock that answers a fencing token, greater than any before, or {"fence": TOKEN}',
  model: 'fencedMutex',
  operations: [
    {
      ...lockOf('acquire', acquire),
      answer({ output }) {
        const token = isFields(output) ? (output['fence'] ?? output['token']) : output;
        return typeof token === 'number' || typeof token === 'bigint' ? token : null;
      },
    },
    lockOf('release', release),
  ],
};

/** Accounts between which money is transferred, and which are read together. */
export const bank: ObjectModel = {
  name: 'bank',
  summary: 'accounts between which money is transferred; what they hold at first is what the first read says',
  model: 'bank',
  isToldByFirstRead: true,
  operations: [
    {
      names: ['transfer'],
      takes: '{from: ACCOUNT, to: ACCOUNT, amount: AMOUNT}',
      isBlind: () => true,
      ask({ input }) {
        const { from, to, amount } = fieldsOf(input);
        if (from === undefined || to === undefined)
          throw new UnexpectedValueError('a map with from, to and amount');
        return { f: 'transfer', from: accountOf(from), to: accountOf(to), amount: numberOf(amount ?? null) };
      },
    },
    {
      names: ['read', 'get', 'multi-read'],
      takes: '',
      isBlind: ({ output }) => output === null,
      ask: () => ({ f: 'read' }),
      answer: ({ output }) => balancesOf(output),
    },
    {
      names: ['initial'],
      takes: 'BALANCES',
      ask: () => ({ f: 'read' }),
      // An operation that sets the balances may be acknowledged without repeating them.
      answer: ({ input, output }) => balancesOf(isFields(output) ? output : input),
    },
  ],
};

const accountOf = (account: Value): string => (typeof account === 'string' ? account : formatJson(account));

/** An account without a balance holds nothing. */
const balancesOf = (balances: Value): Readonly<Record<string, Integer>> | null =>
  balances === null
    ? null
    : Object.fromEntries(
        Object.entries(fieldsOf(balances)).map(([account, held]) => [account, numberOf(held ?? 0)]),
      );

function fieldsOf(value: Value): Fields {
  if (!isFields(value)) throw new UnexpectedValueError('a map');
  return value;
}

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
