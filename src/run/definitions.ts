// Finds the plug-ins among a module's exports. This file is bundled into replicas, so it imports only types.

import type { Checker } from '../api/checker.js';
import type { Experiment } from '../api/experiment.js';
import type { Fault } from '../api/fault.js';
import type { Target } from '../api/target.js';
import type { Workload } from '../api/workload.js';
import type { RunReporter } from './record.js';

/** Plug-ins of every kind. */
export interface PlugIns {
  readonly targets: readonly Target[];
  readonly workloads: readonly Workload[];
  readonly faults: readonly Fault[];
  /** One checker per guarantee, in the order in which verdicts list them. */
  readonly checkers: readonly Checker[];
  readonly reporters: readonly RunReporter[];
  readonly experiments: readonly Experiment[];
}

type Fields = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;
const hasMethod = (value: Fields, name: string): boolean => typeof value[name] === 'function';

interface PlugInKind {
  readonly list: keyof PlugIns;
  /** The field that contains a plug-in's name. */
  readonly nameField: string;
  readonly matches: (value: Fields) => boolean;
}

/** The kinds of plug-ins. A value belongs to the first kind that matches it. */
export const plugInKinds: readonly PlugInKind[] = [
  {
    list: 'targets',
    nameField: 'name',
    matches: (value) =>
      hasMethod(value, 'connect') && (hasMethod(value, 'start') || isObject(value['nodes'])),
  },
  { list: 'workloads', nameField: 'name', matches: (value) => hasMethod(value, 'step') },
  { list: 'faults', nameField: 'kind', matches: (value) => hasMethod(value, 'inject') },
  {
    list: 'checkers',
    nameField: 'guarantee',
    matches: (value) => hasMethod(value, 'check') && 'guarantee' in value,
  },
  {
    list: 'reporters',
    nameField: 'name',
    matches: (value) => hasMethod(value, 'onRun') || hasMethod(value, 'onCampaign'),
  },
  { list: 'experiments', nameField: 'id', matches: (value) => 'design' in value && 'campaign' in value },
];

/**
 * Returns the plug-ins that a module exports, starting with the default export. If that is a configuration, the plug-ins
 * and modules that it lists are included. Other exports are ignored.
 */
export function definitionsIn(exported: unknown): PlugIns & { readonly modules: readonly string[] } {
  const { default: main, ...named } = isObject(exported) ? exported : {};
  const listedIn = ({ list }: PlugInKind): unknown[] =>
    isObject(main) && Array.isArray(main[list]) ? main[list] : [];
  const values = [...new Set([main, ...plugInKinds.flatMap(listedIn), ...Object.values(named)])].filter(
    isObject,
  );
  const lists = plugInKinds.map((kind) => [
    kind.list,
    values.filter((value) => plugInKinds.find(({ matches }) => matches(value)) === kind),
  ]);
  // A string in `faults` selects a fault, and is resolved by the CLI.
  const modules = plugInKinds
    .filter(({ list }) => list !== 'faults')
    .flatMap(listedIn)
    .filter((entry) => typeof entry === 'string');
  return { ...(Object.fromEntries(lists) as PlugIns), modules: [...new Set(modules)] };
}
