import pc from 'picocolors';
import type { TerminalOptions } from '../../reports/terminal/text.js';

/** Returns the format for verdicts: the width of the terminal, and colours if it supports them. */
export const printing: TerminalOptions = {
  color: pc.isColorSupported,
  ...(process.stdout.columns && { width: Math.min(process.stdout.columns, 120) }),
};
