import { guaranteeGroups } from '../check/pipeline/registry.js';
import type { Catalog } from '../run/catalog.js';
import { findModule, isFile, isInstalled, loadCatalog, ModuleError } from '../run/load-catalog.js';
import { type ConfigFile, loadConfigFile } from './config-file.js';
import { configFileAt } from './config-place.js';

/** Options of a command whose values may be names of modules. */
export interface GivenNames {
  readonly config?: string | undefined;
  readonly target?: string | undefined;
  readonly workload?: string | undefined;
  readonly faults?: readonly string[] | undefined;
  /** Guarantees or groups of them. */
  readonly require?: readonly string[] | undefined;
  /** Further modules to load. */
  readonly load?: readonly string[] | undefined;
}

/** Options of a config file, with names in place of definitions. */
export type ConfigOptions = Omit<ConfigFile, 'targets' | 'workloads' | 'faults' | 'checkers'> & {
  readonly faults?: string[] | undefined;
};

/** Options of a command and of the config file, with a catalogue of all targets, workloads, faults and checkers that were loaded. */
export interface Project<Given> {
  /** Options of the command, with names in place of modules. */
  readonly given: Given;
  readonly config: ConfigOptions;
  readonly catalog: Catalog;
}

type Kind = 'target' | 'workload' | 'fault' | 'checker';

/** Returns everything of a kind in the catalogue, with the names that select it. */
function thingsOf(kind: Kind, catalog: Catalog): readonly (readonly [name: string, thing: object])[] {
  if (kind === 'fault') return catalog.faults.map((fault) => [fault.kind, fault]);
  if (kind === 'checker') return catalog.checkers.map((checker) => [checker.guarantee, checker]);
  return catalog[`${kind}s`].map((one) => [one.name, one]);
}

/**
 * Loads the config file, and all modules that it or the command line names.
 * @throws SettingsError or ModuleError if something is missing
 */
export async function loadProject<Given extends GivenNames>(given: Given): Promise<Project<Given>> {
  const {
    targets = [],
    workloads = [],
    checkers = [],
    faults,
    ...options
  } = await loadConfigFile(given.config);
  const listed = [...targets, ...workloads, ...checkers];
  const isModule = (one: unknown): one is string => typeof one === 'string';
  // Targets that are defined in the config file itself have that file as their module.
  const holdsSome = [...listed, ...(faults ?? [])].some((one) => !isModule(one));
  const own = holdsSome ? [configFileAt(given.config) as string] : [];
  let catalog = await loadCatalog([...own, ...listed.filter(isModule), ...(given.load ?? [])]);

  /** Returns the name for which a word stands. If the word is a module, the module is loaded. */
  const nameOf = async (kind: Kind, word: string): Promise<string> => {
    const things = (): ReturnType<typeof thingsOf> => thingsOf(kind, catalog);
    const isName = kind === 'checker' && Object.hasOwn(guaranteeGroups, word);
    if (isName || things().some(([name]) => name === word) || (!isFile(word) && !isInstalled(word)))
      return word;
    catalog = await loadCatalog([word], catalog);
    const { file } = findModule(word);
    const names = things().flatMap(([name, one]) => (catalog.sources.get(one)?.file === file ? name : []));
    const [only, ...more] = names;
    if (only === undefined) throw new ModuleError(`${word} exports no ${kind}.`);
    if (more.length > 0) {
      throw new ModuleError(
        `${word} exports several ${kind}s: ${names.join(', ')}. Load the module (--load ${word}), and choose one by its name.`,
      );
    }
    return only;
  };
  const namesOf = async (kind: Kind, words: readonly string[]): Promise<string[]> => {
    const names: string[] = [];
    for (const word of words) names.push(await nameOf(kind, word));
    return names;
  };
  const named = async <T extends GivenNames>(one: T): Promise<T> => ({
    ...one,
    ...(one.target !== undefined && { target: await nameOf('target', one.target) }),
    ...(one.workload !== undefined && { workload: await nameOf('workload', one.workload) }),
    ...(one.faults !== undefined && { faults: await namesOf('fault', one.faults) }),
    ...(one.require !== undefined && { require: await namesOf('checker', one.require) }),
  });
  const { matrix } = options;
  const config: ConfigOptions = {
    ...(await named(options as Omit<typeof options, 'config'>)),
    ...(faults && {
      faults: await namesOf(
        'fault',
        faults.map((fault) => (isModule(fault) ? fault : fault.kind)),
      ),
    }),
    ...(matrix && {
      matrix: {
        ...matrix,
        ...(matrix.targets && { targets: await namesOf('target', matrix.targets) }),
        ...(matrix.workloads && { workloads: await namesOf('workload', matrix.workloads) }),
      },
    }),
  };
  return { given: await named(given), config, catalog };
}

/** Returns the word that selects a target or workload on the command line: its module if it is the only one there, otherwise its name. */
export function wordFor({ sources, targets, workloads }: Catalog, thing: { readonly name: string }): string {
  const source = sources.get(thing);
  if (!source || /(^|\/)splitbrain\.config\.\w+$/.test(source.module)) return thing.name;
  const list: readonly object[] = targets.some((target) => target === thing) ? targets : workloads;
  const isAlone = list.every((other) => other === thing || sources.get(other)?.file !== source.file);
  return isAlone ? source.module : thing.name;
}
