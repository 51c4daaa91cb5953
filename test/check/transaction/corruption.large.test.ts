import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { weakerThan } from '../../../src/check/pipeline/hierarchy.js';
import {
  isolationCheckers,
  perKeyLinearizability,
  sessionCheckers,
} from '../../../src/check/transaction/checkers.js';
import { transactionalConvergence } from '../../../src/check/transaction/convergence.js';
import type { History } from '../../../src/history/operation.js';
import type { MicroOp, Txn } from './adya.js';
import { historyOf } from './txn-history.js';

const checkers = [...isolationCheckers, ...sessionCheckers, perKeyLinearizability];
const settings = { minEvidence: 1, maxAnomalies: 1 };
const KEYS = ['x', 'y', 'z'];
const HISTORIES = 30;
/** Number of reads to which each corruption is applied. */
const TRIALS = process.env['SPLITBRAIN_NIGHTLY'] ? 100 : 4;

/** Returns strictly serializable histories, each of which ends with two transactions that read every key. */
function serialHistories(write: 'w' | 'append'): readonly (readonly Txn[])[] {
  const step = fc.record({ key: fc.constantFrom(...KEYS), isRead: fc.boolean() });
  const txn = fc.record({
    process: fc.nat({ max: 2 }),
    steps: fc.array(step, { minLength: 2, maxLength: 4 }),
  });
  const readAll = [3, 4].map((process) => ({ process, steps: KEYS.map((key) => ({ key, isRead: true })) }));
  return fc
    .sample(fc.array(txn, { minLength: 8, maxLength: 10 }), { numRuns: HISTORIES, seed: 1 })
    .map((plans) => {
      const state = new Map<string, readonly number[]>();
      let unique = 0;
      return [...plans, ...readAll].map(({ process, steps }, index): Txn => {
        const ops = steps.map(({ key, isRead }): MicroOp => {
          const values = state.get(key) ?? [];
          if (isRead) return { f: 'r', key, value: write === 'append' ? values : (values.at(-1) ?? null) };
          state.set(key, [...values, ++unique]);
          return { f: write, key, value: unique };
        });
        return { process, start: 2 * index, end: 2 * index + 1, outcome: 'ok', ops };
      });
    });
}

/** A read in a valid history, with methods to corrupt it. */
class Read {
  readonly txns: readonly Txn[];
  readonly txn: Txn;
  readonly op: MicroOp;
  readonly isList: boolean;
  readonly values: readonly number[];
  /** The transaction's steps before and after the read. */
  readonly before: readonly MicroOp[];
  readonly after: readonly MicroOp[];

  constructor(txns: readonly Txn[], txn: Txn, index: number) {
    this.txns = txns;
    this.txn = txn;
    this.op = txn.ops[index] as MicroOp;
    this.isList = Array.isArray(this.op.value);
    this.values = valuesOf(this.op);
    this.before = txn.ops.slice(0, index);
    this.after = txn.ops.slice(index + 1);
  }

  /** Returns the history in which the read returns a list of these values, or a register the last of them. */
  returning(values: readonly number[], asList = this.isList): readonly Txn[] {
    const op = { ...this.op, value: asList ? values : (values.at(-1) ?? null) };
    return this.txns.map((txn) =>
      txn === this.txn ? { ...txn, ops: [...this.before, op, ...this.after] } : txn,
    );
  }

  /** Returns the history in which the read misses everything, if one of `writers` wrote its key and its own transaction has not. */
  missing(writers: readonly Txn[]): readonly Txn[] | false {
    const isWritten = writers.some((txn) => txn !== this.txn && this.writesIn(txn.ops).length > 0);
    return isWritten && this.writesIn(this.before).length === 0 && this.returning([]);
  }

  writesIn(ops: readonly MicroOp[]): readonly number[] {
    return ops.filter(({ f, key }) => f !== 'r' && key === this.op.key).flatMap(valuesOf);
  }

