// The models that `check --model` accepts, with the conversion of recorded operations for each.

import type { Integer } from 'porcupine-ts';
import { findNamed } from '../../base/collections.js';
import { isList, isMap, type Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { isReadStep, keyOfStep, stepsOf } from '../../history/steps.js';
import { nameOf, scalarOf } from '../core/values.js';
import { testedAcquires } from '../lock/holds.js';
import {
  casArguments,
  itemOf,
  keyOf,
  listOf,
  mapOf,
  type ModelOperation,
  numberOf,
  type ObjectModel,
  textOf,
  UnexpectedValueError,
} from './model.js';

const always = (): boolean => true;

/** Returns a blind update that passes its argument to the model's operation `f`. */
const update = (
  f: string,
  names: readonly string[],
  convert: (value: Value) => unknown = scalarOf,
): ModelOperation => ({
  names,
  argument: 'VALUE',
  isBlind: always,
  input: ({ input }) => ({ f, value: convert(input) }),
});

/** Returns an operation without an argument whose result `convert` passes to the model. */
function query(f: string, names: readonly string[], convert: (value: Value) => unknown): ModelOperation {
  const input = { f };
  return { names, input: () => input, output: ({ output }) => convert(output) };
}

const read: ModelOperation = { ...query('read', ['read', 'get', 'r'], scalarOf), isRead: true };

const cas: ModelOperation = {
  names: ['cas', 'compare-and-set'],
  argument: '[EXPECTED, NEW]',
  input({ input }) {
    const { expected, value } = casArguments(input);
    return { f: 'cas', expected, value };
  },
  output: ({ output }) => output !== false,
};

const casRegister: ObjectModel = {
  name: 'cas-register',
  summary: 'a register with compare-and-set, which returns false if the value is not the expected one',
  model: 'register',
  takesInitial: true,
  operations: [read, update('write', ['write', 'put', 'set', 'w']), cas],
};

const readModifyWrite: ObjectModel = {
  name: 'read-modify-write',
  summary: 'a register whose writes return the previous value, or are all compare-and-set',
  model: 'readModifyWrite',
  takesInitial: true,
  operations: [
    read,
    {
      names: ['swap', 'get-and-set', 'read-modify-write', 'rmw'],
      argument: 'VALUE',
      input: ({ input }) => ({ f: 'swap', value: scalarOf(input) }),
      output: ({ output }) => scalarOf(output),
    },
  ],
  variantFor: (names) =>
    cas.names.some((name) => names.has(name)) ? { ...casRegister, name: 'read-modify-write' } : undefined,
};

type MicroOperation = readonly [f: string, key: Value, value?: Value];

function microOperations(value: Value): readonly MicroOperation[] {
  const isValid = (item: Value): boolean =>
    isList(item) && item.length >= 2 && ['r', 'read', 'w', 'write'].includes(item[0] as string);
  if (isList(value) && value.every(isValid)) return value as readonly MicroOperation[];
  throw new UnexpectedValueError('a list of [r, KEY, null] and [w, KEY, VALUE]');
}

/** Returns the values that an operation read or wrote, by key. */
function valuesByKey({ key, type }: Operation, value: Value): Readonly<Record<string, unknown>> {
  if (key !== undefined) return { [key]: scalarOf(value) };
  if (isMap(value))
    return Object.fromEntries(Object.entries(value).map(([name, entry]) => [name, scalarOf(entry)]));
  if (type === 'info') return {};
  throw new UnexpectedValueError('a key, or a map of values by key');
}

const multiRegister: ObjectModel = {
  name: 'multi-register',
  summary: 'registers that are read and written together, by key or in transactions',
  model: 'multiRegister',
  hasKeys: true,
  takesInitial: true,
  operations: [
    {
      names: ['txn'],
      argument: '[[r KEY null], [w KEY VALUE], …]',
      isBlind: ({ input }) => !microOperations(input).some(isReadStep),
      input: ({ input }) => ({
        f: 'txn',
        steps: microOperations(input).map((step) => {
          const key = String(scalarOf(step[1]));
          return isReadStep(step) ? ['r', key] : ['w', key, scalarOf(step[2] ?? null)];
        }),
      }),
      output: ({ output }) =>
        microOperations(output).map((step) => (isReadStep(step) ? scalarOf(step[2] ?? null) : null)),
    },
    {
      names: ['read', 'multi-read'],
      isRead: true,
      input: (operation) => ({ f: 'read', keys: Object.keys(valuesByKey(operation, operation.output)) }),
      output: (operation) => valuesByKey(operation, operation.output),
    },
    {
      names: ['write', 'multi-write'],
      argument: 'VALUE or {KEY: VALUE, …}',
      isBlind: always,
      input: (operation) => ({ f: 'write', values: valuesByKey(operation, operation.input) }),
    },
  ],
};

const multiCounter: ObjectModel = {
  name: 'multi-counter',
  summary: 'counters that transactions read and increment together',
  model: 'multiCounter',
  hasKeys: true,
  operations: [
    {
      names: ['txn'],
      argument: '[[r KEY null], [inc KEY AMOUNT], …]',
      isBlind: ({ input }) => !stepsOf(input).some(isReadStep),
      input: ({ input }) => ({
        steps: stepsOf(input).map((step) =>
          isReadStep(step) ? ['r', keyOfStep(step)] : ['inc', keyOfStep(step), numberOf(step[2] ?? 1)],
        ),
      }),
      output: ({ output }) =>
        stepsOf(output).map((step) => (isReadStep(step) ? numberOf(step[2] ?? 0) : null)),
    },
  ],
};

const keyedUpdate = (f: string, names: readonly string[]): ModelOperation => ({
  ...update(f, names),
  input: (operation) => ({ f, key: keyOf(operation), value: textOf(operation.input) }),
});

const keyValue: ObjectModel = {
  name: 'key-value',
  summary: 'a key-value store of strings; a missing key reads as null, or as "" if the history uses that',
  model: 'keyValue',
  hasKeys: true,
  takesInitial: true,
  initial(operations) {
    const readsEmpty = operations.some(
      ({ type, f, output }) => type === 'ok' && output === '' && (f === 'get' || f === 'read'),
    );
    return readsEmpty && !operations.some(({ input }) => input === '') ? '' : null;
  },
  operations: [
    { ...query('get', ['get', 'read'], textOf), isRead: true, input: (op) => ({ f: 'get', key: keyOf(op) }) },
    keyedUpdate('put', ['put', 'write', 'set']),
    keyedUpdate('append', ['append']),
    { names: ['delete', 'remove', 'del'], isBlind: always, input: (op) => ({ f: 'delete', key: keyOf(op) }) },
    { ...cas, input: (op) => ({ f: 'cas', ...casArguments(op.input, textOf), key: keyOf(op) }) },
  ],
};

const increment = (names: readonly string[], sign: 1 | -1): ModelOperation => ({
  names,
  argument: 'AMOUNT',
  isBlind: always,
  input: ({ input }) => ({ f: 'add', amount: sign > 0 ? numberOf(input ?? 1) : -numberOf(input ?? 1) }),
});

const counter: ObjectModel = {
  name: 'counter',
  summary: 'a number that can be incremented, decremented and read',
  model: 'counter',
  takesInitial: true,
  initial: () => 0,
  operations: [
    // A counter may not exist before its first update.
    query('read', ['read', 'get'], (output) => numberOf(output ?? 0)),
    increment(['add', 'inc', 'increment'], 1),
    increment(['subtract', 'dec', 'decrement'], -1),
    {
      names: ['add-and-get'],
      argument: 'AMOUNT',
      input: ({ input }) => ({ f: 'add-and-get', amount: numberOf(input) }),
      output: ({ output }) => numberOf(output),
    },
  ],
};

/** A null balance counts as 0. */
function balancesOf(value: Value): Readonly<Record<string, Integer>> | null {
  if (value === null) return null;
  return Object.fromEntries(
    Object.entries(mapOf(value)).map(([account, balance]) => [account, numberOf(balance ?? 0)]),
  );
}

const bank: ObjectModel = {
  name: 'bank',
  summary: 'accounts with transfers; the first read defines the initial balances',
  model: 'bank',
  infersInitial: true,
  operations: [
    {
      names: ['transfer'],
      argument: '{from: ACCOUNT, to: ACCOUNT, amount: AMOUNT}',
      isBlind: always,
      input({ input }) {
        const { from, to, amount } = mapOf(input);
        if (from === undefined || to === undefined)
          throw new UnexpectedValueError('a map with from, to and amount');
        return { f: 'transfer', from: nameOf(from), to: nameOf(to), amount: numberOf(amount ?? null) };
      },
    },
    { ...query('read', ['read', 'get', 'multi-read'], balancesOf), isBlind: ({ output }) => output === null },
    {
      names: ['initial'],
      argument: 'BALANCES',
      input: () => ({ f: 'read' }),
      // The acknowledgment need not repeat the balances.
      output: ({ input, output }) => balancesOf(isMap(output) ? output : input),
    },
  ],
};

const setRead = query('read', ['read', 'get'], listOf);

/** Returns an operation on one element. A boolean result reports whether the set changed or contains the element. */
const elementOperation = (
  f: 'add' | 'remove' | 'contains',
  ...aliases: readonly string[]
): ModelOperation => ({
  ...update(f, [f, ...aliases]),
  argument: 'ELEMENT',
  isBlind: ({ output }) => typeof output !== 'boolean',
  output({ output }) {
    if (typeof output === 'boolean') return output;
    if (f === 'contains') throw new UnexpectedValueError('true or false as the result');
    return null;
  },
});

const set: ObjectModel = {
  name: 'set',
  summary: 'a set with membership queries, or a grow-only set that is read as a whole',
  model: 'set',
  operations: [
    elementOperation('add'),
    elementOperation('remove', 'delete'),
    elementOperation('contains', 'has'),
    setRead,
  ],
  variantFor(names) {
    const operations = [{ ...update('add', ['add']), argument: 'ELEMENT' }, setRead];
    return names.has('read') || names.has('get') ? { ...set, model: 'growOnlySet', operations } : undefined;
  },
};

const removedItem = (output: Value): unknown => (output === null ? null : itemOf(output));

const queue: ObjectModel = {
  name: 'queue',
  summary: 'first in, first out; an empty queue returns null',
  model: 'queue',
  operations: [
    update('enqueue', ['enqueue', 'offer', 'put', 'send'], itemOf),
    query('dequeue', ['dequeue', 'poll', 'take', 'receive'], removedItem),
  ],
};

const stack: ObjectModel = {
  name: 'stack',
  summary: 'last in, first out; an empty stack returns null',
  model: 'stack',
  operations: [update('push', ['push'], itemOf), query('pop', ['pop'], removedItem)],
};

const acquire: ModelOperation = {
  names: ['acquire', 'lock'],
  input: ({ process }) => ({ f: 'acquire', client: process }),
};
const release: ModelOperation = {
  names: ['release', 'unlock'],
  input: ({ process }) => ({ f: 'release', client: process }),
};

const mutex: ObjectModel = {
  name: 'mutex',
  summary: 'a lock with at most one holder at a time',
  model: 'mutex',
  tested: testedAcquires,
  // This lock has no owner.
  operations: [
    { ...acquire, input: () => ({ f: 'acquire' }) },
    { ...release, input: () => ({ f: 'release' }) },
  ],
};

const reentrantMutex: ObjectModel = {
  name: 'reentrant-mutex',
  summary: 'a lock that its holder may acquire again, and must release as many times',
  model: 'reentrantMutex',
  tested: testedAcquires,
  operations: [acquire, release],
};

function fencingTokenOf({ output }: Operation): Integer | null {
  const token = isMap(output) ? (output['fence'] ?? output['token']) : output;
  return typeof token === 'number' || typeof token === 'bigint' ? token : null;
}

const fencedMutex: ObjectModel = {
  name: 'fenced-mutex',
  summary: 'a lock that returns increasing fencing tokens, as TOKEN or {"fence": TOKEN}',
  model: 'fencedMutex',
  operations: [{ ...acquire, output: fencingTokenOf }, release],
};

/** A result that repeats the value is an acknowledgment, not a position. */
const appendedAt = ({ input, output }: Operation): number | null =>
  typeof output === 'number' && output !== input ? output : null;

const appendLog: ObjectModel = {
  name: 'append-log',
  summary: 'an append-only log that is read from the start or from a position',
  model: 'appendLog',
  operations: [
    { ...update('append', ['append']), isBlind: (op) => appendedAt(op) === null, output: appendedAt },
    {
      names: ['read', 'get', 'r'],
      argument: 'POSITION or null',
      input({ input }) {
        if (input === null) return { f: 'read' };
        if (Number.isInteger(input) && (input as number) >= 0) return { f: 'read', from: input };
        throw new UnexpectedValueError('a non-negative position, or null for the start');
      },
      output: ({ output }) => listOf(output ?? []),
    },
  ],
};

/** All models. */
export const objectModels: readonly ObjectModel[] = [
  { ...casRegister, name: 'register', summary: 'a register, with or without compare-and-set' },
  casRegister,
  multiRegister,
  multiCounter,
  keyValue,
  counter,
  bank,
  set,
  queue,
  {
    ...queue,
    name: 'unordered-queue',
    summary: 'a queue that returns its items in any order',
    model: 'unorderedQueue',
  },
  stack,
  mutex,
  reentrantMutex,
  fencedMutex,
  appendLog,
  readModifyWrite,
];

/**
 * Returns the model with the given name.
 * @throws UnknownNameError if there is none
 */
export const objectModelNamed = (name: string): ObjectModel =>
  findNamed('model', objectModels, name, (model) => model.name);
