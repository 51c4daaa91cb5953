import type { Anomaly } from '../../api/anomaly.js';
import { enumerate, say, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { isLinearizable } from '../register/linearizability.js';
import { buildRegisters } from '../register/registers.js';
import { type CausalAnalysis, type Edge, OVERWRITTEN_BY } from './causal-order.js';
import { convergenceAnomalies, defineCausalChecker, knownOrder } from './checkers.js';
import { cycleWitness, minimizeOperations, selfContained } from './counterexample.js';
import { INITIAL, type Trace, traceOf } from './trace.js';

/**
 * Sequential consistency (Lamport, IEEE Trans. Comput. 1979): some total order of all operations respects session order and explains
 * every read. Deciding this is NP-complete even with unique values (Gibbons and Korach 1997). The checker therefore first tries a
 * stronger model (linearizability), then weaker ones as filters (as in Zennou et al., "Gradual consistency checking", CAV 2019),
 * and only then a bounded search.
 *
 *     p1  ├─ write x 1 ─┤  ├─ read y: null ─┤
 *     p2  ├─ write y 1 ─┤  ├─ read x: null ─┤
 */
export const sequentialConsistency = defineCausalChecker({
  guarantee: 'sequential-consistency',
  title: 'Sequential consistency',
  position: [1.3, 1],
  meaning: 'All operations appear to run in a single order that respects each client’s own order.',
  summary: 'all operations appear to run in a single order that respects session order',
  implies: ['causal-convergence', 'causal-memory'],
  find(analysis, { maxAnomalies }, registers) {
    const { trace } = analysis;
    if (isLinearizable(registers)) return { anomalies: [] };
    const weaker = convergenceAnomalies('sequential-consistency', analysis, maxAnomalies);
    if (weaker.count > 0) return weaker;
    const cycle = orderCycle(analysis);
    if (cycle) return { anomalies: [nonSequential(cycleWitness(trace, cycle))] };
    const holds = searchSequence(trace);
    if (holds === true) return { anomalies: [] };
    if (holds === false) return { anomalies: [nonSequential(minimalWitness(trace))], areMinimal: true };
    return { anomalies: [], why: 'The search budget ran out before a valid order was found or ruled out.' };
  },
  anomalies: {
    'non-sequential': {
      headline: () => 'Sequential consistency violation',
      explain(explainer) {
        const operations = explainer.operations
          .slice(0, 8)
          .map((operation) => explainer.describeWithActor(operation));
        if (operations.length === 0) return undefined;
        return {
          sentence: say`Consider ${enumerate(operations)}. ${strong('In every possible order of these operations, some read returns the wrong value.')}`,
        };
      },
    },
  },
});

/**
 * Looks for a cycle among the session-order, wr, conflict and rw edges. Most violations of sequential consistency
 * have one.
 */
function orderCycle(analysis: CausalAnalysis): Edge[] | undefined {
  const { trace } = analysis;
  const edges = knownOrder(analysis);
  const newer = new Map<number, readonly number[]>();
  for (let read = 0; read < trace.events; read++) {
    if (trace.isWrite[read]) continue;
    const [returned, key] = [trace.source[read] as number, trace.key[read] as number];
    // An initial value is cached under the complement of its key, which cannot clash with an event.
    const name = returned === INITIAL ? ~key : returned;
    let next = newer.get(name);
    if (!next) newer.set(name, (next = nextWrites(analysis, key, returned)));
    for (const write of next) edges.add(read, write, OVERWRITTEN_BY);
  }
  return edges.cycle(trace.events);
}

/** Returns the causally minimal writes of a key that follow a given version. */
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
  for (let chosen = earliest; chosen !== INITIAL; chosen = candidates[0] ?? INITIAL) {
    first.push(chosen);
    // Drop the chosen write and everything that causally follows it.
    candidates = candidates.filter(
      (write) => write !== chosen && write < order.firstAfter(chosen, session[write] as number),
    );
  }
  return first;
}

/** Search budget for each check during minimization. */
const WORK_PER_CHECK = 200_000;
/** Minimization stops after this many checks have exhausted their budget, since those are the expensive ones. */
const MAX_UNKNOWN = 50;

const nonSequential = (witness: Witness): Anomaly =>
  witness.anomaly({ kind: 'non-sequential', guarantee: 'sequential-consistency', facts: {} });

/** Finds a small set of operations that have no valid order. */
function minimalWitness(trace: Trace): Witness {
  let unknown = 0;
  const fails = (rest: readonly Operation[]): boolean => {
    const holds = searchSequence(traceOf(buildRegisters(selfContained(rest))), WORK_PER_CHECK);
    if (holds === 'unknown') unknown++;
    return holds === false;
  };
  const minimal = minimizeOperations([...new Set(operationsIn(trace))], fails, () => unknown >= MAX_UNKNOWN);
  return traceWitness(traceOf(buildRegisters(selfContained(minimal))));
}

const operationsIn = ({ events, operationOf }: Trace): Operation[] =>
  Array.from({ length: events }, (_, event) => operationOf(event));

