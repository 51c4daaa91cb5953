import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { AdminPort } from '../../src/api/cluster.js';
import { builtIn } from '../../src/cli/builtins.js';
import { rollingRestart } from '../../src/nemesis/process.js';
import { simulate } from '../../src/run/controller/simulate.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings } from '../../src/run/settings.js';
import { singleLeader } from '../../targets/reference/single-leader/target.js';

const fields = { nodes: ['n2', 'n1'], downMs: 10, pauseMs: 20 };

/** Returns a port that records its calls, and a function that fires the next timer. */
function fakePort(more: Partial<AdminPort> = {}) {
  const done: string[] = [];
  const waiting: (() => void)[] = [];
  const port = {
    shutDown: ([node]: readonly string[]) => void done.push(`stop ${node}`),
    restart: ([node]: readonly string[]) => void done.push(`start ${node}`),
    after: (delayMs: number, action: () => void) => {
      const run = (): void => {
        if (delayMs > 0) done.push(`${delayMs} ms`);
        action();
      };
      waiting.push(run);
      return () => void waiting.splice(waiting.indexOf(run), 1);
    },
    ...more,
  } as unknown as AdminPort;
  return { port, done, next: () => waiting.shift()?.() };
}

test('a rolling restart restarts one node at a time, and wraps around', async () => {
  const { port, done, next } = fakePort();
  const heal = await rollingRestart.inject(port, fields);
  for (let count = 0; count < 8; count++) next();
  const first = ['stop n2', '10 ms', 'start n2', '20 ms'];
  expect(done).toEqual([...first, 'stop n1', '10 ms', 'start n1', '20 ms', 'stop n2', '10 ms', 'start n2']);
  void heal();
  next();
  expect(done.at(-1)).toBe('start n2');
});

test('healing a rolling restart starts the node that is down', async () => {
  const { port, done, next } = fakePort();
  void (await rollingRestart.inject(port, fields))();
  expect(done).toEqual(['stop n2', 'start n2']);
  next();
  expect(done.length).toBe(2);
});

test('a rolling restart waits for nodes to join, but healing waits only for the node that is down', async () => {
  let joined = (): void => {};
  const { port, done, next } = fakePort({
    shutDown: async ([node]) => void done.push(`stop ${node}`),
    restart: async ([node]) => void done.push(`start ${node}`),
    untilJoined: () => new Promise((resolve) => (joined = resolve)),
  });
  const settled = () => new Promise(setImmediate);
  const heal = await rollingRestart.inject(port, fields);
  for (let count = 0; count < 5; count++) {
    await settled();
    next();
  }
  expect(done).toEqual(['stop n2', '10 ms', 'start n2']);
  joined();
  await settled();
  next();
  expect(done.slice(3)).toEqual(['20 ms', 'stop n1']);
  await heal();
  expect(done.at(-1)).toBe('start n1');
});

test('a second rolling restart waits until the first has no node down', async () => {
  let stopped = (): void => {};
  const { port, done, next } = fakePort({
    shutDown: ([node]) => {
      done.push(`stop ${node}`);
      return new Promise((resolve) => (stopped = resolve));
    },
    restart: async ([node]) => void done.push(`start ${node}`),
  });
  const settled = () => new Promise(setImmediate);
  const ended = (await rollingRestart.inject(port, fields))();
  void (await rollingRestart.inject(port, { ...fields, nodes: ['n1'] }));
  await settled();
  next();
  expect(done).toEqual(['stop n2']);
  stopped();
  await ended;
  await settled();
  next();
  expect(done).toEqual(['stop n2', 'start n2', 'stop n1']);
});

test('simulated nodes restart in order, deterministically', async () => {
  const settings = { ...defaultSettings, target: 'single-leader', seed: '1', timeLimitMs: 3_000 };
  const plan = drawPlan({ ...settings, faults: ['rolling-restart'] }, builtIn);
  const started: string[] = [];
  const { hash } = await simulate(plan, singleLeader, {
    onLog: (node, _atMs, text) => {
      if (text.startsWith('recovered term')) started.push(node);
    },
  });
  const [first] = plan.faults as unknown as readonly { readonly nodes: readonly string[] }[];
  expect(started.slice(plan.nodes.length, 2 * plan.nodes.length)).toEqual(first?.nodes);
  expect((await simulate(plan, singleLeader)).hash).toBe(hash);
});

test('virtual time advances between the restarts of simulated nodes', async () => {
  const drawn = fc.sample(rollingRestart.draw(['n1', 'n2']), { numRuns: 200, seed: 1 });
  expect(Math.min(...drawn.map(({ downMs, pauseMs }) => downMs + pauseMs))).toBeGreaterThan(0);
  expect(rollingRestart.fields.safeParse({ ...fields, downMs: 0, pauseMs: 0 }).success).toBe(false);
});
