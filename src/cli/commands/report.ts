import { copyFileSync, existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { renderReport } from '../../../reports/html/run/page.js';
import type { RunRecord } from '../../../reports/run/record.js';
import type { Deadline } from '../../api/checker.js';
import type { Verdict } from '../../api/verdict.js';
import { shortPath } from '../../base/files.js';
import type { OwnHistoryOptions } from '../../check/pipeline/pipeline.js';
import { isMachineError } from '../../cluster/replica/machine-error.js';
import type { ImportOptions } from '../../history/formats/import-history.js';
import { hashFile } from '../../history/hash.js';
import { readHistory } from '../../history/jsonl.js';
import { checkWithoutModules } from '../../run/check-without-modules.js';
import { startTimeout } from '../../run/deadline-in.js';
import { checkRun } from '../../run/judge-run.js';
import { RunFolder } from '../../run/run-folder.js';
import { recordOf, reportStage, storedVerdict } from '../../run/stages.js';
import { missingDefinitions } from '../../run/trust.js';
import { version } from '../../run/version.js';
import { catalogForReading, type GivenTrust, sayUnloaded } from '../catalog-of-file.js';
import { formatHelp, importOptions } from '../import-options.js';
import { checkOptions, checkOrAsk, withChecking } from '../judging-options.js';
import { readAsWritten } from '../read-as-written.js';
import { sayLeftOut } from '../say-left-out.js';
import { timeoutOption } from '../timeout-option.js';

/** `splitbrain report` writes the HTML report of a run or of any history. */
export function reportCommand() {
  return withChecking('report')
    .description(
      'Writes a history and its verdict as one HTML page that needs nothing else. The page of a run is index.html in its folder; that of any other history, judged as `check` judges it, lies in the current directory.',
    )
    .argument('<history>', 'the folder of a run, or a history from anywhere (also .gz)')
    .option('-t, --title <text>', 'title of the page (default: the name of the target or file)')
    .option('--notes <text>', 'notes at the top of the page: a text, or the name of a text file')
    .option('-o, --out <file>', 'file for the page (default: NAME.report.html, or index.html for a run)')
    .addOption(timeoutOption)
    .addHelpText('after', `\n${help}`)
    .action(async (path, { title, notes, out, timeout, ...given }) => {
      const deadline = startTimeout(timeout);
      const words = {
        ...(title !== undefined && { title }),
        ...(notes !== undefined && { notes: paragraphsOf(notes) }),
      };
      const inFolder = join(path, 'history.jsonl');
      const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
      const isRun =
        isFolder && !given.guarantee && (existsSync(join(path, 'plan.json')) || !existsSync(inFolder));
      const options = async () => ({
        importing: importOptions(given),
        checking: { ...(await checkOptions(given)), deadline },
      });
      const file = isRun
        ? await reportRun(path, given, words, out, deadline)
        : await reportHistory(isFolder ? inFolder : path, await options(), words, out);
      process.stdout.write(`${shortPath(file)}\n`);
    });
}

const help = `Examples:
  $ npx splitbrain report store/latest
  $ npx splitbrain report examples/histories/cas-register.edn
  $ npx splitbrain report examples/histories/register.jsonl --title "Nightly, build 1234" -o nightly.html
  $ npx splitbrain report examples/histories/queue.csv --as queue --columns process=client,f=op,start=begin

\`check --help\` lists guarantees and subjects.

${formatHelp}`;

type Words = Partial<Pick<RunRecord, 'title' | 'notes'>>;

/** Returns the paragraphs of the file with that name, if there is one, otherwise of the text itself. */
function paragraphsOf(notes: string): string[] {
  const isFile = notes.length < MAX_NAME && statSync(notes, { throwIfNoEntry: false })?.isFile();
  return (isFile ? readFileSync(notes, 'utf8') : notes)
    .split(/\n\s*\n/)
    .map((paragraph) => paragraph.trim().replace(/\s+/g, ' '))
    .filter((paragraph) => paragraph !== '');
}

/** Maximum length of the name of a file. */
const MAX_NAME = 255;

async function reportRun(
  path: string,
  given: GivenTrust,
  words: Words,
  out: string | undefined,
  deadline: Deadline | undefined,
): Promise<string> {
  const folder = RunFolder.open(path, sayLeftOut);
  const catalog = await catalogForReading(path, given);
  sayUnloaded(catalog);
  const plan = folder.readPlan(catalog);
  const history = await readHistory(folder.historyFile);
  const environment = folder.readEnvironment();
  const report = (verdict: Verdict): Promise<string> =>
    reportStage(
      folder,
      { ...recordOf(folder, plan, history, verdict, environment, catalog), ...words },
      undefined,
      catalog,
    );
  const checked = (): Verdict =>
    missingDefinitions(plan, catalog).length > 0
      ? checkWithoutModules(history, plan, undefined, catalog, deadline)
      : checkRun(history, plan, folder.readTruth(), {
          catalog,
          stalls: environment?.stalls,
          deadline,
        });
  const stored = storedVerdict(folder);
  const file = await report(stored ?? checked()).catch((error: unknown) => {
    if (!stored || isMachineError(error)) throw error;
    // The verdict names operations that are not in the history, or has unexpected fields.
    sayLeftOut(`${folder.verdictFile} is damaged, and left out: the history was judged again.`);
    return report(checked());
  });
  if (out === undefined) return file;
  mkdirSync(dirname(out), { recursive: true });
  copyFileSync(file, out);
  return out;
}

async function reportHistory(
  path: string,
  { importing, checking }: { readonly importing: ImportOptions; readonly checking: OwnHistoryOptions },
  words: Words,
  out = `${basename(path).replace(/(?:\.[a-z]+)?(?:\.gz)?$/i, '')}.report.html`,
): Promise<string> {
  const { format, history: given } = await readAsWritten(path, importing);
  const { history, verdict } = checkOrAsk(given, checking);
  const page = renderReport({
    title: basename(path),
    ...words,
    history,
    verdict,
    historyHash: hashFile(path),
    environment: { file: shortPath(path), format, splitbrain: version },
  });
  mkdirSync(dirname(out), { recursive: true });
  writeFileSync(out, page);
  return out;
}
