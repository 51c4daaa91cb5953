import { findNamed } from '../../base/collections.js';
import type { Value } from '../../history/event.js';
import type { History } from '../../history/operation.js';
import { isReadStep, stepNames } from '../../history/steps.js';
import {
  givesIds,
  hasKeys,
  isTextStore,
  joinsMaps,
  type OperationUsage,
  operationUsage,
  pollsBatches,
  pollsByOffset,
  readsComments,
  readsWhatIsWritten,
  type Shape,
  showsWhatIsAdded,
} from './heuristics.js';
import {
  asRegisters,
  asSet,
  asTransactions,
  asWritesOfTotals,
  showsTotals,
  withNamedLocks,
  writesOneAtATime,
} from './normalize.js';

/** An operation of a subject, and the shapes of its values. */
export interface DataTypeOperation {
  /** Names that histories use for it. */
  readonly names: readonly string[];
  /** Shapes that its argument may have. Default: any. */
  readonly takes?: readonly Shape[];
  /** Shapes that its answer may have. Default: any. */
  readonly answers?: readonly Shape[];
  /** True if other subjects have it too, such as a read: by itself it does not identify the subject. */
  readonly isShared?: true;
}

/** The subject of a history: the objects that its operations act on, such as registers, a set or a bank. */
export interface DataType {
  readonly name: string;
  /** Noun phrase that follows "taken for". */
  readonly title: string;
  readonly operations: readonly DataTypeOperation[];
  /** Names of the steps that its transactions may have. Default: it has no transactions. */
  readonly steps?: readonly string[];
  /** Checks a further condition on the whole history. */
  readonly fits?: (history: History, usages: readonly OperationUsage[]) => boolean;
  /** Converts a history to the operations that its checkers know. Default: returns it unchanged. */
  readonly prepare?: (history: History) => History;
  /** Name of the subject whose checkers judge the result of `prepare`. Default: its own. */
  readonly checkedAs?: string;
  /**
   * Name of the model, one of `objectModels`, by which linearizability is judged. Absent if the checkers of this
   * subject suffice.
   */
  readonly model?: string;
}

/**
 * Returns whether a history may have this subject: the subject has all of its operations, and all shapes of their
 * values.
 */
export function isAbout(dataType: DataType, history: History, usages: readonly OperationUsage[]): boolean {
  const known = usages.map((usage) => dataType.operations.find(({ names }) => names.includes(usage.name)));
  return (
    usages.every((usage, index) => isUsedAs(known[index], usage, dataType)) &&
    known.some((operation) => operation?.isShared !== true) &&
    (dataType.fits?.(history, usages) ?? true)
  );
}

function isUsedAs(
  operation: DataTypeOperation | undefined,
  { takes, answers, steps }: OperationUsage,
  { steps: knownSteps = [] }: DataType,
): boolean {
  if (!operation) return false;
  return isAmong(takes, operation.takes) && isAmong(answers, operation.answers) && isAmong(steps, knownSteps);
}

const isAmong = <T>(some: ReadonlySet<T>, all: readonly T[] | undefined): boolean =>
  all === undefined || [...some].every((one) => all.includes(one));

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
export const dataTypes: readonly DataType[] = [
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
];

/**
 * Recognises the subject of a history by all its operations, including those that failed. Returns undefined if no
 * subject has such operations with such values, or if there are none.
 */
export function detectDataType(history: History): DataType | undefined {
  const usages = operationUsage(history);
  return usages.length === 0 ? undefined : dataTypes.find((dataType) => isAbout(dataType, history, usages));
}

/**
 * Returns the subject of this name.
 * @throws UnknownNameError that lists the subjects there are
 */
export const dataTypeNamed = (name: string): DataType =>
  findNamed('data type', dataTypes, name, (dataType) => dataType.name);

/** Returns why `subjectOf` did not recognise a history, as sentences for people. */
export function explainUnrecognized(history: History): string {
  const usages = operationUsage(history);
  if (usages.length === 0) return 'No client did anything: there is nothing to judge.';
  const known = new Set(dataTypes.flatMap(({ operations }) => operations.flatMap(({ names }) => names)));
  const foreign = usages.filter(({ name }) => !known.has(name));
  if (foreign.length > 0) {
    return `I do not know operations named ${listOf(foreign.map(({ name }) => name))}.`;
  }
  if (usages.every(({ name }) => readNames.includes(name))) {
    return 'It has only reads, which do not tell what was read: --as says it, such as --as bank.';
  }
  if (pollsBatches(history.operations)) {
    return 'Its polls return lists of [offset, message]. For a log, expected {KEY: {"from": OFFSET, "messages": [[OFFSET, MESSAGE], …]}}.';
  }
  return whyStepsUnknown(history) ?? `I know of nothing whose operations are ${listOf(usages.map(inWords))}.`;
}

/** Returns why the steps of a history's transactions are not known; undefined if it has no transactions. */
function whyStepsUnknown({ operations }: History): string | undefined {
  const steps = operations
    .flatMap(({ f, input }) => (f === 'txn' && Array.isArray(input) ? (input as readonly Value[]) : []))
    .flatMap((step) => (Array.isArray(step) && typeof step[0] === 'string' ? [step[0]] : []));
  if (steps.length === 0) return undefined;
  const foreign = [...new Set(steps)].filter((step) => !stepNames.has(step));
  if (foreign.length > 0) {
    return `I do not know steps of transactions named ${listOf(foreign)}. There are ${listOf([...stepNames] as string[])}.`;
  }
  const changes = [...new Set(steps)].filter((step) => !isReadStep([step, null]));
  return `Its transactions have the steps ${listOf(changes)}, which are judged only apart: in one history they are w, append, inc, or add and remove.`;
}

function inWords({ name, takes, answers }: OperationUsage): string {
  const answered = [...answers].filter((shape) => shape !== 'null' && !takes.has(shape));
  return answered.length === 0
    ? name
    : `${name} (which answers ${answered.map((one) => shapeWords[one]).join(' or ')})`;
}

const readNames = ['read', 'get', 'multi-read'];

const shapeWords = {
  null: 'nothing',
  whole: 'a whole number',
  scalar: 'a text or a fraction',
  list: 'a list',
  gaps: 'a list with nulls in it',
  map: 'a map',
  steps: 'the steps of a transaction',
};

const listOf = (names: readonly string[]): string => new Intl.ListFormat('en-GB').format(names);
