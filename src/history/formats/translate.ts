// The last stage of an import, which validates foreign events and converts them to history events.

import {
  describePosition,
  type ExactValues,
  HistoryError,
  type HistoryEvent,
  isList,
  isMap,
  isNil,
  NEMESIS,
  type OperationError,
  type SourcePosition,
  type Value,
} from '../event.js';
import { excerpt, formatJson } from '../json.js';
import { actionName, isNemesis } from '../nemesis.js';
import { type ForeignEvent, isTransaction, sourceOf } from './foreign-event.js';
import { ProcessNumbers } from './processes.js';

/** Options that determine how the events of a file are interpreted. */
export interface SourceRules {
  /**
   * Meaning of a `cas` that completed with `fail` and no error: either it did not happen, or its comparison failed,
   * which counts as `ok` with the result `false`.
   */
  readonly failedCas: 'did-not-happen' | 'compared-unequal';
  /** True if values are `[key value]`. Detected by default. */
  readonly independent?: boolean | undefined;
}

interface Pending {
  readonly position: SourcePosition;
  readonly f: string;
  readonly key: string | undefined;
  /** The original key, if it is not a string. */
  readonly exactKey: Value | undefined;
}

/**
 * Converts foreign events to history events, with consecutive indexes and numeric processes. An event without a
 * timestamp gets that of the preceding event.
 * @param ordered events in real-time order (see `orderEvents`)
 * @throws HistoryError if the events do not form a history
 */
export function* translateEvents(
  ordered: readonly ForeignEvent[],
  { failedCas, independent = hasIndependentKeys(ordered) }: SourceRules,
): Generator<HistoryEvent> {
  const events = independent ? withKeysFromResults(ordered) : ordered;
  const processes = new ProcessNumbers(events);
  const nameKey = keyNames(events, independent);
  const hasTimes = events.some(({ time }) => time !== undefined);
  const pendingByProcess = new Map<number, Pending>();
  let index = 0;
  let time = 0;
  for (const event of events) {
    time = hasTimes ? Math.min(Math.round(event.time ?? time), Number.MAX_SAFE_INTEGER) : index;
    const position = sourceOf(event);
    const origin = {
      ...(event.isUntimed && { untimed: true as const }),
      ...((position.line !== index + 1 || position.index !== index) && { source: position }),
    };
    if (isNemesis(event.process)) {
      yield { index: index++, ...nemesisEvent(event), time, ...origin };
      continue;
    }
    const process = processes.numberOf(event);
    const pending = pendingByProcess.get(process);
    if (event.type === 'invoke') {
      if (pending) {
        throw new HistoryError(
          position,
          `process ${excerpt(event.process ?? 0)} invokes ${excerpt(event.f)} while its ${pending.f} at ${describePosition(pending.position)} is still pending. A process can have only one pending operation, so concurrent operations need different processes.`,
        );
      }
      const { f, key, value } = invocationOf(event, independent, nameKey);
      const exact = exactValues(event, value, independent);
      pendingByProcess.set(process, { position, f, key, exactKey: exact.key });
      yield {
        index: index++,
        process,
        type: 'invoke',
        f,
        ...(key !== undefined && { key }),
        value,
        time,
        ...tags(event),
        ...withExact(exact),
        ...origin,
      };
      continue;
    }
    if (!pending) {
      throw new HistoryError(
        position,
        `process ${excerpt(event.process ?? 0)} completes ${excerpt(event.f)} (${event.type}), but has no pending operation.`,
      );
    }
    pendingByProcess.delete(process);
    const { f, key } = pending;
    const completion = completionOf(event, pending, { independent, failedCas, nameKey });
    if (completion.type === 'info') processes.retire(event);
    yield {
      index: index++,
      process,
      ...completion,
      f,
      ...(key !== undefined && { key }),
      time,
      ...tags(event),
      ...withExact({ ...exactValues(event, completion.value, independent), key: pending.exactKey }),
      ...origin,
    };
  }
}

type OptionalExactValues = { readonly [Field in keyof ExactValues]: Value | undefined };

/**
 * Returns the original key and value of an event, each undefined if JSON represents it exactly.
 * @param value the value of the converted event
 */
