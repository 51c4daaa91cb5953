// Prints the result of `splitbrain explain`.

import { timeFormat } from '../../src/base/format.js';
import type { History } from '../../src/history/operation.js';
import type { Explanation } from '../../src/run/explanation.js';
import { describeCausality, failureRateAt, turningPoints } from '../model/causality.js';
import { joinBlocks, Terminal, type TerminalOptions } from './text.js';

const ROWS = 4;
const MAX_COLUMNS = 72;
const BLOCKS = ' ▁▂▃▄▅▆▇█';
/** Width of the labels to the left of the curve. */
const GUTTER = 8;

/** Prints when a failure became likely, followed by the curve of its probability over time. */
export function renderExplanation(
  explanation: Explanation,
  history: History,
  options: TerminalOptions,
): string {
  const terminal = new Terminal(options);
  const { conclusion, details } = describeCausality(explanation, history);
  return joinBlocks([
    [...terminal.sentence(conclusion, ''), ...details.flatMap((detail) => terminal.sentence(detail))],
    curveLines(explanation, terminal),
  ]);
}

/** Draws the fraction of failing forks over time, with a marker below the main turning point. */
function curveLines(explanation: Explanation, { palette, width }: Terminal): string[] {
  const { curve } = explanation;
  const columns = Math.min(MAX_COLUMNS, width - GUTTER - 2);
  const end = Math.max(1, curve.at(-1)?.at ?? 1);
  // Each column shows the end of its interval, so that a step appears in the column in which it happened.
  const rates = Array.from({ length: columns }, (_, column) =>
    failureRateAt(curve, ((column + 1) * end) / columns),
  );
  const rows = ['100%', '', '', '0%'].map((label, row) => {
    const level = ROWS - 1 - row;
    // The bottom row is never empty, so that 0% is drawn as a line.
    const blocks = rates.map(
      (rate) => BLOCKS[Math.max(level === 0 ? 1 : 0, Math.min(8, Math.round((rate * ROWS - level) * 8)))],
    );
    return `${palette.dim(label.padStart(GUTTER - 2))}  ${palette.red(blocks.join('').trimEnd())}`;
  });
  const points = turningPoints(explanation);
  const { instant } = timeFormat([end, ...points]);
  const margin = ' '.repeat(GUTTER);
  const [main] = points;
  if (main === undefined) return [...rows, margin + palette.dim(`0${instant(end).padStart(columns - 1)}`)];
  const column = Math.min(columns - 1, Math.floor((main / end) * columns));
  const marker = `${' '.repeat(column)}▲ ${instant(main)}`;
  return [
    ...rows,
    margin + palette.bold(marker.length <= columns ? marker : `${instant(main)} ▲`.padStart(column + 1)),
  ];
}
