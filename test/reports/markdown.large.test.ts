import { describe, expect, test } from 'vitest';
import { renderRunMarkdown } from '../../reports/markdown.js';
import { hostileRun } from './hostile-run.js';
import { hostileStrings } from './hostile-strings.js';
import { sampleRun } from './sample-run.js';

describe('summary.md of a run', () => {
  test('contains the verdict, violated claims, the command that reproduces the run, and all claims', () => {
    const markdown = renderRunMarkdown({ ...sampleRun(), replay: 'npx splitbrain replay store/latest' });
    expect(markdown).toMatch(/^## ❌ FAIL sample · register: A claim is violated\n/);
    expect(markdown).toMatch(/### Read your writes\n\n\S+ /);
    expect(markdown).toContain('```\nnpx splitbrain replay store/latest\n```');
    expect(markdown).toMatch(/\| Read your writes \| violated \d+× \| \d+ \|/);
    expect(renderRunMarkdown(sampleRun({ staleEvery: 0 }))).toMatch(/^## ✅/);
  });

  test.each(hostileStrings)('keeps its headings and tables with %j in it', (text) => {
    const { replay: _command, ...run } = hostileRun(text);
    const markdown = renderRunMarkdown(run);
    const lines = markdown.split('\n');
    expect(lines.filter((line) => line.startsWith('#')).length).toBe(2);
    expect(lines.filter((line) => line.startsWith('|')).length).toBe(3);
    expect(markdown).not.toContain('<');
  });
});
