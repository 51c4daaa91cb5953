import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import type { CheckResult } from '../../../src/api/checker.js';
import { plainText } from '../../../src/base/sentence.js';
import { fencing, mutualExclusion } from '../../../src/check/lock/lock.js';
import { objectHistory } from '../../../src/check/object/object-history.js';
import { checkersFor } from '../../../src/check/pipeline/registry.js';
import type { Value } from '../../../src/history/event.js';
import type { History, Operation } from '../../../src/history/operation.js';
import { type Draft, makeHistory, restrict } from '../make-history.js';

const RUNS = Number(process.env['RUNS'] ?? 4000);

/** Returns an acquire. `acquire(1, 0, 5)`: process 1 got the lock between times 0 and 5, with a token or without. */
function acquire(process: number, invoked: number, ended?: number, token: Value = null): Draft {
  return { process, f: 'acquire', value: token, invoked, ...(ended !== undefined && { ended }) };
}

function release(process: number, invoked: number, ended?: number): Draft {
  return { process, f: 'release', value: null, invoked, ...(ended !== undefined && { ended }) };
}

function write(process: number, token: Value, invoked: number, ended?: number): Draft {
  return {
    process,
    f: 'fenced-write',
    input: token,
    value: token,
    invoked,
    ...(ended !== undefined && { ended }),
  };
}

/** Returns the anomalies of both checkers of locks; the evidence is that of mutual exclusion. */
function check(history: History): CheckResult {
  const settings = { minEvidence: 1, maxAnomalies: 100 };
  const [mutual, tokens] = [mutualExclusion, fencing].map((checker) => checker.check(history, settings)) as [
    CheckResult,
    CheckResult,
  ];
  return {
    ...mutual,
    holds: tokens.holds === false ? false : mutual.holds,
    anomalies: [...mutual.anomalies, ...tokens.anomalies],
    anomalyCount: mutual.anomalyCount + tokens.anomalyCount,
  };
}
const found = (...drafts: readonly Draft[]): readonly string[] =>
  check(makeHistory(...drafts)).anomalies.map(({ kind }) => kind);
const explanations = (...drafts: readonly Draft[]): string[] => {
  const history = makeHistory(...drafts);
  return check(history).anomalies.map((anomaly) => {
    const { headline, sentence } = explainAnomaly(anomaly, history);
    return `${headline}. ${plainText(sentence)}`;
  });
};

