import { withNamedLocks } from './named-locks.js';
import type { Shape } from './operation-usage.js';
import {
  givesIds,
  hasKeys,
  isTextStore,
  joinsMaps,
  pollsBatches,
  pollsByOffset,
  readsComments,
  readsWhatIsWritten,
  showsWhatIsAdded,
} from './signs.js';
import type { DataType, DataTypeOperation } from './subject.js';
import { asWritesOfTotals, showsTotals } from './totals.js';
import { asRegisters, asSet, asTransactions, writesOneAtATime } from './transactions.js';

const plain = ['null', 'whole', 'scalar', 'list', 'gaps', 'map'] as const satisfies readonly Shape[];
const scalars = ['whole', 'scalar'] as const satisfies readonly Shape[];

/** Returns a read of the whole object. */
const reading = (...answers: readonly Shape[]): DataTypeOperation => ({
  names: ['read', 'get'],
  answers: ['null', ...answers],
  isShared: true,
});

const queueOperations: readonly DataTypeOperation[] = [
  { names: ['enqueue', 'offer', 'put', 'send'], takes: ['whole', 'scalar', 'list', 'map'] },
  { names: ['dequeue', 'poll', 'take', 'receive'] },
  { names: ['drain'], answers: ['list', 'null'] },
];

const registerSteps = ['r', 'read', 'w', 'write'];
/** Names of transactions in the histories of Jepsen and Maelstrom. */
const transactions: readonly DataTypeOperation[] = [
  { names: ['txn', 'read', 'write', 'append'], takes: ['steps'], answers: ['steps', 'null'] },
];

/**
 * All subjects. If several fit a history, the first is chosen, so the more likely ones come first. A checker lists in
 * `about` those that it judges.
 */
