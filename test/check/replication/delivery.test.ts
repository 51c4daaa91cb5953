import { describe, expect, test } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import { summarizeVerdict } from '../../../reports/terminal/run.js';
import { plainText } from '../../../src/base/sentence.js';
import { checkHistory } from '../../../src/check/pipeline/pipeline.js';
import { checkerOf } from '../../../src/check/pipeline/registry.js';
import { fromLines } from '../data-types/from-lines.js';
import { randomFrom } from '../log/sound-log.js';
import { type Draft, makeHistory } from '../make-history.js';

const SEEDS = process.env['SPLITBRAIN_NIGHTLY'] ? 1_000 : 20;

const valid = (guarantee: string, ...lines: string[]): boolean | 'unknown' =>
  checkHistory(fromLines(...lines), { guarantees: [guarantee] }).verdict.valid;

const enqueues = ['0 enqueue 1', '0 enqueue 2'];

test('a redelivered item satisfies at-least-once, and the failure of total-queue says so', () => {
  const lines = [...enqueues, '1 dequeue nil → 1', '2 drain nil → [1 2]'];
  expect(valid('at-least-once', ...lines)).toBe(true);
  expect(valid('at-most-once', ...lines)).toBe(false);
  const { verdict, history } = checkHistory(fromLines(...lines), { guarantees: ['total-queue'] });
  const [anomaly] = verdict.results.flatMap(({ anomalies }) => anomalies);
  expect(anomaly && plainText(explainAnomaly(anomaly, history).sentence)).toContain('check at-least-once');
});

describe.each(['at-least-once', 'total-queue'])('%s', (guarantee) => {
  test('is unknown while an acknowledged item may still be in its queue', () => {
    expect(valid(guarantee, ...enqueues, '1 dequeue nil → 1')).toBe('unknown');
    expect(valid(guarantee, '1 dequeue nil → nil', ...enqueues, '1 dequeue nil → 1')).toBe('unknown');
  });

  test('reports how many missing items a timed-out dequeue excused', () => {
    const history = fromLines(...enqueues, '1 dequeue nil → info', '2 drain nil → [2]');
    const { verdict } = checkHistory(history, { guarantees: [guarantee] });
    expect(verdict.valid).toBe(true);
    expect(
      summarizeVerdict({ title: 'queue', history, verdict }, { color: false, width: 120 }, ''),
    ).toContain('1 missing item not counted as lost');
  });
});

test.each(['at-least-once', 'total-queue'])(
  '%s is unknown if a timed-out drain may hide a loss',
  (guarantee) => {
    expect(valid(guarantee, ...enqueues, '1 dequeue nil → 1', '2 drain nil → info', '3 drain nil → []')).toBe(
      'unknown',
    );
  },
);

type Call = { -readonly [Field in keyof Draft]: Draft[Field] };

/** Simulates a correct queue with overlapping, failed and indeterminate operations, and drains it. */
function soundQueue(random: (limit: number) => number): Call[] {
  const items: number[] = [];
  const calls = Array.from({ length: 80 }, (_, step): Call => {
    const times = {
      process: step,
      invoked: 100 + 10 * step - random(30),
      ended: 101 + 10 * step + random(30),
    };
    const outcome = random(10);
    if (random(5) < 2) {
      if (outcome === 0) return { ...times, f: 'dequeue', value: null, type: 'fail' };
      return { ...times, f: 'dequeue', value: items.shift() ?? null };
    }
    const enqueue = { f: 'enqueue', value: step, input: step };
    if (outcome === 0) return { ...times, ...enqueue, type: 'fail' };
    if (outcome > 1 || random(2) === 0) items.push(step);
    return outcome === 1 ? { ...enqueue, process: step, invoked: times.invoked } : { ...times, ...enqueue };
  });
  return [...calls, { process: 99, f: 'drain', value: items, invoked: 2_000, ended: 2_001 }];
}

const drained = (calls: readonly Call[]): number[] => calls.find(({ f }) => f === 'drain')?.value as number[];

function drop(calls: Call[], { value }: Call): void {
  const dequeue = calls.findIndex((call) => call.f === 'dequeue' && call.value === value);
  if (dequeue >= 0) calls.splice(dequeue, 1);
  else drained(calls).splice(drained(calls).indexOf(value as number), 1);
}

describe('a drained queue', () => {
  test.each<[string, boolean, boolean, (calls: Call[], enqueue: Call) => unknown]>([
    ['change nothing', true, true, () => {}],
    ['reorder items', true, true, (calls) => drained(calls).reverse()],
    ['drop an item', false, true, drop],
    ['duplicate an item', true, false, (calls, { value }) => drained(calls).push(value as number)],
    ['invent an item', false, false, (calls) => drained(calls).push(-1)],
    ['reject an enqueue that took effect', false, false, (_, enqueue) => (enqueue.type = 'fail')],
    [
      'delay an enqueue',
      false,
      false,
      (_, enqueue) => Object.assign(enqueue, { invoked: 3_000, ended: 3_001 }),
    ],
  ])('if we %s, at-least-once is %s and at-most-once is %s', (_, atLeastOnce, atMostOnce, corrupt) => {
    for (let seed = 0; seed < SEEDS; seed++) {
      const random = randomFrom(seed);
      const calls = soundQueue(random);
      const acknowledged = calls.filter(
        ({ f, type, ended }) => f === 'enqueue' && !type && ended !== undefined,
      );
      corrupt(calls, acknowledged[random(acknowledged.length)] as Call);
      const history = makeHistory(...calls);
      const results = ['at-least-once', 'at-most-once', 'total-queue'].map(
        (name) => checkerOf(name).check(history, { minEvidence: 1, maxAnomalies: 1 }).holds,
      );
      expect(results, `seed ${seed}`).toEqual([atLeastOnce, atMostOnce, atLeastOnce && atMostOnce]);
    }
  });
});
