import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import type { AnomalyKind } from '../../../src/api/anomaly.js';
import type { CheckResult } from '../../../src/api/checker.js';
import { plainText } from '../../../src/base/sentence.js';
import { totalQueue } from '../../../src/check/collection/queue.js';
import { checkersFor } from '../../../src/check/pipeline/registry.js';
import type { Value } from '../../../src/history/event.js';
import type { History, Operation } from '../../../src/history/operation.js';
import { type Draft, makeHistory, restrict } from '../make-history.js';

const RUNS = Number(process.env['RUNS'] ?? 4000);

/**
 * Returns an enqueue. `put(1, 7, 0, 5)`: process 1 enqueues 7 between times 0 and 5; without an end its outcome is
 * unknown.
 */
function put(process: number, input: Value, invoked: number, ended?: number): Draft {
  return { process, f: 'enqueue', value: input, input, invoked, ...(ended !== undefined && { ended }) };
}

function take(process: number, value: Value, invoked: number, ended?: number): Draft {
  return { process, f: 'dequeue', value, invoked, ...(ended !== undefined && { ended }) };
}

const drain = (process: number, value: Value, invoked: number, ended?: number): Draft => ({
  ...take(process, value, invoked, ended),
  f: 'drain',
});
const failed = (draft: Draft): Draft => ({ ...draft, type: 'fail' });

const settings = { minEvidence: 1, maxAnomalies: 1000 };
const checkAll = (history: History): CheckResult => totalQueue.check(history, settings);
const check = (...drafts: readonly Draft[]): CheckResult => checkAll(makeHistory(...drafts));
const kinds = (...drafts: readonly Draft[]): AnomalyKind[] =>
  check(...drafts).anomalies.map(({ kind }) => kind);
const explanations = (...drafts: readonly Draft[]): string[] => {
  const history = makeHistory(...drafts);
  return checkAll(history).anomalies.map((anomaly) => {
    const { headline, sentence } = explainAnomaly(anomaly, history);
    return `${headline}. ${plainText(sentence)}`;
  });
};

