import { describe, expect, it } from 'vitest';
import { HistoryError, type HistoryEvent } from '../../src/history/event.js';
import { pair } from '../../src/history/pair.js';

type Loose = Partial<Omit<HistoryEvent, 'index'>> & { readonly index?: number };

/** Returns events with missing fields filled in. */
function events(...list: readonly Loose[]): HistoryEvent[] {
  return list.map((event, index) => ({
    index,
    process: 1,
    type: 'invoke',
    f: 'read',
    key: 'x',
    value: null,
    time: index,
    ...event,
  }));
}

function errorOf(...list: readonly Loose[]): HistoryError {
  try {
    pair(events(...list));
  } catch (error) {
    expect(error).toBeInstanceOf(HistoryError);
    return error as HistoryError;
  }
  throw new Error('no error');
}

describe('pair', () => {
  it('pairs invocations with completions', () => {
    const history = pair(
      events(
        { f: 'write', value: 7, node: 'n1', user: 'ada' },
        { process: 2, final: true },
        { f: 'write', type: 'ok', value: 7, time: 5 },
        { process: 2, type: 'fail', time: 6, error: { kind: 'refused' } },
      ),
    );
    expect(history).toEqual({
      operations: [
        {
          index: 0,
          process: 1,
          f: 'write',
          key: 'x',
          input: 7,
          output: 7,
          type: 'ok',
          invokedAt: 0,
          completedAt: 5,
          completedIndex: 2,
          endedAt: 5,
          node: 'n1',
          user: 'ada',
        },
        {
          index: 1,
          process: 2,
          f: 'read',
          key: 'x',
          input: null,
          output: null,
          type: 'fail',
          invokedAt: 1,
          completedAt: 6,
          completedIndex: 3,
          endedAt: 6,
          error: { kind: 'refused' },
          final: true,
        },
      ],
      faults: [],
      endedAt: 6,
      events: 4,
    });
  });

  it('treats info and missing completions as unknown outcomes', () => {
    const { operations } = pair(events({}, { process: 2 }, { type: 'info', time: 9 }));
    expect(operations).toMatchObject([
      { type: 'info', completedAt: Infinity, completedIndex: Infinity, endedAt: 9 },
      { type: 'info', completedAt: Infinity, completedIndex: Infinity, endedAt: Infinity },
    ]);
  });

  it('creates fault windows from the start of the injection to the end of the healing', () => {
    const nemesis = { process: 'nemesis', type: 'info' } as const;
    const first = { id: 'kill-1', kind: 'kill', nodes: ['n1'] };
    const { faults } = pair(
      events(
        { ...nemesis, f: 'inject', value: first, time: 10 },
        { ...nemesis, f: 'inject', value: { id: 'kill-1', kind: 'kill', done: true }, time: 12 },
        { ...nemesis, f: 'inject', value: { id: 'pause-1', kind: 'pause' }, time: 15 },
        { ...nemesis, f: 'heal', value: { id: 'kill-1', kind: 'kill' }, time: 20 },
        { ...nemesis, f: 'heal', value: { id: 'kill-1', kind: 'kill', done: true }, time: 25 },
        { ...nemesis, f: 'start-something', value: null, time: 30 },
      ),
    );
    expect(faults).toEqual([
      { id: 'kill-1', kind: 'kill', value: first, from: 10, to: 25 },
      { id: 'pause-1', kind: 'pause', value: { id: 'pause-1', kind: 'pause' }, from: 15, to: Infinity },
    ]);
  });

  it('creates no window for a fault that could not be injected', () => {
    const nemesis = { process: 'nemesis', type: 'info', f: 'inject' } as const;
    const value = { id: 'kill-1', kind: 'kill' };
    expect(
      pair(events({ ...nemesis, value }, { ...nemesis, value, error: { kind: 'nemesis' } })).faults,
    ).toEqual([]);
  });

  it('accepts an empty history', () => {
    expect(pair([])).toEqual({ operations: [], faults: [], endedAt: 0, events: 0 });
  });

  it.each<[string, number, RegExp, Loose[]]>([
    ['a gap in the indexes', 2, /expected index 1, but found 2/, [{}, { index: 2 }]],
    [
      'a decreasing timestamp',
      2,
      /timestamps decrease: 3 ns follows 5 ns/,
      [{ time: 5 }, { process: 2, time: 3 }],
    ],
    [
      'a completion without an invocation',
      1,
      /process 1 completes read \(ok\), but has no pending operation/,
      [{ type: 'ok' }],
    ],
    ['a second completion', 3, /has no pending operation/, [{}, { type: 'ok' }, { type: 'fail' }]],
    [
      'two concurrent operations of one process',
      2,
      /invokes write while its read at line 1, index 0/,
      [{}, { f: 'write' }],
    ],
    [
      'a process that continues after info',
      3,
      /continues after an operation with an unknown outcome/,
      [{}, { type: 'info' }, {}],
    ],
    [
      'a completion of a different operation',
      2,
      /completes write of x, .* is read of x/,
      [{}, { f: 'write', type: 'ok' }],
    ],
    [
      'a completion of another key',
      2,
      /completes read of y, .* is read of x/,
      [{}, { key: 'y', type: 'ok' }],
    ],
    ['a nemesis that invokes', 1, /nemesis events must be info/, [{ process: 'nemesis' }]],
  ])('rejects %s, with its line number', (_, line, message, list) => {
    const error = errorOf(...list);
    expect(error.line).toBe(line);
    expect(error.message).toMatch(new RegExp(`^Line ${line}, index \\d+: `));
    expect(error.message).toMatch(message);
  });
});

describe('events supplied by programs', () => {
  it('may lack the optional fields of a history file', () => {
    const events = [
      { process: 0, type: 'invoke', f: 'write', value: 1, time: 0 },
      { process: 0, type: 'fail', f: 'write', key: null, value: 1, time: 1, error: 'no leader' },
      { process: 0, type: 'invoke', f: 'read', time: 2 },
      { process: 0, type: 'ok', f: 'read', value: null, time: 3 },
    ] as const;
    expect(pair(events).operations).toMatchObject([
      { index: 0, type: 'fail', error: { kind: 'no leader' } },
      { index: 2, type: 'ok', input: null, output: null },
    ]);
  });
});

describe('an untimed history', () => {
  const eventAt = (process: number, type: 'invoke' | 'ok' | 'info', time: number) =>
    ({ process, type, f: 'txn', value: [], time }) as const;
  const list = [
    eventAt(0, 'invoke', 0),
    eventAt(0, 'ok', 1),
    eventAt(0, 'invoke', 2),
    eventAt(0, 'info', 3),
    eventAt(1, 'invoke', 4),
  ];

  it('has only concurrent operations, in session order', () => {
    const history = pair(
      list.map((event, position) => (position === 0 ? { ...event, untimed: true } : event)),
    );
    expect(history.isUntimed).toBe(true);
    expect(history.operations).toMatchObject([
      { process: 0, index: 0, completedIndex: 6, completedAt: 4 },
      { process: 0, index: 2, completedIndex: Infinity, completedAt: Infinity },
      { process: 1, index: 4, completedIndex: Infinity },
    ]);
  });

  it('requires the untimed flag', () => {
    expect(pair(list)).not.toHaveProperty('isUntimed');
    expect(pair(list).operations[0]).toMatchObject({ completedIndex: 1, completedAt: 1 });
  });
});
