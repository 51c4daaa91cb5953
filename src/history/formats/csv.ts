// CSV files (RFC 4180) with a header row. The delimiter is a comma, a tab or a semicolon.

import { createRequire } from 'node:module';
import type { CsvError } from 'csv-parse/sync';
import { HistoryError, TruncatedInputError, type Value } from '../event.js';
import { excerpt } from '../json.js';
import { parseNumber } from '../numbers.js';
import { parseJson } from '../parser.js';
import type { SourceRecord } from './foreign-event.js';

const DELIMITERS = [',', '\t', ';'];

/** Maximum length of the header, so that a huge file without newlines is rejected quickly. */
const MAX_HEADER_LENGTH = 1_000_000;

const LOOKS_LIKE_JSON = /^(?:[[{"].*|true|false|null)$/s;

/**
 * Parses a CSV file. A cell that is valid JSON is parsed, an empty cell or `nil` is null, and any other is a string.
 * @throws HistoryError if a row has more cells than the header, or its quoting is malformed
 */
export function readCsv(text: string): { columns: readonly string[]; records: SourceRecord[] } {
  const delimiter = detectDelimiter(text);
  const [header, ...rows] = parseRows(text, delimiter);
  const columns = header?.cells.map((name) => name.trim()) ?? [];
  const records = rows.map(({ line, cells }) => {
    if (cells.length > columns.length) {
      throw new HistoryError(
        line,
        `the row has ${cells.length} cells, but the header has ${columns.length} columns: ${columns.join(', ')}. A cell that contains "${delimiter}" must be quoted.`,
      );
    }
    const entries = cells.map((cell, index) => [columns[index] ?? '', parseCell(cell, line)] as const);
    return { line, fields: Object.fromEntries(entries) };
  });
  return { columns, records };
}

/** Returns the delimiter that is most frequent in the first line. */
function detectDelimiter(text: string): string {
  const header = /^[^\r\n]*/.exec(text)?.[0] ?? '';
  if (header.length > MAX_HEADER_LENGTH) {
    throw new HistoryError(
      1,
      `expected a header, but the line has ${header.length} characters: ${excerpt(header)}.`,
    );
  }
  return DELIMITERS.reduce((best, next) =>
    header.split(next).length > header.split(best).length ? next : best,
  );
}

/** Returns the nonblank rows, each with the number of its first line. */
function parseRows(
  text: string,
  delimiter: string,
  relaxQuotes = false,
): { line: number; cells: string[] }[] {
  // Loaded lazily, because most commands never read CSV.
  const { parse } = createRequire(import.meta.url)('csv-parse/sync') as typeof import('csv-parse/sync');
  const rows: { line: number; cells: string[] }[] = [];
  let line = 1;
  try {
    parse(text, {
      bom: true,
      delimiter,
      record_delimiter: ['\r\n', '\n', '\r'],
      relax_column_count: true,
      relax_quotes: relaxQuotes,
      on_record: (cells) => {
        if (cells.length > 1 || cells[0]?.trim() !== '') rows.push({ line, cells });
        line += cells.join().split('\n').length;
        return null;
      },
    });
    return rows;
  } catch (error) {
    const { code, message } = error as CsvError;
    // Unquoted cells may contain JSON strings, as in `["a"]`.
    if (code === 'INVALID_OPENING_QUOTE') return parseRows(text, delimiter, true);
    if (code === 'CSV_QUOTE_NOT_CLOSED') throw new TruncatedInputError(line, 'in a quoted cell');
    throw new HistoryError(line, `malformed CSV (${message}).`);
  }
}

function parseCell(cell: string, line: number): Value {
  const text = cell.trim();
  if (text === '' || text === 'nil') return null;
  const number = parseNumber(text);
  if (number !== undefined && !/^[-+]?0\d/.test(text)) return number;
  if (!LOOKS_LIKE_JSON.test(text)) return text;
  try {
    return parseJson(text) as Value;
  } catch (error) {
    if (error instanceof RangeError) throw new HistoryError(line, `${error.message}.`);
    return text;
  }
}