describe('total-queue', () => {
  it('accepts a queue that returns its items in any order, and counts them', () => {
    expect(
      check(put(1, 7, 0, 5), put(2, 8, 0), take(3, 8, 10, 15), drain(3, [7], 20, 25), take(1, null, 30, 35)),
    ).toEqual({
      guarantee: 'total-queue',
      holds: true,
      anomalies: [],
      anomalyCount: 0,
      evidence: { checked: 2, what: 'items dequeued' },
      facts: {
        attempts: 2,
        acknowledged: 1,
        taken: 2,
        lost: 0,
        possiblyLost: 0,
        duplicated: 0,
        unexpected: 0,
        recovered: 1,
      },
    });
  });

  it('rejects a queue that lost an acknowledged item, and explains it', () => {
    const drafts = [put(1, 7, 0, 5), take(2, null, 10, 15)];
    expect(check(...drafts)).toMatchObject({
      holds: false,
      anomalies: [
        {
          kind: 'lost-item',
          operations: [0, 2],
          relations: [{ from: 0, to: 2, reason: 'real time' }],
          facts: { item: 7, taken: 0, missing: 1, unknown: 0 },
        },
      ],
      facts: { lost: 1 },
    });
    expect([...explanations(...drafts), ...explanations(put(1, 7, 0, 5), drain(2, [], 10, 15))])
      .toMatchInlineSnapshot(`
      [
        "Lost message in the queue. Client 1 enqueued 7 in the queue (acknowledged at 5 ns). At 10 ns, client 2 found the queue empty (dequeue). The item was never dequeued. It was lost.",
        "Lost message in the queue. Client 1 enqueued 7 in the queue (acknowledged at 5 ns). At 10 ns, client 2 drained the queue (drain → []). The item was never dequeued. It was lost.",
      ]
    `);
  });

  it('counts an item as lost only if no indeterminate dequeue can have removed it', () => {
    const two = [put(1, 7, 0, 5), put(1, 8, 6, 8), take(2, null, 10, 15)];
    expect(check(...two, take(3, null, 20))).toMatchObject({
      holds: false,
      anomalyCount: 1,
      facts: { lost: 1, possiblyLost: 1 },
    });
    expect(explanations(...two, take(3, null, 20))).toMatchInlineSnapshot(`
      [
        "Lost message in the queue. 7 and 8 were enqueued in the queue and acknowledged, but never dequeued. At 10 ns, client 2 found the queue empty (dequeue). Only 1 dequeue had an unknown outcome. At least one item was lost.",
      ]
    `);
    expect(kinds(...two, take(3, null, 0), take(4, null, 20))).toEqual([]);
    expect(kinds(...two, drain(4, [], 20))).toEqual([]);
    expect(kinds(...two, failed(take(4, null, 20, 21)))).toEqual(['lost-item', 'lost-item']);
  });

  it('ignores items that may not have been enqueued, or may still be in the queue', () => {
    expect(kinds(put(1, 7, 0), take(2, null, 10, 15))).toEqual([]);
    expect(kinds(put(1, 7, 0, 12), take(2, null, 10, 15))).toEqual([]);
    expect(kinds(failed(put(1, 7, 0, 5)), take(2, null, 10, 15))).toEqual([]);
    expect(kinds(put(1, 7, 0, 5), put(1, 8, 6, 7), take(2, 8, 10, 15))).toEqual([]);
    expect(check(put(1, 7, 0, 5))).toMatchObject({ holds: 'unknown' });
  });

  it('does not count an item as lost if it is dequeued after the queue appeared empty', () => {
    expect(kinds(put(1, 7, 0, 5), take(2, null, 10, 15), take(2, 7, 20, 25))).toEqual([]);
  });

  it('rejects an item that is dequeued twice, and explains it', () => {
    const drafts = [put(1, 7, 0, 5), take(2, 7, 10, 15), take(3, 7, 12, 14)];
    expect(check(...drafts)).toMatchObject({
      anomalies: [{ kind: 'duplicate-item', operations: [0, 3, 2], facts: { enqueued: 1, taken: 2 } }],
      facts: { duplicated: 1 },
    });
    expect(explanations(...drafts)).toMatchInlineSnapshot(`
      [
        "Duplicate delivery from the queue. By 15 ns, 7 had been enqueued in the queue once, by client 1, but dequeued twice, by client 3's dequeue → 7 and client 2's dequeue → 7. It was delivered too many times. To allow redelivery, check at-least-once instead.",
      ]
    `);
    expect(kinds(put(1, 7, 0, 5), drain(2, [7, 7], 10, 15))).toEqual(['duplicate-item']);
    expect(kinds(put(1, 7, 0, 5), put(4, 7, 0), take(2, 7, 10, 15), take(3, 7, 12, 14))).toEqual([]);
    expect(kinds(put(1, 7, 0, 5), take(2, 7, 6, 7), take(2, 7, 8, 9), put(2, 7, 10, 11))).toEqual([
      'duplicate-item',
    ]);
  });

  it('rejects an item that was never enqueued, and explains it', () => {
    expect([
      ...explanations(take(2, 8, 10, 15)),
      ...explanations(failed(put(1, 7, 0, 5)), take(2, 7, 10, 15)),
      ...explanations(take(2, 7, 10, 15), put(1, 7, 20, 25)),
    ]).toMatchInlineSnapshot(`
      [
        "Unexpected message in the queue. At 15 ns, client 2 dequeued 8 from the queue. No client ever invoked an enqueue of it.",
        "Unexpected message in the queue. At 15 ns, client 2 dequeued 7 from the queue. Every enqueue of it failed, the first at 5 ns. A failed operation took effect.",
        "Unexpected message in the queue. At 15 ns, client 2 dequeued 7 from the queue. Its enqueue was not invoked until 20 ns.",
      ]
    `);
    expect(kinds(take(2, 7, 10, 15), put(1, 7, 12))).toEqual([]);
  });

  it('checks the queue of each key separately', () => {
    const onKey = (key: string, draft: Draft): Draft => ({ ...draft, key });
    expect(kinds(onKey('x', put(1, 7, 0, 5)), onKey('y', take(2, null, 10, 15)))).toEqual([]);
    expect(check(onKey('x', put(1, 7, 0, 5)), onKey('x', take(2, null, 10, 15))).anomalies).toMatchObject([
      { key: 'x' },
    ]);
  });

  it('rejects malformed queue operations', () => {
    expect(() => check(put(1, null, 0, 5))).toThrow('other than null, which means "empty"');
    expect(() => check(drain(1, 7, 0, 5))).toThrow('to return a list of items, but found 7');
  });

  it('applies to histories of queues', () => {
    const names = checkersFor(makeHistory(put(1, 1, 0, 5), take(2, 1, 6, 7))).flatMap(
      ({ operations, guarantee }) => (operations ? [guarantee] : []),
    );
    expect(names).toEqual(['total-queue', 'at-least-once', 'at-most-once']);
  });
});

