import { findNamed } from '../../base/collections.js';
import type { Value } from '../../history/event.js';
import type { History } from '../../history/operation.js';
import { isReadStep, stepNames } from '../../history/steps.js';
import { type OperationUsage, operationUsage } from './operation-usage.js';
import { pollsBatches } from './signs.js';
import { type DataType, isAbout } from './subject.js';
import { dataTypes as all } from './subjects.js';

const dataTypes: readonly DataType[] = all;

/**
 * Recognises the subject of a history by all its operations, including those that failed. Returns undefined if no
 * subject has such operations with such values, or if there are none.
 */
export function dataTypeOf(history: History): DataType | undefined {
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
export function whyUnrecognised(history: History): string {
  const usages = operationUsage(history);
  if (usages.length === 0) return 'No client did anything: there is nothing to judge.';
  const known = new Set(dataTypes.flatMap(({ operations }) => operations.flatMap(({ names }) => names)));
  const foreign = usages.filter(({ name }) => !known.has(name));
  if (foreign.length > 0) {
    return `I do not know operations named ${listOf(foreign.map(({ name }) => name))}.`;
  }
  if (usages.every(({ name }) => reading.includes(name))) {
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

const reading = ['read', 'get', 'multi-read'];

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
