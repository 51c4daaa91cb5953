import { realNowMs, realPause } from '../../cluster/real-pace.js';
import { withForbiddenGlobals } from '../../cluster/simulation/forbidden-globals.js';
import { keyOf, numbersOf } from './state-key.js';
import type { Next, Step, System, SystemState } from './system.js';

/** One step of a schedule, with what came of it. */
export interface Taken extends Next {
  readonly before: SystemState;
  readonly step: Step;
}

/** Progress of a search. */
export interface SearchProgress {
  /** Number of steps that all schedules were followed for. */
  readonly steps: number;
  /** Number of different states that were looked at. */
  readonly states: number;
}

/** Reason why a search ended before it had seen everything. */
export type Stopped = 'time' | 'memory' | 'interrupted';

/** The outcome of a search. */
export interface Searched extends SearchProgress {
  /** Number of schedules that were followed to their end. It is exact up to 2^53. */
  readonly schedules: number;
  /** Numbers of the histories in which they ended. */
  readonly histories: ReadonlySet<number>;
  /** Shortest schedule that breaks a promise, if one does. */
  readonly violation?: readonly Taken[];
  /** Absent if the search has seen everything, or found a violation. */
  readonly stopped?: Stopped;
}

export interface SearchOptions {
  /** Returns whether a history breaks a promise. It is asked once for each. */
  readonly breaks: (history: number) => boolean;
  /** Real time, in milliseconds, after which the search stops. */
  readonly timeLimitMs?: number;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: SearchProgress) => void;
}

/** Duration in milliseconds after which the loop lets the rest of the program run, for progress and signals. */
const SLICE_MS = 40;
/** Number of states between two looks at the clock. */
const STATES_PER_LOOK = 64;
/** Maximum number of states after the same number of steps. A map cannot hold many more. */
const MAX_STATES = 12_000_000;

/** States after the same number of steps, with the number of ways that lead to each, and the last step of one of them. */
class Layer {
  readonly places = new Map<string, number>();
  readonly ways: number[] = [];
  readonly parents: number[] = [];
  /** Position of the last step among those that were possible, and of the next state among those to which it can lead. */
  readonly choices: number[] = [];

  add(key: string, ways: number, parent: number, choice: number): boolean {
    const place = this.places.get(key);
    if (place !== undefined) {
      this.ways[place] = (this.ways[place] as number) + ways;
      return false;
    }
    this.places.set(key, this.places.size);
    this.ways.push(ways);
    this.parents.push(parent);
    this.choices.push(choice);
    return true;
  }
}

/** Number of next states that a step has at most, so that step and next state fit into one number. */
const MAX_NEXTS = 16;

/**
 * Follows all schedules of a system at once, one step after the other. Schedules that lead to the same state after the same number
 * of steps go on together, so that each state is looked at once. The first violation is therefore one of a shortest schedule.
 */
export async function search(system: System, options: SearchOptions): Promise<Searched> {
  for (;;) {
    const searched = await searchOnce(system, options);
    // A violation is real even if the system took some message to be without effect that was not.
    if (searched.violation || searched.stopped === 'interrupted' || system.idle.mistakes() === 0)
      return searched;
  }
}

async function searchOnce(system: System, options: SearchOptions): Promise<Searched> {
  const { breaks, timeLimitMs = Infinity, signal, onProgress } = options;
  const until = realNowMs() + timeLimitMs;
  const checked = new Map<number, boolean>([[0, false]]);
  const isBroken = (history: number): boolean => {
    let broken = checked.get(history);
    if (broken === undefined) checked.set(history, (broken = breaks(history)));
    return broken;
  };
  const histories = new Set<number>();
  const before: Pick<Layer, 'parents' | 'choices'>[] = [];
  let layer = new Layer();
  layer.add(keyOf(system.first), 1, 0, 0);
  let [schedules, states] = [0, 0];
  const found = (more?: Pick<Searched, 'violation' | 'stopped'>): Searched => ({
    ...{ schedules, states, histories, steps: before.length },
    ...more,
  });

  while (layer.places.size > 0) {
    const next = new Layer();
    let violation: readonly [parent: number, choice: number] | undefined;
    /** Looks at one state. Returns whether the search goes on. */
    const look = (key: string, place: number): boolean => {
      const state = numbersOf(key);
      const ways = layer.ways[place] as number;
      states++;
      if (system.hasEnded(state)) {
        schedules += ways;
        histories.add(system.historyOf(state));
        return true;
      }
      for (const [number, step] of system.steps(state).entries()) {
        for (const [variant, { state: after }] of system.after(state, step).entries()) {
          const choice = number * MAX_NEXTS + variant;
          if (next.add(keyOf(after), ways, place, choice) && isBroken(system.historyOf(after))) {
            violation = [place, choice];
            return false;
          }
        }
      }
      return true;
    };

    const entries = layer.places.entries();
    for (let isDone = false; !isDone;) {
      const sliceEnd = realNowMs() + SLICE_MS;
      withForbiddenGlobals(() => {
        while (!isDone && realNowMs() < sliceEnd) {
          for (let count = 0; count < STATES_PER_LOOK && !isDone; count++) {
            const { value, done } = entries.next();
            isDone = done === true || !look(value[0], value[1]);
          }
        }
      });
      onProgress?.({ steps: before.length, states });
      if (isDone) break;
      await realPause();
      if (signal?.aborted) return found({ stopped: 'interrupted' });
      if (realNowMs() > until) return found({ stopped: 'time' });
      if (next.places.size > MAX_STATES) return found({ stopped: 'memory' });
    }
    before.push(layer);
    if (violation) return found({ violation: wayTo(system, before, ...violation) });
    // The texts of states take most of the memory.
    layer.places.clear();
    layer = next;
  }
  return found();
}

/** Returns the steps of the schedule that ends with a choice in a state of the last layer. */
function wayTo(
  system: System,
  layers: readonly Pick<Layer, 'parents' | 'choices'>[],
  parent: number,
  choice: number,
): readonly Taken[] {
  const choices = [choice];
  for (let i = layers.length - 1, place = parent; i > 0; i--) {
    const { parents, choices: taken } = layers[i] as Layer;
    choices.unshift(taken[place] as number);
    place = parents[place] as number;
  }
  let state = system.first;
  return choices.map((choice) => {
    const before = state;
    const step = system.steps(before)[Math.floor(choice / MAX_NEXTS)] as Step;
    const next = system.after(before, step)[choice % MAX_NEXTS] as Next;
    ({ state } = next);
    return { before, step, ...next };
  });
}
