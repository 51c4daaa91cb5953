import { copyFileSync, existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Option } from '@commander-js/extra-typings';
import { renderReport } from '../../../reports/html/run/page.js';
import { serveStore } from '../../../reports/serve/server.js';
import { requirementsIn } from '../../api/verdict.js';
import { shortPath } from '../../base/files.js';
import { isMachineError } from '../../cluster/replica/exit-codes.js';
import { hashFile, readHistory } from '../../history/formats/jsonl.js';
import type { RunRecord } from '../../run/record.js';
import { RunFolder } from '../../run/run-folder.js';
import { SettingsError } from '../../run/settings.js';
import { reportStage, runRecordOf } from '../../run/stages.js';
import { version } from '../../run/version.js';
import { builtIn } from '../builtins.js';
import { checkInput, checksClaims, type GivenChecking, withChecking } from '../check-input.js';
import { exportFormats, exportHistory } from '../export-history.js';
import { formatHelp, importOptions } from '../import-options.js';
import { interrupted } from '../interrupt.js';
import { parsePort, reporterOption, storeOption } from '../options.js';
import { printVerdict, type VerdictOutput, warnOnce } from '../output.js';
import { catalogForReading, type GivenTrust, warnUnloaded } from '../trusted-catalog.js';

/** `splitbrain report` writes the HTML report of a run or a history, exports a history, or serves the store. */
export function reportCommand() {
  return withChecking('report')
    .description(
      'Writes a history and its verdict as a self-contained HTML page. Accepts every option of `check`. With --export, converts the history for another tool instead; with --serve, serves all runs and campaigns in the store.',
    )
    .argument('[history]', 'a run directory or a history file (optionally gzipped)')
    .option('--title <text>', 'page title (default: the name of the target or file)')
    .option('--notes <text>', 'notes for the top of the page, or a text file that contains them')
    .option(
      '--out <file>',
      'output file (default: NAME.report.html, index.html in a run directory, or stdout for --export)',
    )
    .addOption(
      new Option(
        '--export <format>',
        'convert the history for Knossos and Elle, for splitbrain, or for Perfetto',
      ).choices(exportFormats),
    )
    .addOption(
      new Option('--serve', 'serve the store on localhost, read-only, until Ctrl-C').conflicts([
        'export',
        'out',
      ]),
    )
    .option('--port <number>', 'with --serve: the port, or 0 for any free one', parsePort, 4700)
    .addOption(storeOption)
    .addOption(reporterOption)
    .addHelpText('after', `\n${help}`)
    .action(async (path, { title, notes, out, export: format, serve: isServing, port, store, ...given }) => {
      if (isServing) return serve(path ?? store, port);
      if (path === undefined) {
        throw new SettingsError('Expected a run directory such as store/latest, a history file, or --serve.');
      }
      if (format) return exportHistory(path, format, importOptions(given), out);
      const heading = {
        ...(title !== undefined && { title }),
        ...(notes !== undefined && { notes: paragraphsOf(notes) }),
      };
      // A directory without a history is an incomplete run, for which `reportRun` has the better error message.
      const isDirectory = statSync(path, { throwIfNoEntry: false })?.isDirectory();
      const isRun = checksClaims(path, given) || (isDirectory && !existsSync(join(path, 'history.jsonl')));
      if (given.reporter && !isRun)
        throw new SettingsError('--reporter needs a run directory, such as store/latest.');
      const { file, output } = await (isRun ? reportRun : reportHistory)(path, given, heading, out);
      const report = shortPath(file);
      if (given.verbose ?? given.quiet ?? given.json ?? given.by) {
        printVerdict({ ...output, data: { ...output.data, report } }, given);
      }
      if (!given.json) process.stdout.write(`${report}\n`);
    });
}

