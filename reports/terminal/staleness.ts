import type { Staleness } from '../../src/api/staleness.js';
import { pluralize } from '../../src/base/format.js';
import { percent } from '../model/phrases.js';
import {
  describePrediction,
  describeStaleReads,
  isFresh,
  type StalenessBucket,
  stalenessBuckets,
  stalenessMeasures,
} from '../model/staleness.js';
import { Terminal } from './text.js';

const BAR_WIDTH = 20;

/** Prints how stale the reads of a run were. If none was stale, that takes two lines. */
export function stalenessLines(staleness: Staleness, terminal: Terminal): string[] {
  const { bold, dim } = terminal.palette;
  const sentences = describeStaleReads(staleness);
  if (isFresh(staleness)) {
    const summary = 'k = 1, Δ = 0, Γ = 0: every read returned the latest value.';
    return terminal.section('Staleness', terminal.paragraphs([summary, ...sentences.slice(1)]));
  }
  const measures = stalenessMeasures(staleness).map(([name, value, meaning]) => [
    bold(`${name} = ${value}`),
    dim(meaning),
  ]);
  return terminal.section('Staleness', [
    ...terminal.table(measures),
    ...terminal.paragraphs(sentences),
    ...histogramLines(stalenessBuckets(staleness), terminal),
    ...terminal.paragraphs([describePrediction(staleness)], dim),
  ]);
}

function histogramLines(buckets: readonly StalenessBucket[], terminal: Terminal): string[] {
  if (!buckets.some(({ stale }) => stale > 0)) return [];
  const { dim } = terminal.palette;
  const rows = buckets.map(({ after, reads, observed, predicted }) => {
    // Any stale read makes the bar visible.
    const filled = observed === 0 ? 0 : Math.max(1, Math.round(observed * BAR_WIDTH));
    return [
      after,
      '█'.repeat(filled).padEnd(BAR_WIDTH, '·'),
      percent(observed),
      dim(`of ${pluralize(reads, 'read')}`),
      predicted === undefined ? '' : dim(`predicted ${percent(predicted)}`),
    ];
  });
  return [dim('  Stale reads by time since the latest acknowledged write:'), ...terminal.table(rows, '    ')];
}
