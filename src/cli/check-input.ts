import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Option } from '@commander-js/extra-typings';
import pc from 'picocolors';
import { DEFAULT_MEMORY_MB, DEFAULT_TIMEOUT_MS } from 'porcupine-ts';
import { renderLatticeParts } from '../../reports/terminal/lattice.js';
import type { Checker, CheckSettings, ParameterValues } from '../api/checker.js';
import { type Cause, outcomeOf, type Requirements, requirementsIn, type Verdict } from '../api/verdict.js';
import { shellQuote } from '../base/escape.js';
import { shortPath } from '../base/files.js';
import { dataTypes } from '../check/data-types/data-types.js';
import { objectModelNamed } from '../check/object/models.js';
import { AmbiguousHistoryError } from '../check/pipeline/ambiguities.js';
import { type Aspect, aspects, latticeBreakdown } from '../check/pipeline/breakdown.js';
import { checkObject } from '../check/pipeline/check-object.js';
import { thresholdOptions } from '../check/pipeline/evidence.js';
import {
  type CheckedHistory,
  checkExternal,
  type CheckOptions,
  withRequirements,
} from '../check/pipeline/pipeline.js';
import {
  guaranteeGroups,
  guaranteesNamed,
  isBuiltIn,
  parameters,
  parametersIn,
} from '../check/pipeline/registry.js';
import type { History } from '../history/operation.js';
import { startTimeout } from '../run/deadline.js';
import { configFileAt } from './config-path.js';
import { importOptions, readAsWritten, typedValue, withImport } from './import-options.js';
import { interruptible } from './interrupt.js';
import {
  DefinedOption,
  parseCount,
  parseList,
  parsePositive,
  parsePositiveCount,
  parseValue,
  timeoutOption,
} from './options.js';
import {
  jsonOption,
  printing,
  quietOption,
  StatusLine,
  verboseOption,
  type VerdictOutput,
  warnOnce,
} from './output.js';
import type { GivenNames } from './project.js';

/** Returns a command with the options for reading and checking a history, which `check` and `report` share. */
export function withChecking(name: string) {
  const command = withImport(name)
    .option(
      '--require <names>',
      'guarantees to check, the groups "session", "causal", "quorum" and "terry", or a module that exports a checker',
      parseList,
    )
    .option('--load <modules>', 'modules that export checkers or that a run needs', parseList)
    .option('--target <module>', 'module that exports the target of a run')
    .option('--config <file>', 'read checkers from this file instead of splitbrain.config.ts or .js');
  for (const parameter of parameters)
    command.addOption(
      new DefinedOption(parameter.name, parameter, `${parameter.help} (for ${parameter.guarantee})`),
    );
  for (const [field, threshold] of Object.entries(thresholdOptions))
    command.addOption(
      new DefinedOption(field, threshold, `${threshold.help} (default: ${threshold.defaultHelp})`),
    );
  return command
    .option(
      '--min-evidence <count>',
      'minimum number of cases that must be checked for a guarantee to pass',
      parseCount,
      1,
    )
    .addOption(
      new Option('--as <type>', 'data type of the history (default: detected from its operations)').choices(
        dataTypes.map((dataType) => dataType.name),
      ),
    )
    .option('--initial <value>', 'initial value of registers or of the object (default: null)', parseValue)
    .option('--preloaded', 'take each register’s initial value from its first read')
    .addOption(
      new Option(
        '--null-reads <meaning>',
        'meaning of a read that returns null (default: unknown in edn with --initial, as in Knossos; otherwise value)',
      ).choices(['value', 'unknown'] as const),
    )
    .addOption(new Option('--by <aspect>', 'also check each key or each session separately').choices(aspects))
    .option('-m, --model <name>', 'check linearizability against this model, such as register or queue')
    .option('--max-memory <MiB>', 'with --model: memory limit per partition (default: 1024)', parsePositive)
    .option('--workers <count>', 'with --model: number of threads (default: all cores)', parsePositiveCount)
    .addOption(timeoutOption)
    .addOption(verboseOption)
    .addOption(quietOption)
    .addOption(jsonOption);
}

