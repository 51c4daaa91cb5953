import type { Anomaly, AnomalyKind } from '../../api/anomaly.js';
import type { Checker, Guarantee } from '../../api/checker.js';
import type { AnomalyDescription } from '../../api/explainer.js';
import { Witness } from '../core/witness.js';
import { impossibleRead } from '../register/register-checker.js';
import type { CausalAnalysis } from './analysis.js';
import { effectWithoutCause } from './causal-story.js';
import { addCausalPath, addStep } from './causal-witness.js';
import { type CausalCheckerDraft, defineCausalChecker } from './define-causal-checker.js';
import { INITIAL } from './trace.js';

/** A write that a session must have seen, and the event that proves it: the write itself, or a read of it. */
interface Required {
  readonly write: number;
  readonly by: number;
}

/** A guarantee about the writes that must be seen together with a write of a session. */
interface Rule<Kind extends AnomalyKind = AnomalyKind>
  extends Omit<CausalCheckerDraft, 'find' | 'anomalies'>, Pick<AnomalyDescription, 'headline'> {
  /** The kind of its anomalies. */
  readonly kind: Kind;
  /** Returns the writes of a key that must be seen together with a session's write at `limit`. */
  readonly required: (analysis: CausalAnalysis, key: number, session: number, limit: number) => Required[];
}

/**
 * Monotonic writes (Terry et al., "Session guarantees for weakly consistent replicated data", PDIS 1994), as far as
 * clients can observe them: a client that has read a write of a session never reads, then or later, a version older
 * than what that session had written before it. Versions are ordered by causality.
 *
 *     p1  ├─ write x 1 ─┤  ├─ write y 1 ─┤
 *     p2                                    ├─ read y: 1 ─┤  ├─ read x: null ─┤
 */
export const monotonicWrites = sessionWrites({
  guarantee: 'monotonic-writes',
  title: 'Monotonic writes',
  position: [0.6, 4],
  meaning: 'A write of a client is never seen without those that it had done before.',
  summary: 'a write of a session is never seen without those that it had done before',
  kind: 'non-monotonic-writes',
  headline: (key) => `Write seen without an earlier one of its client to ${key}`,
  required({ writes }, key, session, limit) {
    const cell = writes.cell(key, session);
    const write = cell < 0 ? -1 : writes.lastBefore(cell, limit);
    return write < 0 ? [] : [{ write, by: write }];
  },
});

/**
 * Writes follow reads (Terry et al., PDIS 1994), as far as clients can observe them: a client that has read a write of
 * a session never reads, then or later, a version older than what that session had read before it. Versions are ordered
 * by causality.
 *
 *     p1  ├─ write x 1 ─┤
 *     p2                   ├─ read x: 1 ─┤  ├─ write y 1 ─┤
 *     p3                                                     ├─ read y: 1 ─┤  ├─ read x: null ─┤
 */
export const writesFollowReads = sessionWrites({
  guarantee: 'writes-follow-reads',
  title: 'Writes follow reads',
  position: [1.7, 4],
  meaning: 'A write is never seen without what its client had read before it.',
  summary: 'a write is never seen without what its session had read before it',
  kind: 'write-without-its-reads',
  headline: (key) => `Write seen without what its client had read of ${key}`,
  required({ trace }, key, session, limit) {
    const required: Required[] = [];
    for (let event = trace.sessionStart[session] as number; event < limit; event++) {
      const write = trace.source[event] as number;
      if (trace.isWrite[event] || trace.key[event] !== key || write === INITIAL) continue;
      required.push({ write, by: event });
    }
    return required;
  },
});

/**
 * Makes a checker. Only reads that overlooked a write in their causal past can break the rule, so only these are
 * examined: which writes of other sessions their own session had read by then, and which writes must be seen together
 * with those.
 */
function sessionWrites<const Kind extends AnomalyKind>({
  kind,
  headline,
  required,
  ...draft
}: Rule<Kind>): Checker {
  const words = { headline, explain: effectWithoutCause };
  return defineCausalChecker<Kind>({
    ...draft,
    anomalies: { [kind]: words } as { readonly [name in Kind]: AnomalyDescription },
    find(analysis, { maxAnomalies }) {
      const anomalies = analysis.trace.impossible.map(({ operation, register, value, write }) =>
        impossibleRead(draft.guarantee, operation, register, value, write),
      );
      let count = anomalies.length;
      for (const read of analysis.overlookingReads) {
        const broken = brokenAt(analysis, read, required);
        if (!broken) continue;
        count++;
        if (anomalies.length < maxAnomalies)
          anomalies.push(violation(kind, draft.guarantee, analysis, broken));
      }
      return { anomalies, count };
    },
  });
}

/** A read that missed a write which must be seen together with one that its session had read. */
interface Broken {
  readonly read: number;
  readonly missed: Required;
  /** The read by which its session saw the write; it can be the same read. */
  readonly seer: number;
}

function brokenAt(analysis: CausalAnalysis, read: number, required: Rule['required']): Broken | undefined {
  const { trace, order } = analysis;
  const { session, sessionStart, source, isWrite, key, firstOfOperation } = trace;
  const returned = source[read] as number;
  /** For each other session, the read that saw its latest write. */
  const seers = new Map<number, number>();
  const see = (one: number): void => {
    const write = source[one] as number;
    if (isWrite[one] || write === INITIAL || session[write] === session[read]) return;
    const known = seers.get(session[write] as number);
    if (known === undefined || (source[known] as number) < write) seers.set(session[write] as number, one);
  };
  for (
    let one = sessionStart[session[read] as number] as number;
    one < (firstOfOperation[read] as number);
    one++
  ) {
    see(one);
  }
  see(read);
  for (const [writer, seer] of seers) {
    for (const missed of required(analysis, key[read] as number, writer, source[seer] as number)) {
      if (missed.write === returned) continue;
      const isOlder =
        returned === INITIAL || order.isBefore(returned, session[returned] as number, missed.write);
      if (isOlder) return { read, missed, seer };
    }
  }
  return undefined;
}

function violation(
  kind: AnomalyKind,
  guarantee: Guarantee,
  { trace }: CausalAnalysis,
  { read, missed, seer }: Broken,
): Anomaly {
  const witness = new Witness();
  const returned = trace.source[read] as number;
  const seen = trace.source[seer] as number;
  if (returned !== INITIAL) addCausalPath(witness, trace, returned, missed.write);
  if (missed.by !== missed.write) addStep(witness, trace, missed.write, missed.by, 'wr');
  addStep(witness, trace, missed.by, seen, 'session order');
  addStep(witness, trace, seen, seer, 'wr');
  if (seer !== read) addStep(witness, trace, seer, read, 'session order');
  if (returned !== INITIAL && returned !== seen) addStep(witness, trace, returned, read, 'wr');
  addStep(witness, trace, read, missed.write, 'rw');
  const key = trace.operationOf(missed.write).key;
  return {
    ...witness.anomaly({
      kind,
      guarantee,
      versionOrder: 'causality',
      facts: {
        returned: returned === INITIAL ? null : trace.operationOf(returned).input,
        expected: trace.operationOf(missed.write).input,
      },
    }),
    ...(key !== undefined && { key }),
  };
}
