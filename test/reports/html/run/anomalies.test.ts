import { expect, test } from 'vitest';
import { renderReport } from '../../../../reports/html/run/page.js';
import { sampleRun } from '../../sample-run.js';

const folded = (page: string): string[] =>
  [...page.matchAll(/<details class="folded"[^>]*>/g)].map(([tag]) => tag);

test('a report collapses unclaimed anomalies if a claim is violated', () => {
  const run = sampleRun();
  expect(run.verdict.valid).toBe(false);
  const tags = folded(renderReport(run));
  expect(tags.length).toBeGreaterThan(1);
  for (const tag of tags) expect(tag).not.toContain('open');
});

test('a report expands the first anomaly if no claim is violated', () => {
  const run = sampleRun();
  const results = run.verdict.results.map(({ claim: _claim, ...result }) => result);
  const tags = folded(renderReport({ ...run, verdict: { ...run.verdict, valid: true, results } }));
  // The guarantees come first, because nothing is claimed.
  expect(tags.slice(0, 2).every((tag) => tag.includes('open'))).toBe(true);
  expect(tags.slice(2).some((tag) => tag.includes('open'))).toBe(false);
});
