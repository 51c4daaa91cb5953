import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { readRunData, type RunData } from '../../../../reports/html/app/run-data.js';
import { renderReport } from '../../../../reports/html/run/page.js';
import { regionsWith } from '../../../../src/api/regions.js';
import { formatOperation, keysOf } from '../../../../src/history/describe.js';
import { hostileRun } from '../../hostile-run.js';
import { hostileStrings } from '../../hostile-strings.js';
import { sampleRun } from '../../sample-run.js';

/** Reads the history that is embedded in a page. */
function embedded(page: string): Promise<RunData> {
  const [, base64 = ''] = /id="run-data">([^<]*)</.exec(page) ?? [];
  return readRunData(base64);
}

/** Lists the page's elements with their attributes, as a browser would parse them. */
function tags(page: string): string[] {
  return page.match(/<[a-z!/][^>]*>/gi) ?? [];
}

/** Characters that must not appear in a page. */
const neverInAPage = /(?![\t\n])[\p{Cc}\u202a-\u202e\u2066-\u2069\p{Cs}]/u;

describe('renderReport', () => {
  const page = renderReport(sampleRun());

  it('does not call a required guarantee a claim', () => {
    const run = sampleRun();
    const results = run.verdict.results.map((result) =>
      result.claim ? { ...result, claim: { ...result.claim, required: true as const } } : result,
    );
    const required = renderReport({ ...run, verdict: { ...run.verdict, results } });
    expect(page).toContain('>Claim violated<');
    expect(required).not.toContain('>Claim violated<');
    expect(required).toContain('>Required but not claimed<');
  });

  it('starts with the verdict', () => {
    const landmarks = [
      'A claim is violated</',
      'npx splitbrain replay',
      'id="anomalies"',
      'id="evidence"',
      'id="claims"',
      'id="timeline"',
      'id="run"',
    ];
    const found = landmarks.map((words) => page.indexOf(words));
    expect(found).not.toContain(-1);
    expect(found).toEqual([...found].sort((a, b) => a - b));
  });

  it('reports the number of nodes in each region', () => {
    const run = sampleRun();
    const plan = run.plan && { ...run.plan, regions: regionsWith({ eu: 2, us: 1 }, 3) };
    expect(renderReport({ ...run, ...(plan && { plan }) })).toContain('2 in eu, 1 in us');
  });

  it('allows only its own script and style', () => {
    const [, policy = ''] = /http-equiv="Content-Security-Policy" content="([^"]*)"/.exec(page) ?? [];
    const [, script = ''] = /<script>(.*?)<\/script>/s.exec(page) ?? [];
    const [, style = ''] = /<style>(.*?)<\/style>/s.exec(page) ?? [];
    const hash = (text: string): string =>
      `&#39;sha256-${createHash('sha256').update(text).digest('base64')}&#39;`;
    expect(policy.split('; ')).toEqual([
      'default-src &#39;none&#39;',
      `script-src ${hash(script)}`,
      `style-src ${hash(style)}`,
      'base-uri &#39;none&#39;',
      'form-action &#39;none&#39;',
    ]);
  });

  it('refers to nothing outside of the file', () => {
    const markup = page.replace(/<(script|style)\b.*?<\/\1>/gs, '');
    const references = [...markup.matchAll(/\s(?:href|src|srcset|action|data)="([^"]*)"/g)].map(
      ([, to]) => to,
    );
    expect(references.filter((to) => !to?.startsWith('#'))).toEqual([]);
    expect(markup).not.toMatch(/\sstyle=|\son\w+=/);
    expect(page).not.toMatch(/@import|url\(\s*['"]?(?:https?:)?\/\//);
  });

  it('contains the whole history', async () => {
    const run = sampleRun();
    const data = await embedded(renderReport(run));
    const { faults, lanes } = data;
    const read = Array.from({ length: data.count }, (_, index) => ({
      index: data.index[index],
      process: data.process[index],
      f: data.kinds[data.f[index] as number],
      node: data.nodes[data.node[index] as number],
      type: ['ok', 'fail', 'info'][data.type[index] as number],
      invokedAt: data.start[index],
      endedAt: data.open[index] ? Infinity : data.end[index],
      what: data.summary(index),
      keys: [data.keys(index)].flat().map((key) => data.keyNames[key]),
      error: data.errors[data.error[index] as number],
    }));
    expect(read).toEqual(
      run.history.operations.map((operation) => {
        const { index, process, f, node, type, invokedAt, endedAt, error } = operation;
        return {
          ...{ index, process, f, node, type, invokedAt, endedAt },
          what: formatOperation(operation, { length: 32 }),
          keys: keysOf(operation),
          error: error && `${error.kind}: ${error.text}`,
        };
      }),
    );
    expect(faults.map(({ kind }) => kind)).toEqual(['partition', 'clock', 'kill', 'pause', 'flood']);
    expect(lanes.map(({ label }) => label)).toEqual([
      ...[0, 1, 2, 3, 4].map((client) => `client ${client}`),
      ...[1, 2, 3].map((node) => `final n${node}`),
    ]);
  });

  it('works without a plan, faults or anything optional', () => {
    const { title, history, verdict } = sampleRun({ staleEvery: 0 });
    const bare = renderReport({ title, history: { ...history, faults: [] }, verdict });
    expect(bare).toContain('All claims hold');
    expect(bare).toContain('No anomalies were found.');
    expect(bare).not.toContain('Reproduce');
  });

  it('reports an empty history', () => {
    const { verdict } = sampleRun();
    const empty = { operations: [], faults: [], endedAt: 0, events: 0 };
    expect(
      renderReport({ title: 'nothing', history: empty, verdict: { ...verdict, results: [] } }),
    ).toContain('The target makes no claims');
  });

  it.each(hostileStrings.map((text) => [text.slice(0, 24), text]))(
    'escapes %j',
    (_name, text) => {
      const harmless = tags(renderReport(hostileRun('harmless')));
      const hostile = renderReport(hostileRun(text));
      // The page has the same elements as one with a harmless text. Attributes may differ in numbers and words.
      const shape = (all: readonly string[]): string[] =>
        [...new Set(all.map((tag) => tag.replace(/"[^"]*"/g, '""').replace(/\s+/g, ' ')))].sort();
      expect(shape(tags(hostile))).toEqual(shape(harmless));
      expect(hostile.match(/<script/g)).toHaveLength(2);
      expect(hostile).not.toMatch(neverInAPage);
      expect(hostile.length).toBeLessThan(500_000);
    },
    120_000,
  );
});
