import type { RunSettings } from '../../run/settings.js';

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
