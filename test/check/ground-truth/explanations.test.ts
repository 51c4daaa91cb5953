import { expect, test } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import type { Guarantee } from '../../../src/api/checker.js';
import { checkerOf } from '../../../src/check/pipeline/registry.js';
import type { GroundTruthEvent } from '../../../src/history/ground-truth.js';
import type { History } from '../../../src/history/operation.js';
import { inspect, makeHistory, r, w } from '../make-history.js';

const ms = 1e6;
const got = (timeMs: number, node: string, key: string, value: number, holds = value): GroundTruthEvent => ({
  at: timeMs * ms,
  node,
  life: 1,
  key,
  version: [value],
  value,
  holds,
});

/** Returns the explanation of the first anomaly, and the source of its version order. */
function explained(guarantee: Guarantee, history: History, ...groundTruth: GroundTruthEvent[]) {
  const { anomalies } = checkerOf(guarantee).check(history, { minEvidence: 1, maxAnomalies: 1, groundTruth });
  const [anomaly] = anomalies;
  if (!anomaly) throw new Error('Expected an anomaly.');
  const { headline, sentence, order } = explainAnomaly(anomaly, history);
  const text = (parts: typeof sentence | undefined): string =>
    (parts ?? []).map((part) => part.text).join('');
  return { headline, sentence: text(sentence), order: text(order) };
}

test('explains replicas that did not converge', () => {
  const history = makeHistory(
    w(1, 'x', 1, 0, 5 * ms),
    inspect('n1', { x: 1 }, 10 * ms, 11 * ms),
    inspect('n2', {}, 12 * ms, 13 * ms),
  );
  expect(explained('convergence', history).sentence).toBe(
    'After all faults had healed and the quiescence period had passed, replica n1 had x=1, but replica n2 had x=null. The replicas did not converge.',
  );
});

test('explains replicas that received the same writes and differ', () => {
  const history = makeHistory(w(1, 'x', 1, 0, 5 * ms), w(2, 'x', 2, 0, 5 * ms));
  const groundTruth = [
    got(1, 'n1', 'x', 1),
    got(2, 'n1', 'x', 2),
    got(3, 'n2', 'x', 2),
    got(4, 'n2', 'x', 1),
  ];
  expect(explained('strong-eventual-consistency', history, ...groundTruth).sentence).toBe(
    'Replicas n1 and n2 had received the same 2 writes of x, but n1 stored x=2 and n2 stored x=1. The state of a replica depends on the order in which writes arrive.',
  );
});

test('explains a replica that has a write without the writes before it', () => {
  const history = makeHistory(w(1, 'x', 1, 0, 2 * ms), w(1, 'y', 2, 3 * ms, 5 * ms));
  expect(
    explained('terry-monotonic-writes', history, got(1, 'n1', 'x', 1), got(4, 'n2', 'y', 2)).sentence,
  ).toBe(
    'Client 1 wrote x=1, and then wrote y=2. But at 4.000 ms, replica n2 had applied that write and still stored a version older than x=1. It applied a write without its dependency.',
  );
});

test('mentions that the version order comes from the replicas', () => {
  const history = makeHistory(
    w(2, 'x', 1, 0, 50 * ms),
    w(3, 'x', 2, 0, 50 * ms),
    r(1, 'x', 2, 10 * ms, 15 * ms),
    r(1, 'x', 1, 20 * ms, 25 * ms),
  );
  const { order } = explained('terry-monotonic-reads', history, got(1, 'n1', 'x', 1), got(2, 'n1', 'x', 2));
  expect(order).toBe('The version order is that of the replicas, as recorded by the simulation.');
});