function exactValues(event: ForeignEvent, value: Value, independent: boolean): OptionalExactValues {
  const { key, value: original = null, exact } = event;
  if (!independent || !isKeyedValue(original)) {
    return {
      key: exact?.key ?? (typeof key === 'string' || key === null ? undefined : key),
      value: value === original ? exact?.value : undefined,
    };
  }
  const [exactKey, exactValue] = (exact?.value ?? original) as readonly Value[];
  const differs = value === original[1] && exactValue !== value;
  return {
    key: typeof exactKey === 'string' ? undefined : exactKey,
    value: differs ? exactValue : undefined,
  };
}

function withExact({ key, value }: OptionalExactValues): Pick<HistoryEvent, 'exact'> {
  if (key === undefined && value === undefined) return {};
  return { exact: { ...(key !== undefined && { key }), ...(value !== undefined && { value }) } };
}

const tags = ({ node, user, isFinal, consumer }: ForeignEvent): Partial<HistoryEvent> => ({
  ...(typeof node === 'string' && { node }),
  ...((typeof user === 'string' || typeof user === 'number') && { user: String(user) }),
  ...(isFinal && { final: true }),
  ...(consumer && { consumer }),
});

const nemesisEvent = ({
  f,
  value = null,
  error,
  exact,
}: ForeignEvent): Omit<HistoryEvent, 'index' | 'time'> => ({
  process: NEMESIS,
  type: 'info',
  f: actionName(f),
  value,
  ...withError(error),
  ...(exact && { exact }),
});

const withError = (error: Value | undefined): Pick<HistoryEvent, 'error'> =>
  isNil(error) ? {} : { error: errorOf(error) };

function invocationOf(
  event: ForeignEvent,
  independent: boolean,
  nameKey: NameKey,
): { f: string; key: string | undefined; value: Value } {
  const { f, value = null } = event;
  const name = isNil(f) && isTransaction(value) ? 'txn' : f;
  if (typeof name !== 'string') {
    throw new HistoryError(
      sourceOf(event),
      `"f" must be an operation name such as read or write, but is ${excerpt(f)}.`,
    );
  }
  // An operation that never returned a result may have no key.
  if (!independent || value === null) return { f: name, key: nameKey(event.key), value };
  if (!isKeyedValue(value)) {
    throw new HistoryError(
      sourceOf(event),
      `expected the value of ${name} to be [key value], as in Jepsen's independent tests, but found ${excerpt(value)}.`,
    );
  }
  return { f: name, key: nameKey(value[0]), value: value[1] };
}

function completionOf(
  event: ForeignEvent,
  { position, f, key }: Pending,
  { independent, failedCas, nameKey }: Required<SourceRules> & { readonly nameKey: NameKey },
): Pick<HistoryEvent, 'type' | 'value' | 'error'> {
  const { type, error } = event;
  const eventKey = nameKey(event.key) ?? key;
  if ((event.f ?? f) !== f || eventKey !== key) {
    const ofKey = (name: string | undefined): string => (name === undefined ? '' : ` of ${name}`);
    throw new HistoryError(
      sourceOf(event),
      `process ${excerpt(event.process ?? 0)} completes ${excerpt(event.f)}${ofKey(eventKey)}, but its pending operation is ${f}${ofKey(key)} (${describePosition(position)}).`,
    );
  }
  let value = event.value ?? null;
  if (independent && (key !== undefined || value !== null)) {
    if (isKeyedValue(value) && nameKey(value[0]) === key) value = value[1];
    else if (type !== 'ok') value = null;
    else {
      throw new HistoryError(
        sourceOf(event),
        `expected the value of ${f} to be [${key ?? 'key'} value], as in its invocation, but found ${excerpt(value)}.`,
      );
    }
  }
  if (type === 'fail' && f === 'cas' && failedCas === 'compared-unequal' && isNil(error))
    return { type: 'ok', value: false };
  return { type, value, ...withError(error) };
}

/** Matches a machine-readable error kind, such as `timed-out` or `not-found`. */
const KIND = /^[\w.!?*+/<>=-]{1,80}$/;

