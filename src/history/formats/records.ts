import type { Value } from '../event.js';
import { HistoryError } from '../pair.js';
import { show } from './foreign-event.js';
import { type Notation, NotationReader } from './notation.js';
import { nameOf, plainOf } from './plain-value.js';

/** An event or operation in a file: its values by name, and its first line. */
export interface SourceRecord {
  readonly line: number;
  readonly fields: Readonly<Record<string, Value>>;
}

/**
 * Reads the maps of a file in EDN or JSON: one after the other, in vectors or lists that span the file, or under
 * `history` in one map about a whole test.
 * @throws HistoryError when the file is malformed, or holds anything other than maps
 */
export function* readRecords(text: string, notation: Notation): Generator<SourceRecord> {
  const reader = new NotationReader(text, notation);
  for (let opener = reader.peek(); opener !== ''; opener = reader.peek()) {
    if (opener === '[' || opener === '(') {
      yield* items(reader, opener);
      continue;
    }
    const before = reader.place;
    const record = readRecord(reader);
    const { history } = record.fields;
    if (typeof history !== 'object' || 'type' in record.fields) {
      yield record;
      continue;
    }
    const after = reader.place;
    reader.returnTo(before);
    yield* historyOf(reader);
    reader.returnTo(after);
  }
}

function* items(reader: NotationReader, opener: string): Generator<SourceRecord> {
  const { line } = reader;
  reader.enter();
  while (!reader.leaves(opener, line)) yield readRecord(reader);
}

/** Reads the items under `history` in a map that is known to have it. */
function* historyOf(reader: NotationReader): Generator<SourceRecord> {
  reader.peek();
  const { line } = reader;
  reader.enter();
  while (!reader.leaves('{', line)) {
    const name = nameOf(reader.readName());
    const opener = reader.peek();
    if (name === 'history' && (opener === '[' || opener === '(')) yield* items(reader, opener);
    else reader.read();
  }
}

function readRecord(reader: NotationReader): SourceRecord {
  const opener = reader.peek();
  const { line } = reader;
  if (opener !== '{') {
    throw new HistoryError(
      line,
      `expected a map such as {:process 0, :type :invoke, :f :read, :value nil}, but found ${show(plainOf(reader.read()))}.`,
    );
  }
  return { line, fields: reader.readFields() };
}
