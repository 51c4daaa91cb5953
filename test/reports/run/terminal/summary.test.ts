import { describe, expect, test } from 'vitest';
import { summarizeVerdict } from '../../../../reports/run/terminal/summary.js';
import { hostileRun } from '../../hostile-run.js';
import { hostileStrings } from '../../hostile-strings.js';
import { sampleRun } from '../../sample-run.js';

const details = 'npx splitbrain check store/latest --verbose';
const summary = (run = sampleRun()): string => summarizeVerdict(run, { color: false }, details);

describe('the summary of a verdict', () => {
  test('gives the answer, the most telling anomaly with its picture, and the next steps', () => {
    const regions = [
      'A promise was broken.',
      'seed 42',
      'faults: ',
      '✗ Read your writes violated on',
      'its own write had vanished.',
      '├─ ',
      'Reproduce  npx splitbrain replay store/latest',
      'Report     store/sample/',
      `Details    ${details}`,
    ].map((words) => summary().indexOf(words));
    expect(regions).not.toContain(-1);
    expect(regions).toEqual([...regions].sort((a, b) => a - b));
  });

  test('takes less than a screen, however much was found', () => {
    for (const staleEvery of [0, 1, 2, 9])
      expect(summary(sampleRun({ staleEvery })).split('\n').length).toBeLessThan(25);
    expect(summary(sampleRun({ staleEvery: 0 })).split('\n').length).toBeLessThan(12);
  });

  test('lets no control character of the tested system reach the terminal', () => {
    const control = /(?!\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/u;
    for (const text of hostileStrings) expect(summary(hostileRun(text))).not.toMatch(control);
  });
});