  /** Returns the other transactions from which these steps read. */
  sources(ops: readonly MicroOp[] = [...this.before, ...this.after]): readonly Txn[] {
    const read = ops.filter(({ f }) => f === 'r').flatMap(valuesOf);
    return this.txns.filter(
      (txn) => txn !== this.txn && txn.ops.some((op) => op.f !== 'r' && read.includes(op.value as number)),
    );
  }

  earlierInSession({ process, start }: Txn = this.txn): readonly Txn[] {
    return this.txns.filter((txn) => txn.process === process && txn.start < start);
  }
}

const valuesOf = ({ value }: MicroOp): readonly number[] => (value === null ? [] : [value].flat());

const EVERY = [
  'read-uncommitted',
  'per-key-linearizability',
  ...sessionCheckers.map(({ guarantee }) => guarantee),
];
const DIRTY = ['read-committed', 'per-key-linearizability'];

/** Each corruption with the weakest guarantees that must fail. It returns false where it does not apply. */
const corruptions: readonly (readonly [
  name: string,
  forbiddenBy: readonly string[],
  corrupt: (read: Read) => readonly Txn[] | false,
  only?: 'append',
])[] = [
  ['invent a value', EVERY, (read) => read.returning([...read.values, 999])],
  ['invent the value 0', EVERY, (read) => read.returning([0])],
  ['return a value of the wrong type', EVERY, (read) => read.returning([999], !read.isList)],
  [
    'duplicate an element',
    EVERY,
    (read) => read.values.length > 0 && read.returning([...read.values, ...read.values.slice(-1)]),
    'append',
  ],
  [
    'drop the first element',
    ['read-uncommitted', 'per-key-linearizability'],
    (read) => read.values.length > 1 && read.returning(read.values.slice(1)),
    'append',
  ],
  [
    'reorder elements',
    ['read-uncommitted', 'per-key-linearizability'],
    (read) => read.values.length > 1 && read.returning(read.values.toReversed()),
    'append',
  ],
  [
    'reorder the appends of a session in every read',
    ['strong-session-read-uncommitted', 'transactional-monotonic-writes'],
    (read) => {
      const [first] = read.writesIn(read.earlierInSession().flatMap(({ ops }) => ops));
      const [second] = read.writesIn(read.txn.ops);
      if (first === undefined || second === undefined) return false;
      const swap = (value: number): number => (value === first ? second : value === second ? first : value);
      return read.txns.map((txn) => ({
        ...txn,
        ops: txn.ops.map((op) => (op.f === 'r' ? { ...op, value: valuesOf(op).map(swap) } : op)),
      }));
    },
    'append',
  ],
  [
    'delay an own write until after its read',
    EVERY,
    (read) =>
      read.writesIn(read.after).length > 0 && read.returning([...read.values, ...read.writesIn(read.after)]),
  ],
  [
    'drop an own write',
    ['read-uncommitted', 'transactional-read-your-writes'],
    (read) => read.writesIn(read.before).length > 0 && read.returning([]),
  ],
  [
    'abort the writer',
    DIRTY,
    (read) => {
      const [writer] = read.sources([read.op]);
      return (
        writer !== undefined && read.txns.map((txn) => (txn === writer ? { ...txn, outcome: 'fail' } : txn))
      );
    },
  ],
  [
    'drop the last write of a transaction',
    DIRTY,
    (read) => {
      const written = read.writesIn(read.sources([read.op]).at(-1)?.ops ?? []);
      const isLast = written.length > 1 && written.at(-1) === read.values.at(-1);
      return isLast && read.returning(read.isList ? read.values.slice(0, -1) : written.slice(0, -1));
    },
  ],
  [
    'delay an acknowledged write',
    ['strong-monotonic-atomic-view', 'per-key-linearizability'],
    (read) => read.missing(read.sources([read.op])),
  ],
  [
    'delay a write of the session',
    ['strong-session-monotonic-atomic-view', 'transactional-read-your-writes'],
    (read) => read.missing(read.earlierInSession()),
  ],
  [
    'delay a write that the session saw',
    ['transactional-monotonic-reads'],
    (read) =>
      read.missing(
        read.earlierInSession().flatMap((txn) => read.sources(txn.ops).filter((source) => source !== txn)),
      ),
  ],
  [
    'delay an earlier write of a visible session',
    ['transactional-monotonic-writes'],
    (read) => read.missing(read.sources().flatMap((txn) => read.earlierInSession(txn))),
  ],
  [
    'delay the cause of a visible write',
    ['transactional-writes-follow-reads'],
    (read) =>
      read.missing(read.sources().flatMap((txn) => read.sources(txn.ops).filter((cause) => cause !== txn))),
  ],
  [
    'delay the rest of a transaction that was seen',
    ['monotonic-atomic-view'],
    (read) => read.missing(read.sources(read.before)),
  ],
  [
    'delay a transaction that is seen later',
    ['read-atomic'],
    (read) => read.missing(read.sources(read.after)),
  ],
  [
    'drop an update',
    ['cursor-stability'],
    (read) => read.writesIn(read.after).length > 0 && read.missing(read.sources([read.op])),
    'append',
  ],
];

