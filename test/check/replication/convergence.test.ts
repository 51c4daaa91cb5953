import { describe, expect, test } from 'vitest';
import { checkersFor } from '../../../src/check/pipeline/registry.js';
import { convergence } from '../../../src/check/replication/convergence.js';
import { defaultSettings, type RunSettings } from '../../../src/run/settings.js';
import { checkedSeeds } from '../../run/checked-seeds.js';
import { type Draft, inspect, makeHistory, restrict, w } from '../make-history.js';

const settings = { minEvidence: 1, maxAnomalies: 20 };
const check = (...drafts: readonly Draft[]) => convergence.check(makeHistory(...drafts), settings);

describe('convergence', () => {
  test('holds if all replicas store the same value at the end', () => {
    const result = check(
      w(1, 'x', 1, 0, 5),
      inspect('n1', { x: 1 }, 10, 11),
      inspect('n2', { x: 1 }, 12, 13),
    );
    expect(result).toMatchObject({ holds: true, evidence: { checked: 2 } });
  });

  test('is violated by two replicas that differ, with a minimal counterexample', () => {
    const history = makeHistory(
      w(1, 'x', 1, 0, 5),
      w(2, 'x', 2, 1, 6),
      inspect('n1', { x: 1 }, 10, 11),
      inspect('n2', { x: 2 }, 12, 13),
      inspect('n3', { x: 1 }, 14, 15),
    );
    const { holds, anomalies } = convergence.check(history, settings);
    expect(holds).toBe(false);
    expect(anomalies).toMatchObject([
      { kind: 'diverged-replicas', key: 'x', facts: { here: 1, there: 2, values: 2, replicas: 3 } },
    ]);
    const { operations } = anomalies[0] ?? { operations: [] };
    expect(operations).toHaveLength(4);
    for (const dropped of operations) {
      const rest = restrict(
        history,
        operations.filter((index) => index !== dropped),
      );
      const kinds = convergence.check(rest, settings).anomalies.map(({ kind }) => kind);
      expect(kinds).not.toContain('diverged-replicas');
    }
  });

  test('is violated by a replica that lacks a write', () => {
    expect(check(w(1, 'x', 1, 0, 5), inspect('n1', { x: 1 }, 10, 11), inspect('n2', {}, 12, 13)).holds).toBe(
      false,
    );
  });

  test('is violated by a value that was never written, even if all replicas agree on it', () => {
    const { anomalies } = check(
      w(1, 'x', 1, 0, 5),
      inspect('n1', { x: 7 }, 10, 11),
      inspect('n2', { x: 7 }, 12, 13),
    );
    expect(anomalies.map(({ kind }) => kind)).toEqual(['thin-air-read', 'thin-air-read']);
  });

  test('accepts a write of unknown outcome, but not one that certainly failed', () => {
    const held = [inspect('n1', { x: 1 }, 10, 11), inspect('n2', { x: 1 }, 12, 13)];
    expect(check(w(1, 'x', 1, 0), ...held).holds).toBe(true);
    expect(check({ ...w(1, 'x', 1, 0, 5), type: 'fail' }, ...held).anomalies[0]?.kind).toBe(
      'failed-write-visible',
    );
  });

  test('is unknown if a node did not report its state, unless others already differ', () => {
    const write = { ...w(1, 'x', 1, 0, 5), node: 'n3' };
    expect(check(write, inspect('n1', { x: 1 }, 10, 11), inspect('n2', { x: 1 }, 12, 13))).toMatchObject({
      holds: 'unknown',
      why: 'The final state of n3 is unknown.',
    });
    expect(check(write, inspect('n1', { x: 1 }, 10, 11), inspect('n2', {}, 12, 13)).holds).toBe(false);
  });
});

