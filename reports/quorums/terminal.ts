import type { QuorumFigures } from '../../src/search/experiment/measure-quorums.js';
import { terminalOf, type TerminalOptions } from '../terminal/text.js';
import { cellsOf, columns } from './words.js';

const padded = (cells: readonly string[]): string =>
  cells.map((cell, index) => cell.padStart((columns[index] as string).length)).join('   ');

/** Returns the heading of the table. */
export const quorumHeading = (options: TerminalOptions): string =>
  terminalOf(options).palette.bold(`  ${padded(columns)}`);

/** Returns a line of the table. */
export const quorumLine = (figures: QuorumFigures): string => `  ${padded(cellsOf(figures))}`;
