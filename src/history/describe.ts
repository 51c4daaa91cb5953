// Formats values and operations for display.

import { showName, showString, showText } from '../base/escape.js';
import { type TimeFormat, timeFormat } from '../base/format.js';
import { MarkedList } from './edn.js';
import { isList, describePosition, isMap, QUORUM_READERS, type Value } from './event.js';
import { longFraction, unescapeNumeric } from './numbers.js';
import type { Notations, Operation } from './operation.js';
import { isReadStep, keyOfStep, stepsOf } from './steps.js';

/** Default approximate length of a formatted value, in characters. */
const DEFAULT_LENGTH = 48;
const MAX_DEPTH = 6;

let notations: Notations | undefined;

/**
 * Makes `showKey` and `showValue` use the notation of an imported file, such as `:a`. This is global state, because a
 * command reads only one file.
 */
export function useNotations(fileNotations: Notations | undefined): void {
  notations = fileNotations;
}

/** Formats a key in the notation of its source file, or like `showName`. */
export function showKey(key: string, length = 32): string {
  const written = notations?.values.get(key) ?? notations?.names.get(key) ?? QUOTED.exec(key)?.[0];
  return written === undefined ? showName(key, length) : showText(written, length);
}

/** Matches a string key that was quoted to distinguish it from a numeric key with the same digits. */
const QUOTED = /^"[^"\\]*"$/;

/**
 * Formats a value much like JSON, but truncated and with invisible characters escaped.
 * @param length approximate number of characters to keep
 */
export function showValue(value: Value, length = DEFAULT_LENGTH): string {
  return showNested(value, length, 0);
}

function showNested(value: Value, length: number, depth: number): string {
  if (typeof value === 'string') {
    const written = notations?.values.get(value) ?? longFraction(value);
    return written === undefined
      ? showString(unescapeNumeric(value), Math.max(8, length))
      : showText(written, Math.max(8, length));
  }
  if (typeof value !== 'object' || value === null) return String(value);
  if (depth === MAX_DEPTH) return '…';
  if (isList(value)) {
    const items = showItems(value, length, (item, left) => showNested(item, left, depth + 1));
    const mark = value instanceof MarkedList ? value.mark : '';
    return mark.endsWith('#') ? `${showText(mark)}{${items}}` : `${showText(mark)}[${items}]`;
  }
  const fields = Object.entries(value);
  const showField = ([name, field]: readonly [string, Value], left: number): string => {
    const written = notations?.names.get(name);
    const shown = written === undefined ? `${showName(name)}:` : showText(written, 32);
    return `${shown} ${showNested(field, left, depth + 1)}`;
  };
  // A tagged map is represented as a map whose only key is the tag.
  const isTagged = fields.length === 1 && notations?.names.get(fields[0]?.[0] ?? '')?.startsWith('#');
  return isTagged
    ? showField(fields[0] as [string, Value], length)
    : `{${showItems(fields, length, showField)}}`;
}

function showItems<T>(
  items: readonly T[],
  length: number,
  showItem: (item: T, left: number) => string,
): string {
  let text = '';
  for (const [index, item] of items.entries()) {
    const separator = index > 0 ? ', ' : '';
    if (text.length >= length) return `${text}${separator}… ${items.length - index} more`;
    text += separator + showItem(item, Math.max(0, length - text.length));
  }
  return text;
}

/** An operation formatted as the cells of a table row. */
export interface OperationCells {
  /** The client, as returned by `actorOf`. */
  readonly actor: string;
  /** The operation, such as `write x=17` or `read x=9`. */
  readonly summary: string;
  /** The outcome: `ok`, `failed: refused`, `unknown: timeout`. */
  readonly outcome: string;
  /** The time range, such as `1.200–1.204 s`. */
  readonly time: string;
  /** The node that received the request, or empty if unknown. */
  readonly node: string;
  /** The position in an imported file, such as `line 7, index 12`, or empty. */
  readonly source: string;
}

/** Formats an operation as the cells of a table row. */
export function describeOperation(
  operation: Operation,
  times: TimeFormat = timeFormat([operation.invokedAt, operation.endedAt]),
): OperationCells {
  return {
    actor: actorOf(operation),
    summary: formatOperation(operation),
    outcome: outcomeOf(operation),
    time: times.range(operation.invokedAt, operation.completedAt),
    node: operation.node === undefined ? '' : showName(operation.node),
    source: operation.source ? describePosition(operation.source) : '',
  };
}

/** Formats an operation as one line: `client 3  write x=17  ok  1.200–1.204 s  at n2`. */
export function operationLine(operation: Operation, times?: TimeFormat): string {
  const cells = describeOperation(operation, times);
  return Object.values({ ...cells, where: cells.node && `at ${cells.node}` })
    .filter(Boolean)
    .join('  ');
}

/**
 * Returns who invoked an operation: `client 3`, `quorum reader n2`, or in the final phase `final reader n2` or
 * `replica n2`.
 */
export function actorOf({ process, f, final, node }: Operation): string {
  const name = node === undefined ? `${process}` : showName(node);
  if (!final) return process < QUORUM_READERS ? `client ${process}` : `quorum reader ${name}`;
  return f === 'inspect' ? `replica ${name}` : `final reader ${name}`;
}

