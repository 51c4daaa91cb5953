import { readConsumerEvents } from './consumer-events.js';
import { type EventType, type HistoryEvent, NEMESIS, type OperationError, type Value } from './event.js';
import { formatJson } from './format-json.js';
import { HistoryError } from './history-error.js';
import { isTooDeep, MAX_LEVELS, TOO_DEEP } from './nesting.js';

const types: ReadonlySet<string> = new Set<EventType>(['invoke', 'ok', 'fail', 'info']);

function errorOf(line: number, error: unknown): OperationError {
  if (typeof error === 'string') return { kind: error };
  if (typeof error === 'object' && error !== null && 'kind' in error && typeof error.kind === 'string') {
    return error as OperationError;
  }
  throw new HistoryError(line, `"error" must be a text or have a "kind", but is ${show(error)}.`);
}

/** Returns a shortened value for an error message. */
export function show(value: unknown): string {
  if (isTooDeep(value)) {
    return `${Array.isArray(value) ? 'a list' : 'an object'} of more than ${MAX_LEVELS} levels`;
  }
  const text =
    value === undefined ? 'missing' : formatJson(typeof value === 'string' ? value.slice(0, 60) : value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}

function expectType(line: number, name: string, value: unknown, type: 'number' | 'string'): void {
  if (typeof value !== type) {
    throw new HistoryError(line, `"${name}" must be a ${type}, but is ${show(value)}.`);
  }
}

/** The fields of an event before they are validated. */
type Loose = Record<string, unknown>;

/**
 * Makes an event of a program's object or a line of JSON. `index` may be missing (it is then the position from 0),
 * `key` null or missing, and `error` a plain text.
 * @param line number of the event, from 1
 * @throws HistoryError when it is not an event
 */
export function eventOf(json: unknown, line: number): HistoryEvent {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) {
    throw new HistoryError(line, `an event must be an object, but is ${show(json)}.`);
  }
  const { index, process, type, f, key, value, time, node, user, error, final, untimed } = json as Loose;
  if (process !== NEMESIS && !(Number.isSafeInteger(process) && (process as number) >= 0)) {
    throw new HistoryError(
      line,
      `"process" must be a whole number or "${NEMESIS}", but is ${show(process)}.`,
    );
  }
  if (typeof type !== 'string' || !types.has(type)) {
    throw new HistoryError(line, `"type" must be one of ${[...types].join(', ')}, but is ${show(type)}.`);
  }
  if (isTooDeep(value) || isTooDeep(error)) throw new HistoryError(line, `${TOO_DEEP}.`);
  expectType(line, 'f', f, 'string');
  if (typeof time !== 'bigint') expectType(line, 'time', time, 'number');
  if ((time as number) < 0)
    throw new HistoryError(line, `"time" must not be negative, but is ${show(time)}.`);
  if (index !== undefined) expectType(line, 'index', index, 'number');
  if (key !== undefined && key !== null) expectType(line, 'key', key, 'string');
  if (node !== undefined && node !== null) expectType(line, 'node', node, 'string');
  if (user !== undefined && user !== null) expectType(line, 'user', user, 'string');
  // Fields are set one by one, because spreading objects for optional fields takes longer than reading the JSON.
  const event: { -readonly [Field in keyof HistoryEvent]: HistoryEvent[Field] } = {
    index: (index ?? line - 1) as number,
    process: process as number,
    type: type as EventType,
    f: f as string,
    value: (value ?? null) as Value,
    time: Number(time),
  };
  if (typeof key === 'string') event.key = key;
  if (typeof node === 'string') event.node = node;
  if (typeof user === 'string') event.user = user;
  if (error !== undefined && error !== null) event.error = errorOf(line, error);
  if (final === true) event.final = true;
  if (untimed === true) event.untimed = true;
  const consumer = readConsumerEvents(json as Loose);
  if (consumer) event.consumer = consumer;
  if (index === undefined) event.source = { line };
  else if (index !== line - 1) event.source = { line, index: index as number };
  return event;
}
