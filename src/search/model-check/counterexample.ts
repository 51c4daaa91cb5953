// Converts a counterexample schedule to an ordinary run, so that it can be reported like any other.

import type { Plan } from '../../api/plan.js';
import { LineWriter } from '../../base/files.js';
import { type HistoryEvent, NEMESIS, type Value } from '../../history/event.js';
import { hashFile, HistoryWriter } from '../../history/formats/jsonl.js';
import type { RunEnvironment, RunFolder } from '../../run/run-folder.js';
import type { SavedSchedule, ScheduledStep } from '../../run/schedule.js';
import { version } from '../../run/version.js';
import type { Transition } from './search.js';
import type { System } from './system.js';

/** Time between two steps in the history of a schedule, in nanoseconds. */
const STEP_NS = 1e6;

/** Describes the steps of a schedule. */
export function describeSchedule(
  system: System,
  transitions: readonly Transition[],
): readonly ScheduledStep[] {
  let index = 0;
  return transitions.map(({ before, step: { kind, index: target }, state, crashed }, number) => {
    const nodeName = (node: number): string => system.nodes[node]?.node ?? '';
    const message = kind === 'deliver' ? system.messages.get(target) : undefined;
    const isOfClient = kind === 'begin' || kind === 'client-timer';
    const passedMs = system.timeOf(state) - system.timeOf(before);
    const events = system.histories.eventsSince(system.historyOf(before), system.historyOf(state));
    const timeOf = (position: number): number => (number + 1 + position / 10) * STEP_NS;
    return {
      kind,
      at: message?.dest ?? (isOfClient ? `c${target}` : nodeName(target)),
      ...(passedMs > 0 && { passedMs }),
      ...(message && { from: message.src, body: message.body }),
      ...(crashed !== undefined && { crashed: nodeName(crashed) }),
      events: events.map((event, position) => ({ ...event, index: index++, time: timeOf(position) })),
    };
  });
}

/**
 * Saves a schedule as a run, with all files that a report needs, and returns the run's environment.
 * @param crashes the bound on crashes with which the schedule was found
 */
export function saveCounterexample(
  folder: RunFolder,
  plan: Plan,
  system: System,
  transitions: readonly Transition[],
  crashes: number,
): RunEnvironment {
  const startedAt = new Date();
  const steps = describeSchedule(system, transitions);
  folder.writePlan(plan);
  const writer = new HistoryWriter(folder.historyFile, { batch: true });
  for (const event of withCrashes(steps)) writer.append(event);
  writer.close();
  writeMessages(folder, system, transitions);
  folder.write(folder.scheduleFile, { crashes, steps } satisfies SavedSchedule);
  const environment: RunEnvironment = {
    cluster: 'simulation',
    splitbrain: version,
    node: process.version,
    platform: `${process.platform}-${process.arch}`,
    startedAt: startedAt.toISOString(),
    wallMs: 0,
    historyHash: hashFile(folder.historyFile),
  };
  folder.write(folder.environmentFile, environment);
  return environment;
}

/** Returns the history of a schedule, in which crashes are recorded as faults. */
function withCrashes(steps: readonly ScheduledStep[]): readonly HistoryEvent[] {
  const events: Omit<HistoryEvent, 'index'>[] = [];
  const down = new Map<string, Value>();
  let crashes = 0;
  for (const [number, step] of steps.entries()) {
    const time = (number + 1) * STEP_NS;
    const record = (f: string, value: Value): void =>
      void events.push({ process: NEMESIS, type: 'info', f, value, time });
    const crashed = step.kind === 'crash' ? step.at : step.crashed;
    events.push(...step.events);
    if (crashed !== undefined) {
      const fault = { id: `kill-${++crashes}`, kind: 'kill' };
      record('inject', { ...fault, nodes: [crashed], unsynced: 'lost' });
      record('inject', { ...fault, done: true });
      down.set(crashed, fault);
    }
    const fault = step.kind === 'restart' ? down.get(step.at) : undefined;
    if (fault !== undefined) {
      record('heal', fault);
      record('heal', { ...(fault as object), done: true });
    }
  }
  return events.sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
}

/** Records when each message was sent and received, for the report's diagram. */
function writeMessages(folder: RunFolder, system: System, transitions: readonly Transition[]): void {
  const writer = new LineWriter(folder.messagesFile, { batch: true });
  const sent = new Map<number, number[]>();
  const write = (message: number, sentNs: number, arrivedNs?: number): void => {
    const { src: from, dest: to, body } = system.messages.get(message);
    writer.appendLine(JSON.stringify({ from, to, sentNs, arrivedNs, message: { body } }));
  };
  for (const [number, { before, step, state }] of transitions.entries()) {
    const time = (number + 1) * STEP_NS;
    if (step.kind === 'deliver') {
      const message = system.messages.original(step.index);
      write(message, sent.get(message)?.shift() ?? 0, time);
    }
    const old = [...system.messagesIn(before)];
    for (const message of system.messagesIn(state)) {
      const index = old.indexOf(message);
      if (index >= 0) old.splice(index, 1);
      else sent.set(message, [...(sent.get(message) ?? []), time]);
    }
  }
  for (const [message, times] of sent) for (const time of times) write(message, time);
  writer.close();
}
