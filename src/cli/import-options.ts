import { Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { EventType, Value } from '../history/event.js';
import { eventOrders } from '../history/formats/event-order.js';
import { formats } from '../history/formats/format.js';
import { importHistory, type ImportOptions } from '../history/formats/import-history.js';
import { type Field, fields, type TimeUnit, timeUnits } from '../history/formats/mapping.js';
import type { Notations } from '../history/operation.js';
import { showAsWritten } from '../history/show-value.js';

/** Returns a command with the options for reading a history. */
export function withImport(name: string) {
  return new Command(name)
    .addOption(
      new Option('--format <name>', 'input format (default: detected from the content)').choices(
        formats.map((format) => format.name),
      ),
    )
    .option(
      '--columns <field=column,...>',
      'column or field names that differ from splitbrain’s',
      parseColumns,
    )
    .option('--words <type=word|word,...>', 'additional names for invoke, ok, fail and info', parseWords)
    .addOption(
      new Option('--time-unit <unit>', 'unit of timestamps (default: ns)').choices(
        Object.keys(timeUnits) as TimeUnit[],
      ),
    )
    .addOption(
      new Option(
        '--order <source>',
        'which order to trust if timestamps decrease within the file (default: time, if sorting is unambiguous)',
      ).choices(eventOrders),
    )
    .option('--independent', "values are [key value], as in Jepsen's independent tests (default: detected)")
    .option('--no-independent', 'do not split values that look like [key value]')
    .addOption(
      new Option(
        '--failed-cas <meaning>',
        'meaning of a failed cas (default: compared-unequal in logs, did-not-happen elsewhere)',
      ).choices(['did-not-happen', 'compared-unequal'] as const),
    );
}

/** The values of the options for reading a history. */
export type GivenImport = ReturnType<ReturnType<typeof withImport>['opts']>;

/** Converts command-line options to importer options. */
export function importOptions({
  format,
  columns,
  words,
  timeUnit,
  independent,
  failedCas,
  order,
}: GivenImport): ImportOptions {
  const mapping = { ...(columns && { columns }), ...(words && { words }), ...(timeUnit && { timeUnit }) };
  return {
    ...(format && { format }),
    ...(Object.keys(mapping).length > 0 && { mapping }),
    ...(independent !== undefined && { independent }),
    ...(failedCas && { failedCas }),
    ...(order && { order }),
    onNote: (note) => process.stderr.write(`${note}\n`),
  };
}

/** The list of input formats for `--help`. */
export const formatHelp = `Formats:
${formats.map(({ name, summary }) => `  ${name.padEnd(12)} ${summary}`).join('\n')}`;

const types: readonly EventType[] = ['invoke', 'ok', 'fail', 'info'];

/** Parses `f=op,value=arg`, which maps fields to columns. `process=` means that the field has no column. */
export function parseColumns(
  text: string,
  before: Partial<Record<Field, string>> = {},
): Partial<Record<Field, string>> {
  return { ...before, ...assignments(text, fields, 'process=client,f=op') };
}

/** Parses `ok=done|return,info=timeout`, which gives additional names for event types. */
export function parseWords(
  text: string,
  before: Partial<Record<EventType, readonly string[]>> = {},
): Partial<Record<EventType, readonly string[]>> {
  const words = Object.entries(assignments(text, types, 'invoke=call,ok=return|done'));
  return { ...before, ...Object.fromEntries(words.map(([type, list]) => [type, list.split('|')])) };
}

function assignments<Name extends string>(
  text: string,
  names: readonly Name[],
  example: string,
): Partial<Record<Name, string>> {
  const given: Partial<Record<Name, string>> = {};
  for (const assignment of text.split(',')) {
    const index = assignment.indexOf('=');
    const name = names.find((known) => known === assignment.slice(0, index).trim());
    if (index < 1 || name === undefined) {
      throw new InvalidArgumentError(
        `Expected something like ${example}, with names from ${names.join(', ')}; got "${assignment}".`,
      );
    }
    given[name] = assignment.slice(index + 1).trim();
  }
  return given;
}

/** Imports a history. From then on, keys and values are printed in the file's own notation. */
export async function readAsWritten(path: string, options: ImportOptions): ReturnType<typeof importHistory> {
  const read = await importHistory(path, options);
  showAsWritten(read.history.notations);
  return read;
}

/** Converts a value that the user typed in the file's notation, such as `:a`, to the value in the history. */
export function typedValue(typed: Value | undefined, notations: Notations | undefined): Value | undefined {
  const found = [...(notations?.values ?? [])].find(([, written]) => written === typed);
  return found ? found[0] : typed;
}