describe('two holders', () => {
  it('rejects a lock that one process gets while another holds it, and explains it', () => {
    const history = makeHistory(acquire(1, 0, 5), acquire(2, 10, 15), release(1, 20, 25), release(2, 30, 35));
    expect(check(history)).toMatchObject({
      holds: false,
      anomalyCount: 1,
      evidence: { checked: 1 },
      anomalies: [
        {
          kind: 'two-holders',
          guarantee: 'mutual-exclusion',
          operations: [0, 2],
          relations: [{ from: 0, to: 2, reason: 'real time' }],
          facts: { heldUntilNs: 20 },
        },
      ],
    });
    expect(explanations(acquire(1, 0, 5), acquire(2, 10, 15), release(1, 20, 25))).toMatchInlineSnapshot(`
      [
        "Two concurrent holders of the lock. Client 1 acquired the lock at 5 ns and did not release it until 20 ns. At 15 ns, client 2 acquired it too. Two clients held the lock at the same time.",
      ]
    `);
    expect(explanations(acquire(1, 0, 5), { ...acquire(2, 3, 15), key: 'x' })).toEqual([]);
    expect(explanations({ ...acquire(1, 0, 5), key: 'x' }, { ...acquire(2, 3, 15), key: 'x' }))
      .toMatchInlineSnapshot(`
      [
        "Two concurrent holders of x. Client 1 acquired x at 5 ns and never released it. At 15 ns, client 2 acquired it too. Two clients held the lock at the same time.",
      ]
    `);
  });

  it('rejects two overlapping acquires that both got the lock', () => {
    expect(found(acquire(1, 0, 5), acquire(2, 0, 6))).toEqual(['two-holders']);
  });

  it('accepts sequential holders', () => {
    const history = makeHistory(acquire(1, 0, 5), release(1, 10, 15), acquire(2, 20, 25), release(2, 30, 35));
    expect(check(history)).toMatchObject({ holds: true, evidence: { checked: 1 } });
  });

  it('accepts that a release takes effect as soon as it is invoked', () => {
    expect(found(acquire(1, 0, 5), release(1, 10, 30), acquire(2, 11, 15))).toEqual([]);
    expect(found(acquire(1, 0, 5), release(1, 10), acquire(2, 11, 15))).toEqual([]);
    expect(found(acquire(1, 0, 5), acquire(2, 6, 15), release(1, 10, 30))).toEqual([]);
  });

  it('accepts that an acquire of unknown outcome, or one that failed, got nothing', () => {
    expect(found(acquire(1, 0), acquire(2, 10, 15))).toEqual([]);
    expect(found(acquire(1, 0, 5), { ...acquire(2, 10, 15), type: 'fail' })).toEqual([]);
  });

  it('rejects the next holder if a release failed', () => {
    expect(found(acquire(1, 0, 5), { ...release(1, 7, 8), type: 'fail' }, acquire(2, 10, 15))).toEqual([
      'two-holders',
    ]);
  });

  it('accepts that the holder of the lock acquires it again', () => {
    expect(found(acquire(1, 0, 5), acquire(1, 6, 9), release(1, 10, 15), acquire(2, 20, 25))).toEqual([]);
  });

  it('rejects the third holder after the first has released the lock that the second then held', () => {
    expect(found(acquire(1, 0, 5), acquire(2, 6, 9), release(1, 10, 15), acquire(3, 20, 25))).toEqual([
      'two-holders',
      'two-holders',
    ]);
  });

  it('is unknown once a process has released a lock that it did not hold', () => {
    const history = makeHistory(acquire(1, 0, 5), release(3, 4, 30), acquire(2, 20, 25));
    expect(check(history)).toMatchObject({
      holds: 'unknown',
      why: 'A lock was released by a process that was not the holder, so later holders are unknown.',
    });
    expect(found(acquire(1, 0, 5), acquire(2, 6, 9), release(3, 10, 15))).toEqual(['two-holders']);
  });

  it.each<[string, readonly Draft[]]>([
    ['without a second acquire', [acquire(1, 0, 5)]],
    [
      'if only one process acquires the lock',
      [acquire(1, 0, 5), release(1, 6, 7), acquire(1, 10, 15), acquire(1, 20, 25)],
    ],
    ['if the outcome of the release is unknown', [acquire(1, 0, 5), release(1, 6), acquire(2, 10, 15)]],
  ])('is unknown %s', (_, drafts) => {
    const history = makeHistory(...drafts);
    expect(check(history)).toMatchObject({ holds: 'unknown', evidence: { checked: 0 } });
    expect(objectHistory(history, 'mutex').tested).toEqual([]);
  });

  it('accepts an acquire that spans an indeterminate release', () => {
    const history = makeHistory(acquire(1, 0, 5), acquire(2, 6, 15), release(1, 10));
    expect(check(history)).toMatchObject({ holds: true, evidence: { checked: 1 } });
    expect(objectHistory(history, 'reentrant-mutex').tested).toHaveLength(1);
  });
});

describe('tokens', () => {
  it('rejects a token that is not greater than that of an earlier holder', () => {
    for (const token of [33, 32, { fence: 33 }]) {
      const drafts = [acquire(1, 0, 5, 33), release(1, 10, 15), acquire(2, 20, 25, token)];
      expect(found(...drafts)).toEqual(['token-not-growing']);
    }
    expect(explanations(acquire(1, 0, 5, 33), release(1, 10, 15), acquire(2, 20, 25, 32)))
      .toMatchInlineSnapshot(`
      [
        "Non-increasing fencing token of the lock. Client 1 acquired the lock with token 33 at 5 ns. At 25 ns, client 2 acquired it with token 32, which is not higher. The tokens do not identify the later holder.",
      ]
    `);
  });

  it('rejects a token that returns to a much earlier one', () => {
    const [history] = [
      makeHistory(
        acquire(1, 0, 5, 33),
        release(1, 10, 15),
        acquire(2, 20, 25),
        release(2, 30, 35),
        acquire(3, 40, 45, { token: 7 }),
      ),
    ];
    expect(check(history).anomalies).toMatchObject([{ operations: [0, 8], facts: { before: 33, token: 7 } }]);
  });

  it('accepts a smaller token whose response was delayed until its lease had expired', () => {
    expect(found(acquire(1, 0, 30, 1), acquire(2, 10, 15, 2), release(2, 20, 25))).toEqual([]);
    expect(found(acquire(1, 0, 30, 2), acquire(2, 10, 15, 2), release(2, 20, 25))).toEqual([
      'token-not-growing',
    ]);
  });

  it('accepts increasing tokens with gaps, and results without tokens', () => {
    expect(found(acquire(1, 0, 5, 33), release(1, 10, 15), acquire(2, 20, 25, 99))).toEqual([]);
    expect(found(acquire(1, 0, 5, 'yes'), release(1, 10, 15), acquire(2, 20, 25, 'yes'))).toEqual([]);
    const echo = (draft: Draft): Draft => ({ ...draft, input: draft.value });
    expect(found(echo(acquire(1, 0, 5, 1)), release(1, 10, 15), echo(acquire(2, 20, 25, 1)))).toEqual([]);
  });
});

