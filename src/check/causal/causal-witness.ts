import type { Reason } from '../../api/anomaly.js';
import { Witness } from '../core/witness.js';
import { causalPath } from './causal-path.js';
import type { Trace } from './trace.js';

/** Adds the reasons why one event is in the causal past of another. */
export function addCausalPath(witness: Witness, trace: Trace, from: number, to: number): void {
  for (const step of causalPath(trace, from, to) ?? [])
    addStep(witness, trace, step.from, step.to, step.reason);
}

/** Relates the operations of two events. */
export function addStep(witness: Witness, trace: Trace, from: number, to: number, reason: Reason): void {
  const [first, second] = [trace.operationOf(from), trace.operationOf(to)];
  witness.add(first, second).relate(first, second, reason);
}