const help = `Examples:
  $ npx splitbrain report store/latest
  $ npx splitbrain report examples/histories/cas-register.edn --model cas-register --initial 0
  $ npx splitbrain report examples/histories/register.jsonl --title "Nightly, build 1234" --out nightly.html
  $ npx splitbrain report examples/histories/queue.csv --as queue --columns process=client,f=op,start=begin
  $ npx splitbrain report store/latest --export jepsen-edn --out history.edn
  $ npx splitbrain report store/latest --export chrome-trace --out trace.json
  $ npx splitbrain report --serve

\`check --help\` lists the guarantees, data types and models.
--export jepsen-edn writes keyed operations with values [key value], as in Jepsen's independent tests.

${formatHelp}`;

type Heading = Partial<Pick<RunRecord, 'title' | 'notes'>>;

/** A report that has been written, and the verdict in it. */
interface Written {
  readonly file: string;
  readonly output: VerdictOutput;
}

const MAX_FILE_NAME = 255;

/** Splits the notes into paragraphs. If `notes` names a file, its content is used. */
function paragraphsOf(notes: string): string[] {
  const isFile = notes.length < MAX_FILE_NAME && statSync(notes, { throwIfNoEntry: false })?.isFile();
  return (isFile ? readFileSync(notes, 'utf8') : notes)
    .split(/\n\s*\n/)
    .map((paragraph) => paragraph.trim().replace(/\s+/g, ' '))
    .filter((paragraph) => paragraph !== '');
}

/** Writes the report of a run. The stored verdict is reused unless an option can change it. */
async function reportRun(
  path: string,
  given: GivenChecking & GivenTrust,
  heading: Heading,
  out?: string,
): Promise<Written> {
  const folder = RunFolder.open(path, warnOnce);
  const catalog = await catalogForReading(path, given);
  warnUnloaded(catalog);
  const plan = folder.readPlan(catalog);
  const write = async (output: VerdictOutput): Promise<Written> => {
    const file = await reportStage(folder, { ...output.run, ...heading }, undefined, catalog);
    if (out === undefined) return { file, output };
    mkdirSync(dirname(out), { recursive: true });
    copyFileSync(file, out);
    return { file: out, output };
  };
  const canChange = given.by !== undefined || Object.keys(requirementsIn(given)).length > 0;
  const stored = canChange ? undefined : folder.readVerdict();
  if (stored) {
    const history = await readHistory(folder.historyFile);
    const run = runRecordOf(folder, plan, history, stored, folder.readEnvironment(), catalog);
    try {
      return await write({ run, data: stored });
    } catch (error) {
      if (isMachineError(error)) throw error;
      // The verdict refers to operations that are not in the history, or has unexpected fields.
      warnOnce(`Ignoring ${folder.verdictFile}, which is damaged, and checking the history again.`);
    }
  }
  return write(await checkInput(path, given));
}

async function reportHistory(
  path: string,
  given: GivenChecking,
  heading: Heading,
  out?: string,
): Promise<Written> {
  const { source = { file: path, format: 'jsonl' }, ...output } = await checkInput(path, given);
  const name = basename(source.file);
  const page = renderReport({
    ...output.run,
    title: name,
    ...heading,
    historyHash: hashFile(source.file),
    environment: { file: shortPath(source.file), format: source.format, splitbrain: version },
  });
  const file = out ?? `${name.replace(/(?:\.[a-z]+)?(?:\.gz)?$/i, '')}.report.html`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, page);
  return { file, output };
}

/** Serves the store on the loopback interface until Ctrl-C. */
export async function serve(store: string, port: number): Promise<void> {
  const server = await serveStore({
    store,
    storeName: shortPath(store),
    catalog: builtIn,
    port,
    onError: (error) => process.stderr.write(`${(error as Error).stack ?? String(error)}\n`),
  });
  process.stdout.write(`${server.url}\n`);
  if (!existsSync(store)) {
    process.stderr.write(`${shortPath(store)} does not exist yet. Runs will appear once it does.\n`);
  }
  await interrupted();
  await server.close();
}
