import { expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import type { HistoryEvent, Value } from '../../src/history/event.js';
import { pair } from '../../src/history/pair.js';
import { checkRun } from '../../src/run/check-run.js';
import { simulate } from '../../src/run/controller/simulate.js';
import { drawPlan } from '../../src/run/draw-plan.js';
import { defaultSettings } from '../../src/run/settings.js';
import type { Stalls } from '../../src/run/stalls.js';
import { seedOutcome } from '../../src/search/campaign/evidence.js';
import { singleLeader } from '../../targets/reference/single-leader/target.js';

const settings = { ...defaultSettings, target: 'single-leader', nodes: 3, faults: [], timeLimitMs: 1_500 };
const plan = drawPlan({ ...settings, seed: 'busy' }, builtIn);
const { events } = await simulate(plan, singleLeader);
const stalled: Stalls = { nodes: { n2: { longestMs: 2_400, totalMs: 12_000 } } };

const check = (history: readonly HistoryEvent[], stalls: Stalls) =>
  checkRun(pair(history), plan, undefined, { catalog: builtIn, stalls, claimedOnly: true });

/** Returns the events with another result for the final operations of one kind on n2. */
const withFinal = (kind: string, result: Value): HistoryEvent[] =>
  events.map((event) =>
    event.final && event.type === 'ok' && event.f === kind && event.node === 'n2'
      ? { ...event, value: result }
      : event,
  );

test('a stall drops no claim, and claims that hold stay so', () => {
  expect(check(events, stalled)).toEqual(check(events, {}));
  expect(check(events, stalled).valid).toBe(true);
});

test('a replica that is behind after a long stall makes the run and its seed unknown', () => {
  const behind = withFinal('inspect', {});
  expect(check(behind, {}).valid).toBe(false);
  expect(check(behind, { controller: { longestMs: 300, totalMs: 4_000 } }).valid).toBe(false);
  const verdict = check(behind, stalled);
  expect(verdict.valid).toBe('unknown');
  expect(verdict.reasons).toContainEqual(expect.stringMatching(/^convergence .* stalled for up to 2.4 s/));
  expect(seedOutcome(verdict, 1_000_000).valid).toBe('unknown');
});

test('a violation that no delay explains fails the run despite a stall', () => {
  expect(check(withFinal('read', 'never written'), stalled).valid).toBe(false);
});
