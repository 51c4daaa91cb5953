import { expect, test } from 'vitest';
import { drawAnomaly } from '../../../../reports/html/diagram/space-time.js';
import { sampleRun } from '../../sample-run.js';

const { verdict, history } = sampleRun();
const anomalies = verdict.results.flatMap((result) => result.anomalies);

test('the narrow diagram has each operation once, one below the other, and stays within its width', () => {
  expect(anomalies.length).toBeGreaterThan(3);
  for (const anomaly of anomalies) {
    const { text } = drawAnomaly(anomaly, history)?.narrow ?? { text: '' };
    const [, width = ''] = /viewBox="0 0 (\d+) /.exec(text) ?? [];
    const numbers = (pattern: RegExp): number[] =>
      [...text.matchAll(pattern)].map(([, digits]) => Number(digits));
    const words = numbers(/<\/rect><text x="[\d.]+" y="([\d.]+)"/g);
    expect(new Set(numbers(/data-operation="(\d+)"/g))).toEqual(new Set(anomaly.operations));
    expect(words).toHaveLength(anomaly.operations.length);
    for (const [index, y] of words.slice(1).entries())
      expect(y - (words[index] as number)).toBeGreaterThan(30);
    expect(Math.max(...numbers(/<circle cx="([\d.]+)"/g), 0)).toBeLessThanOrEqual(Number(width) - 9);
  }
});