export const dataTypes = [
  {
    name: 'register',
    title: 'registers that are read and written',
    operations: [
      { names: ['write'], takes: plain },
      { names: ['read'], takes: plain, answers: plain, isShared: true },
      { names: ['multi-read'], answers: ['map'], isShared: true },
    ],
    fits: (history, usages) => readsWhatIsWritten(usages) && !joinsMaps(history.operations, usages),
  },
  {
    name: 'cas-register',
    title: 'registers with compare-and-set',
    operations: [
      { names: ['cas', 'compare-and-set'], takes: ['list', 'gaps'] },
      { names: ['write', 'put', 'set', 'w'], takes: plain },
      { names: ['read', 'get', 'r'], takes: plain, answers: plain, isShared: true },
    ],
    fits: (history, usages) =>
      readsWhatIsWritten(usages) &&
      !joinsMaps(history.operations, usages) &&
      !(hasKeys(history) && isTextStore(usages)),
    model: 'cas-register',
  },
  {
    name: 'read-modify-write',
    title: 'registers of which a write answers the value that it replaces',
    operations: [
      { names: ['swap', 'get-and-set', 'read-modify-write', 'rmw'], takes: plain },
      { names: ['read', 'get', 'r'], takes: plain, answers: plain, isShared: true },
    ],
    model: 'read-modify-write',
  },
  {
    name: 'key-value',
    title: 'a store of texts that are put, appended to and deleted by key',
    operations: [
      { names: ['put', 'write', 'set'], takes: ['null', ...scalars] },
      { names: ['append'], takes: scalars },
      { names: ['delete', 'remove', 'del'], takes: ['null', ...scalars] },
      { names: ['cas', 'compare-and-set'], takes: ['list', 'gaps'] },
      { ...reading(...scalars), takes: plain },
    ],
    fits: (history, usages) => hasKeys(history) && isTextStore(usages),
    model: 'key-value',
  },
  {
    name: 'counter',
    title: 'counters',
    operations: [
      {
        names: ['add', 'inc', 'increment', 'subtract', 'dec', 'decrement', 'add-and-get'],
        takes: ['null', 'whole'],
      },
      reading('whole'),
    ],
  },
  {
    name: 'set',
    title: 'sets that elements are added to, and that are read as a whole',
    operations: [
      {
        names: ['add', 'broadcast', 'remove', 'delete'],
        takes: ['whole', 'scalar', 'list', 'gaps', 'map', 'steps'],
      },
      reading('list', 'steps'),
    ],
    fits: ({ operations }) => showsWhatIsAdded(operations),
    steps: registerSteps,
  },
  {
    name: 'membership',
    title: 'sets that are asked about single elements',
    operations: [
      { names: ['add', 'remove', 'delete'], takes: ['whole', 'scalar', 'list', 'map'], isShared: true },
      { names: ['contains', 'has'], takes: ['whole', 'scalar', 'list', 'map'], answers: ['scalar'] },
    ],
    model: 'set',
  },
  {
    name: 'append-log',
    title: 'logs that are appended to, and read as a whole or from a position',
    operations: [{ names: ['append'], takes: ['whole', 'scalar', 'list', 'map'] }, reading('list')],
    fits: ({ operations }) => showsWhatIsAdded(operations),
    model: 'append-log',
  },
  {
    name: 'offset-log',
    title: 'logs of messages that are polled by offset',
    operations: [
      { names: ['send'], takes: ['whole', 'scalar', 'list', 'map'], answers: ['whole', 'null'] },
      { names: ['poll'], takes: ['null', 'list'], answers: ['map', 'null'] },
    ],
    fits: ({ operations }) => pollsByOffset(operations),
  },
  {
    name: 'queue',
    title: 'queues that give items back in order',
    operations: queueOperations,
    fits: ({ operations }) => !pollsBatches(operations),
    model: 'queue',
  },
  {
    name: 'unordered-queue',
    title: 'queues that give items back in any order',
    operations: queueOperations,
    fits: ({ operations }) => !pollsBatches(operations),
  },
  {
    name: 'stack',
    title: 'stacks',
    operations: [{ names: ['push'], takes: ['whole', 'scalar', 'list', 'map'] }, { names: ['pop'] }],
    model: 'stack',
  },
  {
    name: 'bank',
    title: 'a bank: transfers between accounts, and reads of all balances',
    operations: [
      { names: ['transfer'], takes: ['map'] },
      { names: ['initial'], takes: ['map', 'null'], isShared: true },
      reading('map'),
      { names: ['multi-read'], answers: ['map'], isShared: true },
    ],
    model: 'bank',
  },
  {
    name: 'lock',
    title: 'locks',
    operations: [
      { names: ['acquire', 'lock', 'release', 'unlock', 'fenced-write'] },
      { names: ['read'], isShared: true },
    ],
    prepare: withNamedLocks,
  },
  {
    name: 'unique-ids',
    title: 'a generator of unique ids',
    operations: [{ names: ['generate'] }],
  },
  {
    name: 'echo',
    title: 'values that are sent to be sent back',
    operations: [{ names: ['echo'] }],
  },
  {
    name: 'rows',
    title: 'rows that get an id when they are inserted',
    operations: [
      { names: ['insert'], answers: ['null', ...scalars] },
      { names: ['look-up'], answers: ['map', 'null'] },
      { names: ['read'], isShared: true },
    ],
    fits: ({ operations }) => givesIds(operations),
  },
  {
    name: 'bookings',
    title: 'objects that are booked for some time',
    operations: [
      { names: ['book'], takes: ['map', 'null'] },
      { names: ['read'], isShared: true },
    ],
  },
  {
    name: 'pages',
    title: 'pages that are opened and saved',
    operations: [{ names: ['open'] }, { names: ['save'] }],
  },
  {
    name: 'texts',
    title: 'texts that several users edit',
    operations: [
      { names: ['type'], takes: ['map', 'scalar'] },
      { names: ['erase'], answers: ['null', 'scalar'] },
      { names: ['read'], answers: ['null', 'scalar'], isShared: true },
    ],
  },
  {
    name: 'comments',
    title: 'comments that are written one by one, and read together',
    operations: [
      { names: ['write', 'insert'], takes: scalars },
      { names: ['read'], answers: ['null', 'list'], isShared: true },
    ],
    fits: ({ operations }) => readsComments(operations),
    prepare: asSet,
    checkedAs: 'set',
    model: 'set',
  },
  {
    name: 'long-fork',
    title: 'registers that are written one at a time and read together, as for long forks',
    operations: transactions,
    steps: registerSteps,
    fits: writesOneAtATime,
    prepare: asRegisters,
    checkedAs: 'register',
  },
  {
    name: 'rw-register',
    title: 'transactions that read and write registers',
    operations: transactions,
    steps: registerSteps,
    prepare: asTransactions,
  },
  {
    name: 'list-append',
    title: 'transactions that append to lists and read them',
    operations: transactions,
    steps: ['r', 'read', 'append'],
    prepare: asTransactions,
  },
  {
    name: 'selected-rows',
    title: 'transactions that add rows, remove them, and select them by a condition',
    operations: transactions,
    steps: ['r', 'read', 'add', 'remove'],
    prepare: asTransactions,
  },
  {
    name: 'counter-totals',
    title: 'transactions that change counters and read the totals that they made',
    operations: transactions,
    steps: ['r', 'read', 'inc'],
    fits: showsTotals,
    prepare: asWritesOfTotals,
    checkedAs: 'rw-register',
  },
  {
    name: 'txn-counter',
    title: 'transactions that change counters and read them',
    operations: transactions,
    steps: ['r', 'read', 'inc'],
    prepare: asTransactions,
    model: 'multi-counter',
  },
  {
    name: 'kafka',
    title: 'logs of messages that are sent and polled by offset, as in Kafka',
    operations: [
      { names: ['send', 'txn'], takes: ['steps'], answers: ['steps', 'null'] },
      { names: ['poll'], takes: ['steps', 'null'], answers: ['steps', 'null'] },
      { names: ['assign', 'subscribe', 'crash', 'debug-topic-partitions'], isShared: true },
    ],
    steps: ['send', 'poll'],
    checkedAs: 'offset-log',
  },
] as const satisfies readonly DataType[];

export type DataTypeName = (typeof dataTypes)[number]['name'];
