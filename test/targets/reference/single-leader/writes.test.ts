import { expect, test } from 'vitest';
import { partition, type Script, write } from '../../../../src/api/experiment.js';
import { pair } from '../../../../src/history/pair.js';
import { simulate } from '../../../../src/run/controller/simulate.js';
import { planOf } from '../../../../src/search/experiment/script.js';
import { singleLeader } from '../../../../targets/reference/single-leader/target.js';

const DEGRADE_MS = 100;

/** Writes before, during and after a partition that isolates the leader, too briefly for an election. */
const briefPartition: Script = {
  clients: [
    [write(600, 'n1', 'x', 1)],
    [write(1_010, 'n1', 'x', 2)],
    [write(1_020, 'n1', 'y', 3)],
    [write(1_400, 'n1', 'x', 4)],
  ],
  faults: [partition(1_000, 1_180, ['n1'], ['n2', 'n3'])],
  untilMs: 2_000,
};

/** Returns how long each write took, in milliseconds, and the leader's log lines about degrading. */
async function run(degradeMs: number, more: Partial<Script> = {}) {
  const options = singleLeader.options(3).parse({ acks: 2, degradeMs });
  const context = { id: 'degrading', target: 'single-leader', workload: 'register', nodes: 3, options };
  const degraded: string[] = [];
  const { events } = await simulate(planOf({ ...briefPartition, ...more }, context), singleLeader, {
    onLog: (node, _, text) => {
      if (text.includes('not replicated within')) degraded.push(`${node}: ${text}`);
    },
  });
  const { operations } = pair(events);
  const writes = operations.filter(({ f }) => f === 'write');
  return {
    types: writes.map(({ type }) => type),
    latencies: writes.map(({ invokedAt, completedAt }) => (completedAt - invokedAt) / 1e6),
    degraded,
    finals: operations
      .filter(({ f, final, type }) => f === 'read' && final && type === 'ok')
      .map(({ key, output }) => `${key}=${JSON.stringify(output)}`),
  };
}

test('an isolated leader acknowledges writes after degradeMs, and resumes waiting once a follower responds', async () => {
  const { types, latencies, degraded, finals } = await run(DEGRADE_MS);
  expect(types).toEqual(['ok', 'ok', 'ok', 'ok']);
  expect(latencies[0]).toBeLessThan(DEGRADE_MS / 2);
  expect(latencies[3]).toBeLessThan(DEGRADE_MS / 2);
  for (const latencyMs of latencies.slice(1, 3)) {
    expect(latencyMs).toBeGreaterThanOrEqual(DEGRADE_MS);
    expect(latencyMs).toBeLessThan(DEGRADE_MS + 20);
  }
  expect(degraded).toHaveLength(2);
  expect(degraded[0]).toMatch(/^n1: entry \d+ not replicated within 100 ms; acknowledging it anyway$/);
  // The leader did not change, so nothing was lost.
  expect(new Set(finals)).toEqual(new Set(['x=4', 'y=3']));
});

test('a leader without degradeMs keeps waiting: writes are acknowledged when the partition heals', async () => {
  const { types, latencies, degraded } = await run(0);
  expect(types).toEqual(['ok', 'ok', 'ok', 'ok']);
  expect(latencies[1]).toBeGreaterThanOrEqual(150);
  expect(degraded).toEqual([]);
});

test('a degraded leader still waits for its local fsync', async () => {
  const { types, latencies } = await run(DEGRADE_MS, {
    clients: [[write(1_010, 'n1', 'x', 2)]],
    faults: [partition(1_000, 1_280, ['n1'], ['n2', 'n3'])],
    syncMs: 150,
  });
  expect(types).toEqual(['ok']);
  expect(latencies[0]).toBeGreaterThanOrEqual(150);
  // This is long before the partition heals and the entries are retransmitted.
  expect(latencies[0]).toBeLessThan(260);
});
