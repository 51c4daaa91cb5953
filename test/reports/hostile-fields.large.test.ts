import { describe, expect, test } from 'vitest';
import { chromeTrace } from '../../reports/chrome-trace.js';
import { renderReport } from '../../reports/html/run/page.js';
import { renderRunJunit } from '../../reports/junit.js';
import { renderRunMarkdown } from '../../reports/markdown.js';
import { renderVerdict } from '../../reports/terminal/run.js';
import type { RunRecord } from '../../src/run/record.js';
import { everyText, type TextField } from './every-text.js';
import { sampleRun } from './sample-run.js';

/** Contains markup of every kind, control characters, bidirectional marks, line breaks and half a character. */
const hostile =
  '</script></style></title>--><img src=x onerror="pwned=1">"\' onmouseover=\'pwned=1\' ]]>&amp;`${1}`|**b**[l](javascript:1)' +
  '\u0000\u0007\u001b[31m\u009b\u202e\u2066\u2028\u2029\r\n\ud800';

/** Fields whose values splitbrain itself defines, so that neither the system under test nor a person chooses them. */
const fixed =
  /(^|\.)(guarantee|reason|versionOrder|impliedBy|type|strongestHeld|weakestBroken)(\.|$)|\.guarantees\.|anomalies\.\d+\.kind$/;

const sample = sampleRun({ clients: 3, operationsPerClient: 20, staleEvery: 4 });
const write = sample.history.operations.find(({ f, type }) => f === 'write' && type === 'ok');
const run: RunRecord = {
  ...sample,
  history: {
    ...sample.history,
    faults: [
      ...sample.history.faults,
      {
        ...{ id: 'start-packet 1', kind: 'packet', from: 1e6, to: 2e6 },
        value: { nemesisAction: 'start-packet', shape: 'majority', details: 'shaped' },
      },
    ],
    otherActions: [
      { name: 'compact', value: { n1: 'done' }, error: { kind: 'error', text: 'why' }, from: 1e6, to: 2e6 },
    ],
  },
  groundTruth: [
    {
      ...{ at: 1e6, node: 'n1', life: 1, key: write?.key ?? 'x', version: [1, 'n1'] },
      ...{ value: write?.input ?? null, holds: write?.input ?? null },
    },
  ],
  logs: [
    { node: 'n1', text: '0.000 @metrics {"leads":1,"position":3}\n1.000 leads in term 1\nno time here\n' },
  ],
  verdict: {
    ...sample.verdict,
    suspended: [{ fault: 'wipe', guarantees: ['durability'], because: 'what is gone is gone' }],
  },
};
const fields = everyText(run).filter(({ name }) => !fixed.test(name));

const tagsOf = (page: string): string[] => {
  const all = page.match(/<[a-z!/][^>]*>/gi) ?? [];
  return [...new Set(all.map((tag) => tag.replace(/"[^"]*"/g, '""').replace(/\s+/g, ' ')))].sort();
};
const withText = (field: TextField, text: string): RunRecord => field.with(text) as RunRecord;

/** Characters that must not appear in a page or on a terminal. */
const unseen = /(?![\t\n])[\p{Cc}\u2028-\u202e\u2066-\u2069\p{Cs}]/u;

/** Characters that XML does not allow. */
const noXml = /(?![\t\n\r\u007f-\u009f])[\p{Cc}\ufffe\uffff\p{Cs}]/u;

/** Returns the text around the first forbidden character. */
function seen(text: string, what: RegExp): string | undefined {
  const offset = text.search(what);
  return offset === -1 ? undefined : JSON.stringify(text.slice(Math.max(0, offset - 120), offset + 20));
}

describe('hostile texts in any field are shown as text', () => {
  test('the test covers every field that others may fill', () => {
    const names = fields.map(({ name }) => name);
    for (const name of [
      'title',
      'replay',
      'runPath',
      'historyHash',
      'clusterKind',
      'environment.node (name)',
      'logs.0.node',
      'logs.0.text',
      'groundTruth.0.node',
      'groundTruth.0.version.1',
      'history.operations.0.f',
      'history.operations.0.key',
      'history.operations.0.node',
      'history.faults.0.kind',
      'history.faults.0.value.shape',
      'history.faults.0.value.links.0.0',
      'plan.seed',
      'plan.nodes.0',
      'plan.options.order',
      'plan.options.order (name)',
      'plan.settings.workloadOptions.keys (name)',
      'plan.network.latency',
      'verdict.reasons.0',
      'verdict.results.0.evidence.what',
      'verdict.results.0.claim.because',
      'verdict.suspended.0.fault',
      'verdict.faults.0.kind',
    ])
      expect(names).toContain(name);
  });

  test('in the HTML report', () => {
    const baseline = tagsOf(renderReport(run)).join('\n');
    for (const field of fields) {
      const page = renderReport(withText(field, hostile));
      expect(seen(page, unseen), field.name).toBeUndefined();
      expect(page.match(/<script/g), field.name).toHaveLength(2);
      const tags = tagsOf(page).join('\n');
      // In some places any other word changes what is shown, so the hostile text is compared with a harmless one.
      if (tags !== baseline)
        expect(tags, field.name).toBe(tagsOf(renderReport(withText(field, 'harmless'))).join('\n'));
    }
  }, 300_000);

  test('in JUnit, Markdown, the trace and on the terminal', () => {
    for (const field of fields) {
      const record = withText(field, hostile);
      const junit = renderRunJunit(record);
      expect(
        seen(junit, /<(?!\/?(testsuite|testcase|properties|property|failure|skipped)\b|\?xml)/),
        field.name,
      ).toBeUndefined();
      expect(seen(junit, noXml), field.name).toBeUndefined();
      const markdown = renderRunMarkdown(record).replace(/^```[^]*?^```$/gm, '');
      expect(seen(markdown, /(?<!\\)<(img|\/script)|(?<!\\)\]\(javascript/), field.name).toBeUndefined();
      expect(seen(renderVerdict(record, { color: false }), unseen), field.name).toBeUndefined();
      expect(seen(JSON.stringify([...chromeTrace(record)]), unseen), field.name).toBeUndefined();
    }
  }, 300_000);
});
