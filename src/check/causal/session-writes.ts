// Monotonic writes and writes follow reads (Terry et al., "Session guarantees for weakly consistent replicated data",
// PDIS 1994), to the extent that clients can observe them. Versions are ordered by causality.

import type { Anomaly, AnomalyKind } from '../../api/anomaly.js';
import type { Checker, Guarantee } from '../../api/checker.js';
import type { AnomalyDescription } from '../../api/explainer.js';
import { Witness } from '../core/witness.js';
import { impossibleReads } from '../register/register-checker.js';
import type { CausalAnalysis } from './causal-order.js';
import { type CausalCheckerDraft, defineCausalChecker } from './checkers.js';
import { addCausalPath, addStep, explainMissedCause, missedWrite } from './counterexample.js';
import { INITIAL } from './trace.js';

/** A write that must be visible, and the event that requires it: the write itself, or a read of it. */
interface Requirement {
  readonly write: number;
  readonly by: number;
}

/** A guarantee that specifies which writes must be visible along with a session's write. */
interface Rule<Kind extends AnomalyKind = AnomalyKind>
  extends Omit<CausalCheckerDraft, 'find' | 'anomalies'>, Pick<AnomalyDescription, 'headline'> {
  /** The kind of its anomalies. */
  readonly kind: Kind;
  /** Returns the writes of a key that must be visible along with the write `limit` of a session. */
  readonly required: (analysis: CausalAnalysis, key: number, session: number, limit: number) => Requirement[];
}

/**
 * A client that has read a session's write never reads a version older than one that this session wrote earlier.
 *
 *     p1  ├─ write x 1 ─┤  ├─ write y 1 ─┤
 *     p2                                    ├─ read y: 1 ─┤  ├─ read x: null ─┤
 */
export const monotonicWrites = sessionWrites({
  guarantee: 'monotonic-writes',
  title: 'Monotonic writes',
  position: [0.6, 4],
  meaning: 'A client’s write is never visible without its earlier writes.',
  summary: 'a session’s write is never visible without its earlier writes',
  kind: 'non-monotonic-writes',
  headline: (key) => `Non-monotonic write on key ${key}`,
  required({ writes }, key, session, limit) {
    const cell = writes.cell(key, session);
    const write = cell < 0 ? -1 : writes.lastBefore(cell, limit);
    return write < 0 ? [] : [{ write, by: write }];
  },
});

/**
 * A client that has read a session's write never reads a version older than one that this session read earlier.
 *
 *     p1  ├─ write x 1 ─┤
 *     p2                   ├─ read x: 1 ─┤  ├─ write y 1 ─┤
 *     p3                                                     ├─ read y: 1 ─┤  ├─ read x: null ─┤
 */
export const writesFollowReads = sessionWrites({
  guarantee: 'writes-follow-reads',
  title: 'Writes follow reads',
  position: [1.7, 4],
  meaning: 'A write is never visible without the writes that its client had read before.',
  summary: 'a write is never visible without the writes that its session had read before',
  kind: 'write-without-its-reads',
  headline: (key) => `Writes-follow-reads violation on key ${key}`,
  required({ trace }, key, session, limit) {
    const required: Requirement[] = [];
    for (let event = trace.sessionStart[session] as number; event < limit; event++) {
      const write = trace.source[event] as number;
      if (trace.isWrite[event] || trace.key[event] !== key || write === INITIAL) continue;
      required.push({ write, by: event });
    }
    return required;
  },
});

/**
 * Defines a checker for a rule. Only reads that missed a write in their causal past can violate it, so only those are
 * examined.
 */
function sessionWrites<const Kind extends AnomalyKind>({
  kind,
  headline,
  required,
  ...draft
}: Rule<Kind>): Checker {
  const description = { headline, explain: explainMissedCause };
  return defineCausalChecker<Kind>({
    ...draft,
    anomalies: { [kind]: description } as { readonly [name in Kind]: AnomalyDescription },
    find(analysis, { maxAnomalies }) {
      const anomalies = impossibleReads(analysis.trace.impossible);
      let count = anomalies.length;
      for (const read of analysis.staleReads) {
        const found = violationAt(analysis, read, required);
        if (!found) continue;
        count++;
        if (anomalies.length < maxAnomalies)
          anomalies.push(toAnomaly(kind, draft.guarantee, analysis, found));
      }
      return { anomalies, count };
    },
  });
}

/** A read that missed a write which had to be visible along with another write that its session had read. */
interface Violation {
  readonly read: number;
  readonly missed: Requirement;
  /** The read that saw that other write. It may be the same read. */
  readonly observer: number;
}

function violationAt(
  analysis: CausalAnalysis,
  read: number,
  required: Rule['required'],
): Violation | undefined {
  const { trace, order } = analysis;
  const { session, sessionStart, source, isWrite, key, firstOfOperation } = trace;
  const returned = source[read] as number;
  /** For each other session, the read that saw its latest write. */
  const observers = new Map<number, number>();
  const see = (event: number): void => {
    const write = source[event] as number;
    if (isWrite[event] || write === INITIAL || session[write] === session[read]) return;
    const known = observers.get(session[write] as number);
    if (known === undefined || (source[known] as number) < write)
      observers.set(session[write] as number, event);
  };
  const start = sessionStart[session[read] as number] as number;
  for (let event = start; event < (firstOfOperation[read] as number); event++) see(event);
  see(read);
  for (const [writer, observer] of observers) {
    for (const missed of required(analysis, key[read] as number, writer, source[observer] as number)) {
      if (missed.write === returned) continue;
      const isOlder =
        returned === INITIAL || order.isBefore(returned, session[returned] as number, missed.write);
      if (isOlder) return { read, missed, observer };
    }
  }
  return undefined;
}

function toAnomaly(
  kind: AnomalyKind,
  guarantee: Guarantee,
  { trace }: CausalAnalysis,
  { read, missed, observer }: Violation,
): Anomaly {
  const witness = new Witness();
  const returned = trace.source[read] as number;
  const seen = trace.source[observer] as number;
  if (returned !== INITIAL) addCausalPath(witness, trace, returned, missed.write);
  if (missed.by !== missed.write) addStep(witness, trace, missed.write, missed.by, 'wr');
  addStep(witness, trace, missed.by, seen, 'session order');
  addStep(witness, trace, seen, observer, 'wr');
  if (observer !== read) addStep(witness, trace, observer, read, 'session order');
  return missedWrite(
    witness,
    trace,
    read,
    missed.write,
    { kind, guarantee, versionOrder: 'causality' },
    returned !== seen,
  );
}
