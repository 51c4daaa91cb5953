import type { Plan } from '../api/plan.js';
import type { Target } from '../api/target.js';
import { type Checkpoint, EVENTS_PER_CHECKPOINT } from '../cluster/simulation/timeline.js';
import { Trace, type TracedEvent } from '../cluster/simulation/trace.js';
import type { Catalog } from './catalog.js';
import { simulate } from './controller/simulate.js';
import { withAllOptions } from './draw-plan.js';

/** The first difference between two runs of one plan. */
export interface Divergence {
  /** Number of the first event that differs, from 0. */
  readonly number: number;
  readonly one: TracedEvent | undefined;
  readonly other: TracedEvent | undefined;
}

/** Simulates a plan twice and compares every event. Returns undefined if the runs are equal. */
export async function verifyDeterminism(
  plan: Plan,
  {
    catalog,
    target = catalog.target(plan.target),
  }: { readonly catalog: Catalog; readonly target?: Pick<Target, 'start' | 'connect'> },
): Promise<Divergence | undefined> {
  const complete = withAllOptions(plan, catalog);
  const traces = [new Trace(), new Trace()] as const;
  for (const trace of traces) await simulate(complete, target, { trace, faults: catalog });
  return Trace.firstDifference(...traces);
}

/** Describes a divergence in a sentence. */
export function describeDivergence({ number, one, other }: Divergence): string {
  const words = (event: TracedEvent | undefined): string =>
    event
      ? `${[event.kind, event.type, event.from && `from ${event.from}`, event.place && `at ${event.place}`].filter(Boolean).join(' ')} at ${(event.at / 1e6).toFixed(6)} ms`
      : 'nothing, because the run had ended';
  return `The two runs differ from event ${number} on: the first had ${words(one)}; the second had ${words(other)}.`;
}

/** Describes between which events two runs first differ, by their checkpoints; undefined if these are equal. */
export function describeCheckpointMismatch(
  one: readonly Checkpoint[],
  other: readonly Checkpoint[],
): string | undefined {
  const index = one.findIndex(({ hash }, place) => hash !== other[place]?.hash);
  if (index < 0) return undefined;
  const ms = (place: number): string => `${((one[place]?.at ?? 0) / 1e6).toFixed(3)} ms`;
  if (index === 0) return 'They differ from the first event on.';
  const first = (index - 1) * EVENTS_PER_CHECKPOINT;
  return `They begin to differ between events ${first} and ${first + EVENTS_PER_CHECKPOINT}, from ${ms(index - 1)} to ${ms(index)}.`;
}
