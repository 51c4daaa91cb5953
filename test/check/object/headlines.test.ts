import { expect, test } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import { plainText } from '../../../src/base/sentence.js';
import { checkHistory } from '../../../src/check/pipeline/pipeline.js';
import { fromLines } from '../data-types/from-lines.js';

test.each<[string, readonly string[]]>([
  ['the register', ['0 write 1', '0 cas [2 3]']],
  [
    'the counters',
    ['0 txn [[:inc :x 1] [:inc :y 1]]', '1 txn [[:r :x nil] [:r :y nil]] → [[:r :x 1] [:r :y 0]]'],
  ],
  ['the queue', ['0 enqueue 1', '1 dequeue nil → 3']],
  ['the stack', ['0 push 1', '0 push 2', '1 pop nil → 1']],
  [
    'the bank',
    ['0 read nil → {0 9, 1 1}', '1 transfer {:from 0 :to 1 :amount 5}', '0 read nil → {0 9, 1 1}'],
  ],
  ['the counter', ['0 add 1', '1 read nil → 5']],
  ['the set', ['0 add 1', '1 contains 1 → false']],
  ['the set', ['0 add 1', '0 add 2', '1 read nil → #{2}']],
  ['the log', ['0 append 1', '0 append 2', '1 read nil → [2]']],
  ['the lock', ['0 acquire nil', '1 acquire nil']],
  ['the generator', ['0 generate nil → 1', '0 generate nil → 1']],
])('an anomaly of %s names it: %s', (object, lines) => {
  const { history, verdict } = checkHistory(fromLines(...lines));
  const anomalies = verdict.results.flatMap((result) => result.anomalies);
  expect(anomalies).not.toEqual([]);
  for (const anomaly of anomalies) {
    const { headline, sentence } = explainAnomaly(anomaly, history);
    expect(headline).toMatch(new RegExp(`${object}\\b`));
    expect(plainText(sentence)).toMatch(/^[A-Z]/);
  }
});
