import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { lanesOf } from '../../../reports/timeline/lanes.js';
import { actorName } from '../../../src/api/explainer.js';
import { builtIn } from '../../../src/cli/builtins.js';
import { actorOf } from '../../../src/history/describe.js';
import { QUORUM_READERS } from '../../../src/history/event.js';
import { pair } from '../../../src/history/pair.js';
import { simulate } from '../../../src/run/controller/simulate.js';
import { drawPlan } from '../../../src/run/draw-plan.js';
import { defaultSettings } from '../../../src/run/settings.js';
import { type Draft, makeHistory, w } from '../../check/make-history.js';
import { sampleRun } from '../sample-run.js';

describe('lanesOf', () => {
  it('keeps the processes of one client in one row', () => {
    const { history, plan } = sampleRun({ clients: 4 });
    const { laneOf, lanes } = lanesOf(history, plan);
    expect(new Set(history.operations.map(({ process }) => process)).size).toBeGreaterThan(7);
    expect(lanes.filter(({ final }) => !final)).toHaveLength(4);
    for (const [index, { process, final }] of history.operations.entries()) {
      if (!final) expect(laneOf[index]).toBe(process % 4);
    }
  });

  it('never puts overlapping operations into one row, however many processes there are', () => {
    const drafts = fc.array(fc.record({ at: fc.nat(300), length: fc.integer({ min: 1, max: 60 }) }), {
      minLength: 1,
      maxLength: 150,
    });
    fc.assert(
      fc.property(drafts, (list) => {
        const operations = list.map(({ at, length }, number): Draft =>
          w(number, 'x', number, at, at + length),
        );
        const history = makeHistory(...operations);
        const { laneOf, lanes } = lanesOf(history);
        expect(lanes.length).toBeLessThanOrEqual(list.length);
        const free: number[] = [];
        for (const [index, { invokedAt, endedAt }] of history.operations.entries()) {
          const lane = laneOf[index] as number;
          expect(invokedAt).toBeGreaterThanOrEqual(free[lane] ?? 0);
          free[lane] = endedAt;
        }
      }),
    );
  });

  it('gives quorum readers separate rows', async () => {
    const plan = drawPlan(
      {
        ...defaultSettings,
        target: 'single-leader',
        faults: ['minority'],
        seed: 'quorum',
        timeLimitMs: 500,
      },
      builtIn,
    );
    const { events } = await simulate(plan, builtIn.target(plan.target));
    const history = pair(events);
    const { lanes, laneOf } = lanesOf(history, plan);
    const ofQuorum = history.operations.flatMap((operation, index) =>
      operation.process >= QUORUM_READERS ? [{ operation, lane: lanes[laneOf[index] as number] }] : [],
    );
    expect(ofQuorum.length).toBeGreaterThan(0);
    for (const { operation, lane } of ofQuorum) {
      expect(lane).toEqual({ label: `quorum ${operation.node}`, final: true });
      expect(actorOf(operation)).toBe(`quorum reader ${operation.node}`);
      expect(actorName(operation)).toBe(`the quorum reader at ${operation.node}`);
    }
    const clients = lanes.filter(({ label }) => label.startsWith('client '));
    expect(clients).toHaveLength(plan.clients.length);
  });
});
