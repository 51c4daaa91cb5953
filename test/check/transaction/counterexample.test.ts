import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Anomaly } from '../../../src/api/anomaly.js';
import { isolationCheckers } from '../../../src/check/transaction/checkers.js';
import type { Value } from '../../../src/history/event.js';
import { formatJson } from '../../../src/history/json.js';
import type { History, Operation } from '../../../src/history/operation.js';
import { isReadStep, keyOfStep, stepsOf } from '../../../src/history/steps.js';
import { histories } from './random-histories.js';

const settings = { minEvidence: 0, maxAnomalies: 20 };

/** Restricts a history to these transactions. Reads keep only the elements that they appended. */
function only(history: History, indexes: readonly number[]): History {
  const kept = history.operations.filter(({ index }) => indexes.includes(index));
  const appended = new Set(
    kept.flatMap(({ input, output, type }) =>
      stepsOf(type === 'ok' ? output : input)
        .filter((step) => !isReadStep(step))
        .map((step) => `${keyOfStep(step)} ${formatJson(step[2])}`),
    ),
  );
  const operations = kept.map((operation): Operation => {
    const steps = stepsOf(operation.output).map((step) =>
      isReadStep(step)
        ? [
            step[0],
            step[1],
            (step[2] as Value[]).filter((element) =>
              appended.has(`${keyOfStep(step)} ${formatJson(element)}`),
            ),
          ]
        : step,
    );
    return { ...operation, output: steps as unknown as Value };
  });
  return { ...history, operations };
}

test('the transactions of a cycle are sufficient for the violation, and each is necessary', () => {
  let proofs = 0;
  fc.assert(
    fc.property(histories, (history) => {
      for (const checker of isolationCheckers) {
        const isBroken = (some: History): boolean =>
          checker.check(some, settings).anomalies.some(({ facts }) => 'steps' in facts);
        for (const { facts, operations } of checker.check(history, settings).anomalies as Anomaly[]) {
          if (!('steps' in facts)) continue;
          proofs++;
          expect(isBroken(only(history, operations)), checker.guarantee).toBe(true);
          for (const operation of operations) {
            const rest = operations.filter((other) => other !== operation);
            expect(isBroken(only(history, rest)), `${checker.guarantee} without ${operation}`).toBe(false);
          }
        }
      }
    }),
    { numRuns: Number(process.env['RUNS'] ?? 60) },
  );
  expect(proofs).toBeGreaterThan(50);
});
