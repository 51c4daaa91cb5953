import type { Command, OptionValues } from '@commander-js/extra-typings';
import type { Plan } from '../api/plan.js';
import type { Catalog } from '../run/catalog.js';
import { planAt } from '../run/plan-at.js';
import { settings } from '../run/settings.js';
import {
  catalogForFile,
  hasMovedModules,
  namedIn,
  unloadedNotice,
  UntrustedError,
  whyUntrusted,
} from '../run/trust.js';
import { isRegressionFile, readRegression } from '../search/campaign/regression.js';
import { loadConfigFile } from './config-file.js';
import { NO_CONFIG } from './config-place.js';
import { DefinedOption } from './defined-option.js';
import { loadProject } from './load-project.js';
import { parseList } from './parse-values.js';
import { sayLeftOut } from './say-left-out.js';
import { CONFIG_HELP, type GivenSettings } from './settings-options.js';

/** The options with which a command line names code that a file may then use. */
export type GivenTrust = {
  readonly [name in 'load' | 'target' | 'workload' | 'config' | 'bin' | 'image' | 'options']?:
    | GivenSettings[name]
    | undefined;
};

/** Adds those options to a command that runs stored plans, and has no other settings. */
export function withTrust<Args extends unknown[], Opts extends OptionValues>(
  command: Command<Args, Opts>,
): Command<Args, Opts & GivenTrust> {
  command
    .option('--load <modules>', 'modules that the plan needs; a file alone never loads one', parseList)
    .option('--target <module>', 'module with the target of the plan')
    .option('--config <file>', CONFIG_HELP)
    .option('--bin <command>', 'allow this command of Maelstrom nodes')
    .option('--image <name>', 'allow this Docker image')
    .addOption(new DefinedOption('options', settings.options, 'allow this value of an option of the target'));
  return command;
}

/**
 * Returns the catalogue with which to run a plan, a regression, a run's folder or one of its files.
 * @throws UntrustedError with the options to add, if the plan needs code that the user has not named
 */
export async function catalogOfFile(path: string, given: GivenTrust): Promise<Catalog> {
  const catalog = await catalogForReading(path, given);
  let plan: Plan;
  try {
    ({ plan } = isRegressionFile(path) ? readRegression(path, catalog) : planAt(path, undefined, catalog));
  } catch {
    // The command reports the error when it reads the file as what it expects.
    return catalog;
  }
  // `replay --bin` replaces the plan's command.
  const options = given.bin === undefined ? plan.options : { ...plan.options, bin: given.bin };
  const why = whyUntrusted({ ...plan, options }, catalog);
  if (why !== undefined) throw new UntrustedError(why);
  if (!hasMovedModules(plan, catalog)) sayUnloaded(catalog);
  return catalog;
}

/** Prints the option that would load the modules that were left out, if there are any. */
export function sayUnloaded(catalog: Catalog): void {
  const notice = unloadedNotice(catalog);
  if (notice !== undefined) sayLeftOut(notice);
}

/**
 * Returns the catalogue with which to read such a file. It may lack definitions that the plan needs.
 * @throws ModuleError or SettingsError if a module or config file that the user named does not load
 */
export function catalogForReading(path: string, given: GivenTrust): Promise<Catalog> {
  const { modules, target } = namedIn(path);
  return catalogNaming(modules, [target], given);
}

/**
 * Returns the catalogue for a file that names these modules and targets. It has only what the command line and the config file name.
 * @throws ModuleError or SettingsError if a module or config file that the user named does not load
 */
export async function catalogNaming(
  modules: readonly string[],
  targets: readonly string[],
  given: GivenTrust,
): Promise<Catalog> {
  const { load, target, workload } = given;
  const names = { load, target, workload };
  const own = await loadProject({ ...names, config: NO_CONFIG });
  // If the command line has all modules, those of the config file are not needed, and might define the same names.
  const isComplete = catalogForFile(modules, own.catalog).trust?.unloaded.length === 0;
  const { catalog } = isComplete ? own : await loadProject({ ...names, config: given.config });
  const startsPrograms = catalog.targets.some(({ name, nodes }) => nodes && targets.includes(name));
  const config = startsPrograms ? await loadConfigFile(given.config) : {};
  return catalogForFile(modules, catalog, {
    options: [given, config]
      .flatMap(({ bin, options = {} }) => [options, bin === undefined ? {} : { bin }])
      .concat(config.matrix?.options ?? []),
    images: [given.image, config.image].filter((image) => image !== undefined),
  });
}