/** The values of the options for checking a history. */
export type GivenChecking = ReturnType<ReturnType<typeof withChecking>['opts']> &
  ParameterValues &
  Requirements;

/**
 * Returns the options for checking a history, from the command line and the config file.
 * @throws UnknownNameError, SettingsError or ModuleError if a guarantee, the config file or a module is not found
 */
async function checkOptions(given: GivenChecking): Promise<CheckOptions> {
  const { require: required, load, config, as, independent, initial, preloaded, nullReads } = given;
  const { minEvidence, minSuccess, minRecovery, minDuringFaults, maxOutageMs } = given;
  const { require: names, checkers } = await checkersFor({ require: required, load, config });
  return {
    guarantees: names && guaranteesNamed(names, checkers),
    checkers,
    ...{ as, independent, initial, preloaded, nullReads },
    ...{ minEvidence, minSuccess, minRecovery, minDuringFaults, maxOutageMs },
    ...parametersIn(given),
  };
}

/** Returns all checkers. The project's modules are loaded only if they can affect the result. */
async function checkersFor(
  given: Pick<GivenNames, 'require' | 'load' | 'config'>,
): Promise<Pick<GivenNames, 'require'> & { readonly checkers?: readonly Checker[] }> {
  const { require: names, load, config } = given;
  const isKnown = (name: string): boolean => isBuiltIn(name) || Object.hasOwn(guaranteeGroups, name);
  const needsNoProject = names ? names.every(isKnown) : configFileAt(config) === undefined;
  if (needsNoProject && load === undefined) return given;
  const { loadProject } = await import('./project.js');
  const { given: named, catalog } = await loadProject(given);
  return { ...named, checkers: catalog.checkers };
}

/**
 * Checks a history that was read from a file.
 * @throws AmbiguousHistoryError if the verdict depends on something that the file leaves open; the message lists a
 * command for each interpretation
 */
function checkImported(history: History, options: CheckOptions): CheckedHistory {
  try {
    return checkExternal(history, { ...options, initial: typedValue(options.initial, history.notations) });
  } catch (error) {
    if (!(error instanceof AmbiguousHistoryError)) throw error;
    const typed = ['npx', 'splitbrain', ...process.argv.slice(2).map(shellQuote)];
    throw new AmbiguousHistoryError(
      error.question,
      error.choices.map((choice) => ({ ...choice, args: [...typed, ...choice.args.map(shellQuote)] })),
    );
  }
}

/** The result of checking the input of `check` or `report`. */
export interface CheckedInput extends VerdictOutput {
  /** The file that was imported, and its format. Absent for a run that was checked against its claims. */
  readonly source?: { readonly file: string; readonly format: string };
}

/** Returns whether a path is a run directory that is to be checked against the claims of its target. */
export const checksClaims = (path: string, { require: required, model }: GivenChecking): boolean =>
  !required && model === undefined && existsSync(join(path, 'plan.json'));

/** Checks a run directory or a history file according to the options. */
export async function checkInput(path: string, given: GivenChecking): Promise<CheckedInput> {
  if (checksClaims(path, given)) return checkRun(path, given);
  const inFolder = join(path, 'history.jsonl');
  const file = existsSync(inFolder) ? inFolder : path;
  return given.model === undefined ? checkGuarantees(file, given) : checkWithModel(file, given.model, given);
}

type Limits = Pick<CheckSettings, 'minEvidence' | 'deadline'>;

/** Checks a run against the claims of its target. The code for targets and runs is loaded only here. */
async function checkRun(path: string, given: GivenChecking): Promise<CheckedInput> {
  const limits = { minEvidence: given.minEvidence, deadline: startTimeout(given.timeout) };
  const { catalogForReading, warnUnloaded } = await import('./trusted-catalog.js');
  const { RunFolder } = await import('../run/run-folder.js');
  const { checkStage, runRecordOf } = await import('../run/stages.js');
  const folder = RunFolder.open(path, warnOnce);
  const catalog = await catalogForReading(folder.planFile, given);
  warnUnloaded(catalog);
  const plan = { ...folder.readPlan(catalog), ...requirementsIn(given) };
  const { history, verdict: whole } = await checkStage(folder, plan, catalog, limits.deadline);
  const { verdict, ...parts } = partsBy(given.by, history, whole, limits);
  const run = runRecordOf(folder, plan, history, verdict, folder.readEnvironment(), catalog);
  return { run, data: { ...verdict, ...parts.data }, more: parts.text };
}

