import type { CheckSettings, Guarantee } from '../../api/checker.js';
import type { Lattice } from '../../api/verdict.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { detectDataType } from '../data-types/data-types.js';
import { assertConsistent, inferResults, latticeOf } from './hierarchy.js';
import { checkersOfDataType } from './registry.js';
import { checkInTime } from './run-checkers.js';

/** The aspects by which a history can be divided. */
export const aspects = ['key', 'session'] as const;

export type Aspect = (typeof aspects)[number];

/** Keys or sessions with the same lattice. */
export interface LatticePart {
  /** Keys, or numbers of processes. */
  readonly names: readonly string[];
  readonly lattice: Lattice;
  /** Guarantees that could not be judged, mostly for lack of chances. */
  readonly unknown: readonly Guarantee[];
  /** Present for the parts that were not completely checked before the deadline. */
  readonly timedOut?: true;
}

/**
 * Returns the lattice of each key or each session separately. Those with the same lattice are grouped, and groups with
 * the most violations come first. A key's history consists of all operations on it. A session's history consists of all
 * writes and its own reads: what this session alone could observe.
 *
 * This takes as much time as judging one history for each key or session.
 *
 * @throws HistoryError when these checkers cannot judge the history
 * @throws Error when two checkers contradict each other
 */
export function latticeBreakdown(aspect: Aspect, history: History, settings: CheckSettings): LatticePart[] {
  const keys = aspect === 'key' ? byKey(history) : undefined;
  const names = keys ? [...keys.keys()] : sessionsOf(history);
  const dataType = detectDataType(history);
  if (!dataType) return [];
  const same = new Map<string, LatticePart & { names: string[] }>();
  for (const name of names) {
    const isLate = settings.deadline?.remainingMs() === 0;
    const part = isLate ? undefined : { ...history, operations: keys?.get(name) ?? seenBy(name, history) };
    const checked = part
      ? checkersOfDataType(dataType, part).map((checker) => checkInTime(checker, part, settings))
      : [];
    const results = inferResults(checked, settings);
    assertConsistent(results);
    const lattice = latticeOf(results);
    const unknown = results.filter(({ holds }) => holds === 'unknown').map(({ guarantee }) => guarantee);
    const timedOut = isLate || results.some((result) => result.reason?.kind === 'timeout');
    const shape = formatJson([lattice, unknown, timedOut]);
    const known = same.get(shape);
    if (known) known.names.push(name);
    else same.set(shape, { names: [name], lattice, unknown, ...(timedOut && { timedOut }) });
  }
  const broken = ({ lattice }: LatticePart): number => lattice.weakestBroken.length;
  return [...same.values()].sort((a, b) => broken(b) - broken(a) || a.names.length - b.names.length);
}

/** Returns the operations on each key. A read of several keys, or an inspection of a replica, is divided among them. */
function byKey({ operations }: History): Map<string, Operation[]> {
  const parts = new Map<string, Operation[]>();
  const add = (key: string, operation: Operation): void => {
    const part = parts.get(key);
    if (part) part.push(operation);
    else parts.set(key, [operation]);
  };
  const inspections = operations.filter(({ f, type }) => f === 'inspect' && type === 'ok');
  for (const operation of operations) {
    const { f, type, key, output } = operation;
    if (f === 'inspect') continue;
    if (f !== 'multi-read') add(key ?? '', operation);
    else if (type === 'ok') {
      for (const [one, value] of Object.entries(output as Record<string, Value>)) {
        add(one, { ...operation, f: 'read', key: one, output: value });
      }
    }
  }
  for (const [key, part] of parts) {
    for (const inspection of inspections) part.push(narrowed(inspection, key));
    part.sort((a, b) => a.index - b.index);
  }
  return parts;
}

function narrowed(inspection: Operation, key: string): Operation {
  const held = (inspection.output as Record<string, Value>)[key];
  return { ...inspection, output: held === undefined ? {} : { [key]: held } };
}

const isRead = ({ f }: Operation): boolean => f === 'read' || f === 'multi-read' || f === 'inspect';

/** Returns the sessions that read anything before the final phase. */
function sessionsOf({ operations }: History): string[] {
  return [
    ...new Set(operations.filter((op) => isRead(op) && !op.final).map(({ process }) => String(process))),
  ];
}

/** Returns all operations that change anything, together with the reads of one session. */
function seenBy(session: string, { operations }: History): Operation[] {
  return operations.filter((operation) => !isRead(operation) || String(operation.process) === session);
}
