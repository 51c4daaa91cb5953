import { Option } from '@commander-js/extra-typings';
import type { Checker, ParameterValues } from '../api/checker.js';
import type { Requirements } from '../api/verdict.js';
import { shellQuote } from '../base/escape.js';
import { dataTypes } from '../check/data-types/data-types.js';
import { AmbiguousHistoryError } from '../check/pipeline/ambiguities.js';
import { thresholdOptions } from '../check/pipeline/evidence.js';
import { type CheckedHistory, checkWithOwn, type OwnHistoryOptions } from '../check/pipeline/pipeline.js';
import {
  guaranteeGroups,
  guaranteesNamed,
  isBuiltIn,
  parameters,
  parametersIn,
} from '../check/pipeline/registry.js';
import type { History } from '../history/operation.js';
import { configFileAt } from './config-place.js';
import { DefinedOption } from './defined-option.js';
import { withImport } from './import-options.js';
import type { GivenNames } from './load-project.js';
import { parseCount, parseList, parseValue } from './parse-values.js';
import { typedValue } from './read-as-written.js';

/** Returns a command with options for reading and judging a history. */
export function withChecking(name: string) {
  const command = withImport(name)
    .option(
      '-g, --guarantee <names>',
      'guarantees, or the groups "session", "causal", "quorum" and "terry"; or a module that exports a checker',
      parseList,
    )
    .option('--load <modules>', 'modules with checkers, or those that a run needs', parseList)
    .option('--target <module>', 'module with the target of a run')
    .option('--config <file>', 'read checkers from this file instead of splitbrain.config.ts or .js');
  for (const parameter of parameters)
    command.addOption(
      new DefinedOption(parameter.name, parameter, `${parameter.help} (for ${parameter.guarantee})`),
    );
  for (const [field, threshold] of Object.entries(thresholdOptions))
    command.addOption(
      new DefinedOption(field, threshold, `${threshold.help} (default: ${threshold.usually})`),
    );
  return command
    .option(
      '--min-evidence <count>',
      'chances to fail that a guarantee needs to count as kept',
      parseCount,
      1,
    )
    .addOption(
      new Option('--as <subject>', 'subject of the history (default: recognised by its operations)').choices(
        dataTypes.map((dataType) => dataType.name),
      ),
    )
    .option('--initial <value>', 'initial value of registers or of the object (default: null)', parseValue)
    .option('--preloaded', 'the initial value of each register is the result of its first read')
    .addOption(
      new Option(
        '--null-reads <meaning>',
        'meaning of a read that returns null (default: unknown in edn with --initial, as for Knossos; else value)',
      ).choices(['value', 'unknown'] as const),
    );
}

/** Values of the options for judging a history. */
export type GivenChecking = ReturnType<ReturnType<typeof withChecking>['opts']> &
  ParameterValues &
  Requirements;

/**
 * Returns the options for judging a history, from the command line and the project's config file.
 * @throws UnknownNameError, SettingsError or ModuleError that says what is missing
 */
export async function checkOptions({
  guarantee: asked,
  load,
  config,
  minEvidence,
  as,
  independent,
  initial,
  preloaded,
  nullReads,
  minSuccess,
  minRecovery,
  minDuringFaults,
  maxOutageMs,
  ...given
}: GivenChecking): Promise<OwnHistoryOptions> {
  const { require: names, checkers } = await checkersFor({ require: asked, load, config });
  return {
    guarantees: names && guaranteesNamed(names, checkers),
    checkers,
    as,
    independent,
    initial,
    preloaded,
    nullReads,
    minEvidence,
    minSuccess,
    minRecovery,
    minDuringFaults,
    maxOutageMs,
    ...parametersIn(given),
  };
}

/** Returns all checkers. Modules of the project are loaded only if they may matter. */
async function checkersFor(
  given: Pick<GivenNames, 'require' | 'load' | 'config'>,
): Promise<Pick<GivenNames, 'require'> & { readonly checkers?: readonly Checker[] }> {
  const { require: names, load, config } = given;
  const isOurs = (name: string): boolean => isBuiltIn(name) || Object.hasOwn(guaranteeGroups, name);
  const isAlone = names ? names.every(isOurs) : configFileAt(config) === undefined;
  if (isAlone && load === undefined) return given;
  const { loadProject } = await import('./load-project.js');
  const { given: named, catalog } = await loadProject(given);
  return { ...named, checkers: catalog.checkers };
}

/**
 * Judges a history from a file.
 * @throws AmbiguousHistoryError with the commands to type, if the verdict depends on something that the file does not say
 */
export function checkOrAsk(history: History, options: OwnHistoryOptions): CheckedHistory {
  try {
    return checkWithOwn(history, { ...options, initial: typedValue(options.initial, history.notations) });
  } catch (error) {
    if (!(error instanceof AmbiguousHistoryError)) throw error;
    const typed = ['npx', 'splitbrain', ...process.argv.slice(2).map(shellQuote)];
    throw new AmbiguousHistoryError(
      error.question,
      error.readings.map((reading) => ({ ...reading, words: [...typed, ...reading.words.map(shellQuote)] })),
    );
  }
}