/**
 * Checks each key or each session separately. Returns the results as JSON data and as text to print after the
 * verdict. If a check times out, the verdict cannot be PASS.
 */
function partsBy(
  by: Aspect | undefined,
  history: History,
  verdict: Verdict,
  limits: Limits,
): { readonly verdict: Verdict; readonly data: object; readonly text: string } {
  if (!by) return { verdict, data: {}, text: '' };
  const parts = latticeBreakdown(by, history, { ...limits, maxAnomalies: 1 });
  const text = `The timeout expired before every ${by} was checked separately.`;
  const late: Cause[] = parts.some(({ timedOut }) => timedOut)
    ? [{ kind: 'timeout', valid: 'unknown', text }]
    : [];
  return {
    verdict: { ...verdict, ...outcomeOf([...verdict.causes, ...late]) },
    data: { by: { [by]: parts } },
    text: `\n\n${renderLatticeParts(by, parts, printing)}`,
  };
}

/** Checks whether a history is linearizable with respect to a model. */
async function checkWithModel(file: string, model: string, given: GivenChecking): Promise<CheckedInput> {
  const {
    maxMemory: maxMemoryMb = DEFAULT_MEMORY_MB,
    timeout: timeoutMs = DEFAULT_TIMEOUT_MS,
    workers,
  } = given;
  const guarantees = given.require && (await checkOptions(given)).guarantees;
  objectModelNamed(model);
  const { format, history } = await readAsWritten(file, importOptions(given));
  const initial = typedValue(given.initial, history.notations);
  const isKnossos = format === 'edn' && initial !== undefined && initial !== null;
  const nullReads = given.nullReads ?? (isKnossos ? 'unknown' : 'value');
  const options = { ...given, guarantees, model };
  const { verdict: linearizable, notes } = await showSeconds(timeoutMs, () =>
    interruptible((signal) =>
      checkObject(history, {
        ...options,
        initial,
        nullReads,
        deadline: startTimeout(timeoutMs),
        limits: { timeoutMs, maxMemoryMb, signal, ...(workers !== undefined && { workers }) },
      }),
    ),
  );
  const verdict = withRequirements(linearizable, history, options);
  const run = { title: `${shortPath(file)} as ${model}`, notes, history, verdict };
  return { run, data: { ...verdict, notes }, source: { file, format } };
}

/** Checks a history against the required guarantees, or against all that apply to it. */
async function checkGuarantees(file: string, given: GivenChecking): Promise<CheckedInput> {
  const options = { ...(await checkOptions(given)), deadline: startTimeout(given.timeout) };
  const { format, history: imported } = await readAsWritten(file, importOptions(given));
  const { history, verdict: whole } = checkImported(imported, options);
  const limits = { minEvidence: given.minEvidence, deadline: options.deadline };
  const { verdict, ...parts } = partsBy(given.by, history, whole, limits);
  const run = { title: shortPath(file), history, verdict };
  return { run, data: { ...verdict, ...parts.data }, more: parts.text, source: { file, format } };
}

/** Shows the elapsed time on a terminal until `check` completes. */
async function showSeconds<T>(timeoutMs: number, check: () => Promise<T>): Promise<T> {
  const line = new StatusLine({ inLogs: false });
  const startedAt = performance.now();
  const elapsed = (): number => Math.round((performance.now() - startedAt) / 1000);
  const timer = setInterval(
    () => line.show(() => pc.dim(`checking: ${elapsed()} s of at most ${timeoutMs / 1000} s`)),
    250,
  );
  try {
    return await check();
  } finally {
    clearInterval(timer);
    line.clear();
  }
}