describe.each(['append', 'w'] as const)('serial histories (%s)', (write) => {
  const valid = serialHistories(write);
  const reads = valid.flatMap((txns) =>
    txns
      .slice(0, -1)
      .flatMap((txn) => txn.ops.flatMap(({ f }, index) => (f === 'r' ? [new Read(txns, txn, index)] : []))),
  );
  const withFinalReads = (txns: readonly Txn[]): History => {
    const history = historyOf(txns);
    return {
      ...history,
      operations: history.operations.map((op) => (op.process >= 3 ? { ...op, final: true } : op)),
    };
  };

  test('pass every checker', () => {
    for (const history of valid.map(withFinalReads)) {
      const others = [...checkers, transactionalConvergence].filter(
        (checker) => checker.check(history, settings).holds !== true,
      );
      expect(others.map(({ guarantee }) => guarantee)).toEqual([]);
    }
  });

  test.each(
    corruptions
      .filter(([, , , only = write]) => only === write)
      .map(([name, forbiddenBy, corrupt]) => [name, forbiddenBy, corrupt] as const),
  )('fail if we %s', (_, forbiddenBy, corrupt) => {
    const corrupted = reads.map(corrupt).filter((txns) => txns !== false);
    expect(corrupted.length).toBeGreaterThan(3);
    const stride = Math.ceil(corrupted.length / TRIALS);
    const forbidding = checkers.filter(({ guarantee }) =>
      forbiddenBy.some((name) => name === guarantee || weakerThan(guarantee).has(name)),
    );
    for (const txns of corrupted.filter((_txns, index) => index % stride === 0)) {
      const history = historyOf(txns);
      const missed = forbidding.filter((checker) => checker.check(history, settings).holds !== false);
      expect(
        missed.map(({ guarantee }) => guarantee),
        JSON.stringify(txns),
      ).toEqual([]);
    }
  });

  test('do not converge if a final read is corrupted, and are unknown if it is not marked as final', () => {
    const finals = reads.filter(({ txn, values }) => txn.process === 3 && values.length > 0);
    for (const read of finals) {
      const changes = [[], [...read.values, 999], read.values.slice(0, -1)];
      if (read.isList) changes.push([...read.values, ...read.values]);
      if (read.values.length > 1) changes.push(read.values.toReversed());
      for (const txns of changes.map((values) => read.returning(values))) {
        expect(transactionalConvergence.check(withFinalReads(txns), settings).holds).toBe(false);
        expect(transactionalConvergence.check(historyOf(txns), settings).holds).toBe('unknown');
      }
    }
    expect(finals.length).toBeGreaterThan(HISTORIES);
  });

  test('leave the session guarantees unknown if a read is outside the version order', () => {
    const outside = corruptions.filter(
      ([name, , , only = write]) => only === write && /^(abort|reorder elements|drop the first)/.test(name),
    );
    for (const [, , corrupt] of outside) {
      for (const txns of reads
        .map(corrupt)
        .filter((found) => found !== false)
        .slice(0, TRIALS))
        for (const checker of sessionCheckers)
          expect(checker.check(historyOf(txns), settings).holds).not.toBe(true);
    }
  });
});