const arbitraryQueue = fc
  .array(
    fc.record({
      f: fc.constantFrom('enqueue', 'enqueue', 'dequeue', 'dequeue', 'drain'),
      outcome: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'info', 'fail'),
      item: fc.integer({ min: 1, max: 3 }),
      isEmpty: fc.boolean(),
      drained: fc.array(fc.integer({ min: 1, max: 3 }), { maxLength: 2 }),
      invoked: fc.nat({ max: 30 }),
      duration: fc.integer({ min: 1, max: 12 }),
    }),
    { maxLength: 9 },
  )
  .map((steps) =>
    steps.map(({ f, outcome, item, isEmpty, drained, invoked, duration }, process): Draft => {
      const ended = invoked + duration;
      if (f === 'enqueue') return { ...put(process, item, invoked, ended), type: outcome };
      const value = f === 'drain' ? drained : isEmpty ? null : item;
      return { ...take(process, value, invoked, ended), f, type: outcome };
    }),
  );

/** Returns whether each item can have its own partner: tries all matchings. */
function allMatch<A, B>(all: readonly A[], among: readonly B[], fits: (a: A, b: B) => boolean): boolean {
  const [first, ...rest] = all;
  if (first === undefined) return true;
  return among.some(
    (operation, index) => fits(first, operation) && allMatch(rest, among.toSpliced(index, 1), fits),
  );
}

/**
 * Returns the violations by definition. There must be a matching in which each dequeued copy was enqueued,
 * and every copy that had to be dequeued was.
 */
function violationsOf({ operations }: History): Set<string> {
  const violations = new Set<string>();
  const values = (operation: Operation): number[] =>
    operation.f === 'drain'
      ? (operation.output as number[])
      : operation.output === null
        ? []
        : [operation.output as number];
  const takers = operations.filter(({ f, type }) => f !== 'enqueue' && type === 'ok');
  const unknown = operations.filter(({ f, type }) => f !== 'enqueue' && type === 'info');
  const empties = takers.filter(({ f, output }) => f === 'drain' || output === null);
  let missing = 0;
  for (const item of [1, 2, 3]) {
    const enqueues = operations.filter(
      ({ f, type, input }) => f === 'enqueue' && type !== 'fail' && input === item,
    );
    const copies = takers.flatMap((taker) =>
      values(taker).flatMap((value) => (value === item ? [taker] : [])),
    );
    const wasEnqueued = ({ completedIndex }: Operation) =>
      enqueues.some(({ index }) => index < completedIndex);
    if (copies.length > 0 && !copies.some(wasEnqueued)) violations.add(`unexpected-item ${item}`);
    else if (!allMatch(copies, enqueues, (taker, { index }) => index < taker.completedIndex)) {
      const ordered = [...copies].sort((a, b) => a.completedIndex - b.completedIndex);
      violations.add(`${wasEnqueued(ordered[0] as Operation) ? 'duplicate' : 'unexpected'}-item ${item}`);
    }
    const due = enqueues.filter(({ completedIndex }) => empties.some(({ index }) => completedIndex < index));
    missing += Math.max(0, due.length - copies.length);
  }
  const excuses = unknown.some(({ f }) => f === 'drain') ? Infinity : unknown.length;
  if (missing > excuses) violations.add('lost-item');
  return violations;
}

