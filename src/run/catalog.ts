import { targets as ownTargets } from '../../targets/registry.js';
import { workloads as ownWorkloads } from '../../workloads/registry.js';
import type { Checker } from '../api/checker.js';
import type { KnownFaults } from '../api/fault.js';
import type { Target } from '../api/target.js';
import type { Workload } from '../api/workload.js';
import { findNamed } from '../base/collections.js';
import { checkerOf, checkers as ownCheckers } from '../check/pipeline/registry.js';
import { faults as ownFaults, knownFaults } from '../nemesis/registry.js';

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