function traceWitness(trace: Trace): Witness {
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

/** Search budget: the number of steps times the number of keys and sessions that each step examines. */
const MAX_WORK = 5_000_000;

/**
 * Searches by backtracking for a total order that respects session order and explains every read. Reads are scheduled
 * as soon as they can be, since they change nothing. A write is enabled only when the value it overwrites has no
 * pending reads, because values are unique.
 */
function searchSequence(trace: Trace, maxWork = MAX_WORK): boolean | 'unknown' {
  // A history that needs no backtracking takes at most one step per event.
  const { events, keys, sessionStart } = trace;
  return new Search(trace, events + maxWork / (keys + sessionStart.length)).run();
}

/** A choice point. */
interface Choice {
  /** The writes that have not been tried yet. */
  readonly options: number[];
  readonly hasSeveral: boolean;
  /** Length of the trail before the choice. */
  readonly trail: number;
}

class Search {
  readonly #trace: Trace;
  readonly #maxSteps: number;
  /** The next event of each session. */
  readonly #next: Int32Array;
  /** The current write of each key. */
  readonly #current: Int32Array;
  /** The number of pending reads of each version (see `#versionOf`). */
  readonly #readers: Int32Array;
  readonly #taken: Uint8Array;
  /** The events scheduled so far. A write also records the write that it overwrote. */
  readonly #trail: { readonly event: number; readonly overwrote: number }[] = [];
  /** Choice points from which all continuations have failed. */
  readonly #dead = new Set<string>();
  #left: number;
  #steps = 0;

  constructor(trace: Trace, maxSteps: number) {
    this.#trace = trace;
    this.#maxSteps = maxSteps;
    const { events, keys, sessionStart, isWrite, source, key } = trace;
    this.#next = sessionStart.slice(0, -1);
    this.#current = new Int32Array(keys).fill(INITIAL);
    this.#readers = new Int32Array(events + keys);
    this.#taken = new Uint8Array(events);
    this.#left = events;
    for (let event = 0; event < events; event++) {
      if (isWrite[event]) continue;
      (this.#readers[this.#versionOf(source[event] as number, key[event] as number)] as number)++;
    }
  }

  run(): boolean | 'unknown' {
    const stack: Choice[] = [];
    for (;;) {
      this.#takeReads();
      if (this.#left === 0) return true;
      if (++this.#steps > this.#maxSteps) return 'unknown';
      const options = this.#options();
      // Most histories need no backtracking, so states are serialized only after the first dead end.
      if (options.length > 1 && this.#dead.size > 0 && this.#dead.has(this.#state())) options.length = 0;
      stack.push({ options, hasSeveral: options.length > 1, trail: this.#trail.length });
      let choice = stack.at(-1);
      while (choice && choice.options.length === 0) {
        if (choice.hasSeveral) this.#dead.add(this.#state());
        stack.pop();
        choice = stack.at(-1);
        if (choice) this.#undo(choice.trail);
      }
      if (!choice) return false;
      this.#take(this.#pick(choice.options));
    }
  }

  #versionOf(write: number, key: number): number {
    return write === INITIAL ? this.#trace.events + key : write;
  }

  /** Serializes the state: the position of each session, the value of each key, and the progress of multi-key reads. */
  #state(): string {
    const { isWrite, lastOfOperation, sessionStart } = this.#trace;
    let partialReads = '';
    for (let session = 0; session < this.#next.length; session++) {
      const event = this.#next[session] as number;
      if (event >= (sessionStart[session + 1] as number) || isWrite[event]) continue;
      const last = lastOfOperation[event] as number;
      if (last > event) partialReads += ` ${this.#taken.subarray(event, last + 1).join('')}`;
    }
    return `${this.#next.join()} ${this.#current.join()}${partialReads}`;
  }

  #takeReads(): void {
    const { sessionStart, isWrite, lastOfOperation, source, key } = this.#trace;
    for (let hasMoved = true; hasMoved;) {
      hasMoved = false;
      for (let session = 0; session < this.#next.length; session++) {
        for (;;) {
          const event = this.#next[session] as number;
          if (event >= (sessionStart[session + 1] as number) || isWrite[event]) break;
          const last = lastOfOperation[event] as number;
          let isComplete = true;
          for (let read = event; read <= last; read++) {
            if (this.#taken[read]) continue;
            if (this.#current[key[read] as number] !== source[read]) isComplete = false;
            else {
              this.#take(read);
              hasMoved = true;
            }
          }
          if (!isComplete) break;
          this.#next[session] = last + 1;
        }
      }
    }
  }

  /** Returns the enabled writes. */
  #options(): number[] {
    const { sessionStart, isWrite, key } = this.#trace;
    const options: number[] = [];
    for (let session = 0; session < this.#next.length; session++) {
      const event = this.#next[session] as number;
      if (event >= (sessionStart[session + 1] as number) || !isWrite[event]) continue;
      const overwritten = this.#versionOf(
        this.#current[key[event] as number] as number,
        key[event] as number,
      );
      if (this.#readers[overwritten] === 0) options.push(event);
    }
    return options;
  }

  /**
   * Removes and returns the write that completed first. Most systems order writes roughly as they acknowledge them,
   * so this choice is usually right.
   */
  #pick(options: number[]): number {
    const completed = (event: number): number => this.#trace.operationOf(event).completedIndex;
    const first = options.reduce((a, b) => (completed(b) < completed(a) ? b : a));
    options.splice(options.indexOf(first), 1);
    return first;
  }

  #take(event: number): void {
    const { isWrite, key, source, session } = this.#trace;
    const register = key[event] as number;
    this.#taken[event] = 1;
    this.#left--;
    this.#trail.push({ event, overwrote: this.#current[register] as number });
    if (isWrite[event]) {
      this.#current[register] = event;
      this.#next[session[event] as number] = event + 1;
    } else (this.#readers[this.#versionOf(source[event] as number, register)] as number)--;
  }

  #undo(length: number): void {
    const { isWrite, key, source, session, firstOfOperation } = this.#trace;
    while (this.#trail.length > length) {
      const { event, overwrote } = this.#trail.pop() as { event: number; overwrote: number };
      const register = key[event] as number;
      this.#taken[event] = 0;
      this.#left++;
      this.#next[session[event] as number] = firstOfOperation[event] as number;
      if (isWrite[event]) this.#current[register] = overwrote;
      else (this.#readers[this.#versionOf(source[event] as number, register)] as number)++;
    }
  }
}