describe('convergence of objects other than registers', () => {
  const increment = (process: number, invoked: number): Draft => ({
    process,
    f: 'increment',
    key: 'x',
    value: null,
    node: `n${process}`,
    invoked,
    ended: invoked + 1,
  });

  test('holds if all replicas agree, and is violated by two that differ', () => {
    const same = [inspect('n1', { x: 2 }, 10, 11), inspect('n2', { x: 2 }, 12, 13)];
    expect(check(increment(1, 0), increment(2, 5), ...same)).toMatchObject({
      holds: true,
      evidence: { checked: 2 },
    });
    const behind = inspect('n3', { x: 1, list: ['a'] }, 14, 15);
    const { holds, anomalies } = check(increment(1, 0), increment(2, 5), ...same, behind);
    expect(holds).toBe(false);
    expect(anomalies).toMatchObject([
      { kind: 'diverged-replicas', key: 'x', facts: { here: 2, there: 1, values: 2, replicas: 3 } },
      { kind: 'diverged-replicas', key: 'list', facts: { here: null, there: ['a'], values: 2 } },
    ]);
    for (const { operations } of anomalies) expect(operations).toHaveLength(2);
  });

  test('is unknown if a replica did not report its state', () => {
    const only = [inspect('n1', { x: 1 }, 10, 11), inspect('n3', { x: 1 }, 12, 13)];
    expect(check(increment(1, 0), increment(2, 5), ...only)).toMatchObject({
      holds: 'unknown',
      why: 'The final state of n2 is unknown.',
    });
  });

  test('is checked by default if and only if replicas were inspected', () => {
    const names = (...drafts: readonly Draft[]): readonly string[] =>
      checkersFor(makeHistory(...drafts)).map(({ guarantee }) => guarantee);
    expect(names(increment(1, 0))).not.toContain('convergence');
    expect(names(increment(1, 0), inspect('n1', { x: 1 }, 10, 11))).toEqual(
      expect.arrayContaining(['convergence', 'counter-bounds']),
    );
    expect(names(w(1, 'x', 1, 0, 5))).toContain('convergence');
  });

  test.each(['counter', 'append-log', 'auto-increment', 'lock', 'statements'])(
    'holds for a leader’s followers under faults: %s',
    async (workload) => {
      const settings: RunSettings = {
        ...defaultSettings,
        target: 'single-leader',
        workload,
        faults: ['kill', 'partition'],
        seed: 'agree',
        timeLimitMs: 3_000,
      };
      for await (const { seed, verdict } of checkedSeeds(settings, 4)) {
        const checked = verdict.results.find(({ guarantee }) => guarantee === 'convergence');
        expect(checked?.holds, `seed ${seed}`).toBe(true);
      }
    },
  );

  test('is violated by statement-based replication', async () => {
    const settings: RunSettings = {
      ...defaultSettings,
      target: 'single-leader',
      workload: 'statements',
      options: { logFormat: 'statements' },
      faults: [],
      seed: 'statements',
      timeLimitMs: 2_000,
    };
    for await (const { verdict } of checkedSeeds(settings, 1)) {
      const checked = verdict.results.find(({ guarantee }) => guarantee === 'convergence');
      expect(checked?.holds).toBe(false);
      expect(checked?.anomalies[0]?.kind).toBe('diverged-replicas');
    }
  });
});

describe('a key that is not replicated on every node', () => {
  /** The same inspection, but the node reports that it is not a replica of the key. */
  const elsewhere = (look: Draft, key: string): Draft => ({
    ...look,
    value: { ...(look.value as object), [key]: { elsewhere: true } },
  });

  test('is compared among its replicas only', () => {
    const looks = (third: number) => [
      w(1, 'x', 1, 0, 5),
      w(2, 'x', 2, 6, 7),
      inspect('n1', { x: 2 }, 10, 11),
      elsewhere(inspect('n2', {}, 12, 13), 'x'),
      inspect('n3', { x: third }, 14, 15),
    ];
    expect(check(...looks(2))).toMatchObject({ holds: true, evidence: { checked: 2 } });
    expect(check(...looks(1)).holds).toBe(false);
  });

  test('even if it is not a register', () => {
    const add: Draft = { process: 1, f: 'add', key: 'x', value: 1, invoked: 0, ended: 5 };
    const looks = (third: readonly number[]) => [
      add,
      inspect('n1', { x: [1] }, 10, 11),
      elsewhere(inspect('n2', {}, 12, 13), 'x'),
      inspect('n3', { x: third }, 14, 15),
    ];
    expect(check(...looks([1])).anomalies).toEqual([]);
    expect(check(...looks([])).holds).toBe(false);
  });
});
