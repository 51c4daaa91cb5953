import type { ScheduledStep } from '../../run/schedule.js';
import type { Taken } from './search.js';
import type { System } from './system.js';

/** Time between two steps in the history of a schedule, in nanoseconds. */
export const STEP_NS = 1e6;

/** Describes the steps of a schedule. */
export function describeSchedule(system: System, taken: readonly Taken[]): readonly ScheduledStep[] {
  let index = 0;
  return taken.map(({ before, step: { kind, at }, state, crashed }, number) => {
    const nodeName = (node: number): string => system.nodes[node]?.node ?? '';
    const message = kind === 'deliver' ? system.messages.get(at) : undefined;
    const isOfClient = kind === 'begin' || kind === 'client-timer';
    const passedMs = system.timeOf(state) - system.timeOf(before);
    const events = system.histories.eventsSince(system.historyOf(before), system.historyOf(state));
    const timeOf = (position: number): number => (number + 1 + position / 10) * STEP_NS;
    return {
      kind,
      at: message?.dest ?? (isOfClient ? `c${at}` : nodeName(at)),
      ...(passedMs > 0 && { passedMs }),
      ...(message && { from: message.src, body: message.body }),
      ...(crashed !== undefined && { crashed: nodeName(crashed) }),
      events: events.map((event, position) => ({ ...event, index: index++, time: timeOf(position) })),
    };
  });
}
