import '../src/vitest.js';
import { describe, expect, it } from 'vitest';
import { defineChecker } from '../src/index.js';
import { makeHistory, r, w } from './check/make-history.js';

const stale = makeHistory(w(1, 'x', 1, 0, 5), r(2, 'x', null, 10, 15));
const fresh = makeHistory(w(1, 'x', 1, 0, 5), r(2, 'x', 1, 10, 15));

describe('expect(history)', () => {
  it('.toBeLinearizable()', () => {
    expect(fresh).toBeLinearizable();
    expect(stale).not.toBeLinearizable();
    expect(() => expect(stale).toBeLinearizable()).toThrow(
      /expected the history to satisfy linearizability\n {2}Stale read of x: At .* client 2 began a read of x/,
    );
    expect(() => expect(fresh).not.toBeLinearizable()).toThrow('to violate linearizability, but it does not');
  });

  it('.toSatisfy() names of guarantees and groups', () => {
    expect(stale).toSatisfy('causal', 'monotonic-writes');
    expect(
      makeHistory(w(1, 'x', 1, 0, 5), r(1, 'x', 1, 6, 7), r(1, 'x', 1, 8, 9), r(2, 'x', null, 10, 15)),
    ).toSatisfy('causal', 'session');
    // No session reads its own writes.
    expect(() => expect(stale).toSatisfy('causal', 'session')).toThrow(
      'read-your-writes could not be checked',
    );
    expect(stale).not.toSatisfy('linearizability');
    expect(() => expect(stale).toSatisfy('causl')).toThrow(/Unknown guarantee "causl".*causal/);
  });

  it('.toSatisfy() a custom checker', () => {
    const noReads = defineChecker({
      guarantee: 'no-reads',
      find: ({ operations }) => ({
        checked: operations.length,
        anomalies: operations
          .filter(({ f }) => f === 'read')
          .map((operation) => ({ operations: [operation], text: 'A client read.' })),
      }),
    });
    expect(makeHistory(w(1, 'x', 1, 0, 5))).toSatisfy(noReads);
    expect(() => expect(makeHistory(w(1, 'x', 1, 0, 5))).toSatisfy(noReads, 'causal')).toThrow(
      'could not be checked',
    );
    expect(() => expect(fresh).toSatisfy('causal', noReads)).toThrow('No reads violated: A client read.');
  });

  it('.toSatisfy() events', () => {
    const about = { process: 0, f: 'read', key: 'x', value: 7 } as const;
    const events = [
      { ...about, type: 'invoke', time: 0 },
      { ...about, type: 'ok', time: 1 },
    ] as const;
    expect(events).not.toSatisfy('integrity', { as: 'register', initial: null });
    expect(() => expect(events).toSatisfy('integrity')).toThrow('do not identify a data type');
  });

  /** Returns the events of a write, and of a later read of this name that misses it. */
  const missedBy = (f: string) =>
    [
      { process: 0, type: 'invoke', f: 'write', key: 'x', value: 1, time: 0 },
      { process: 0, type: 'ok', f: 'write', key: 'x', value: 1, time: 5 },
      { process: 1, type: 'invoke', f, key: 'x', value: null, time: 10 },
      { process: 1, type: 'ok', f, key: 'x', value: null, time: 15 },
    ] as const;

  it('accepts the same operation names as `splitbrain check`', () => {
    expect(() => expect(missedBy('get')).toBeLinearizable()).toThrow("client 1's get x");
  });

  it.each([
    ['no events', [], /could not be checked/],
    ['unknown operations', missedBy('fetch'), /could not be checked.*fetch/s],
    [
      'no evidence',
      missedBy('read').map((event) => (event.type === 'ok' ? { ...event, type: 'fail' } : event)),
      /could not be checked/,
    ],
  ])('fails with %s, also after .not', (_, events, why) => {
    expect(() => expect(events).toBeLinearizable()).toThrow(why);
    expect(() => expect(events).not.toBeLinearizable()).toThrow(why);
    expect(() => expect(events).toSatisfy('causal')).toThrow(why);
  });

  it('.toSatisfy() a predicate, like the built-in matcher', () => {
    expect(3).toSatisfy((value: number) => value > 2);
    expect(() => expect(3).toSatisfy((value: number) => value > 4)).toThrow('to satisfy the condition');
  });
});
