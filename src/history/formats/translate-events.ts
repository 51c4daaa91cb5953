import {
  type ExactValues,
  type HistoryEvent,
  NEMESIS,
  type OperationError,
  type SourcePosition,
  type Value,
} from '../event.js';
import { HistoryError } from '../pair.js';
import { describePosition } from '../source-place.js';
import { errorOf } from './error-of.js';
import { type ForeignEvent, show, sourceOf } from './foreign-event.js';
import { hasIndependentKeys, isKeyedValue, withKeysOfAnswers } from './independent-keys.js';
import { keyNames, type NameKey } from './key-names.js';
import { isNemesis, nameOf } from './nemesis/action.js';
import { ProcessNumbers } from './process-numbers.js';
import { isTransaction } from './transaction.js';

/** Rules for interpreting the events of a source. */
export interface SourceRules {
  /**
   * Meaning of a `cas` that ended in `fail`: it did not happen, or it found another value and so compared unequal,
   * which counts as `ok` with value `false`. A `cas` that failed with an error did not happen.
   */
  readonly failedCas: 'did-not-happen' | 'compared-unequal';
  /** True if values are `[key value]`; detected if absent. */
  readonly independent?: boolean | undefined;
}

/** An operation that is under way. */
interface Open {
  readonly place: SourcePosition;
  readonly f: string;
  readonly key: string | undefined;
  /** The key as the file has it, if that is no text. */
  readonly exactKey: Value | undefined;
}

/**
 * Converts the events of a source to a history: indexes from 0, numbers for processes, and a new number when a
 * process continues after an unknown outcome. An event without a timestamp gets that of the event before it.
 * @param given events in real-time order (see `orderEvents`)
 * @throws HistoryError when the events cannot be a history, with the line in the source
 */
export function* translateEvents(
  given: readonly ForeignEvent[],
  { failedCas, independent = hasIndependentKeys(given) }: SourceRules,
): Generator<HistoryEvent> {
  const events = independent ? withKeysOfAnswers(given) : given;
  const processes = new ProcessNumbers(events);
  const nameKey = keyNames(events, independent);
  const hasTimes = events.some(({ time }) => time !== undefined);
  const open = new Map<number, Open>();
  let index = 0;
  let time = 0;
  for (const event of events) {
    time = hasTimes ? Math.min(Math.round(event.time ?? time), Number.MAX_SAFE_INTEGER) : index;
    const place = sourceOf(event);
    const about = {
      ...(event.isUntimed && { untimed: true as const }),
      ...((place.line !== index + 1 || place.index !== index) && { source: place }),
    };
    if (isNemesis(event.process)) {
      yield { index: index++, ...nemesisEvent(event), time, ...about };
      continue;
    }
    const process = processes.numberOf(event);
    const begun = open.get(process);
    if (event.type === 'invoke') {
      if (begun) {
        throw new HistoryError(
          place,
          `process ${show(event.process ?? 0)} invokes ${show(event.f)} while its ${begun.f} of ${describePosition(begun.place)} is under way; a process does one thing at a time. Where several are under way at once, each needs a process of its own.`,
        );
      }
      const { f, key, value } = invocationOf(event, independent, nameKey);
      const exact = exactValues(event, value, independent);
      open.set(process, { place, f, key, exactKey: exact.key });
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
        ...about,
      };
      continue;
    }
    if (!begun) {
      throw new HistoryError(
        place,
        `process ${show(event.process ?? 0)} ends ${show(event.f)} (${event.type}), but has none under way; each operation must be invoked before it ends.`,
      );
    }
    open.delete(process);
    const { f, key } = begun;
    const completion = completionOf(event, begun, { independent, failedCas, nameKey });
    if (completion.type === 'info') processes.retire(event);
    yield {
      index: index++,
      process,
      ...completion,
      f,
      ...(key !== undefined && { key }),
      time,
      ...tags(event),
      ...withExact({ ...exactValues(event, completion.value, independent), key: begun.exactKey }),
      ...about,
    };
  }
}

/**
 * Returns the key and value of an event as the file has them, each undefined if JSON says the same.
 * @param value the event's value in the history
 */