describe('fenced writes', () => {
  it('rejects a resource that accepts a smaller token than before', () => {
    expect(found(write(2, 34, 0, 5), write(1, 33, 10, 15))).toEqual(['stale-token-accepted']);
    expect(found(write(2, { token: 34 }, 0, 5), write(1, { fence: 33, value: 1 }, 10, 15))).toEqual([
      'stale-token-accepted',
    ]);
    expect(explanations(write(2, 34, 0, 5), write(1, 33, 10, 15))).toMatchInlineSnapshot(`
      [
        "Stale fencing token accepted by the resource. Client 2 wrote to the resource with token 34 (acknowledged at 5 ns). At 10 ns, client 1 wrote with token 33, and that write was accepted too. A former holder could still write.",
      ]
    `);
  });

  it('accepts a smaller token in a concurrent, failed or indeterminate write, and the same token again', () => {
    expect(found(write(2, 34, 0, 15), write(1, 33, 10, 20))).toEqual([]);
    expect(found(write(2, 34, 0, 5), { ...write(1, 33, 10, 15), type: 'fail' })).toEqual([]);
    expect(found(write(2, 34, 0, 5), write(1, 33, 10))).toEqual([]);
    expect(found(write(2, 34, 0, 5), write(2, 34, 10, 15))).toEqual([]);
    expect(found({ ...write(2, 34, 0, 5), key: 'x' }, { ...write(1, 33, 10, 15), key: 'y' })).toEqual([]);
  });

  it('rejects a write without a token', () => {
    expect(() => found(write(1, 'x', 0, 5))).toThrow(
      'Line 1, index 0: expected the value of this fenced-write to be a number or {"token": TOKEN}, but found "x".',
    );
  });
});

it('applies to histories of locks', () => {
  const names = (...drafts: readonly Draft[]) =>
    checkersFor(makeHistory(...drafts)).flatMap(({ operations, guarantee }) =>
      operations ? [guarantee] : [],
    );
  expect(names(acquire(1, 0, 5), { ...release(1, 6, 9), f: 'unlock' })).toEqual([
    'mutual-exclusion',
    'fencing',
  ]);
  expect(names({ process: 1, f: 'write', value: 1, invoked: 0, ended: 1 })).not.toContain('mutual-exclusion');
});

/** Generates processes that acquire, release and write in turn, one operation after the other. Only holders release. */
const arbitraryLocking = fc
  .array(
    fc.record({
      process: fc.nat({ max: 2 }),
      f: fc.constantFrom('acquire', 'release', 'release', 'fenced-write'),
      outcome: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'info', 'fail'),
      key: fc.constantFrom('x', 'x', 'x', 'y'),
      token: fc.option(fc.nat({ max: 6 }), { nil: null }),
      pause: fc.integer({ min: 1, max: 6 }),
      duration: fc.integer({ min: 1, max: 8 }),
    }),
    { maxLength: 9 },
  )
  .map((steps) => {
    const numbers = [0, 1, 2];
    const free = [0, 0, 0];
    const held = new Set<string>();
    return steps.map(({ process, f: wish, outcome, key, token, pause, duration }, index): Draft => {
      const invoked = (free[process] as number) + pause;
      const ended = invoked + duration;
      free[process] = ended;
      const number = numbers[process] as number;
      if (outcome === 'info') numbers[process] = number + 3;
      const hold = `${number} ${key}`;
      const f = wish === 'release' && !held.has(hold) ? 'acquire' : wish;
      if (f === 'acquire' && outcome === 'ok') held.add(hold);
      if (f === 'release' && outcome === 'ok') held.delete(hold);
      const value =
        f === 'release' ? null : f === 'acquire' ? (token === null ? null : token + index) : (token ?? 0);
      const input = f === 'fenced-write' ? value : null;
      return { process: number, f, key, value, input, invoked, ended, type: outcome };
    });
  });

/** The holder of a lock, and the highest token that it issued; for a resource, the highest that it accepted. */
interface State {
  readonly holder: number | undefined;
  readonly token: number;
}

/**
 * Checks by definition: tries all orders in which the lock and the resource of each key can have produced the history.
 */
function keepsMutualExclusion({ operations }: History): boolean {
  return ['x', 'y'].every((key) => {
    const ofKey = operations.filter((operation) => operation.key === key && operation.type !== 'fail');
    const writes = ofKey.filter(({ f }) => f === 'fenced-write');
    const locking = ofKey.filter(({ f }) => f !== 'fenced-write');
    return [writes, locking].every((all) => isPossible(all, { holder: undefined, token: -Infinity }));
  });
}

