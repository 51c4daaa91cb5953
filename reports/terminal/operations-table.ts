import type { Anomaly } from '../../src/api/checker.js';
import { Explainer } from '../../src/api/explainer.js';
import { describeOperation } from '../../src/history/describe-operation.js';
import type { History } from '../../src/history/operation.js';
import { alignColumns, type Palette } from './text.js';

const SHOWN = 12;

/** Lists the operations of an anomaly, one on each line, in order of invocation. */
export function operationsTable(
  anomaly: Anomaly,
  history: History,
  palette: Palette,
  width: number,
): string[] {
  const { operations, times } = new Explainer(anomaly, history);
  const sorted = [...operations].sort((a, b) => a.index - b.index);
  const rows = sorted.slice(0, SHOWN).map((operation) => {
    const { who, what, outcome, when, where, place } = describeOperation(operation, times);
    const paint =
      operation.type === 'ok' ? palette.green : operation.type === 'fail' ? palette.red : palette.yellow;
    return [
      palette.dim(when),
      who,
      palette.cyan(what),
      paint(outcome),
      where && palette.dim(`at ${where}`),
      place && palette.dim(place),
    ];
  });
  const lines = alignColumns(rows, { indent: '', width });
  return sorted.length > SHOWN ? [...lines, palette.dim(`… and ${sorted.length - SHOWN} more`)] : lines;
}
