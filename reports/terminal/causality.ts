import { timeFormat } from '../../src/base/format.js';
import type { History } from '../../src/history/operation.js';
import type { Explanation } from '../../src/run/explanation.js';
import { explanationWords, shareAt, turnsOf } from '../model/causality.js';
import { colorSentence, indent, type Palette, terminalOf, type TerminalOptions } from './text.js';

/** Number of lines of the curve, and its greatest width in columns. */
const ROWS = 4;
const MAX_COLUMNS = 72;
const BLOCKS = [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'] as const;
const MARGIN = '        ';

/** Renders an explanation for the terminal: the moment, the frequencies, and the curve over time. */
export function renderExplanation(
  explanation: Explanation,
  history: History,
  options: TerminalOptions,
): string {
  const { palette, width } = terminalOf(options);
  const { answer, details } = explanationWords(explanation, history);
  return [
    ...colorSentence(answer, width, palette),
    ...details.flatMap((detail) => indent(colorSentence(detail, width - 4, palette), '  ')),
    '',
    ...curveLines(explanation, palette, Math.min(MAX_COLUMNS, width - MARGIN.length - 2)),
  ].join('\n');
}

/** Draws the share of failing forks over time, with a mark below the moments that made the failure likely. */
export function curveLines(explanation: Explanation, palette: Palette, columns: number): string[] {
  const { curve } = explanation;
  const turns = turnsOf(explanation);
  const end = Math.max(1, curve.at(-1)?.at ?? 1);
  const columnOf = (at: number): number => Math.min(columns - 1, Math.floor((at / end) * columns));
  // Each column shows the end of its time, so that a step is seen where it happened.
  const shares = Array.from({ length: columns }, (_, index) => shareAt(curve, ((index + 1) * end) / columns));
  const rows = Array.from({ length: ROWS }, (_, row) => {
    const label = row === 0 ? ' 100 %' : row === ROWS - 1 ? '   0 %' : '      ';
    const blocks = shares.map((share) => {
      const filled = Math.round((share * ROWS - (ROWS - 1 - row)) * 8);
      // The lowest line is never empty, so that 0 % is a line, too.
      return BLOCKS[Math.max(row === ROWS - 1 ? 1 : 0, Math.min(8, filled))];
    });
    return `${palette.dim(label)}  ${palette.red(blocks.join('').trimEnd())}`;
  });
  const times = timeFormat([end, ...turns]);
  const [main] = turns;
  if (main === undefined)
    return [...rows, MARGIN + palette.dim(`0${times.instant(end).padStart(columns - 1)}`)];
  const label = `▲ ${times.instant(main)}`;
  const mark = columnOf(main);
  const line =
    mark + label.length <= columns ? ' '.repeat(mark) + label : `${times.instant(main)} ▲`.padStart(mark + 1);
  return [...rows, MARGIN + palette.bold(line)];
}
