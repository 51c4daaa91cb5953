import { stripVTControlCharacters } from 'node:util';
import { describe, expect, it, test } from 'vitest';
import { renderVerdict, summarizeVerdict } from '../../../reports/terminal/run.js';
import { hostileRun } from '../hostile-run.js';
import { hostileStrings } from '../hostile-strings.js';
import { sampleRun } from '../sample-run.js';

// Control characters and bidirectional marks must not reach a terminal, except line ends.
const control = /(?!\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/u;

describe('renderVerdict', () => {
  it('prints the verdict first, then the anomalies, then the next steps', () => {
    const text = renderVerdict(sampleRun(), { color: false });
    const landmarks = [
      'A claim is violated.',
      'seed 42',
      'Claimed',
      'Read your writes',
      'Checked but not claimed',
      '✗ Read-your-writes violation on',
      'did not see its own write.',
      'Faults and operations',
      'such as partition (isolate-one): n1 | n2 n3',
      'Reproduce  npx splitbrain replay store/latest',
      'Report     store/sample/register/20261123-031200-42/index.html',
    ].map((words) => text.indexOf(words));
    expect(landmarks).not.toContain(-1);
    expect(landmarks).toEqual([...landmarks].sort((a, b) => a - b));
  });

  it.each([80, 100, 110])('keeps within %i columns, except for tables of wide values', (width) => {
    const lines = renderVerdict(sampleRun(), { color: false, width }).split('\n');
    const wide = lines.filter(
      (line) => [...line].length > width && !/^ {4}\d|^(Report|Reproduce)/.test(line),
    );
    expect(wide).toEqual([]);
  });

  it('aligns the operations and draws them in order', () => {
    const text = renderVerdict(sampleRun({ staleEvery: 9 }), { color: false });
    const bars = text.split('\n').filter((line) => line.includes('├─'));
    expect(bars.length).toBeGreaterThan(3);
    for (const bar of bars) expect(bar).toMatch(/^ {4}(client|final|replica) \S+.* ├─ .* ─+[┤?]/);
  });

  it('reports that all claims hold', () => {
    const calm = sampleRun({ staleEvery: 0 });
    const text = renderVerdict(calm, { color: false });
    expect(calm.verdict.valid).toBe(true);
    expect(text).toContain(' PASS   All claims hold, with sufficient evidence.');
    expect(text).toMatch(/✓ {2}Read your writes +holds +checked \d+ reads after/);
  });

  it('prints the same text with colors', () => {
    const [plain, colored] = [false, true].map((color) => renderVerdict(sampleRun(), { color }));
    expect(stripVTControlCharacters(colored as string)).toBe(plain);
    expect(colored).not.toBe(plain);
  });

  it('escapes control characters from the system under test', () => {
    for (const text of hostileStrings) {
      const rendered = renderVerdict(hostileRun(text), { color: false });
      expect(rendered).not.toMatch(control);
      expect(rendered.length).toBeLessThan(36_000);
    }
  });
});

const details = 'npx splitbrain check store/latest --verbose';
const summary = (run = sampleRun()): string => summarizeVerdict(run, { color: false }, details);

describe('the summary of a verdict', () => {
  test('prints the verdict, the main anomaly with its diagram, and the next steps', () => {
    const landmarks = [
      'A claim is violated.',
      'seed 42',
      'faults: ',
      '✗ Read-your-writes violation on',
      'did not see its own write.',
      '├─ ',
      'Reproduce  npx splitbrain replay store/latest',
      'Report     store/sample/',
      `Details    ${details}`,
    ].map((words) => summary().indexOf(words));
    expect(landmarks).not.toContain(-1);
    expect(landmarks).toEqual([...landmarks].sort((a, b) => a - b));
  });

  test('takes less than a screen, however much was found', () => {
    for (const staleEvery of [0, 1, 2, 9])
      expect(summary(sampleRun({ staleEvery })).split('\n').length).toBeLessThan(25);
    expect(summary(sampleRun({ staleEvery: 0 })).split('\n').length).toBeLessThan(12);
  });

  test('escapes control characters from the system under test', () => {
    const control = /(?!\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/u;
    for (const text of hostileStrings) expect(summary(hostileRun(text))).not.toMatch(control);
  });
});
