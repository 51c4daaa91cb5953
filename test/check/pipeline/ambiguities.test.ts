import { describe, expect, test } from 'vitest';
import { AmbiguousHistoryError, type HistoryOptions } from '../../../src/check/pipeline/ambiguities.js';
import { check, checkHistory } from '../../../src/check/pipeline/pipeline.js';
import { guarantees } from '../../../src/check/pipeline/registry.js';
import { fromLines } from '../data-types/from-lines.js';
import { m, makeHistory, r, w } from '../make-history.js';

const validOf = (lines: readonly string[], options?: HistoryOptions) =>
  checkHistory(fromLines(...lines), options).verdict.valid;

describe('accepts', () => {
  test.each<[string, readonly string[]]>([
    ['a counter whose adds failed', ['0 add 1 → fail', '1 read nil → 0']],
    [
      'rows written one at a time',
      ['0 write [[:w 0 1]]', '1 read [[:r 0 nil] [:r 1 nil]] → [[:r 0 1] [:r 1 nil]]'],
    ],
    ['repeated values', ['0 write 1', '0 write 2', '0 write 1', '1 read nil → 1']],
    ['a compare-and-set', ['0 write 1', '0 cas [1 2]', '1 read nil → 2']],
    [
      'transfers',
      ['0 read nil → {0 9, 1 1}', '1 transfer {:from 0 :to 1 :amount 5}', '0 read nil → {0 4, 1 6}'],
    ],
    [
      'a string that is appended to',
      ['0 put ["x" "a"]', '0 append ["x" "b"]', '1 get ["x" nil] → ["x" "ab"]'],
    ],
    [
      'a transaction that reads what another wrote',
      ['0 txn [[:w :x 1] [:w :y 1]]', '1 txn [[:r :x nil] [:w :y 2]] → [[:r :x 1] [:w :y 2]]'],
    ],
  ])('%s', (_, lines) => {
    expect(validOf(lines)).toBe(true);
  });
});

describe('rejects', () => {
  test.each<[string, readonly string[]]>([
    [
      'a stale read among repeated values',
      ['0 write 1', '0 write 2', '0 write 1', '0 write 3', '1 read nil → 1'],
    ],
    ['a lost element of a set of pairs', ['0 add [0 0]', '1 read nil → []']],
    [
      'balances from before a transfer',
      [
        '0 read nil → {0 9, 1 1}',
        '1 transfer {:from 0 :to 1 :amount 5}',
        '0 read nil → {0 4, 1 6}',
        '0 read nil → {0 9, 1 1}',
      ],
    ],
    ['a later comment without an earlier one', ['0 write 1', '0 write 2', '1 read nil → #{2}']],
    [
      'a long fork',
      ['0 txn [[:w 0 1]]', '0 txn [[:w 1 1]]', '1 txn [[:r 0 nil] [:r 1 nil]] → [[:r 0 nil] [:r 1 1]]'],
    ],
  ])('%s', (_, lines) => {
    expect(validOf(lines)).toBe(false);
  });
});

describe('asks what null means if the verdict depends on it', () => {
  test.each<[string, readonly string[]]>([
    ['a set', ['0 add "a"', '1 read nil', '1 read nil → ["a"]']],
    ['a set or counter', ['0 add 1', '1 read nil']],
    ['a counter', ['0 add 1', '1 read nil', '1 read nil → 1']],
    ['comments', ['0 write 1', '1 read nil', '1 read nil → #{1}']],
    ['a log', ['0 append 1', '1 read nil', '1 read nil → [1]']],
    [
      'a bank',
      [
        '0 read nil → {0 9, 1 1}',
        '0 transfer {:from 0 :to 1 :amount 5}',
        '1 read nil',
        '1 read nil → {0 4, 1 6}',
      ],
    ],
  ])('%s', (_, lines) => {
    expect(() => validOf(lines)).toThrow(AmbiguousHistoryError);
    expect(validOf(lines, { nullReads: 'value' })).toBe(false);
    expect(validOf(lines, { nullReads: 'unknown' })).not.toBe(false);
  });

  test('except if there is another violation, or none is possible', () => {
    expect(validOf(['0 add "a"', '1 read nil', '1 read nil → ["b"]'])).toBe(false);
    expect(validOf(['1 read nil', '0 add "a"', '1 read nil → ["a"]'])).toBe(true);
  });
});

