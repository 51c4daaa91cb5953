import type { Anomaly } from '../../api/anomaly.js';
import type { Guarantee } from '../../api/checker.js';
import { memoize } from '../../base/memoize.js';
import { enumerate, say, strong } from '../../base/sentence.js';
import { Witness } from '../core/witness.js';
import type { CausalAnalysis } from './analysis.js';
import { causalAnomalies } from './causal-consistency.js';
import { conflictsIn } from './causal-story.js';
import { addCausalPath, addStep } from './causal-witness.js';
import { defineCausalChecker } from './define-causal-checker.js';
import { type Edge, Edges } from './edges.js';
import { INITIAL, type Trace } from './trace.js';

/**
 * Causal convergence (CCv): causal consistency, and all sessions agree on one order of concurrent writes. It is checked
 * by bad patterns (Bouajjani et al., POPL 2017): those of causal consistency, and a cycle in the order of causality and
 * conflicts (CyclicCF). Of two concurrent writes in a read's past, the one that it returned came later.
 *
 *     p1  ├─ write x 1 ─┤  ├─ read x: 2 ─┤
 *     p2  ├─ write x 2 ─┤  ├─ read x: 1 ─┤
 */
export const causalConvergence = defineCausalChecker({
  guarantee: 'causal-convergence',
  title: 'Causal convergence',
  position: [0.6, 2],
  meaning: 'Causally consistent, and all clients see concurrent writes in one order.',
  summary: 'causal, and all sessions see concurrent writes in one order',
  implies: ['causal-consistency', 'pram'],
  find: (analysis, { maxAnomalies }) => convergenceAnomalies('causal-convergence', analysis, maxAnomalies),
  anomalies: {
    /** Two clients saw concurrent writes in different orders. */
    'divergent-order': {
      headline: () => 'Clients disagree on the order of writes',
      explain(explainer) {
        const conflicts = conflictsIn(explainer);
        if (conflicts.length === 0) return undefined;
        return {
          sentence: say`By what clients read, ${enumerate(conflicts)}: ${strong('no order of writes fits all of them.')}`,
        };
      },
    },
  },
});

/** Returns the anomalies that contradict causal convergence, as violations of a guarantee that implies it. */
export function convergenceAnomalies(
  guarantee: Guarantee,
  analysis: CausalAnalysis,
  most: number,
): { anomalies: Anomaly[]; count: number } {
  const causal = causalAnomalies(guarantee, analysis, most);
  if (causal.count > 0) return causal;
  const cycle = conflictCycle(analysis);
  return cycle
    ? { anomalies: [divergence(guarantee, analysis.trace, cycle)], count: 1 }
    : { anomalies: [], count: 0 };
}

/** Returns whether a history is causally convergent, without looking for anomalies. */
export function isConvergent(analysis: CausalAnalysis): boolean {
  const { trace, overlookingReads } = analysis;
  return trace.impossible.length === 0 && overlookingReads.length === 0 && !conflictCycle(analysis);
}

/** Label of an edge within a session. */
export const SESSION_ORDER = -1;
/** Label of an edge from a write to a read that returned its value. */
export const READS_FROM = -2;
/** Label of an edge from a read to a write that is newer than the version that it returned. */
export const OVERWRITTEN_BY = -3;

/** Returns a shortest cycle of session order, reads-from and conflicts. The search runs only once. */
const conflictCycle = memoize(findConflictCycle);

function findConflictCycle(analysis: CausalAnalysis): Edge[] | undefined {
  if (canOrderWrites(analysis)) return undefined;
  return knownOrder(analysis).cycle(analysis.trace.events);
}

/**
 * Returns whether any order of all writes respects causality and conflicts. Reads matter only because they connect
 * writes.
 */
function canOrderWrites({ trace, conflicts, order }: CausalAnalysis): boolean {
  if (conflicts.count === 0) return true;
  const { events, source, session, isWrite } = trace;
  const { placeOf } = order;
  const place = (event: number): number => placeOf[event] as number;
  const edges = new Edges(events + conflicts.count);
  for (const { from, to } of conflicts) edges.add(place(from), place(to), 0);
  let following = -1;
  for (let event = events - 1; event >= 0; event--) {
    if (following >= 0 && session[following] !== session[event]) following = -1;
    const from = isWrite[event] ? event : (source[event] as number);
    // Of the reads before a session's next write, the last of each writer would suffice, but leaving out the others
    // saves little.
    if (following >= 0 && from !== INITIAL && from !== following) edges.add(place(from), place(following), 0);
    if (isWrite[event]) following = event;
  }
  return edges.isAcyclic(place(events));
}

/** Returns the edges of the order on which all sessions agree: session order, reads-from and conflicts. */
export function knownOrder({ trace, conflicts }: CausalAnalysis): Edges {
  const edges = new Edges();
  addSessionOrderAndReads(trace, edges);
  for (const { from, to, label } of conflicts) edges.add(from, to, label);
  return edges;
}

/** Adds the edges of causality, labelled `SESSION_ORDER` and `READS_FROM`. */
export function addSessionOrderAndReads(trace: Trace, edges: Edges): void {
  const { events, session, source, isWrite, firstOfOperation } = trace;
  for (let event = 0; event < events; event++) {
    const before = (firstOfOperation[event] as number) - 1;
    if (before >= 0 && session[before] === session[event]) {
      for (let one = firstOfOperation[before] as number; one <= before; one++) {
        edges.add(one, event, SESSION_ORDER);
      }
    }
    const from = source[event] as number;
    if (!isWrite[event] && from !== INITIAL) edges.add(from, event, READS_FROM);
  }
}

function divergence(guarantee: Guarantee, trace: Trace, cycle: readonly Edge[]): Anomaly {
  return witnessOf(trace, cycle).anomaly({ kind: 'divergent-order', guarantee, facts: {} });
}

/** Returns the operations on a cycle of known order, each with the reason why it comes before the next. */
export function witnessOf(trace: Trace, cycle: readonly Edge[]): Witness {
  const witness = new Witness();
  for (const { from, to, label } of joinSessionSteps(cycle)) {
    if (label === SESSION_ORDER) addStep(witness, trace, from, to, 'session order');
    else if (label === READS_FROM) addStep(witness, trace, from, to, 'wr');
    else if (label === OVERWRITTEN_BY) {
      const returned = trace.source[from] as number;
      if (returned !== INITIAL) {
        addCausalPath(witness, trace, returned, to);
        addStep(witness, trace, returned, from, 'wr');
      }
      addStep(witness, trace, from, to, 'rw');
    } else {
      // The read had both writes in its past, and returned the later one.
      addCausalPath(witness, trace, from, label);
      addStep(witness, trace, to, label, 'wr');
      addStep(witness, trace, from, to, 'ww');
    }
  }
  return witness;
}

/** Joins successive steps within a session to one. */
export function joinSessionSteps(cycle: readonly Edge[]): Edge[] {
  // Begins after a step of another kind, because a cycle cannot stay within one session.
  const start = cycle.findIndex(
    ({ label }, index) => label === SESSION_ORDER && cycle.at(index - 1)?.label !== SESSION_ORDER,
  );
  const turned = start <= 0 ? cycle : [...cycle.slice(start), ...cycle.slice(0, start)];
  const joined: Edge[] = [];
  for (const edge of turned) {
    const last = joined.at(-1);
    if (last && last.label === SESSION_ORDER && edge.label === SESSION_ORDER) {
      joined[joined.length - 1] = { ...last, to: edge.to };
    } else joined.push(edge);
  }
  return joined;
}