function exactValues(
  { key, value: given, exact }: ForeignEvent,
  value: Value,
  independent: boolean,
): { readonly key: Value | undefined; readonly value: Value | undefined } {
  if (!independent || !isKeyedValue(given)) {
    return {
      key: exact?.key ?? numberOnly(key),
      value: value === (given ?? null) ? exact?.value : undefined,
    };
  }
  const [exactKey, exactValue] = (exact?.value ?? given) as readonly Value[];
  const isSame = value === given[1] && exactValue !== value;
  return { key: typeof exactKey === 'string' ? undefined : exactKey, value: isSame ? exactValue : undefined };
}

/** Returns a key unless it is a text, or there is none. */
const numberOnly = (key: Value | undefined): Value | undefined =>
  typeof key === 'string' || key === null ? undefined : key;

const withExact = ({
  key,
  value,
}: { readonly [Field in keyof ExactValues]: Value | undefined }): {
  exact?: ExactValues;
} =>
  key === undefined && value === undefined
    ? {}
    : { exact: { ...(key !== undefined && { key }), ...(value !== undefined && { value }) } };

const tags = ({
  node,
  user,
  isFinal,
  consumer,
}: ForeignEvent): Pick<HistoryEvent, 'node' | 'user' | 'final' | 'consumer'> => ({
  ...(typeof node === 'string' && { node }),
  // The source may identify users by numbers.
  ...((typeof user === 'string' || typeof user === 'number') && { user: String(user) }),
  ...(isFinal && { final: true }),
  ...(consumer && { consumer }),
});

function nemesisEvent({ f, value, error, exact }: ForeignEvent): Omit<HistoryEvent, 'index' | 'time'> {
  return {
    process: NEMESIS,
    type: 'info',
    f: nameOf(f),
    value: value ?? null,
    ...withError(error),
    ...(exact && { exact }),
  };
}

const withError = (error: Value | undefined): { error?: OperationError } =>
  error === undefined || error === null ? {} : { error: errorOf(error) };

function invocationOf(
  event: ForeignEvent,
  independent: boolean,
  nameKey: NameKey,
): { f: string; key: string | undefined; value: Value } {
  const { f, value = null } = event;
  const name =
    typeof f === 'string' ? f : (f === undefined || f === null) && isTransaction(value) ? 'txn' : undefined;
  if (name === undefined) {
    throw new HistoryError(
      sourceOf(event),
      `expected what the operation does, such as read or write, but ${f === undefined ? 'there is no "f"' : `"f" is ${show(f)}`}.`,
    );
  }
  // An operation that was never answered may name no key.
  if (!independent || value === null) return { f: name, key: nameKey(event.key), value };
  if (!isKeyedValue(value)) {
    throw new HistoryError(
      sourceOf(event),
      `expected the value of ${name} to be [key value], as in Jepsen's independent tests, but it is ${show(value)}.`,
    );
  }
  return { f: name, key: nameKey(value[0]), value: value[1] };
}

function completionOf(
  event: ForeignEvent,
  { place, f, key }: Open,
  { independent, failedCas, nameKey }: Required<SourceRules> & { readonly nameKey: NameKey },
): Pick<HistoryEvent, 'type' | 'value' | 'error'> {
  const { type, error } = event;
  const isSame =
    (event.f === undefined || event.f === null || event.f === f) && (nameKey(event.key) ?? key) === key;
  if (type === 'invoke' || !isSame) {
    const about = nameKey(event.key) ?? key;
    throw new HistoryError(
      sourceOf(event),
      `process ${show(event.process ?? 0)} ends ${show(event.f)}${about === undefined ? '' : ` of ${about}`}, but what it has under way is the ${f}${key === undefined ? '' : ` of ${key}`} of ${describePosition(place)}.`,
    );
  }
  let value = event.value ?? null;
  if (independent && (key !== undefined || value !== null)) {
    if (isKeyedValue(value) && nameKey(value[0]) === key) value = value[1];
    else if (type !== 'ok') value = null;
    else {
      throw new HistoryError(
        sourceOf(event),
        `expected the value of ${f} to be [${key ?? 'key'} value], as it was invoked, but it is ${show(value)}.`,
      );
    }
  }
  if (
    type === 'fail' &&
    f === 'cas' &&
    failedCas === 'compared-unequal' &&
    (error === undefined || error === null)
  ) {
    return { type: 'ok', value: false };
  }
  return { type, value, ...withError(error) };
}
