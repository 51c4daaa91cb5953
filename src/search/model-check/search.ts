// Breadth-first exploration of the state space, one depth at a time. Schedules that reach the same state at the same
// depth are merged, and only their number is tracked.

import { getOrInsert } from '../../base/collections.js';
import { realNowMs, realPause, withForbiddenGlobals } from '../../cluster/simulation/forbidden-globals.js';
import type { Outcome, Step, System, SystemState } from './system.js';

/** A step of a schedule, with the states before and after it. */
export interface Transition extends Outcome {
  readonly before: SystemState;
  readonly step: Step;
}

/** Progress of a search. */
interface SearchProgress {
  /** The depth reached so far. */
  readonly steps: number;
  /** Number of distinct states explored. */
  readonly states: number;
}

/** The reason why a search stopped before it had explored the whole state space. */
export type StopReason = 'time' | 'memory' | 'interrupted';

/** The outcome of a search. */
export interface SearchResult extends SearchProgress {
  /** Number of complete schedules. It is exact up to 2^53. */
  readonly schedules: number;
  /** The numbers of their histories. */
  readonly histories: ReadonlySet<number>;
  /** A shortest counterexample, if there is one. */
  readonly violation?: readonly Transition[];
  /** Absent if the search completed or found a counterexample. */
  readonly stopped?: StopReason;
}

/** Options for `search`. */
export interface SearchOptions {
  /** Returns whether a history violates a claim. Called once per history. */
  readonly violates: (history: number) => boolean;
  /** Wall-clock time limit, in milliseconds. */
  readonly timeLimitMs?: number;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: SearchProgress) => void;
}

/** How long the search runs before yielding to the event loop, in milliseconds. */
const SLICE_MS = 40;
/** Number of states to explore between clock reads. */
const STATES_PER_CLOCK_READ = 64;
/** Maximum number of states at one depth. A `Map` cannot hold many more. */
const MAX_STATES = 12_000_000;

/** The states at one depth, each with the number of schedules that reach it and the last step of one of them. */
class Layer {
  readonly indexes = new Map<string, number>();
  readonly scheduleCounts: number[] = [];
  readonly parents: number[] = [];
  /** The index of the last step among the enabled ones, combined with the index of its outcome. */
  readonly choices: number[] = [];

  add(key: string, count: number, parent: number, choice: number): boolean {
    const index = this.indexes.get(key);
    if (index !== undefined) {
      this.scheduleCounts[index] = (this.scheduleCounts[index] as number) + count;
      return false;
    }
    this.indexes.set(key, this.indexes.size);
    this.scheduleCounts.push(count);
    this.parents.push(parent);
    this.choices.push(choice);
    return true;
  }
}

/** An upper bound on the outcomes of a step, for packing a step and an outcome into one number. */
const MAX_OUTCOMES = 16;

/** Explores all schedules of a system, until it finds a counterexample. */
export async function search(system: System, options: SearchOptions): Promise<SearchResult> {
  for (;;) {
    const searched = await searchOnce(system, options);
    // A counterexample is real even if the partial-order reduction made a false assumption.
    if (searched.violation || searched.stopped === 'interrupted') return searched;
    if (system.noOps.discardFalseAssumptions() === 0) return searched;
  }
}

async function searchOnce(system: System, options: SearchOptions): Promise<SearchResult> {
  const { violates, timeLimitMs = Infinity, signal, onProgress } = options;
  const until = realNowMs() + timeLimitMs;
  const checked = new Map<number, boolean>([[0, false]]);
  const isViolation = (history: number): boolean => getOrInsert(checked, history, () => violates(history));
  const histories = new Set<number>();
  const before: Layer[] = [];
  let layer = new Layer();
  layer.add(keyOf(system.first), 1, 0, 0);
  let [schedules, states] = [0, 0];
  const found = (more?: Pick<SearchResult, 'violation' | 'stopped'>): SearchResult => ({
    schedules,
    states,
    histories,
    steps: before.length,
    ...more,
  });

  while (layer.indexes.size > 0) {
    const next = new Layer();
    let violation: readonly [parent: number, choice: number] | undefined;
    /** Expands a state. Returns false if it finds a counterexample. */
    const expand = (key: string, index: number): boolean => {
      const state = numbersOf(key);
      const count = layer.scheduleCounts[index] as number;
      states++;
      if (system.hasEnded(state)) {
        schedules += count;
        histories.add(system.historyOf(state));
        return true;
      }
      for (const [number, step] of system.steps(state).entries()) {
        for (const [variant, { state: after }] of system.after(state, step).entries()) {
          const choice = number * MAX_OUTCOMES + variant;
          if (next.add(keyOf(after), count, index, choice) && isViolation(system.historyOf(after))) {
            violation = [index, choice];
            return false;
          }
        }
      }
      return true;
    };

    const entries = layer.indexes.entries();
    for (let isDone = false; !isDone;) {
      const sliceEnd = realNowMs() + SLICE_MS;
      withForbiddenGlobals(() => {
        while (!isDone && realNowMs() < sliceEnd) {
          for (let count = 0; count < STATES_PER_CLOCK_READ && !isDone; count++) {
            const { value, done } = entries.next();
            isDone = done === true || !expand(value[0], value[1]);
          }
        }
      });
      onProgress?.({ steps: before.length, states });
      if (isDone) break;
      await realPause();
      if (signal?.aborted) return found({ stopped: 'interrupted' });
      if (realNowMs() > until) return found({ stopped: 'time' });
      if (next.indexes.size > MAX_STATES) return found({ stopped: 'memory' });
    }
    before.push(layer);
    if (violation) return found({ violation: scheduleTo(system, before, ...violation) });
    // The keys take most of the memory.
    layer.indexes.clear();
    layer = next;
  }
  return found();
}

/** Reconstructs the schedule that ends with a choice in a state of the last layer. */
function scheduleTo(system: System, layers: readonly Layer[], parent: number, choice: number): Transition[] {
  const choices = [choice];
  for (let i = layers.length - 1, index = parent; i > 0; i--) {
    const { parents, choices: taken } = layers[i] as Layer;
    choices.unshift(taken[index] as number);
    index = parents[index] as number;
  }
  let state = system.first;
  return choices.map((choice) => {
    const before = state;
    const step = system.steps(before)[Math.floor(choice / MAX_OUTCOMES)] as Step;
    const next = system.after(before, step)[choice % MAX_OUTCOMES] as Outcome;
    ({ state } = next);
    return { before, step, ...next };
  });
}

/** Numbers from this one upward take two characters. */
const LONG = 0x8000;

/** Encodes small nonnegative integers as a compact string, for use as a `Map` key. */
function keyOf(numbers: readonly number[]): string {
  const codes: number[] = [];
  for (const number of numbers) {
    if (number >= LONG) codes.push(LONG | (number >>> 15));
    codes.push(number & (LONG - 1));
  }
  return String.fromCharCode(...codes);
}

/** Decodes the result of `keyOf`. */
function numbersOf(key: string): number[] {
  const numbers: number[] = [];
  for (let i = 0; i < key.length; i++) {
    const code = key.charCodeAt(i);
    numbers.push(code < LONG ? code : ((code & (LONG - 1)) << 15) | key.charCodeAt(++i));
  }
  return numbers;
}
