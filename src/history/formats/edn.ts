// EDN and JSON histories, as written by Jepsen, Knossos and Elle, and the EDN export.

import { formatEdn, keyToString, toPlainJson } from '../edn.js';
import {
  consumerFields,
  HistoryError,
  type HistoryEvent,
  isList,
  NEMESIS,
  type OperationError,
  type Value,
} from '../event.js';
import { excerpt } from '../json.js';
import { type Notation, NotationReader } from '../parser.js';
import { stepNames } from '../steps.js';
import type { SourceRecord } from './foreign-event.js';

/**
 * Reads the maps of an EDN or JSON file. They may be at the top level, in top-level vectors or lists, or under the
 * key `history` of a map that describes a whole test.
 * @throws HistoryError if the file is malformed or contains anything other than maps
 */
export function* readRecords(text: string, notation: Notation): Generator<SourceRecord> {
  const reader = new NotationReader(text, notation);
  for (let opener = reader.peek(); opener !== ''; opener = reader.peek()) {
    if (opener === '[' || opener === '(') {
      yield* readList(reader);
      continue;
    }
    const rewind = reader.bookmark();
    const record = readRecord(reader);
    if (typeof record.fields['history'] !== 'object' || 'type' in record.fields) {
      yield record;
      continue;
    }
    // Read the test again, this time with the line of each event.
    rewind();
    for (const _ of reader.items()) {
      const key = keyToString(reader.readName());
      if (key === 'history' && /[[(]/.test(reader.peek())) yield* readList(reader);
      else reader.read();
    }
  }
}

function* readList(reader: NotationReader): Generator<SourceRecord> {
  for (const _ of reader.items()) yield readRecord(reader);
}

function readRecord(reader: NotationReader): SourceRecord {
  const opener = reader.peek();
  const { line } = reader;
  if (opener !== '{') {
    throw new HistoryError(
      line,
      `expected a map such as {:process 0, :type :invoke, :f :read, :value nil}, but found ${excerpt(toPlainJson(reader.read()))}.`,
    );
  }
  return { line, fields: reader.readFields() };
}

/** Matches strings that round-trip through EDN keywords. */
const KEYWORD = /^[A-Za-z][\w.*+!?<>=-]*(?:\/[\w.*+!?<>=-]+)?$/;

/**
 * Formats an event as one line of Jepsen's `history.edn`.
 * @param isKeyed true to write values as `[key value]`, as in Jepsen's independent tests
 */
export function formatEdnEvent(event: HistoryEvent, { isKeyed }: { readonly isKeyed: boolean }): string {
  const { index, time, type, process, f, key, value, node, user, error, final, untimed, source } = event;
  const { exact = {} } = event;
  const valueText = formatValue(f, exact.value === undefined ? value : exact.value);
  const shown =
    isKeyed && process !== NEMESIS ? `[${formatEdn(exact.key ?? key ?? null)} ${valueText}]` : valueText;
  const rest = [
    node === undefined ? '' : `, :node ${formatEdn(node)}`,
    user === undefined ? '' : `, :user ${formatEdn(user)}`,
    error === undefined ? '' : `, :error ${formatError(error)}`,
    final ? ', :final? true' : '',
    untimed ? ', :untimed true' : '',
    ...Object.entries(consumerFields(event.consumer ?? {})).map(
      ([name, field]) => `, :${name} ${formatEdn(field)}`,
    ),
    source
      ? `, :source {:line ${source.line}${source.index === undefined ? '' : `, :index ${source.index}`}}`
      : '',
  ];
  const processText = process === NEMESIS ? `:${NEMESIS}` : process;
  return `{:index ${index}, :time ${time}, :type :${type}, :process ${processText}, :f ${keyword(f)}, :value ${shown}${rest.join('')}}`;
}

const keyword = (word: string): string => (KEYWORD.test(word) ? `:${word}` : formatEdn(word));

const formatError = ({ kind, text }: OperationError): string =>
  text === undefined ? keyword(kind) : `[${keyword(kind)} ${formatEdn(text)}]`;

/** Formats a value, with the names of transaction steps as keywords, as Elle expects. */
function formatValue(f: string, value: Value): string {
  if (f !== 'txn' || !isList(value)) return formatEdn(value);
  const steps = Array.from(value, (step) => {
    const [name = null, ...rest] = isList(step) ? step : [];
    return stepNames.has(name)
      ? `[:${name as string}${rest.map((item) => ` ${formatEdn(item)}`).join('')}]`
      : formatEdn(step);
  });
  return `[${steps.join(' ')}]`;
}
