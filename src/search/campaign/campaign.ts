import type { Catalog } from '../../run/catalog.js';
import type { RunSettings } from '../../run/settings.js';
import type { SeedTask } from './run-seed.js';
import { drawSwarm } from './swarm.js';

/** The part of a campaign that one machine runs: shard `index` of `count`, from 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** The settings of a campaign; all its shards have the same. */
export interface Campaign {
  readonly seed: string;
  readonly cells: readonly Cell[];
  /** Modules that targets, workloads and faults came from, as in plans; absent when all of them come with splitbrain. */
  readonly modules?: readonly string[];
  /** Number of seeds, all shards together; absent where only time limits them. */
  readonly seeds?: number;
  /** True if each seed draws its own faults, rates and clients around the settings of its cell. */
  readonly swarm: boolean;
  /** A planted bug that one seed in a hundred runs with, to check that the campaign would find one. */
  readonly canary?: string;
  /** Time limit for checking each seed's history, in milliseconds; absent for no limit. */
  readonly checkTimeoutMs?: number;
}

/** One seed in this many is run twice, to check that runs are deterministic. */
const TWICE_EVERY = 50;
/** One seed in this many has the canary. It is never the first, so that short campaigns have none. */
const CANARY_EVERY = 100;
const CANARY_AT = 9;

/**
 * Generates the seeds of a shard, in order. A round has one seed for each cell, and the shards take the rounds in turn.
 */
export function* tasksOf(
  campaign: Campaign,
  { index, count }: Shard,
  catalog: Catalog,
): Generator<SeedTask, undefined> {
  const { cells, seeds = Infinity } = campaign;
  for (let round = index - 1; round * cells.length < seeds; round += count) {
    for (const [position, cell] of cells.entries()) {
      const number = round * cells.length + position;
      if (number < seeds) yield taskOf(campaign, cell, number, catalog);
    }
  }
}

function taskOf(
  { seed, swarm, canary, checkTimeoutMs }: Campaign,
  { name, settings }: Cell,
  number: number,
  catalog: Catalog,
): SeedTask {
  const isCanary = canary !== undefined && number % CANARY_EVERY === CANARY_AT;
  const own = {
    ...settings,
    seed: `${seed}-${number}`,
    bugs: isCanary ? [...settings.bugs, canary] : settings.bugs,
  };
  return {
    number,
    cell: name,
    settings: swarm ? drawSwarm(own, catalog) : own,
    ...(isCanary && { canary: true }),
    ...(number % TWICE_EVERY === 0 && { twice: true }),
    ...(checkTimeoutMs !== undefined && { checkTimeoutMs }),
  };
}

/** Returns whether a campaign has a seed of this number. */
export function hasSeed({ cells, seeds = Infinity }: Campaign, number: number): boolean {
  return cells.length > 0 && number < seeds;
}

/** Returns the task of the seed with this number. @throws RangeError when the campaign has no such seed */
export function taskNumber(campaign: Campaign, number: number, catalog: Catalog): SeedTask {
  const cell = campaign.cells[number % campaign.cells.length];
  if (!cell || !hasSeed(campaign, number)) {
    throw new RangeError(`The campaign has no seed number ${number}.`);
  }
  return taskOf(campaign, cell, number, catalog);
}

/** One combination of a campaign's matrix: settings that many seeds share. */
export interface Cell {
  /** Label that distinguishes this cell from the others, such as `w=2 r=2, session`. */
  readonly name: string;
  readonly settings: RunSettings;
}

/** The dimensions of a campaign. It runs every combination of the values given. */
export interface Matrix {
  readonly targets?: readonly string[] | undefined;
  readonly workloads?: readonly string[] | undefined;
  readonly nodes?: readonly number[] | undefined;
  /** Sets of target options, each added to the options that all cells share. */
  readonly options?: readonly RunSettings['options'][] | undefined;
  /** Sets of planted bugs. */
  readonly bugs?: readonly (readonly string[])[] | undefined;
}

/** The values that one cell takes from the dimensions of a matrix. */
export type CellChoice = Partial<Pick<RunSettings, 'target' | 'workload' | 'nodes' | 'options' | 'bugs'>>;

/**
 * Returns every combination of a matrix, in order; a single cell when the matrix is empty.
 * @param base the settings that all cells share, or a function that resolves the settings of a cell, so that defaults
 * follow the cell's own target, workload and planted bugs
 */
export function cellsOf(
  base: RunSettings | ((choice: CellChoice) => RunSettings),
  matrix: Matrix = {},
): Cell[] {
  const { targets = [], workloads = [], nodes = [], options = [], bugs = [] } = matrix;
  const dimensions: { readonly label: string; readonly choice: CellChoice }[][] = [
    targets.map((target) => ({ label: target, choice: { target } })),
    workloads.map((workload) => ({ label: workload, choice: { workload } })),
    nodes.map((count) => ({ label: `${count} nodes`, choice: { nodes: count } })),
    options.map((chosen) => ({ label: describeOptions(chosen), choice: { options: chosen } })),
    bugs.map((names) => ({ label: names.join('+') || 'no bug', choice: { bugs: names } })),
  ];
  let cells: { labels: string[]; choice: CellChoice }[] = [{ labels: [], choice: {} }];
  for (const values of dimensions.filter(({ length }) => length > 0)) {
    cells = cells.flatMap((cell) =>
      values.map(({ label, choice }) => ({
        labels: [...cell.labels, label],
        choice: { ...cell.choice, ...choice },
      })),
    );
  }
  return cells.map(({ labels, choice }) => {
    const settings =
      typeof base === 'function'
        ? base(choice)
        : { ...base, ...choice, options: { ...base.options, ...choice.options } };
    return { name: labels.join(', ') || `${settings.target}, ${settings.workload}`, settings };
  });
}

function describeOptions(options: RunSettings['options']): string {
  const words = Object.entries(options).map(
    ([name, value]) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
  return words.join(' ') || 'default options';
}
