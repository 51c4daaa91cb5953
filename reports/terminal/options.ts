import pc from 'picocolors';
import type { Palette } from './text.js';

/** Options for output on a terminal. */
export interface TerminalOptions {
  readonly color: boolean;
  /** Maximum number of columns for text and pictures; default: 100. */
  readonly width?: number;
}

/** Colours and width of a terminal. */
export interface Terminal {
  readonly palette: Palette;
  readonly width: number;
}

const DEFAULT_WIDTH = 100;
/** Number of columns below which tables and pictures cannot be read. */
const MIN_WIDTH = 60;

/** Returns the terminal that the options describe. */
export function terminalOf({ color, width = DEFAULT_WIDTH }: TerminalOptions): Terminal {
  return { palette: pc.createColors(color), width: Math.max(MIN_WIDTH, width) };
}