const isKind = (value: Value | undefined): value is string => typeof value === 'string' && KIND.test(value);
const asText = (value: Value): string => (typeof value === 'string' ? value : formatJson(value));

/** Converts an error of any shape: a keyword, a message, `[kind, message]` or a map. */
export function errorOf(error: Value): OperationError {
  if (isMap(error)) {
    const message = [error['text'], error['message']].find((field) => typeof field === 'string');
    return {
      kind: [error['kind'], error['type']].find(isKind) ?? 'error',
      text: message ?? formatJson(error),
    };
  }
  const [kind, ...details] = isList(error) ? error : [error];
  if (!isKind(kind)) return { kind: 'error', text: asText(error) };
  return details.length === 0 ? { kind } : { kind, text: details.map(asText).join(' ') };
}

/** A key and the operation's value for that key. */
export type KeyedValue = readonly [key: Value, value: Value];

/** Returns whether a value is a pair whose first item could be a key. */
export function isKeyedValue(value: Value | undefined): value is KeyedValue {
  return Array.isArray(value) && value.length === 2 && !(typeof value[0] === 'object' && value[0] !== null);
}

/**
 * Returns whether events come from an independent test: all invocations are pairs, at least one kind of operation (a
 * read) is always invoked with `[key nil]`, and all results are pairs or nil. This excludes histories that consist
 * only of compare-and-sets, and sets whose elements are pairs.
 */
function hasIndependentKeys(events: readonly ForeignEvent[]): boolean {
  const isAlwaysRead = new Map<Value, boolean>();
  for (const { type, process, f, key, value } of events) {
    if (process === 'nemesis') continue;
    if (type === 'ok' && !isNil(value) && !isKeyedValue(value)) return false;
    if (type !== 'invoke') continue;
    if (!isKeyedValue(value) || !isNil(key)) return false;
    isAlwaysRead.set(f ?? null, value[1] === null && isAlwaysRead.get(f ?? null) !== false);
  }
  return [...isAlwaysRead.values()].includes(true);
}

/**
 * Returns the result of an operation if it is a pair even though the argument is not: `nil → [key value]` or `key → [key
 * value]`.
 */
export function keyedResult(input: Value | undefined, output: Value | undefined): KeyedValue | undefined {
  if (!isKeyedValue(output)) return undefined;
  return isNil(input) || formatJson(input) === formatJson(output[0]) ? output : undefined;
}

/** Rewrites the invocation of each operation that has a `keyedResult` to `[key nil]`. */
function withKeysFromResults(events: readonly ForeignEvent[]): readonly ForeignEvent[] {
  const rewritten = [...events];
  const open = new Map<Value | undefined, number>();
  for (const [index, { type, process, value }] of events.entries()) {
    const invocationIndex = open.get(process);
    if (type === 'invoke') open.set(process, index);
    else if (invocationIndex !== undefined) {
      const invocation = events[invocationIndex] as ForeignEvent;
      const pair = keyedResult(invocation.value, value);
      if (pair) rewritten[invocationIndex] = { ...invocation, value: [pair[0], null] };
    }
  }
  return rewritten;
}

/** Converts a key to a string. Returns undefined if there is no key. */
export type NameKey = (key: Value | undefined) => string | undefined;

/**
 * Returns the `NameKey` for a file. Strings are kept and other keys are formatted as JSON. If the file has both `1`
 * and `"1"`, the string is quoted.
 * @param independent true if values are `[key value]`
 */
export function keyNames(events: readonly ForeignEvent[], independent: boolean): NameKey {
  const [strings, others] = [new Set<string>(), new Set<Value>()];
  for (const { key, value } of events) {
    const eventKey = independent && isKeyedValue(value) ? value[0] : key;
    if (typeof eventKey === 'string') strings.add(eventKey);
    else if (!isNil(eventKey)) others.add(eventKey);
  }
  const taken = strings.size > 0 ? new Set(Array.from(others, (key) => formatJson(key))) : others;
  return (key) => {
    if (isNil(key)) return undefined;
    return typeof key === 'string' && !taken.has(key) ? key : formatJson(key);
  };
}
