import type { Guarantee } from '../../src/api/checker.js';
import { showName } from '../../src/base/escape.js';
import { pluralize } from '../../src/base/format.js';
import type { Aspect, LatticePart } from '../../src/check/pipeline/breakdown.js';
import { titleOf } from '../model/guarantees.js';
import { indent, type Palette, terminalOf, type TerminalOptions, wrap } from './text.js';

const SHOWN_NAMES = 8;

/** Renders which guarantees hold for which keys or sessions, those with the most violations first. */
export function renderLatticeParts(
  by: Aspect,
  parts: readonly LatticePart[],
  options: TerminalOptions,
): string {
  const { palette, width } = terminalOf(options);
  const lines = [palette.bold(by === 'key' ? 'Key by key' : 'Session by session')];
  if (parts.length === 0) lines.push(palette.dim(`  There is no ${by} to tell apart.`));
  for (const part of parts) lines.push(...indent(partLines(by, part, palette, width - 2), '  '));
  return lines.join('\n');
}

function partLines(
  by: Aspect,
  { names, lattice, timedOut }: LatticePart,
  palette: Palette,
  width: number,
): string[] {
  const { strongestHeld, weakestBroken } = lattice;
  const line = (label: string, guarantees: readonly Guarantee[]): string[] => {
    const titles = guarantees.map((guarantee) => titleOf(guarantee)).join(', ');
    return guarantees.length === 0 ? [] : indent(wrap(`${label}: ${titles}.`, width - 4), '    ');
  };
  const mark =
    weakestBroken.length > 0
      ? palette.red('✗')
      : strongestHeld.length > 0 && !timedOut
        ? palette.green('✓')
        : palette.yellow('?');
  return [
    `${mark} ${namesOf(by, names)}${timedOut ? ' (timed out)' : ''}`,
    ...line('Weakest that fail', weakestBroken),
    ...line('Strongest that hold', strongestHeld),
  ];
}

function namesOf(by: Aspect, names: readonly string[]): string {
  const shown = names.slice(0, SHOWN_NAMES).map((name) => (name === '' ? 'no key' : showName(name, 40)));
  const more = names.length - shown.length;
  const list = [...shown, ...(more > 0 ? [`${more} more`] : [])];
  return `${pluralize(names.length, by)}: ${new Intl.ListFormat('en-GB').format(list)}`;
}
