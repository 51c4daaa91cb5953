import { deltaDebug } from 'porcupine-ts';
import type { Anomaly } from '../../api/anomaly.js';
import { enumerate, say, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { isLinearizable } from '../register/linearizability.js';
import { buildRegisters } from '../register/registers.js';
import type { CausalAnalysis } from './analysis.js';
import { convergenceAnomalies, knownOrder, OVERWRITTEN_BY, witnessOf } from './causal-convergence.js';
import { defineCausalChecker } from './define-causal-checker.js';
import type { Edge } from './edges.js';
import { searchSequence } from './search-sequence.js';
import { byThemselves } from './smallest-witnesses.js';
import { INITIAL, type Trace, traceOf } from './trace.js';

/**
 * Sequential consistency (Lamport, "How to make a multiprocessor computer that correctly executes multiprocess
 * programs", IEEE Trans. Comput. 1979): some order of all operations keeps each session's own order and makes every
 * read right. Deciding this is NP-complete, even with unique values (Gibbons and Korach 1997). So the checker first
 * tries a guarantee that implies it (linearizability), then patterns that exclude it (causal convergence; Bouajjani,
 * Enea, Guerraoui and Hamza use such filters in "Gradual consistency checking", CAV 2019), and then a bounded search.
 *
 *     p1  ├─ write x 1 ─┤  ├─ read y: null ─┤
 *     p2  ├─ write y 1 ─┤  ├─ read x: null ─┤
 */
export const sequentialConsistency = defineCausalChecker({
  guarantee: 'sequential-consistency',
  title: 'Sequential consistency',
  position: [1.3, 1],
  meaning: 'All operations fit into one order that keeps each client’s own.',
  summary: 'all operations fit into one order that keeps each session’s own',
  implies: ['causal-convergence', 'causal-memory'],
  find(analysis, { maxAnomalies }, registers) {
    const { trace } = analysis;
    if (isLinearizable(registers)) return { anomalies: [] };
    const weaker = convergenceAnomalies('sequential-consistency', analysis, maxAnomalies);
    if (weaker.count > 0) return weaker;
    const cycle = orderCycle(analysis);
    if (cycle) return { anomalies: [nonSequential(witnessOf(trace, cycle))] };
    const holds = searchSequence(trace);
    if (holds === true) return { anomalies: [] };
    if (holds === false) return { anomalies: [nonSequential(fewOf(trace))], areSmallest: true };
    const why =
      'Neither an order of all operations nor a proof that there is none was found within the bound.';
    return { anomalies: [], why };
  },
  anomalies: {
    /** A few operations do not fit into any single order. */
    'non-sequential': {
      headline: () => 'No single order explains what the clients saw',
      explain(explainer) {
        const operations = explainer.operations.slice(0, 8).map((operation) => explainer.whose(operation));
        if (operations.length === 0) return undefined;
        return {
          sentence: say`Take ${enumerate(operations)}: ${strong('whatever order they are put in, some read is wrong.')}`,
        };
      },
    },
  },
});

/**
 * Returns a cycle in the constraints on any single order: the order on which all sessions agree, and that a read comes
 * before the writes that are certainly newer than the value that it returned. Most histories that are not sequentially
 * consistent have one.
 */
function orderCycle(analysis: CausalAnalysis): Edge[] | undefined {
  const { trace } = analysis;
  const edges = knownOrder(analysis);
  const newer = new Map<number, readonly number[]>();
  for (let read = 0; read < trace.events; read++) {
    if (trace.isWrite[read]) continue;
    const [returned, key] = [trace.source[read] as number, trace.key[read] as number];
    // The writes that follow a key's initial value are cached under a number of their own, below those of all events.
    const name = returned === INITIAL ? ~key : returned;
    let next = newer.get(name);
    if (!next) newer.set(name, (next = nextWrites(analysis, key, returned)));
    for (const write of next) edges.add(read, write, OVERWRITTEN_BY);
  }
  return edges.cycle(trace.events);
}

/**
 * Returns the writes of a key that have this one in their past, except those that also have another such write in
 * theirs.
 */
function nextWrites({ trace, writes, order }: CausalAnalysis, key: number, returned: number): number[] {
  const { session, operationOf } = trace;
  const invoked = (event: number): number => operationOf(event).index;
  const { writer, cellStart } = writes;
  let candidates: number[] = [];
  let earliest = INITIAL;
  for (let cell = cellStart[key] as number; cell < (cellStart[key + 1] as number); cell++) {
    const from = returned === INITIAL ? 0 : order.firstAfter(returned, writer[cell] as number);
    const write = writes.firstFrom(cell, from);
    if (write < 0) continue;
    candidates.push(write);
    if (earliest === INITIAL || invoked(write) < invoked(earliest)) earliest = write;
  }
  const first: number[] = [];
  for (
    let one: number | undefined = candidates.length > 0 ? earliest : undefined;
    one !== undefined;
    one = candidates[0]
  ) {
    const chosen = one;
    first.push(chosen);
    // Keeps writes that are not this one and do not have it in their past.
    candidates = candidates.filter(
      (write) => write !== chosen && write < order.firstAfter(chosen, session[write] as number),
    );
  }
  return first;
}

/** Maximum work of the search in each check of fewer operations. */
const WORK_PER_CHECK = 200_000;
/** Maximum number of checks of fewer operations; the witness never grows by one. */
const MAX_CHECKS = 2_000;
/**
 * Maximum number of checks without an answer within that limit. They are the expensive ones, so more would take many
 * seconds.
 */
const MAX_UNKNOWN = 50;

const nonSequential = (witness: Witness): Anomaly =>
  witness.anomaly({ kind: 'non-sequential', guarantee: 'sequential-consistency', facts: {} });

/** Finds a small set of operations that do not fit into one order. */
function fewOf(trace: Trace): Witness {
  const operations = [...new Set(operationsIn(trace))].sort((a, b) => a.index - b.index);
  let checks = 0;
  let unknown = 0;
  const few = deltaDebug(
    operations,
    [],
    (rest) => {
      checks++;
      const holds = searchSequence(traceOf(buildRegisters(byThemselves(rest))), WORK_PER_CHECK);
      if (holds === 'unknown') unknown++;
      return holds === false;
    },
    () => checks >= MAX_CHECKS || unknown >= MAX_UNKNOWN,
  );
  return told(traceOf(buildRegisters(byThemselves(few))));
}

const operationsIn = ({ events, operationOf }: Trace): Operation[] =>
  Array.from({ length: events }, (_, event) => operationOf(event));

function told(trace: Trace): Witness {
  const witness = new Witness();
  const { events, session, source, isWrite } = trace;
  const operation = operationsIn(trace);
  witness.add(...operation);
  for (let event = 0; event < events; event++) {
    if (event > 0 && session[event - 1] === session[event]) {
      witness.relate(operation[event - 1], operation[event], 'session order');
    }
    const from = source[event] as number;
    if (!isWrite[event] && from !== INITIAL) witness.relate(operation[from], operation[event], 'wr');
  }
  return witness;
}