test('a log whose order differs from the order of acknowledgments is not linearizable', () => {
  expect(validOf(['0 append 1', '0 append 2', '1 read nil → [2 1]'])).toBe(false);
  expect(validOf(['0 append 1', '0 append 2', '1 read nil → [1 2]'])).toBe(true);
});

test('the read that defines the initial balances is not evidence', () => {
  expect(validOf(['0 transfer {:from 0 :to 1 :amount 5}', '1 read nil → {0 5, 1 15}'])).toBe('unknown');
});

describe('asks whether pairs are keys and values', () => {
  const expectQuestion = (lines: readonly string[], options?: HistoryOptions) =>
    expect(() => validOf(lines, options)).toThrow(/--independent +# .*: (PASS|UNKNOWN)\n.*--no-independent/);

  test.each<[string, readonly string[]]>([
    ['registers', ['0 write [0 1]', '0 write [1 5]', '1 read nil → [0 1]']],
    ['registers whose reads name the key', ['0 write ["x" 1]', '0 write ["y" 5]', '1 read "x" → ["x" 1]']],
    ['repeated values', ['0 write [0 1]', '0 write [1 1]', '0 write [0 1]', '1 read nil → [1 1]']],
    ['indeterminate reads', ['1 read nil → info', '0 write [0 1]', '0 write [1 5]', '1 read nil → [0 1]']],
    ['compare-and-sets', ['0 write [0 1]', '0 cas [0 [1 2]]', '0 write [1 5]', '1 read nil → [0 2]']],
    ['sets', ['0 add [0 1]', '0 add [1 5]', '1 read nil → [0 #{1}]']],
    ['counters', ['0 add [0 1]', '0 add [1 5]', '1 read nil → [0 1]']],
    ['logs', ['0 append [0 1]', '0 append [1 5]', '1 read nil → [0 [1]]']],
  ])('%s', (_, lines) => {
    expectQuestion(lines);
    expect(validOf(lines, { independent: true })).toBe(true);
    expect(validOf(lines, { independent: false })).toBe(false);
  });

  test.each<[string, readonly string[], boolean]>([
    ['if both interpretations pass', ['0 write [0 1]', '0 write [1 5]', '1 read nil → [1 5]'], true],
    ['if both fail', ['0 write [0 1]', '0 write [0 2]', '1 read nil → [0 1]'], false],
    ['if other values are read, too', ['0 write [0 1]', '0 write 5', '1 read nil → [0 1]'], false],
    ['if only compare-and-sets have pairs', ['0 cas [nil 2]', '0 cas [1 3]'], false],
  ])('but not %s', (_, lines, valid) => {
    expect(validOf(lines)).toBe(valid);
  });
});

test('a register may repeat values even if every compare-and-set failed', () => {
  const lines = ['0 write 3', '0 write 4', '0 write 3', '0 cas [7 5] → fail'];
  expect(validOf([...lines, '1 read nil → 3'])).toBe(true);
  expect(validOf([...lines, '1 read nil → 4'])).toBe(false);
});

describe('multi-key reads that contradict each other', () => {
  const held = (lines: readonly string[]) => {
    const { results } = check(fromLines(...lines));
    expect(results.find(({ guarantee }) => guarantee === 'consistent-prefix')?.holds).toBe(false);
    return results.filter(({ holds }) => holds === true).map(({ guarantee }) => guarantee);
  };

  test('leave total-order guarantees unknown, although each single-key read satisfies them', () => {
    const history = makeHistory(
      w(1, 'x', 1, 0, 100),
      w(2, 'y', 1, 0, 100),
      m(3, { x: 1, y: null }, 10, 20),
      m(4, { x: null, y: 1 }, 10, 20),
      r(5, 'x', 1, 110, 120),
    );
    const { results, lattice } = check(history);
    expect(lattice).toEqual({
      strongestHeld: expect.arrayContaining(['causal-memory', 'causal-convergence']) as unknown,
      weakestBroken: ['consistent-prefix'],
    });
    const of = (name: string) => results.find(({ guarantee }) => guarantee === name);
    expect(of('sequential-consistency')?.holds).toBe('unknown');
    expect(of('linearizability')?.holds).toBe('unknown');
    expect(check(history, { guarantees: ['linearizability'] })).toMatchObject({
      valid: 'unknown',
      reasons: [expect.stringContaining('consistent-prefix is violated')],
    });
  });

  test('leave causal guarantees unknown if one misses an earlier write', () => {
    expect(
      held(['0 txn [[:w 0 1]]', '0 txn [[:w 1 1]]', '1 txn [[:r 0 nil] [:r 1 nil]] → [[:r 0 nil] [:r 1 1]]']),
    ).toEqual(['integrity']);
  });
});

describe('the argument of a lock operation', () => {
  test('is the name of the lock if several processes pass it', () => {
    const lines = ['0 acquire 1', '1 acquire 2', '0 release 1', '1 acquire 1'];
    expect(validOf(lines)).toBe(true);
    expect(validOf(['0 acquire 1', '1 acquire 2', '2 acquire 1'])).toBe(false);
    expect(validOf(['0 acquire "a"', '1 acquire "a"'])).toBe(false);
  });

  test('is ambiguous if each process passes a different one', () => {
    const lines = ['0 acquire "a"', '1 acquire "b"'];
    expect(() => validOf(lines)).toThrow(/--columns key=value .*: UNKNOWN\n.*--no-independent .*: FAIL/);
    expect(validOf(lines, { independent: false })).toBe(false);
  });
});

test('a result that is null or repeats the row is not an ID', () => {
  expect(validOf(['0 generate nil → nil', '0 generate nil → nil'])).toBe('unknown');
  expect(validOf(['0 insert 1', '0 insert 2'])).toBe('unknown');
  expect(validOf(['0 insert 1', '0 insert 2', '1 read nil → [2]'])).toBe(false);
});

describe('cannot check', () => {
  test.each<[string, readonly string[]]>([
    ['a history in which every operation failed', ['0 write 1 → fail', '1 read nil → fail']],
    ['writes that are never read', ['0 write 1', '0 write 2']],
    ['unknown operations', ['0 frobnicate 1']],
  ])('%s', (_, lines) => {
    expect(validOf(lines)).toBe('unknown');
  });
});

describe('initial values of counters', () => {
  const preloaded = ['1 read nil → 10', '0 add 1', '1 read nil → 11'];

  test('are ambiguous if the verdict depends on them', () => {
    expect(() => validOf(preloaded)).toThrow(
      /returned 10 before any client had changed it.*\n {2}--initial 10 +# the initial value was 10/s,
    );
    expect(validOf(preloaded, { initial: 10 })).toBe(true);
    expect(validOf(preloaded, { initial: null })).toBe(false);
  });

  test('do not excuse values that are invented or lost later', () => {
    expect(validOf(['0 add 1', '1 read nil → 5'])).toBe(false);
    expect(validOf([...preloaded, '1 read nil → 10'])).toBe(false);
    const { verdict } = checkHistory(fromLines(...preloaded, '1 read nil → 10'), { initial: 10 });
    expect(verdict.results[0]?.anomalies[0]?.facts).toEqual({ value: 10, min: 11, max: 11 });
  });
});

describe('the order of a queue', () => {
  const swapped = ['0 enqueue 1', '0 enqueue 2', '1 dequeue nil → 2', '1 dequeue nil → 1'];

  test('is ambiguous if items are dequeued out of order', () => {
    expect(() => checkHistory(fromLines(...swapped))).toThrow(/--as unordered-queue +# any order/);
    expect(validOf(swapped, { as: 'queue' })).toBe(false);
    expect(validOf(swapped, { as: 'unordered-queue' })).toBe(true);
  });

  test('excuses nothing else', () => {
    expect(validOf([...swapped, '1 dequeue nil → 2'])).toBe(false);
  });
});

describe('transactions', () => {
  const late = ['0 txn [[:w :x 1] [:w :y 1]]', '1 txn [[:r :x nil] [:w :y 2]] → [[:r :x nil] [:w :y 2]]'];

  test('violate only real-time guarantees if only their real-time order is wrong', () => {
    expect(validOf(late)).toBe(false);
    expect(validOf(late, { guarantees: ['serializability', 'strong-session-serializability'] })).toBe(true);
  });

  test('may read initial values', () => {
    const holding = (value: number) => [
      `0 txn [[:r :x nil]] → [[:r :x ${value}]]`,
      `0 txn [[:r :x nil] [:w :x 1]] → [[:r :x ${value}] [:w :x 1]]`,
    ];
    expect(validOf(holding(0))).toBe(true);
    expect(() => validOf(holding(7))).toThrow(/--initial 7/);
    expect(validOf(holding(7), { initial: 7 })).toBe(true);
  });

  test('are reported as violations if no order explains them', () => {
    expect(validOf([...late, '1 txn [[:r :x nil] [:r :y nil]] → [[:r :x 7] [:r :y 1]]'])).toBe(false);
  });
});

describe('initial values of registers', () => {
  const unwritten = ['1 read nil → 0', '0 write 1', '1 read nil → 1'];

  test('are ambiguous if the verdict depends on them', () => {
    const check = (): unknown => checkHistory(fromLines(...unwritten));
    expect(check).toThrow(AmbiguousHistoryError);
    expect(check).toThrow(
      /register returned 0 before any client wrote that value.*\n {2}--initial 0 +# the initial value was 0.*\n {2}--initial null/s,
    );
    expect(validOf(unwritten, { initial: 0 })).toBe(true);
    expect(validOf(unwritten, { initial: null })).toBe(false);
    expect(validOf(unwritten, { preloaded: true })).toBe(true);
  });

  test('are ambiguous if values repeat, or if a compare-and-set observed them', () => {
    expect(() => validOf(['1 cas [0 1]', '0 write 0', '1 read nil → 0'])).toThrow(AmbiguousHistoryError);
    expect(validOf(['1 cas [0 1]', '0 write 0', '1 read nil → 0'], { initial: 0 })).toBe(true);
  });

  test('may differ between keys', () => {
    const keyed = ['1 read [:x nil] → [:x 7]', '1 read [:y nil] → [:y 8]', '1 write [:x 9]'];
    expect(() => validOf(keyed)).toThrow(/--preloaded/);
    expect(validOf(keyed, { preloaded: true })).toBe('unknown');
  });

  test('do not make a guarantee hold', () => {
    const { results } = check(fromLines('0 write 2', '0 read nil → 3', '0 read nil → 2'));
    const holds = (name: string) => results.find(({ guarantee }) => guarantee === name)?.holds;
    expect(holds('read-your-writes')).toBe(false);
    expect(holds('integrity')).toBe('unknown');
  });

  test('do not excuse values that no initial value explains', () => {
    expect(validOf(['0 write 1 → fail', '1 read nil → 1'])).toBe(false);
    expect(validOf([...unwritten, '1 read nil → 0'])).toBe(false);
    expect(validOf([...unwritten, '1 read nil → 9'])).toBe(false);
  });
});

test('guarantees that do not apply to a history are unknown, not errors', () => {
  const failed = makeHistory({ ...w(0, 'x', 1, 0, 5), type: 'fail' }, r(1, 'x', null, 6, 7));
  const verdict = check(failed, { guarantees });
  expect(verdict.valid).toBe('unknown');
  expect(verdict.results.map(({ guarantee }) => guarantee)).toEqual(guarantees);
});

test('reports the detected data type, which can be overridden', () => {
  const ambiguous = fromLines('0 add 1', '1 read nil → fail');
  expect(checkHistory(ambiguous).verdict.dataType?.name).toBe('counter');
  expect(checkHistory(ambiguous, { as: 'set' }).verdict.dataType?.name).toBe('set');
});

test('sets in registers are equal in any order', () => {
  expect(validOf(['0 write #{2 1}', '1 read nil → #{1 2}'])).toBe(true);
});

test('list transactions are checked for isolation', () => {
  expect(validOf(['0 txn [[:append :x 1]]', '0 txn [[:r :x nil]] → [[:r :x []]]'])).toBe(false);
  expect(validOf(['0 txn [[:append :x 1]]', '0 txn [[:r :x nil]] → [[:r :x [1]]]'])).toBe(true);
});
