// Implements `check --by`: checks each key or each session separately.

import type { Fields } from '../core/values.js';
import type { CheckResult, CheckSettings, Guarantee } from '../../api/checker.js';
import type { Lattice } from '../../api/verdict.js';
import { groupBy } from '../../base/collections.js';
import { formatJson } from '../../history/json.js';
import { type History, INSPECT, type Operation } from '../../history/operation.js';
import { detectDataType } from '../data-types/data-types.js';
import { assertConsistent, inferResults, latticeOf } from './hierarchy.js';
import { checkersOfDataType } from './registry.js';
import { checkInTime } from './run-checkers.js';

/** The ways to split a history. */
export const aspects = ['key', 'session'] as const;

/** A way to split a history. */
export type Aspect = (typeof aspects)[number];

/** A group of keys or sessions with the same results. */
export interface LatticePart {
  /** The keys or process numbers. */
  readonly names: readonly string[];
  readonly lattice: Lattice;
  /** The guarantees that remained undecided, usually for lack of evidence. */
  readonly unknown: readonly Guarantee[];
  /** Present if the deadline passed before these parts were fully checked. */
  readonly timedOut?: true;
}

/**
 * Checks each key or session, and groups those with the same results, most violations first. A session's history consists
 * of all writes and its own reads, so each session takes about as long as the whole history.
 * @throws HistoryError if the history is malformed
 * @throws ContradictionError if checkers contradict each other
 */
export function latticeBreakdown(aspect: Aspect, history: History, settings: CheckSettings): LatticePart[] {
  const dataType = detectDataType(history);
  if (!dataType) return [];
  const keys = aspect === 'key' ? splitByKey(history) : undefined;
  const checkPart = (name: string): readonly CheckResult[] => {
    const operations =
      keys?.get(name) ?? history.operations.filter((op) => !isRead(op) || String(op.process) === name);
    const part = { ...history, operations };
    const checked = checkersOfDataType(dataType, part).map((checker) => checkInTime(checker, part, settings));
    return inferResults(checked, settings);
  };
  const parts = [...(keys?.keys() ?? readingSessions(history))].map((name) => {
    const isLate = settings.deadline?.remainingMs() === 0;
    const results = isLate ? [] : checkPart(name);
    assertConsistent(results);
    const unknown = results.filter(({ holds }) => holds === 'unknown').map(({ guarantee }) => guarantee);
    const timedOut = isLate || results.some(({ reason }) => reason?.kind === 'timeout');
    return { name, outcome: { lattice: latticeOf(results), unknown, ...(timedOut && { timedOut }) } };
  });
  const violations = ({ lattice }: LatticePart): number => lattice.weakestBroken.length;
  return [...groupBy(parts, ({ outcome }) => formatJson(outcome)).values()]
    .map((group) => ({
      names: group.map(({ name }) => name),
      ...(group[0] as (typeof parts)[number]).outcome,
    }))
    .sort((a, b) => violations(b) - violations(a) || a.names.length - b.names.length);
}

/** Returns the operations on each key. Multi-key reads and inspections are split among their keys. */
function splitByKey({ operations }: History): Map<string, Operation[]> {
  const singleKey = operations.flatMap((operation): Operation[] => {
    const { f, type, output } = operation;
    if (f !== 'multi-read') return f === INSPECT ? [] : [operation];
    const entries = type === 'ok' ? Object.entries(output as Fields) : [];
    return entries.map(([key, value]) => ({ ...operation, f: 'read', key, output: value }));
  });
  const parts = groupBy(singleKey, ({ key }) => key ?? '');
  const inspections = operations.filter(({ f, type }) => f === INSPECT && type === 'ok');
  for (const [key, part] of parts) {
    for (const inspection of inspections) {
      const entry = (inspection.output as Fields)[key];
      part.push({ ...inspection, output: entry === undefined ? {} : { [key]: entry } });
    }
    part.sort((a, b) => a.index - b.index);
  }
  return parts;
}

const isRead = ({ f }: Operation): boolean => f === 'read' || f === 'multi-read' || f === INSPECT;

const readingSessions = ({ operations }: History): Set<string> =>
  new Set(operations.filter((op) => isRead(op) && !op.final).map(({ process }) => String(process)));
