import { statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { relative, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Jiti } from 'jiti';
import { targets as ownTargets } from '../../targets/registry.js';
import { workloads as ownWorkloads } from '../../workloads/registry.js';
import type { Checker } from '../api/checker.js';
import type { KnownFaults } from '../api/fault.js';
import type { Target } from '../api/target.js';
import type { Workload } from '../api/workload.js';
import { findNamed } from '../base/collections.js';
import { fileNameProblem } from '../base/file-name.js';
import { checkerOf, checkers as ownCheckers } from '../check/pipeline/registry.js';
import { faults as ownFaults, knownFaults } from '../nemesis/registry.js';
import { definitionsIn } from './definitions.js';

/** The module from which a target, a workload, a fault or a checker was loaded. */
export interface Source {
  /** Name of the module in plans: a path relative to the working directory, or the name of a package. */
  readonly module: string;
  /** Absolute path of the module. */
  readonly file: string;
}

/** The limits on a plan that comes from a file; see `trust.ts`. */
export interface Trust {
  /** Modules that the file names, but neither the command line nor the config file. */
  readonly unloaded: readonly string[];
  /** Values of target options, such as `bin`, that the command line or the config file names. */
  readonly options: readonly Readonly<Record<string, unknown>>[];
  /** Docker images that they name. */
  readonly images: readonly string[];
}

/** All known targets, workloads, faults and checkers. */
export interface Catalog extends KnownFaults {
  readonly targets: readonly Target[];
  readonly workloads: readonly Workload[];
  /** One for each guarantee, in the order in which verdicts list them. */
  readonly checkers: readonly Checker[];
  /** Modules of everything that does not come with splitbrain. */
  readonly sources: ReadonlyMap<object, Source>;
  /** Present if the catalogue is used with plans from a file. */
  readonly trust?: Trust;
  /** @throws UnknownNameError that lists all targets */
  target(name: string): Target;
  /** @throws UnknownNameError that lists all workloads */
  workload(name: string): Workload;
  /** @throws UnknownNameError that lists all guarantees */
  checker(guarantee: string): Checker;
}

/** Returns a catalogue of everything that was loaded. */
export function catalogOf({
  targets,
  workloads,
  faults,
  checkers = ownCheckers,
  sources = new Map(),
}: Pick<Catalog, 'targets' | 'workloads' | 'faults'> &
  Partial<Pick<Catalog, 'checkers' | 'sources'>>): Catalog {
  return {
    targets,
    workloads,
    ...knownFaults(faults),
    checkers,
    sources,
    target: (name) => findNamed('target', targets, name, (target) => target.name),
    workload: (name) => findNamed('workload', workloads, name, (workload) => workload.name),
    checker: (guarantee) => checkerOf(guarantee, checkers),
  };
}

/** Returns the modules of these things, or all modules of a catalogue. Parts of splitbrain have none. */
export function modulesOf({ sources }: Catalog, things: Iterable<object> = sources.keys()): string[] {
  return [...new Set([...things].flatMap((thing) => sources.get(thing)?.module ?? []))];
}

/** Everything that comes with splitbrain. */
export const builtIn: Catalog = catalogOf({
  targets: ownTargets,
  workloads: ownWorkloads,
  faults: ownFaults,
});

/** Thrown if a module with targets, workloads, faults or checkers cannot be loaded. */
export class ModuleError extends Error {
  override readonly name = 'ModuleError';
}

/** Returns whether a word is a file, and not a name or a package. */
export function isFile(word: string): boolean {
  return /^\.{0,2}[\\/]/.test(word) || /\.[cm]?[jt]s$/.test(word);
}

/** Returns jiti, which also imports TypeScript. It is loaded only with the first module, because most commands need none. */
function jitiAt(place: string): Jiti {
  const { createJiti } = createRequire(import.meta.url)('jiti') as typeof import('jiti');
  return createJiti(place);
}

const PACKAGE = /^(?:@[\w.~-]+\/)?[a-z0-9~][\w.~-]*(?:\/[\w.~-]+)*$/i;

/**
 * Returns the file of a module, and its name in plans: a path relative to the working directory, or the name of a package.
 * @throws ModuleError if there is none
 */
export function findModule(word: string): Source {
  if (isFile(word)) {
    const file = resolve(word);
    if (!statSync(file, { throwIfNoEntry: false })?.isFile()) {
      throw new ModuleError(
        `There is no module ${word} in ${process.cwd()}: run the command in the folder that has it, or copy it here.`,
      );
    }
    const path = relative(process.cwd(), file).split(sep).join('/');
    return { module: path.startsWith('../') ? path : `./${path}`, file };
  }
  const here = pathToFileURL(resolve('package.json')).href;
  const found = PACKAGE.test(word) ? jitiAt(here).esmResolve(word, { try: true }) : undefined;
  if (!found?.startsWith('file:')) {
    throw new ModuleError(
      `There is no package ${JSON.stringify(word)}: install it, or name a file, such as ./store.ts.`,
    );
  }
  return { module: word, file: fileURLToPath(found) };
}

/** Returns whether a word is the name of an installed package. */
export function isInstalled(word: string): boolean {
  try {
    return !isFile(word) && findModule(word) !== undefined;
  } catch {
    return false;
  }
}

/**
 * Returns a catalogue with the exports of further modules, and of the modules that these name.
 * @param words files, relative to the working directory, or names of packages
 * @throws ModuleError if one is missing, does not load or exports nothing of use, or if two things have the same name
 */
export async function loadCatalog(words: readonly string[], before: Catalog = builtIn): Promise<Catalog> {
  const all = {
    targets: [...before.targets],
    workloads: [...before.workloads],
    faults: [...before.faults],
    checkers: [...before.checkers],
  };
  const sources = new Map(before.sources);
  const loaded = new Set([...sources.values()].map(({ file }) => file));
  const queue = [...words];
  for (let word = queue.shift(); word !== undefined; word = queue.shift()) {
    const source = findModule(word);
    if (loaded.has(source.file)) continue;
    loaded.add(source.file);
    const { modules, ...found } = definitionsIn(await load(word, source.file));
    queue.push(...modules);
    if (modules.length + Object.values(found).flat().length === 0) {
      throw new ModuleError(
        `${word} exports no target, workload, fault or checker. Make one: export default defineTarget({ name: 'kv', start(host) { … } }).`,
      );
    }
    const add = <T extends object>(
      kind: string,
      list: T[],
      more: readonly T[],
      nameOf: (one: T) => string,
    ): void => {
      for (const one of more) {
        const name = nameOf(one);
        const why = typeof name === 'string' ? fileNameProblem(name) : 'is no text';
        if (why !== undefined)
          throw new ModuleError(`The name of a ${kind} in ${word} ${why}: ${JSON.stringify(name)}.`);
        if (list.includes(one)) continue;
        if (list.some((other) => nameOf(other) === name)) {
          throw new ModuleError(`There is a ${kind} "${name}" already: rename the one in ${word}.`);
        }
        list.push(one);
        sources.set(one, source);
      }
    };
    add('target', all.targets, found.targets, ({ name }) => name);
    add('workload', all.workloads, found.workloads, ({ name }) => name);
    add('fault', all.faults, found.faults, ({ kind }) => kind);
    add('checker', all.checkers, found.checkers, ({ guarantee }) => guarantee);
  }
  return catalogOf({ ...all, sources });
}

async function load(word: string, file: string): Promise<unknown> {
  try {
    return await jitiAt(import.meta.url).import(file);
  } catch (error) {
    throw new ModuleError(`${word} does not load: ${(error as Error).message}`);
  }
}
