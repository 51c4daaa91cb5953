import { showName, showText } from '../base/escape.js';
import { type TimeFormat, timeFormat } from '../base/format.js';
import { QUORUM_READERS, type Value } from './event.js';
import type { Operation } from './operation.js';
import { showKey, showValue } from './show-value.js';
import { describePosition } from './source-place.js';
import { isReadStep, keyOfStep, type Step, stepsOf } from './steps.js';

/** An operation in words, in parts that line up in a table. */
export interface OperationWords {
  /**
   * The client, such as `client 3`. In the final phase it is `final reader n2` or `replica n2`, and `quorum reader n2`
   * for reads while only a quorum works.
   */
  readonly who: string;
  /** The operation, such as `write x=17` or `read x=9`. */
  readonly what: string;
  /** The outcome: `ok`, `failed: refused`, `unknown: timeout`. */
  readonly outcome: string;
  /** The time, such as `1.200–1.204 s`. */
  readonly when: string;
  /** The node that the client sent it to; empty where it is unknown. */
  readonly where: string;
  /** Its place in a file from elsewhere, such as `line 7, index 12`; otherwise empty. */
  readonly place: string;
}

/** Describes an operation in words. */
export function describeOperation(
  operation: Operation,
  times: TimeFormat = timeFormat([operation.invokedAt, operation.endedAt]),
): OperationWords {
  return {
    who: actorOf(operation),
    what: whatOf(operation),
    outcome: outcomeOf(operation),
    when: times.range(operation.invokedAt, operation.completedAt),
    where: operation.node === undefined ? '' : showName(operation.node),
    place: operation.source ? describePosition(operation.source) : '',
  };
}

/** Describes an operation in a line: `client 3  write x=17  ok  1.200–1.204 s  at n2`. */
export function operationLine(operation: Operation, times?: TimeFormat): string {
  const { who, what, outcome, when, where, place } = describeOperation(operation, times);
  return [who, what, outcome, when, where && `at ${where}`, place].filter(Boolean).join('  ');
}

/** Names the client or reader that invoked an operation. */
export function actorOf({ process, f, final, node }: Operation): string {
  const at = node === undefined ? `${process}` : showName(node);
  if (!final) return process < QUORUM_READERS ? `client ${process}` : `quorum reader ${at}`;
  return f === 'inspect' ? `replica ${at}` : `final reader ${at}`;
}

/** Options for the length of a description. */
export interface WhatOptions {
  /** Approximate number of characters shown of each value. */
  readonly length?: number | undefined;
  /** Keys to which the description of an operation on several keys is limited, if it has one of them. */
  readonly keys?: ReadonlySet<string> | undefined;
}

/** Describes an operation with its result: `write x=17`, `read x=9`, `read x=1 y=null`, `cas x [1, 2] → true`. */
export function whatOf(operation: Operation, { length, keys }: WhatOptions = {}): string {
  const { f, key, input, output, type } = operation;
  switch (f) {
    case 'write':
      return `write ${pair(key, input, length)}`;
    case 'read':
      return type === 'ok'
        ? `read ${pair(key, output, length)}`
        : `read${key === undefined ? '' : ` ${showKey(key)}`}`;
    case 'multi-read':
      return type === 'ok' && isFields(output)
        ? `read ${pairs(Object.entries(output), length, keys)}`
        : `read ${
            isFields(input)
              ? Object.keys(input)
                  .slice(0, 8)
                  .map((name) => showKey(name))
                  .join(' ')
              : ''
          }`.trimEnd();
    case 'inspect':
      return type === 'ok' && isFields(output)
        ? `holds ${pairs(
            Object.entries(output).map(([name, held]) => [name, heldValue(held)]),
            length,
            keys,
          )}`
        : 'inspect';
    default: {
      const steps = stepsOf(type === 'ok' ? output : (operation.partialOutput ?? input));
      if (steps.length > 0) return stepsInWords(steps, length).join(', ');
      const dataType = key === undefined ? '' : ` ${showKey(key)}`;
      const argument = input === null ? '' : ` ${showValue(input, length)}`;
      const result = type === 'ok' && output !== input ? ` → ${showValue(output, length)}` : '';
      return `${showName(f)}${dataType}${argument}${result}`;
    }
  }
}

/** Describes an operation like `whatOf`, but a transaction with a line for each step. */
export function whatInLines(operation: Operation, options: WhatOptions = {}): string[] {
  const { f, type, input, output } = operation;
  const steps =
    f === 'read' || f === 'write' ? [] : stepsOf(type === 'ok' ? output : (operation.partialOutput ?? input));
  return steps.length > 0 ? stepsInWords(steps, options.length) : [whatOf(operation, options)];
}

/** Maximum number of steps of a transaction that are shown. */
const MAX_STEPS = 4;

/** Describes each step of a transaction: `read x=[]`, `append 1 to y`. */
function stepsInWords(steps: readonly Step[], length: number | undefined): string[] {
  const words = steps.slice(0, MAX_STEPS).map((step) => {
    const [name, , value = null] = step;
    if (name === 'poll') return isFields(step[1] ?? null) ? `poll → ${showValue(step[1], length)}` : 'poll';
    const key = keyOfStep(step);
    if (name === 'append' || name === 'add' || name === 'send')
      return `${name} ${showValue(value, length)} to ${showKey(key)}`;
    if (name === 'remove') return `remove ${showValue(value, length)} from ${showKey(key)}`;
    if (name === 'inc') return `add ${showValue(value ?? 1, length)} to ${showKey(key)}`;
    return `${isReadStep(step) ? 'read' : 'write'} ${pair(key, value, length)}`;
  });
  const more = steps.length - words.length;
  return [...words, ...(more > 0 ? [`… ${more} more`] : [])];
}

/** Formats a key with its value: `x=17`. */
export function pair(key: string | undefined, value: Value, length?: number): string {
  return key === undefined ? showValue(value, length) : `${showKey(key)}=${showValue(value, length)}`;
}

const SHOWN_PAIRS = 8;

function pairs(
  fields: readonly (readonly [string, Value])[],
  length?: number,
  keys?: ReadonlySet<string>,
): string {
  if (fields.length === 0) return 'nothing';
  const wanted = keys ? fields.filter(([name]) => keys.has(name)) : fields;
  const chosen = wanted.length > 0 ? wanted : fields;
  const shown = chosen.slice(0, SHOWN_PAIRS).map(([name, value]) => pair(name, value, length ?? 24));
  const left = fields.length - shown.length;
  if (left > 0) shown.push(chosen === fields ? `… ${left} more` : '…');
  return shown.join(' ');
}

/** Returns the value that a replica holds. Replicas report `{value, version}` for every key. */
function heldValue(held: Value): Value {
  return isFields(held) && 'value' in held ? (held['value'] ?? null) : held;
}

function isFields(value: Value): value is { readonly [key: string]: Value } {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the keys that an operation acts on. */
export function keysOf({ key, input, output, f }: Operation): readonly string[] {
  if (key !== undefined) return [key];
  if (f !== 'multi-read' && f !== 'inspect') return [];
  return Object.keys(isFields(output) ? output : isFields(input) ? input : {});
}

function outcomeOf({ type, error }: Operation): string {
  if (type === 'ok') return 'ok';
  const word = type === 'fail' ? 'failed' : 'unknown';
  if (!error) return type === 'fail' ? word : `${word}: no answer`;
  const text = error.text === undefined ? '' : ` (${showText(error.text, 80)})`;
  return `${word}: ${showText(error.kind, 40)}${text}`;
}
