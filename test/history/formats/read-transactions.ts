import { detectFormat, type ImportOptions, parseEvents } from '../../../src/history/formats/import.js';
import { pair } from '../../../src/history/pair.js';

/** Returns the format of a text, and its transactions as process, type, and steps: `r x 1`. */
export function readTransactions(text: string, options: ImportOptions = {}) {
  const format = options.format ?? detectFormat(text);
  if (format === undefined || format === 'jsonl') throw new Error(`read as ${format}`);
  const { operations, isUntimed } = pair(parseEvents(text, format, options));
  const transactions = operations.map(({ process, type, input, output }) => {
    const steps = (type === 'ok' ? output : input) as readonly (readonly unknown[])[];
    return `${process} ${type}: ${steps.map((step) => step.map(String).join(' ')).join(', ')}`;
  });
  return { format, isUntimed, transactions };
}
