import { Command, Option } from '@commander-js/extra-typings';
import { eventOrders } from '../history/formats/event-order.js';
import { formats } from '../history/formats/format.js';
import type { ImportOptions } from '../history/formats/import-history.js';
import { type TimeUnit, timeUnits } from '../history/formats/mapping.js';
import { parseColumns, parseWords } from './parse-mapping.js';

/** Returns a command with options for reading a history. */
export function withImport(name: string) {
  return new Command(name)
    .addOption(
      new Option('--format <name>', 'format of the file (default: recognised by its content)').choices(
        formats.map((format) => format.name),
      ),
    )
    .option(
      '--columns <field=column,...>',
      'names of columns or fields, where they differ from those of splitbrain',
      parseColumns,
    )
    .option('--words <type=word|word,...>', 'further words for invoke, ok, fail and info', parseWords)
    .addOption(
      new Option('--time-unit <unit>', 'unit of times (default: ns)').choices(
        Object.keys(timeUnits) as TimeUnit[],
      ),
    )
    .addOption(
      new Option(
        '--order <source>',
        'what to trust if timestamps decrease in the file (default: time, if sorting is unambiguous)',
      ).choices(eventOrders),
    )
    .option(
      '--independent',
      "values are [key value], as in Jepsen's independent tests (default: if they look like it)",
    )
    .option('--no-independent', 'values are values, even if they look like [key value]')
    .addOption(
      new Option(
        '--failed-cas <meaning>',
        'meaning of a failed cas (default: compared-unequal in logs, did-not-happen elsewhere)',
      ).choices(['did-not-happen', 'compared-unequal'] as const),
    );
}

/** Values of the options for reading a history. */
export type GivenImport = ReturnType<ReturnType<typeof withImport>['opts']>;

/** Converts options of the command line to options of the importer. */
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

/** List of the formats for `--help`. */
export const formatHelp = `Formats:
${formats.map(({ name, summary }) => `  ${name.padEnd(12)} ${summary}`).join('\n')}`;
