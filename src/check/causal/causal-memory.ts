import type { Anomaly } from '../../api/anomaly.js';
import { theActor } from '../../api/explainer.js';
import { enumerate, say, strong } from '../../base/sentence.js';
import { Witness } from '../core/witness.js';
import { isLinearizable } from '../register/linearizability.js';
import { causalAnomalies } from './causal-consistency.js';
import { joinSessionSteps, READS_FROM, SESSION_ORDER } from './causal-convergence.js';
import { causalPath } from './causal-path.js';
import { conflictsIn } from './causal-story.js';
import { addStep } from './causal-witness.js';
import { defineCausalChecker } from './define-causal-checker.js';
import { type HappensBefore, happensBefore } from './happens-before.js';
import type { Trace } from './trace.js';

/** Maximum number of steps of all rounds together: a few seconds. */
const MAX_STEPS = 4e9;

/**
 * Causal memory (CM; Ahamad, Neiger, Burns, Kohli and Hutto, "Causal memory: definitions, implementation, and
 * programming", Distributed Computing 1995). For each session, there is an order of all writes that it may know in
 * which causes come first and all its reads are right. Causal consistency only requires such an order for each single
 * read. It is checked by bad patterns (Bouajjani et al., POPL 2017): those of causal consistency, and those of the
 * order that the reads of a session force on writes: it has a cycle (CyclicHB), or puts a write before a read of the
 * initial value (WriteHBInitRead).
 *
 *     p1  ├─ write x 1 ─┤
 *     p2  ├─ write x 2 ─┤
 *     p3                   ├─ read x: 1 ─┤  ├─ read x: 2 ─┤  ├─ read x: 1 ─┤
 */
export const causalMemory = defineCausalChecker({
  guarantee: 'causal-memory',
  title: 'Causal memory',
  position: [2, 2],
  meaning: 'Each client sees all writes that it can know in one order, in which causes come first.',
  summary: 'each session sees all writes that it knows in one order, in which causes come first',
  implies: ['causal-consistency'],
  find(analysis, { maxAnomalies }, registers) {
    const causal = causalAnomalies('causal-memory', analysis, maxAnomalies);
    if (causal.count > 0) return causal;
    if (isLinearizable(registers)) return { anomalies: [] };
    let left = MAX_STEPS;
    const mayGoOn = (steps: number): boolean => (left -= steps) >= 0;
    // One order is nearly always right for all sessions.
    const together = happensBefore(analysis, () => true, mayGoOn);
    if (together && !together.contradiction) return { anomalies: [] };
    const { order, trace } = analysis;
    const anomalies: Anomaly[] = [];
    for (let session = 0; session < order.sessions && anomalies.length < maxAnomalies; session++) {
      const alone = happensBefore(analysis, (one) => one === session, mayGoOn);
      if (!alone) {
        const why = 'What must happen before what was not worked out for all sessions within the bound.';
        return { anomalies, why };
      }
      if (alone.contradiction) anomalies.push(disorder(trace, session, alone));
    }
    return { anomalies };
  },
  anomalies: {
    /** The writes that one client could know of have no order that explains all of its reads. */
    'disordered-memory': {
      headline: () => 'No single order explains what one client saw',
      explain(explainer) {
        const conflicts = conflictsIn(explainer);
        const reader = explainer.operations.find(
          ({ process }) => process === explainer.anomaly.facts['reader'],
        );
        if (conflicts.length === 0 || !reader) return undefined;
        const { conclusion } = explainer;
        const so = conclusion
          ? say`. Then ${explainer.whose(conclusion.newer)} comes before ${explainer.whose(conclusion.read)}`
          : say``;
        return {
          sentence: say`By what ${theActor(reader)} read, ${enumerate(conflicts)}${so}: ${strong('no order of the writes that it could know fits all of its reads.')}`,
        };
      },
    },
  },
});

function disorder(trace: Trace, session: number, { edges, contradiction }: HappensBefore): Anomaly {
  const witness = new Witness();
  const told = new Set<number>();
  /** Adds why an event happens before another, using only the edges added before the edge `limit`. */
  const addWay = (from: number, to: number, limit: number): void => {
    for (const step of causalPath(trace, from, to, edges.byEnd(trace.events, limit)) ?? []) {
      if (step.conflict !== undefined) addConflict(step.conflict);
      else addStep(witness, trace, step.from, step.to, step.reason);
    }
  };
  /**
   * Adds the edge between two writes of a key: the read returned the later one, and the other happens before the read.
   */
  const addConflict = (number: number): void => {
    if (told.has(number)) return;
    told.add(number);
    const { from, to, label } = edges.at(number);
    addWay(from, label, number);
    addStep(witness, trace, to, label, 'wr');
    addStep(witness, trace, from, to, 'ww');
  };
  if (contradiction && 'cycle' in contradiction) {
    for (const { from, to, label } of joinSessionSteps(contradiction.cycle)) {
      if (label === SESSION_ORDER) addStep(witness, trace, from, to, 'session order');
      else if (label === READS_FROM) addStep(witness, trace, from, to, 'wr');
      else addConflict(label);
    }
  } else if (contradiction) {
    addWay(contradiction.newer, contradiction.read, edges.count);
    addStep(witness, trace, contradiction.read, contradiction.newer, 'rw');
  }
  const reader = trace.operationOf(trace.sessionStart[session] as number).process;
  return witness.anomaly({ kind: 'disordered-memory', guarantee: 'causal-memory', facts: { reader } });
}
