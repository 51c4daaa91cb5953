import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Option } from '@commander-js/extra-typings';
import { DEFAULT_MEMORY_MB, DEFAULT_TIMEOUT_MS } from 'porcupine-ts';
import { renderLatticeParts } from '../../../reports/terminal/lattice.js';
import type { CheckSettings } from '../../api/checker.js';
import { type Cause, outcomeOf, type Requirements, requirementsIn, type Verdict } from '../../api/verdict.js';
import { shortPath } from '../../base/files.js';
import { dataTypes } from '../../check/data-types/data-types.js';
import { understoodBy } from '../../check/object/model.js';
import { objectModelNamed, objectModels } from '../../check/object/models.js';
import { type Aspect, aspects, latticesOfParts } from '../../check/pipeline/breakdown.js';
import { checkObject, type ObjectCheck } from '../../check/pipeline/check-object.js';
import { type OwnHistoryOptions, withRequirements } from '../../check/pipeline/pipeline.js';
import { guarantees as allGuarantees } from '../../check/pipeline/registry.js';
import type { ImportOptions } from '../../history/formats/import-history.js';
import type { History } from '../../history/operation.js';
import { startTimeout } from '../../run/deadline-in.js';
import type { GivenTrust } from '../catalog-of-file.js';
import { exitCodeOf } from '../exit-code.js';
import { formatHelp, importOptions } from '../import-options.js';
import { interruptible } from '../interrupt.js';
import { checkOptions, checkOrAsk, withChecking } from '../judging-options.js';
import { parsePositive, parsePositiveCount } from '../parse-values.js';
import { printing } from '../printing.js';
import { readAsWritten, typedValue } from '../read-as-written.js';
import { sayLeftOut } from '../say-left-out.js';
import { showSeconds } from '../show-seconds.js';
import { timeoutOption } from '../timeout-option.js';
import { type Detail, jsonOption, printVerdict, quietOption, verboseOption } from '../verdict-output.js';

/** `splitbrain check` judges a history. */
export function checkCommand() {
  return withChecking('check')
    .description(
      'Judges a history. The folder of a run is judged by what its target promised; any other history by the guarantees named, or by all; with --model by whether it is linearizable as that of such an object.',
    )
    .argument('<history>', 'a history (also .gz), or the folder of a run')
    .addOption(new Option('--by <aspect>', 'also judge each key or each session on its own').choices(aspects))
    .option('-m, --model <name>', 'judge linearizability as that of this object, such as register or queue')
    .addOption(timeoutOption)
    .option(
      '--max-memory <MiB>',
      'memory limit for each part of the check with --model (default: 1024)',
      parsePositive,
    )
    .option(
      '--workers <count>',
      'threads for the check with --model (default: all cores)',
      parsePositiveCount,
    )
    .addOption(verboseOption)
    .addOption(quietOption)
    .addOption(jsonOption)
    .addHelpText('after', `\n${help}`)
    .action(async (path, { by, model, timeout, verbose, quiet, json, ...more }) => {
      const detail: Detail = { verbose, quiet, json };
      const options = importOptions(more);
      const inFolder = join(path, 'history.jsonl');
      const file = existsSync(inFolder) ? inFolder : path;
      if (model !== undefined) {
        const { maxMemory: maxMemoryMb = DEFAULT_MEMORY_MB, workers, ...facts } = more;
        const limits = {
          timeoutMs: timeout ?? DEFAULT_TIMEOUT_MS,
          maxMemoryMb,
          ...(workers !== undefined && { workers }),
        };
        const guarantees = more.guarantee && (await checkOptions(more)).guarantees;
        await checkAsObject(file, options, { ...facts, guarantees, model, limits }, detail);
      } else if (!more.guarantee && existsSync(join(path, 'plan.json'))) {
        await checkRun(
          path,
          more,
          by,
          { minEvidence: more.minEvidence, deadline: startTimeout(timeout) },
          detail,
        );
      } else {
        await checkGuarantees(
          file,
          options,
          by,
          { ...(await checkOptions(more)), deadline: startTimeout(timeout) },
          detail,
        );
      }
    });
}

