import { expect, test } from 'vitest';
import { readRunData } from '../../../reports/html/app/run-data.js';
import { causalitySection } from '../../../reports/html/run/charts.js';
import { renderReport } from '../../../reports/html/run/page.js';
import { describeCausality } from '../../../reports/model/causality.js';
import { renderExplanation } from '../../../reports/terminal/causality.js';
import { plainText } from '../../../src/base/sentence.js';
import { type Decision, type Explanation, explanationSchema } from '../../../src/run/explanation.js';
import { hostileStrings } from '../hostile-strings.js';
import { sampleRun } from '../sample-run.js';

const { history } = sampleRun();
const message = { kind: 'message', message: 'message', from: 'n1', to: 'n2', type: 'copy' } as const;

const explained = (decision: Decision): Explanation => ({
  version: 1,
  eventHash: 'a',
  failure: { guarantee: 'linearizability', kind: 'stale-read' },
  forks: 300,
  curve: [
    { at: 0, failed: 3, of: 100 },
    { at: 1e9, failed: 2, of: 100 },
    { at: 1e9, failed: 71, of: 100 },
    { at: 2e9, failed: 100, of: 100 },
  ],
  steps: [{ at: 1e9, before: { failed: 2, of: 100 }, after: { failed: 71, of: 100 }, decision }],
});

test.each<[Decision, string]>([
  [{ ...message, lost: 'dropped' }, 'n1 sent copy to n2, and the message was lost'],
  [{ ...message, arrivedAt: 1.002e9 }, 'n1 sent copy to n2, and the message arrived 2 ms later'],
  [
    { ...message, arrivedAt: 1.002e9, lost: 'cut' },
    'n1 sent copy to n2, and the message was dropped by a partition 2 ms later',
  ],
  [
    { ...message, arrivedAt: 1.002e9, lost: 'down' },
    'n1 sent copy to n2, and the message arrived 2 ms later while n2 was down',
  ],
  [{ ...message, again: true }, 'n1 sent copy to n2, and the network duplicated it'],
  [
    { ...message, message: 'reply', to: 'c3', arrivedAt: 1.002e9 },
    'n1 responded to client 3, and the response arrived 2 ms later',
  ],
  [
    { ...message, message: 'request', from: 'c3' },
    'client 3 sent a request to n2, and the request never arrived',
  ],
  [{ kind: 'sync', node: 'n3', tookNs: 9e6 }, 'an fsync on n3 took 9 ms'],
  [{ kind: 'timer', node: 'n3', tookNs: 212e6 }, 'n3 chose a random timeout of 212 ms'],
  [
    { kind: 'pace', from: 'n1', to: 'n2', factor: 7.25 },
    'the link from n1 to n2 was first used and got 7.3 times the normal latency',
  ],
])('a step is described by its random decision: %o', (decision, words) => {
  const explanation = explained(decision);
  expect(explanationSchema.parse(explanation)).toEqual(explanation);
  const { conclusion, details } = describeCausality(explanation, history);
  expect(plainText(conclusion)).toBe(`The failure became likely at 1.000 s, when ${words}.`);
  expect(plainText(details[0] ?? [])).toBe(
    'Before that point, 2 of 100 forks failed the same way; after it, 71 of 100 did.',
  );
});

test('the terminal shows the curve, with a marker below the turning point', () => {
  const lines = renderExplanation(explained(message), history, { color: false }).split('\n');
  const [top = '', mark = ''] = [lines.at(-5), lines.at(-1)];
  expect(mark.trim()).toBe('▲ 1.000 s');
  expect(top).toMatch(/^ {2}100% +[▁-█]+$/);
  expect(top.search(/[▁-█]/)).toBeGreaterThanOrEqual(mark.indexOf('▲'));
});

test('the page marks the turning point on its timeline', async () => {
  const page = renderReport({ ...sampleRun(), explanation: explained(message) });
  expect(page).toContain('id="explanation"');
  const [, base64 = ''] = /id="run-data">([^<]*)</.exec(page) ?? [];
  expect((await readRunData(base64)).turningPoints).toEqual([1e9]);
});

test('untrusted names are escaped on the page', () => {
  const tagsOf = (from: string): readonly string[] =>
    causalitySection(explained({ ...message, from, type: from }), history).text.match(/<[a-z!/][^>]*>/gi) ??
    [];
  for (const name of hostileStrings) expect(tagsOf(name)).toEqual(tagsOf('n1'));
});
