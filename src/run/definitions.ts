import type { Checker } from '../api/checker.js';
import type { Fault } from '../api/fault.js';
import type { Target } from '../api/target.js';
import type { Workload } from '../api/workload.js';

/** Targets, workloads, faults and checkers of a module. */
export interface Definitions {
  readonly targets: readonly Target[];
  readonly workloads: readonly Workload[];
  readonly faults: readonly Fault[];
  readonly checkers: readonly Checker[];
  /** Names of further modules, as a config file may list them. */
  readonly modules: readonly string[];
}

type Parts = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Parts => typeof value === 'object' && value !== null;
const has = (value: Parts, ...names: string[]): boolean =>
  names.every((name) => typeof value[name] === 'function');

/**
 * Returns the targets, workloads, faults and checkers that a module exports, the default export first. Those that a config
 * file lists count too. Other exports are ignored.
 */
export function definitionsIn(exported: unknown): Definitions {
  const targets = new Set<Target>();
  const workloads = new Set<Workload>();
  const faults = new Set<Fault>();
  const checkers = new Set<Checker>();
  const modules = new Set<string>();
  const take = (value: unknown): void => {
    if (typeof value === 'string') modules.add(value);
    else if (!isObject(value)) return;
    else if (has(value, 'connect') && (has(value, 'start') || isObject(value['nodes'])))
      targets.add(value as unknown as Target);
    else if (has(value, 'step')) workloads.add(value as unknown as Workload);
    else if (has(value, 'inject')) faults.add(value as unknown as Fault);
    else if (has(value, 'check') && 'guarantee' in value) checkers.add(value as unknown as Checker);
  };
  const { default: main, ...named } = isObject(exported) ? exported : {};
  take(typeof main === 'string' ? undefined : main);
  if (isObject(main)) {
    for (const list of [main['targets'], main['workloads'], main['checkers']])
      if (Array.isArray(list)) list.forEach(take);
    // The list may also contain names of faults.
    const faults: unknown = main['faults'];
    if (Array.isArray(faults)) faults.filter(isObject).forEach(take);
  }
  for (const value of Object.values(named)) if (isObject(value)) take(value);
  return {
    targets: [...targets],
    workloads: [...workloads],
    faults: [...faults],
    checkers: [...checkers],
    modules: [...modules],
  };
}