const named = (history: History): Set<string> =>
  new Set(
    checkAll(history).anomalies.map(({ kind, facts }) =>
      kind === 'lost-item' ? kind : `${kind} ${JSON.stringify(facts['item'])}`,
    ),
  );

const hasTwice = ({ operations }: History): boolean =>
  operations.some(({ output }) => Array.isArray(output) && new Set(output).size < output.length);

it('includes only as many enqueues in a proof as it needs', () => {
  const history = makeHistory(
    put(1, 'b', 0, 1),
    ...[2, 3, 4].map((process) => put(process, 'a', 0, 1)),
    take(5, null, 0),
    drain(6, ['a'], 3, 4),
  );
  const [anomaly] = checkAll(history).anomalies;
  // One of them may have been removed by an indeterminate dequeue, but not both.
  expect(
    anomaly?.operations.map((index) => history.operations.find((operation) => operation.index === index)?.f),
  ).toEqual(['enqueue', 'enqueue', 'enqueue', 'drain']);
});

describe('random histories', () => {
  it('agree with the definition', () => {
    const seen = new Map<string, number>();
    fc.assert(
      fc.property(arbitraryQueue, (drafts) => {
        const history = makeHistory(...drafts);
        const expected = violationsOf(history);
        for (const operation of expected) {
          const kind = operation.split(' ')[0] as string;
          seen.set(kind, (seen.get(kind) ?? 0) + 1);
        }
        expect(named(history)).toEqual(expected);
      }),
      { numRuns: RUNS },
    );
    expect(seen.size).toBe(3);
    for (const count of seen.values()) expect(count).toBeGreaterThan(100);
  });

  it('have witnesses that prove the anomaly together with possible excuses, and need each operation', () => {
    let seen = 0;
    fc.assert(
      fc.property(arbitraryQueue, (drafts) => {
        const history = makeHistory(...drafts);
        // Operations that could excuse an anomaly are not part of it, but must be considered.
        const excuses = history.operations.filter(({ f, type }) => f !== 'enqueue' && type === 'info');
        for (const { kind, operations, facts, relations } of checkAll(history).anomalies) {
          seen++;
          const name = kind === 'lost-item' ? kind : `${kind} ${JSON.stringify(facts['item'])}`;
          const among = (indexes: readonly number[]) =>
            named(restrict(history, [...indexes, ...excuses.map(({ index }) => index)]));
          expect(among(operations)).toContain(name);
          // If an item has several copies, or a drain returned two, fewer operations are an anomaly too.
          const puts = history.operations.filter(
            ({ f, index }) => f === 'enqueue' && operations.includes(index),
          );
          const isSingle =
            kind === 'lost-item'
              ? facts['taken'] === 0 && operations.length === puts.length + 1
              : (facts['enqueued'] ?? 1) === 1;
          for (const left of isSingle && !hasTwice(history) ? operations : []) {
            expect(among(operations.filter((index) => index !== left))).not.toContain(name);
          }
          for (const { from, to } of relations)
            expect(operations).toEqual(expect.arrayContaining([from, to]));
        }
      }),
      { numRuns: RUNS },
    );
    expect(seen).toBeGreaterThan(100);
  });
});
