import { Option } from '@commander-js/extra-typings';
import type { RunRecord } from '../../reports/run/record.js';
import { renderVerdict, summarizeVerdict } from '../../reports/terminal/run.js';
import { shellQuote } from '../base/escape.js';
import { formatJson } from '../history/format-json.js';
import { printing } from './printing.js';

/** Amount of what a command prints of a verdict; by default a summary of about ten lines. */
export interface Detail {
  /** Every guarantee, anomaly and figure. */
  readonly verbose?: true | undefined;
  /** Only the answer, on one line. */
  readonly quiet?: true | undefined;
  /** The verdict as JSON. */
  readonly json?: true | undefined;
}

export const verboseOption = new Option('-v, --verbose', 'print every guarantee, anomaly and figure');
export const quietOption = new Option('-q, --quiet', 'print only the answer, on one line');
export const jsonOption = new Option('--json', 'print the verdict as JSON');

export interface Shown {
  readonly run: RunRecord;
  /** Object that `--json` prints. */
  readonly data: object;
  /** Text that always follows the verdict. */
  readonly more?: string;
  /** Command that prints everything; default: the present one with `--verbose`. */
  readonly details?: string;
}

/** Prints the verdict of a run in the requested amount of detail. */
export function printVerdict({ run, data, more = '', details }: Shown, detail: Detail): void {
  process.stdout.write(
    `${textOf({ run, data, details: details ?? presentCommand() }, detail)}${detail.json ? '' : more}\n`,
  );
}

function textOf(
  { run, data, details }: Shown & { readonly details: string },
  { json, quiet, verbose }: Detail,
): string {
  if (json) return formatJson(data, 2);
  if (verbose) return renderVerdict(run, printing);
  const summary = summarizeVerdict(run, quiet ? { ...printing, width: Infinity } : printing, details);
  return quiet ? (summary.split('\n')[0] as string) : summary;
}

const presentCommand = (): string =>
  ['npx', 'splitbrain', ...process.argv.slice(2), '--verbose'].map(shellQuote).join(' ');
