import { describe, expect, test } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import { plainText } from '../../../src/base/sentence.js';
import { logPrefix } from '../../../src/check/collection/log-prefix.js';
import { isolationCheckers } from '../../../src/check/transaction/checkers.js';
import { transactionalConvergence } from '../../../src/check/transaction/convergence.js';
import { type Step, txn } from './random-histories.js';
import { makeHistory } from '../make-history.js';

type Draft = ReturnType<typeof txn>;

/** Returns the headline and explanation of the first anomaly. */
function explain(guarantee: string, drafts: readonly Draft[]): { headline: string; text: string } {
  const history = makeHistory(...drafts);
  const checker = [...isolationCheckers, transactionalConvergence, logPrefix].find(
    (candidate) => candidate.guarantee === guarantee,
  );
  const [anomaly] = checker?.check(history, { minEvidence: 1, maxAnomalies: 5 }).anomalies ?? [];
  if (!anomaly) throw new Error('Expected an anomaly.');
  const { headline, sentence } = explainAnomaly(anomaly, history);
  return { headline, text: plainText(sentence) };
}

/** Creates transactions that all overlap in time. */
const concurrent = (...txns: readonly Step[][]): Draft[] =>
  txns.map((steps, process) => txn(process, process, 100 + process, ...steps));

const append = (key: string, element: number): Step => ['append', key, element];
const read = (key: string, ...elements: number[]): Step => ['r', key, elements];

const writeSkew = concurrent([read('x'), append('y', 1)], [read('y'), append('x', 2)]);

test.each<[headline: string, drafts: readonly Draft[]]>([
  ['Write skew (G2-item)', writeSkew],
  [
    'Anti-dependency cycle (G2-item)',
    concurrent([read('x'), append('y', 1)], [read('y'), append('z', 1)], [read('z'), append('x', 1)]),
  ],
  ['Read skew (G-single)', concurrent([append('x', 1), append('y', 1)], [read('x'), read('y', 1)])],
  [
    'Single anti-dependency cycle (G-single)',
    concurrent([append('x', 1)], [read('x', 1), append('y', 1)], [read('y', 1), read('x')]),
  ],
  ['Lost update (P4)', concurrent([read('x'), append('x', 1)], [read('x'), append('x', 2)])],
  [
    'Dirty write (G0)',
    concurrent(
      [append('x', 1), append('y', 1)],
      [append('x', 2), append('y', 2)],
      [read('x', 1, 2), read('y', 2, 1)],
    ),
  ],
  [
    'Long fork (G-nonadjacent)',
    concurrent([append('x', 1)], [append('y', 1)], [read('x', 1), read('y')], [read('x'), read('y', 1)]),
  ],
  ['Stale read (G-single-realtime)', [txn(0, 0, 1, append('x', 1)), txn(1, 2, 3, read('x'))]],
])('the headline of such a cycle is "%s"', (headline, drafts) => {
  expect(explain('strict-serializability', drafts).headline).toBe(headline);
});

test('the explanation of a cycle names the transactions and labels every edge', () => {
  expect(explain('serializability', writeSkew).text).toBe(
    'T1 read key x and did not see 2, which T2 appended (T1 –rw→ T2). T2 read key y and did not see 1, which T1 appended (T2 –rw→ T1). These dependencies form a cycle, which serializability forbids.',
  );
});

describe('the explanation of two long lists names the element that differs', () => {
  const prefix = Array.from({ length: 200 }, (_, index) => index + 1);
  const appends = [...prefix, 901, 902].map((element, index) =>
    txn(0, 2 * index, 2 * index + 1, append('x', element)),
  );
  const finalRead = (process: number, ...tail: number[]): Draft => ({
    ...txn(process, 1000 + process, 1010 + process, read('x', ...prefix, ...tail)),
    final: true,
  });

  test('in an incompatible order', () => {
    const { text } = explain('serializability', [...appends, finalRead(1, 901, 902), finalRead(2, 902, 901)]);
    expect(text).toContain('At position 201, T1 read 901, but T2 read 902.');
  });

  test('in divergent final reads', () => {
    const { text } = explain('transactional-convergence', [
      ...appends,
      finalRead(1, 901, 902),
      finalRead(2, 901),
    ]);
    expect(text).toContain('At position 202, T1 read 902, but T2 read no element.');
  });

  test('in diverged logs', () => {
    const reads = [901, 902].map((last, process) => ({
      ...txn(process, process, 10 + process),
      f: 'read',
      value: [...prefix, last],
    }));
    const { text } = explain('log-prefix', reads);
    expect(text).toMatch(/has 901 as entry 201\. .* has 902 there/);
  });
});