/** Limits on the length of a formatted operation. */
export interface FormatOptions {
  /** Approximate number of characters per value. */
  readonly length?: number | undefined;
  /** Keys to show of a multi-key operation. Ignored if it accesses none of them. */
  readonly keys?: ReadonlySet<string> | undefined;
}

/** Formats an operation with its result: `write x=17`, `read x=9`, `read x=1 y=null`, `cas x [1, 2] → true`. */
export function formatOperation(operation: Operation, { length, keys }: FormatOptions = {}): string {
  const { f, key, input, output, type } = operation;
  const keySuffix = key === undefined ? '' : ` ${showKey(key)}`;
  switch (f) {
    case 'write':
      return `write ${formatKeyValue(key, input, length)}`;
    case 'read':
      return type === 'ok' ? `read ${formatKeyValue(key, output, length)}` : `read${keySuffix}`;
    case 'multi-read': {
      if (type === 'ok' && isMap(output))
        return `read ${formatEntries(Object.entries(output), length, keys)}`;
      const requested = Object.keys(isMap(input) ? input : {}).slice(0, MAX_ENTRIES);
      return ['read', ...requested.map((name) => showKey(name))].join(' ');
    }
    case 'inspect': {
      if (type !== 'ok' || !isMap(output)) return 'inspect';
      const stored = Object.entries(output).map(([name, entry]) => [name, storedValue(entry)] as const);
      return `holds ${formatEntries(stored, length, keys)}`;
    }
    default: {
      const steps = formatSteps(operation, length);
      if (steps.length > 0) return steps.join(', ');
      const argument = input === null ? '' : ` ${showValue(input, length)}`;
      const result = type === 'ok' && output !== input ? ` → ${showValue(output, length)}` : '';
      return `${showName(f)}${keySuffix}${argument}${result}`;
    }
  }
}

/** Like `formatOperation`, but returns one line for each step of a transaction. */
export function formatOperationLines(operation: Operation, options: FormatOptions = {}): string[] {
  const steps =
    operation.f === 'read' || operation.f === 'write' ? [] : formatSteps(operation, options.length);
  return steps.length > 0 ? steps : [formatOperation(operation, options)];
}

const MAX_STEPS = 4;

/** Formats each step of a transaction: `read x=[]`, `append 1 to y`. */
function formatSteps(
  { type, input, output, partialOutput }: Operation,
  length: number | undefined,
): string[] {
  const steps = stepsOf(type === 'ok' ? output : (partialOutput ?? input));
  const shown = steps.slice(0, MAX_STEPS).map((step) => {
    const [name, , value = null] = step;
    if (name === 'poll') return isMap(step[1]) ? `poll → ${showValue(step[1], length)}` : 'poll';
    const key = keyOfStep(step);
    if (name === 'append' || name === 'add' || name === 'send')
      return `${name} ${showValue(value, length)} to ${showKey(key)}`;
    if (name === 'remove') return `remove ${showValue(value, length)} from ${showKey(key)}`;
    if (name === 'inc') return `add ${showValue(value ?? 1, length)} to ${showKey(key)}`;
    return `${isReadStep(step) ? 'read' : 'write'} ${formatKeyValue(key, value, length)}`;
  });
  return steps.length > MAX_STEPS ? [...shown, `… ${steps.length - MAX_STEPS} more`] : shown;
}

/** Formats a key with its value: `x=17`. */
export function formatKeyValue(key: string | undefined, value: Value, length?: number): string {
  return key === undefined ? showValue(value, length) : `${showKey(key)}=${showValue(value, length)}`;
}

const MAX_ENTRIES = 8;

function formatEntries(
  fields: readonly (readonly [string, Value])[],
  length?: number,
  keys?: ReadonlySet<string>,
): string {
  if (fields.length === 0) return 'nothing';
  const wanted = keys ? fields.filter(([name]) => keys.has(name)) : fields;
  const chosen = wanted.length > 0 ? wanted : fields;
  const shown = chosen
    .slice(0, MAX_ENTRIES)
    .map(([name, value]) => formatKeyValue(name, value, length ?? 24));
  const left = fields.length - shown.length;
  if (left > 0) shown.push(chosen === fields ? `… ${left} more` : '…');
  return shown.join(' ');
}

/** Replicas report `{value, version}` for every key. */
const storedValue = (entry: Value): Value =>
  isMap(entry) && 'value' in entry ? (entry['value'] ?? null) : entry;

/** Returns the keys that an operation accesses. */
export function keysOf({ key, input, output, f }: Operation): readonly string[] {
  if (key !== undefined) return [key];
  if (f !== 'multi-read' && f !== 'inspect') return [];
  return Object.keys([output, input].find(isMap) ?? {});
}

function outcomeOf({ type, error }: Operation): string {
  if (type === 'ok') return 'ok';
  const outcome = type === 'fail' ? 'failed' : 'unknown';
  if (!error) return type === 'fail' ? outcome : `${outcome}: no response`;
  const text = error.text === undefined ? '' : ` (${showText(error.text, 80)})`;
  return `${outcome}: ${showText(error.kind, 40)}${text}`;
}
