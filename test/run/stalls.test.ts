import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { dist } from '../../src/base/compiled-file.js';
import { builtIn } from '../../src/cli/builtins.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings } from '../../src/run/settings.js';
import { stallInLog, stallsOf } from '../../src/run/stalls.js';
import { scaleClientTimeout, scaleReplicaTimeouts } from '../../src/run/timeouts.js';

describe('the stalls in a node’s log', () => {
  test('are summed, excluding the time before the workload', () => {
    const log = '0.000 @stall {"ms":900}\n500.000 @stall {"ms":800}\n4000.000 @stall {"ms":2000}';
    expect(stallInLog(log)).toEqual({ longestMs: 2_000, totalMs: 2_500 });
  });

  test('exclude pause faults', () => {
    const paused = ['1000.000 --- paused', '3000.000 --- resumed', '3050.000 @stall {"ms":2050}'];
    expect(stallInLog(paused.join('\n'))).toBeUndefined();
    // The node's line may precede the controller's.
    expect(stallInLog([paused[0], paused[2], paused[1]].join('\n'))).toBeUndefined();
    expect(stallInLog([...paused, '9000.000 @stall {"ms":1500}'].join('\n'))).toEqual({
      longestMs: 1_500,
      totalMs: 1_500,
    });
  });

  test('omit nodes that did not stall', () => {
    expect(stallsOf(undefined, [{ node: 'n1', text: '1.000 recovered' }])).toEqual({});
    const text = '900.000 @stall {"ms":400}';
    expect(stallsOf({ longestMs: 1, totalMs: 1 }, [{ node: 'n1', text }])).toEqual({
      controller: { longestMs: 1, totalMs: 1 },
      nodes: { n1: { longestMs: 400, totalMs: 400 } },
    });
  });
});

test('a controller that is suspended for a second reports the stall', async () => {
  const module = pathToFileURL(join(dist, 'src', 'run', 'stalls.js')).href;
  const script = `const { watchController } = await import(${JSON.stringify(module)});
    const end = watchController();
    setTimeout(() => console.log('ready'), 200);
    process.stdin.once('data', () => setTimeout(() => { console.log(JSON.stringify(end())); process.exit(); }, 200));`;
  const controller = execa('node', ['--input-type=module', '-e', script], { stdin: 'pipe', buffer: false });
  const output = (): Promise<string> =>
    new Promise((resolve) => controller.stdout.once('data', (text: Buffer) => resolve(text.toString())));
  await output();
  controller.kill('SIGSTOP');
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  controller.kill('SIGCONT');
  controller.stdin.write('\n');
  const { longestMs } = JSON.parse(await output()) as { longestMs: number };
  expect(longestMs).toBeGreaterThanOrEqual(900);
  await controller;
});

test('the client timeout scales with the round-trip time, never drops below the plan’s, and is unchanged in simulation', async () => {
  const plan = { operationTimeoutMs: 1_000 };
  const on = (ms: number) => scaleClientTimeout({ roundTripMs: () => Promise.resolve(ms) }, plan);
  expect(await on(0.3)).toEqual({ roundTripMs: 0.3, operationTimeoutMs: 1_000 });
  expect(await on(42)).toEqual({ roundTripMs: 42, operationTimeoutMs: 4_200 });
  expect(await on(900)).toEqual({ roundTripMs: 900, operationTimeoutMs: 10_000 });
  expect(await scaleClientTimeout({}, plan)).toEqual(plan);
});

test('scaleReplicaTimeouts scales the timeouts of replicas, unless one of them was set', () => {
  const target = builtIn.target('single-leader');
  const drawn = (options = {}) =>
    drawPlan({ ...defaultSettings, target: target.name, faults: [], seed: 'a1', options }, builtIn);
  expect(scaleReplicaTimeouts(target, drawn(), 30)).toBeUndefined();
  expect(scaleReplicaTimeouts(target, drawn(), 90)).toMatchObject({
    timeouts: { electionTimeoutMs: 900, demoteMs: 1_800, leaseMs: 600 },
    quiescenceMs: 3 * drawn().quiescenceMs,
  });
  expect(scaleReplicaTimeouts(target, drawn(), 5_000)?.timeouts).toMatchObject({ electionTimeoutMs: 3_000 });
  expect(scaleReplicaTimeouts(target, drawn({ demoteMs: 700 }), 90)).toBeUndefined();
});
