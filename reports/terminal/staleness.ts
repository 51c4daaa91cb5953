import type { Staleness } from '../../src/api/staleness.js';
import { pluralize } from '../../src/base/format.js';
import {
  feltStaleness,
  isFresh,
  percent,
  predictionWords,
  stalenessFigures,
  staleShares,
} from '../model/staleness.js';
import { alignColumns, indent, type Palette, wrap } from './text.js';

const BAR_WIDTH = 20;

/** Describes how stale reads were; in two lines when none was. */
export function stalenessLines(staleness: Staleness, palette: Palette, width: number): string[] {
  const lines = [palette.bold('Staleness')];
  const prose = (text: string): string[] => indent(wrap(text, width - 4), '  ');
  if (isFresh(staleness)) {
    lines.push(...prose('k = 1, Δ = 0, Γ = 0: every read returned the latest value.'));
    return [...lines, ...feltStaleness(staleness).slice(1).flatMap(prose)];
  }
  const figures = stalenessFigures(staleness).map(({ name, value, meaning }) => [
    palette.bold(`${name} = ${value}`),
    palette.dim(meaning),
  ]);
  lines.push(...alignColumns(figures, { indent: '  ', width }));
  for (const sentence of feltStaleness(staleness)) lines.push(...prose(sentence));
  return [...lines, ...shareLines(staleness, palette, width), ...predictionLines(staleness, palette, prose)];
}

function shareLines(staleness: Staleness, palette: Palette, width: number): string[] {
  const shares = staleShares(staleness);
  if (!shares.some(({ stale }) => stale > 0)) return [];
  const rows = shares.map(({ after, reads, observed, predicted }) => [
    after,
    bar(observed),
    percent(observed),
    palette.dim(`of ${pluralize(reads, 'read')}`),
    predicted === undefined ? '' : palette.dim(`predicted ${percent(predicted)}`),
  ]);
  return [
    palette.dim('  Stale reads, by how long before them the newest write had been acknowledged:'),
    ...alignColumns(rows, { indent: '    ', width }),
  ];
}

/** Returns a bar whose length is proportional to a share; any share above 0 is visible. */
function bar(share: number): string {
  const full = share === 0 ? 0 : Math.max(1, Math.round(share * BAR_WIDTH));
  return '█'.repeat(full) + '·'.repeat(BAR_WIDTH - full);
}

function predictionLines(
  staleness: Staleness,
  palette: Palette,
  prose: (text: string) => string[],
): string[] {
  const words = predictionWords(staleness);
  return words === undefined ? [] : prose(words).map(palette.dim);
}
