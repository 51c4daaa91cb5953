import { expect, test } from 'vitest';
import { describeGaps } from '../../../reports/model/campaign-evidence.js';
import { defineFault } from '../../../src/api/fault.js';
import { effectiveFaults, faultEvidence } from '../../../src/check/pipeline/fault-evidence.js';
import { builtIn } from '../../../src/cli/builtins.js';
import { commandLine, type GivenSettings, resolveSettings } from '../../../src/cli/settings.js';
import type { FaultEffect } from '../../../src/history/fault-effect.js';
import { pair } from '../../../src/history/pair.js';
import { catalogOf } from '../../../src/run/catalog.js';
import { checkRun, checkSimulated } from '../../../src/run/check-run.js';
import { drawPlan } from '../../../src/run/draw-plan.js';
import type { RunSettings } from '../../../src/run/settings.js';
import { runSeed } from '../../../src/search/campaign/run-seed.js';
import { tallyOf, verdictOf } from '../../../src/search/campaign/tally.js';

const idle = defineFault({ kind: 'idle', optIn: true, inject: () => () => {} });
const catalog = catalogOf({ ...builtIn, faults: [...builtIn.faults, idle] });

const base = { nodes: 3, seed: '1', timeLimitMs: 2_000, faultIntervalMs: 500, faultDurationMs: 200 };
/** Returns settings in which the user has named the faults. */
const named = (given: GivenSettings): RunSettings => resolveSettings({ ...base, ...given }, {}, catalog);
/** Returns settings in which these faults are the defaults. */
const unnamed = (faults: readonly string[]): RunSettings => ({ ...named({}), faults });

const check = (settings: RunSettings) =>
  checkSimulated(drawPlan(settings, catalog), { catalog, claimedOnly: true });

test.each<[string, RunSettings, boolean | 'unknown', RegExp?]>([
  [
    'a named kind has no effect',
    named({ faults: ['kill', 'idle'] }),
    'unknown',
    /^The fault idle had no effect: it called no/,
  ],
  [
    'a named kind never occurs',
    named({ faults: ['kill'], faultIntervalMs: 60_000 }),
    'unknown',
    /kill was never injected/,
  ],
  ['no fault has an effect', unnamed(['idle']), 'unknown', /^No fault had an effect/],
  ['only a default kind has no effect', unnamed(['kill', 'idle']), true],
  [
    'only a kind that is not required has no effect',
    named({ faults: ['kill', 'idle'], requireEffect: ['kill'] }),
    true,
  ],
  ['no effect is required', named({ faults: ['idle'], requireEffect: [] }), true],
  ['there are no faults', named({ faults: [] }), true],
  [
    'a guarantee is violated as well',
    named({ faults: ['idle'], options: { w: 1, r: 1 }, require: ['linearizability'], rate: 2_000 }),
    false,
  ],
])('the verdict if %s', async (_, settings, valid, reason) => {
  const { verdict } = await check(settings);
  expect(verdict.valid, verdict.reasons.join()).toBe(valid);
  const causes = verdict.causes.filter(({ kind }) => kind === 'ineffective-fault');
  expect(causes.map(({ text }) => text)).toEqual(reason ? [expect.stringMatching(reason)] : []);
});

test('operations during an ineffective fault are not evidence, but those of a history without measurements are', async () => {
  const settings = named({ faults: ['idle'] });
  const { history, verdict, run } = await check(settings);
  expect(verdict.faults).toMatchObject([{ effective: 0, operations: 0, noEffect: { kind: 'no-action' } }]);
  expect(verdict.evidence?.duringFaults).toBe(0);

  const old = { ...history, faults: history.faults.map(({ effect: _, ...window }) => window) };
  const rechecked = checkRun(old, drawPlan(settings, catalog), run.groundTruth, {
    catalog,
    claimedOnly: true,
  });
  expect(rechecked.valid).toBe(true);
  expect(rechecked.faults[0]?.operations).toBeGreaterThan(0);
});

const refuted = (kind: 'answered' | 'bypassed' | 'no-traffic'): FaultEffect => ({
  measured: {},
  none: { kind, nodes: [] },
});

test.each<[string, FaultEffect, FaultEffect, number]>([
  ['a response discredits an outage', refuted('answered'), { measured: { unserved: 3 } }, 0],
  ['a response does not discredit a measurement', refuted('answered'), { measured: { killed: 1 } }, 1],
  ['a bypass discredits the proxy', refuted('bypassed'), { measured: { dropped: 3 } }, 0],
  ['an idle link discredits nothing', refuted('no-traffic'), { measured: { unserved: 3 } }, 1],
])('within one kind, %s', (_, first, second, count) => {
  const window = (effect: FaultEffect, kind = 'a') => ({ id: '', kind, value: null, from: 0, to: 1, effect });
  expect(effectiveFaults([window(first), window(second)])).toHaveLength(count);
  expect(effectiveFaults([window(first, 'b'), window(second)])).toHaveLength(1);
});

test.each<[string, RunSettings, string[][], RegExp?]>([
  [
    'each named kind has an effect in some seed',
    named({ faults: ['kill', 'pause'] }),
    [['kill'], [], ['pause']],
  ],
  [
    'a named kind is in no seed',
    named({ faults: ['kill', 'pause'] }),
    [['kill'], []],
    /no operations under pause/,
  ],
  [
    'a named kind has no effect',
    named({ faults: ['kill', 'idle'] }),
    [['kill'], ['idle']],
    /idle.*called no method/,
  ],
  ['a default kind has no effect', unnamed([]), [['kill'], ['idle']]],
  ['no fault has an effect', unnamed([]), [[], ['idle']], /idle.*called no method/],
])('a campaign in which %s', async (_, cell, subsets, gap) => {
  const reports = await Promise.all(
    subsets.map((faults, number) =>
      runSeed({ number, cell: 'cell', settings: { ...cell, faults } }, catalog),
    ),
  );
  const tally = tallyOf(reports);
  expect(reports.map(({ valid }) => valid)).not.toContain('unknown');
  expect(verdictOf(tally)).toBe(gap ? 'unknown' : true);
  expect(describeGaps(tally.cells)).toEqual(gap ? [expect.stringMatching(gap)] : []);
  expect(tallyOf(reports.toReversed())).toEqual(tally);
});

test('the command that reproduces a run requires the same effects', () => {
  const command = (given: GivenSettings): string => commandLine('test', named(given), catalog);
  expect(command({ faults: ['kill'] })).not.toContain('--require-effect');
  expect(command({ faults: ['kill'], requireEffect: [] })).toContain('--require-effect none');
  expect(command({ faults: named({}).faults })).toContain('--require-effect partition,');
});

test('a heal that fails and leaves its fault in effect is one failure', () => {
  const event = { process: 'nemesis', type: 'info' } as const;
  const value = { id: 'kill-1', kind: 'kill' };
  const effect = { measured: { killed: 1 }, unhealed: { kind: 'down', nodes: ['n1'] } };
  const history = pair([
    { ...event, f: 'inject', time: 1, value },
    { ...event, f: 'heal', time: 2, value: { ...value, effect }, error: { kind: 'crash', text: 'no' } },
  ]);
  expect(faultEvidence(history, [])[0]?.failed).toEqual({ count: 1, why: 'it could not be healed: no' });
});
