import type { Anomaly } from '../../api/anomaly.js';
import type { Guarantee } from '../../api/checker.js';
import type { Value } from '../../history/event.js';
import { Witness } from '../core/witness.js';
import { impossibleRead } from '../register/register-checker.js';
import type { CausalAnalysis, Overlooked } from './analysis.js';
import { effectWithoutCause } from './causal-story.js';
import { addCausalPath, addStep } from './causal-witness.js';
import { defineCausalChecker } from './define-causal-checker.js';
import { INITIAL, type Trace } from './trace.js';

/**
 * Causal consistency (CC, its weakest form) of registers whose written values are unique. It is checked by bad patterns
 * (Bouajjani, Enea, Guerraoui and Hamza, "On verifying causal consistency", POPL 2017): a read returns a value that no
 * client wrote (ThinAirRead), or the initial value or an older write although a newer one is in its causal past
 * (WriteCOInitRead, WriteCORead). A cycle in causality (CyclicCO) is only possible if a read returns a value that was
 * not yet written.
 *
 *     p1  ├─ write x 1 ─┤
 *     p2                   ├─ read x: 1 ─┤  ├─ write y 1 ─┤
 *     p3                                                     ├─ read y: 1 ─┤  ├─ read x: null ─┤
 */
export const causalConsistency = defineCausalChecker({
  guarantee: 'causal-consistency',
  title: 'Causal consistency',
  position: [1.3, 3],
  meaning: 'Whoever has seen an effect also sees its cause.',
  implies: ['monotonic-writes', 'writes-follow-reads'],
  find: (analysis, { maxAnomalies }) => causalAnomalies('causal-consistency', analysis, maxAnomalies),
  anomalies: {
    'causality-violation': {
      headline: (key) => `Effect seen, cause of it on ${key} not`,
      explain: effectWithoutCause,
    },
  },
});

/**
 * Returns the anomalies that contradict causal consistency, as violations of a guarantee that implies it.
 * @param most maximum number returned of each kind; all are counted
 */
export function causalAnomalies(
  guarantee: Guarantee,
  { trace, overlooked, overlookingReads }: CausalAnalysis,
  most: number,
): { anomalies: Anomaly[]; count: number } {
  const anomalies = trace.impossible.map(({ operation, register, value, write }) =>
    impossibleRead(guarantee, operation, register, value, write),
  );
  const count = anomalies.length + overlookingReads.length;
  for (const one of overlooked.slice(0, most)) anomalies.push(causalityViolation(guarantee, trace, one));
  return { anomalies, count };
}

function causalityViolation(
  guarantee: Guarantee,
  trace: Trace,
  { read, returned, newer }: Overlooked,
): Anomaly {
  const witness = new Witness();
  if (returned !== INITIAL) addCausalPath(witness, trace, returned, newer);
  addCausalPath(witness, trace, newer, read);
  if (returned !== INITIAL) addStep(witness, trace, returned, read, 'wr');
  addStep(witness, trace, read, newer, 'rw');
  const key = trace.operationOf(newer).key;
  return {
    ...witness.anomaly({
      kind: 'causality-violation',
      guarantee,
      versionOrder: 'causality',
      facts: { returned: valueOf(trace, returned), expected: valueOf(trace, newer) },
    }),
    ...(key !== undefined && { key }),
  };
}

const valueOf = ({ operationOf }: Trace, write: number): Value =>
  write === INITIAL ? null : operationOf(write).input;
