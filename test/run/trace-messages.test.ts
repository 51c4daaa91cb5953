import { describe, expect, test, vi } from 'vitest';
import type { Plan } from '../../src/api/plan.js';
import { builtIn } from '../../src/cli/builtins.js';
import { NEMESIS } from '../../src/history/event.js';
import { type CheckedSimulation, checkSimulated } from '../../src/run/check-run.js';
import { clientOf } from '../../src/run/controller/session.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../src/run/settings.js';
import { traceMessages } from '../../src/run/trace-messages.js';

const pace = vi.hoisted(() => ({ step: 0, looks: 0 }));
vi.mock('../../src/cluster/simulation/forbidden-globals.js', async (original) => {
  const real = await original<{ realNowMs: () => number }>();
  return { ...real, realNowMs: () => real.realNowMs() + pace.step * (pace.step > 0 ? pace.looks++ : 0) };
});

const settings: RunSettings = {
  ...defaultSettings,
  faults: ['partition', 'kill', 'minority'],
  seed: 'traced',
  timeLimitMs: 4_000,
  operationTimeoutMs: 300,
};
const plans = ['leaderless', 'single-leader'].map(
  (target) => [target, drawPlan({ ...settings, target }, builtIn)] as const,
);

const hashesOf = ({ checkpoints, hash }: CheckedSimulation['run']) => ({ checkpoints, eventHash: hash });

describe.each(plans)('the messages of a run of the %s store', (_, plan) => {
  test('include a request for each operation, sent while it was in progress', async () => {
    const { run, history } = await checkSimulated(plan, { catalog: builtIn });
    const messages = await traceMessages(
      plan,
      { operations: history.operations, arrivals: [] },
      hashesOf(run),
      undefined,
      builtIn,
    );
    const processes = new Set(history.operations.map(({ process }) => process));
    // Otherwise this case does not cover processes that replaced retired ones.
    expect(processes.size).toBeGreaterThan(plan.clients.length + 2 * plan.nodes.length);
    expect(processes).not.toContain(NEMESIS);
    for (const { index, invokedAt, endedAt, node } of history.operations) {
      const requests = messages.filter(({ operation, kind }) => operation === index && kind === 'request');
      expect(requests.length, `operation ${index}`).toBeGreaterThan(0);
      expect(requests[0]?.sentAt).toBe(invokedAt);
      // Clients of the single-leader store send requests to the node that they believe is the leader.
      if (plan.target === 'leaderless') expect(requests[0]?.to).toBe(node);
      for (const { sentAt } of requests) expect(sentAt).toBeLessThan(endedAt);
    }
    expect(messages.some(({ lost }) => lost === 'cut')).toBe(true);
  });

  test('show which message delivered each write to a replica', async () => {
    const { run, history } = await checkSimulated(plan, { catalog: builtIn });
    const arrivals = run.groundTruth.filter(({ life }) => life === 1).slice(20, 40);
    const operations = history.operations.slice(0, 1);
    const messages = await traceMessages(plan, { operations, arrivals }, hashesOf(run), undefined, builtIn);
    const brought = messages.flatMap(({ to, brought: moments }) => moments.map((time) => `${to} ${time}`));
    const known = new Set(arrivals.map(({ node, at }) => `${node} ${at}`));
    for (const moment of brought) expect(known).toContain(moment);
    expect(new Set(brought).size).toBeGreaterThan(arrivals.length * 0.7);
  });

  test('include the response of each completed operation, addressed to its client', async () => {
    const { run, history } = await checkSimulated(plan, { catalog: builtIn });
    const { operations } = history;
    const messages = await traceMessages(
      plan,
      { operations, arrivals: [] },
      hashesOf(run),
      undefined,
      builtIn,
    );
    const replies = new Map(
      messages.filter(({ kind }) => kind === 'reply').map((reply) => [reply.operation, reply]),
    );
    for (const { index, process, type, completedAt } of operations) {
      const reply = replies.get(index);
      if (reply) expect(reply.to).toBe(clientOf(process, plan));
      if (type === 'ok') expect(reply?.arrivedAt, `operation ${index}`).toBe(completedAt);
    }
  });

  test('are the same however fast the machine is', async () => {
    const { run, history } = await checkSimulated(plan, { catalog: builtIn });
    const moments = { operations: history.operations.slice(100, 140), arrivals: [] };
    const fast = await traceMessages(plan, moments, hashesOf(run), undefined, builtIn);
    // Every clock reading appears much later than the previous one, which makes time slices as short as possible.
    pace.step = 30;
    const slow = await traceMessages(plan, moments, hashesOf(run), undefined, builtIn);
    pace.step = 0;
    expect(pace.looks).toBeGreaterThan(10);
    expect(slow).toEqual(fast);
    expect(fast.length).toBeGreaterThan(100);
  });

  test('are omitted if the repeated run differs', async () => {
    const { run, history } = await checkSimulated(plan, { catalog: builtIn });
    const hashes = hashesOf(run);
    const early = { operations: history.operations.slice(0, 3), arrivals: [] };
    const late = { operations: history.operations.slice(-1), arrivals: [] };
    for (const moments of [early, late]) {
      expect(await traceMessages(plan, moments, hashes, undefined, builtIn)).not.toEqual([]);
      for (const changed of [0, 1]) {
        const checkpoints = hashes.checkpoints.map((checkpoint, index) =>
          index === changed ? { ...checkpoint, hash: '0'.repeat(16) } : checkpoint,
        );
        expect(await traceMessages(plan, moments, { ...hashes, checkpoints }, undefined, builtIn)).toEqual(
          [],
        );
      }
    }
    expect(
      await traceMessages(plan, late, { ...hashes, eventHash: '0'.repeat(16) }, undefined, builtIn),
    ).toEqual([]);
  });

  test('are not those of another run, however short', async () => {
    const short = {
      ...plan,
      clients: plan.clients.slice(0, 1),
      faults: [],
      timeLimitMs: 20,
      quiescenceMs: 10,
    };
    const { run, history } = await checkSimulated(short, { catalog: builtIn });
    expect(run.eventCount).toBeLessThan(1_000);
    const moments = { operations: history.operations, arrivals: [] };
    expect(await traceMessages(short, moments, hashesOf(run), undefined, builtIn)).not.toEqual([]);
    expect(
      await traceMessages({ ...short, seed: 'another' }, moments, hashesOf(run), undefined, builtIn),
    ).toEqual([]);
  });

  test('are omitted if tracing is canceled', async () => {
    const { run, history } = await checkSimulated(plan, { catalog: builtIn });
    const moments = { operations: history.operations, arrivals: [] };
    expect(await traceMessages(plan, moments, hashesOf(run), AbortSignal.abort(), builtIn)).toEqual([]);
  });
});

test('are not traced without moments or without recorded hashes', async () => {
  const nowhere = { ...(plans[0]?.[1] as Plan), target: 'nobody' };
  expect(
    await traceMessages(nowhere, { operations: [], arrivals: [] }, { checkpoints: [] }, undefined, builtIn),
  ).toEqual([]);
  const { history } = await checkSimulated(plans[0]?.[1] as Plan, { catalog: builtIn });
  expect(
    await traceMessages(nowhere, { operations: history.operations, arrivals: [] }, {}, undefined, builtIn),
  ).toEqual([]);
});