const help = `Examples:
  $ npx splitbrain check store/latest
  $ npx splitbrain check examples/histories/register.jsonl --guarantee read-your-writes,monotonic-reads
  $ npx splitbrain check examples/histories/register.jsonl --guarantee quorum --copies 2
  $ npx splitbrain check examples/histories/register.jsonl --by key
  $ npx splitbrain check examples/histories/cas-register.edn --model cas-register --initial 0 --json
  $ npx splitbrain check examples/histories/etcd.log --model cas-register --timeout 10s
  $ npx splitbrain check examples/histories/queue.csv --model queue \\
      --columns process=client,f=op,start=begin --time-unit ms
In a project the samples are in node_modules/splitbrain/examples/histories.

Guarantees: ${allGuarantees.join(', ')}.

Subjects, for --as:
${dataTypes.map(({ name, title }) => `  ${name.padEnd(18)} ${title}`).join('\n')}

Models, and the operations that they understand (one object per key, where operations name keys):
${objectModels.map((model) => `  ${model.name.padEnd(18)} ${understoodBy(model)}`).join('\n')}

${formatHelp}

With --model, --timeout is 60s by default; otherwise there is no time limit.

Exit codes: 0 all hold, 1 one is violated, 2 unknown, 254 the file is no history.`;

type Limits = Pick<CheckSettings, 'minEvidence' | 'deadline'>;

/** Judges a run by the promises of its target. Code for targets and runs is loaded only here. */
async function checkRun(
  path: string,
  given: GivenTrust & Requirements,
  by: Aspect | undefined,
  limits: Limits,
  detail: Detail,
): Promise<void> {
  const { catalogForReading, sayUnloaded } = await import('../catalog-of-file.js');
  const { RunFolder } = await import('../../run/run-folder.js');
  const { checkStage, recordOf } = await import('../../run/stages.js');
  const folder = RunFolder.open(path, sayLeftOut);
  const catalog = await catalogForReading(folder.planFile, given);
  sayUnloaded(catalog);
  const plan = { ...folder.readPlan(catalog), ...requirementsIn(given) };
  const { history, verdict: whole } = await checkStage(folder, plan, catalog, limits.deadline);
  const { verdict, ...parts } = partsBy(by, history, whole, limits);
  const run = recordOf(folder, plan, history, verdict, folder.readEnvironment(), catalog);
  printVerdict({ run, data: { ...verdict, ...parts.data }, more: parts.text }, detail);
  process.exitCode = exitCodeOf(verdict.valid);
}

/**
 * Judges each key or each session on its own. Returns the results as JSON, and as text that follows the verdict. If they time out,
 * the verdict is not a pass.
 */
function partsBy(
  by: Aspect | undefined,
  history: History,
  verdict: Verdict,
  limits: Limits,
): { readonly verdict: Verdict; readonly data: object; readonly text: string } {
  if (!by) return { verdict, data: {}, text: '' };
  const parts = latticesOfParts(by, history, { ...limits, maxAnomalies: 1 });
  const text = `The timeout passed before every ${by} was checked on its own.`;
  const late: Cause[] = parts.some(({ timedOut }) => timedOut)
    ? [{ kind: 'timeout', valid: 'unknown', text }]
    : [];
  return {
    verdict: { ...verdict, ...outcomeOf([...verdict.causes, ...late]) },
    data: { by: { [by]: parts } },
    text: `\n\n${renderLatticeParts(by, parts, printing)}`,
  };
}

/** Judges whether a history is linearizable with a model. */
async function checkAsObject(
  file: string,
  options: ImportOptions,
  check: ObjectCheck,
  detail: Detail,
): Promise<void> {
  const { model, limits } = check;
  objectModelNamed(model);
  const { format, history } = await readAsWritten(file, options);
  const initial = typedValue(check.initial, history.notations);
  const isKnossos = format === 'edn' && initial !== undefined && initial !== null;
  const nullReads = check.nullReads ?? (isKnossos ? 'unknown' : 'value');
  const { verdict: linearizable, notes } = await showSeconds(limits.timeoutMs, () =>
    interruptible((signal) =>
      checkObject(history, {
        ...check,
        initial,
        nullReads,
        deadline: startTimeout(limits.timeoutMs),
        limits: { ...limits, signal },
      }),
    ),
  );
  const verdict = withRequirements(linearizable, history, check);
  const run = { title: `${shortPath(file)} as ${model}`, notes, history, verdict };
  printVerdict({ run, data: { ...verdict, notes } }, detail);
  process.exitCode = exitCodeOf(verdict.valid);
}

/** Judges a history by the requested guarantees, or by all that it can test. */
async function checkGuarantees(
  file: string,
  importing: ImportOptions,
  by: Aspect | undefined,
  options: OwnHistoryOptions,
  detail: Detail,
): Promise<void> {
  const { history: given } = await readAsWritten(file, importing);
  const { history, verdict: whole } = checkOrAsk(given, options);
  const { verdict, ...parts } = partsBy(by, history, whole, {
    minEvidence: options.minEvidence ?? 1,
    deadline: options.deadline,
  });
  const run = { title: shortPath(file), history, verdict };
  printVerdict({ run, data: { ...verdict, ...parts.data }, more: parts.text }, detail);
  process.exitCode = exitCodeOf(verdict.valid);
}
