import fc from 'fast-check';
import { expect, test } from 'vitest';
import { laggingHistory } from '../../../bench/histories/lagging-history.js';
import { fitsFirstSeenOrder, passesFastPath } from '../../../src/check/causal/first-seen-order.js';
import { traceOf } from '../../../src/check/causal/trace.js';
import { registersOf } from '../../../src/check/register/registers.js';
import { arbitraryHistory } from '../arbitrary-history.js';
import { makeHistory } from '../make-history.js';
import {
  isCausallyConvergent,
  isCausalMemory,
  isPram,
  isSequentiallyConsistent,
} from '../reference/session-models.js';

const histories = arbitraryHistory({
  keys: ['x', 'y'],
  processes: 3,
  maxOperations: 7,
  kinds: ['write', 'write', 'read', 'read', 'multi-read'],
  outcomes: ['ok', 'ok', 'ok', 'info', 'fail'],
}).map((drafts) => makeHistory(...drafts));

test('a history that fits the first-seen order satisfies the definitions of all causal guarantees', () => {
  const seen = { fits: 0, refuted: 0 };
  fc.assert(
    fc.property(histories, (history) => {
      const fits = fitsFirstSeenOrder(traceOf(registersOf(history)));
      if (!isSequentiallyConsistent(history.operations)) seen.refuted++;
      if (!fits) return;
      seen.fits++;
      for (const holds of [isSequentiallyConsistent, isCausallyConvergent, isCausalMemory, isPram])
        expect(holds(history.operations), holds.name).toBe(true);
    }),
    { numRuns: Number(process.env['RUNS'] ?? 1_000) },
  );
  expect(Math.min(seen.fits, seen.refuted)).toBeGreaterThan(100);
});

test('a long history of followers that lag behind one leader fits the first-seen order', () => {
  const history = laggingHistory({ seed: 'plain', operations: 30_000, keys: 10, sessions: 5, maxLag: 50 });
  expect(passesFastPath(registersOf(history))).toBe(true);
});