function isPossible(left: readonly Operation[], state: State): boolean {
  if (left.every(({ type }) => type === 'info')) return true;
  const deadline = Math.min(...left.map(({ completedIndex }) => completedIndex));
  return left.some((next) => {
    if (next.index > deadline) return false;
    const after = step(state, next);
    return (
      after !== undefined &&
      isPossible(
        left.filter((other) => other !== next),
        after,
      )
    );
  });
}

function step({ holder, token }: State, { f, process, input, output, type }: Operation): State | undefined {
  if (f === 'release') return holder === process ? { holder: undefined, token } : undefined;
  if (f === 'fenced-write') {
    return (input as number) >= token ? { holder, token: input as number } : undefined;
  }
  const given = type === 'ok' && typeof output === 'number' ? output : undefined;
  if (holder === process) return { holder, token: Math.max(token, given ?? token) };
  if (holder !== undefined || (given ?? Infinity) <= token) return undefined;
  return { holder: process, token: given ?? token };
}

/** True if a smaller token arrived after a concurrent greater one. A lease can explain that; the reference has none. */
function mayHaveExpired({ operations }: History): boolean {
  const grants = operations.filter(
    ({ f, type, output }) => f === 'acquire' && type === 'ok' && output !== null,
  );
  return grants.some((late) =>
    grants.some(
      ({ key, output, completedIndex }) =>
        key === late.key &&
        (output as number) > (late.output as number) &&
        late.index < completedIndex &&
        completedIndex < late.completedIndex,
    ),
  );
}

describe('random histories', () => {
  it('agree with the definition', () => {
    const outcomes = new Set<boolean>();
    fc.assert(
      fc.property(arbitraryLocking, (drafts) => {
        const history = makeHistory(...drafts);
        const keeps = keepsMutualExclusion(history);
        outcomes.add(keeps);
        if (keeps) expect(check(history).anomalyCount).toBe(0);
        else if (!mayHaveExpired(history)) expect(check(history).anomalyCount).toBeGreaterThan(0);
      }),
      { numRuns: RUNS },
    );
    expect(outcomes.size).toBe(2);
  });

  it('have witnesses that prove the anomaly and need each operation', () => {
    const seen = new Set<string>();
    fc.assert(
      fc.property(arbitraryLocking, (drafts) => {
        const history = makeHistory(...drafts);
        for (const { kind, operations, relations } of check(history).anomalies) {
          seen.add(kind);
          const among = (indexes: readonly number[]) =>
            check(restrict(history, indexes)).anomalies.map((anomaly) => anomaly.kind);
          // The same two acquires can show both two holders and a non-increasing token.
          expect(among(operations)).toContain(kind);
          for (const left of operations) {
            expect(among(operations.filter((index) => index !== left))).not.toContain(kind);
          }
          for (const { from, to } of relations)
            expect(operations).toEqual(expect.arrayContaining([from, to]));
        }
      }),
      { numRuns: RUNS },
    );
    expect([...seen].sort()).toEqual(['stale-token-accepted', 'token-not-growing', 'two-holders']);
  });
});

describe.each([100, 10_000])('%d operations', (count) => {
  /** Returns a correct history: clients take turns, with an acquire, a write and a release each. */
  function lawful(): Draft[] {
    return Array.from({ length: count / 4 }, (_, turn): Draft[] => {
      const [process, time] = [turn % 5, turn * 100];
      return [
        acquire(process, time, time + 5, turn + 1),
        write(process, turn + 1, time + 10, time + 15),
        write(process, turn + 1, time + 20, time + 25),
        release(process, time + 30, time + 35),
      ];
    }).flat();
  }

  const middle = (count / 8) * 100;

  it('finds nothing in a correct history', () => {
    expect(check(makeHistory(...lawful()))).toMatchObject({ holds: true, anomalyCount: 0 });
  });

  it.each<[string, Draft[]]>([
    ['two-holders', [acquire(9, middle + 12, middle + 18)]],
    ['token-not-growing', [acquire(9, middle + 40, middle + 45, 3), release(9, middle + 50, middle + 55)]],
    ['stale-token-accepted', [write(9, 2, middle + 40, middle + 45)]],
  ])('finds a planted anomaly: %s', (kind, planted) => {
    const { anomalies } = check(makeHistory(...lawful(), ...planted));
    expect(anomalies[0]).toMatchObject({ kind });
    expect(new Set(anomalies.map((anomaly) => anomaly.kind))).toEqual(new Set([kind]));
  });
});
