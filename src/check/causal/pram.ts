import type { Anomaly } from '../../api/anomaly.js';
import { Witness } from '../core/witness.js';
import { defineRegisterChecker, impossibleReads } from '../register/register-checker.js';
import { causalAnalysis, type Edge, Edges, SESSION_ORDER } from './causal-order.js';
import { CAUSAL_EVIDENCE, isConvergent } from './checkers.js';
import { addStep, missedWrite, withMinimalWitnesses } from './counterexample.js';
import { passesFastPath } from './first-seen-order.js';
import { INITIAL, type Trace, traceOf, WriteIndex } from './trace.js';

/**
 * PRAM (FIFO consistency: Lipton and Sandberg, 1988; as in Viotti and Vukolić, "Consistency in non-transactional
 * distributed storage systems", 2016). A session sees its own writes, and a session that has seen a write of another
 * has seen all earlier writes of that one. All sessions agree on one order of writes that extends each session's own
 * order. It is equivalent to read your writes, monotonic reads and monotonic writes together.
 *
 *     p1  ├─ write x 1 ─┤  ├─ write y 1 ─┤
 *     p2                                    ├─ read y: 1 ─┤  ├─ read x: null ─┤
 */
export const pram = defineRegisterChecker({
  guarantee: 'pram',
  title: 'PRAM',
  position: [0, 3],
  meaning: 'All clients see each client’s writes in the order in which it issued them.',
  summary: 'all sessions see each session’s writes in the order in which it issued them',
  what: CAUSAL_EVIDENCE,
  find: withMinimalWitnesses((registers, { maxAnomalies }) => {
    const trace = traceOf(registers);
    const { checked } = trace;
    if (passesFastPath(registers)) return { anomalies: [], checked };
    const analysis = causalAnalysis(registers);
    // Causal convergence implies PRAM, and has far fewer conflicts to check.
    if (analysis && isConvergent(analysis)) return { anomalies: [], checked };
    const anomalies = impossibleReads(trace.impossible);
    const { misses, conflicts } = visitSessions(trace);
    const count = anomalies.length + misses.length;
    for (const { read, newer } of misses.slice(0, maxAnomalies))
      anomalies.push(violation(trace, read, newer));
    if (count === 0) {
      addWriteOrder(trace, conflicts);
      const cycle = conflicts.cycle(trace.events);
      if (cycle) anomalies.push(disagreement(trace, cycle));
    }
    return { anomalies, count: Math.max(count, anomalies.length), checked };
  }),
});

interface Visit {
  readonly misses: { readonly read: number; readonly newer: number }[];
  /** Edges from a write that a read had to see to the write that it returned, labeled with the read. */
  readonly conflicts: Edges;
}

/** Visits the events of each session, tracking the prefix of every other session that it must have seen. */
function visitSessions(trace: Trace): Visit {
  const { sessionStart, session, key, source, isWrite, lastOfOperation } = trace;
  const sessions = sessionStart.length - 1;
  const writes = new WriteIndex(trace);
  const visit: Visit = { misses: [], conflicts: new Edges() };
  /** The latest edge into each write from each session, which implies the earlier ones. */
  const known = new Map<number, number>();
  const checkRead = (read: number, seen: Int32Array): void => {
    const returned = source[read] as number;
    const end = writes.cellStart[(key[read] as number) + 1] as number;
    for (let cell = writes.cellStart[key[read] as number] as number; cell < end; cell++) {
      const writer = writes.writer[cell] as number;
      if (seen[writer] === sessionStart[writer]) continue;
      const write = writes.lastBefore(cell, seen[writer] as number);
      if (write < 0 || write === returned) continue;
      if (returned === INITIAL || (session[returned] === writer && write > returned)) {
        visit.misses.push({ read, newer: write });
      } else if (session[returned] !== writer) {
        const cell = returned * sessions + writer;
        if ((known.get(cell) ?? -1) >= write) continue;
        known.set(cell, write);
        visit.conflicts.add(write, returned, read);
      }
    }
  };
  const see = (seen: Int32Array, write: number): void => {
    if (write === INITIAL) return;
    const writer = session[write] as number;
    seen[writer] = Math.max(seen[writer] as number, write + 1);
  };
  for (let i = 0; i < sessions; i++) {
    const seen = sessionStart.slice(0, sessions);
    for (let event = sessionStart[i] as number; event < (sessionStart[i + 1] as number);) {
      const last = lastOfOperation[event] as number;
      for (let read = event; read <= last && !isWrite[read]; read++) {
        const own = last === event ? seen : seen.slice();
        see(own, source[read] as number);
        checkRead(read, own);
      }
      for (let read = event; read <= last && !isWrite[read]; read++) see(seen, source[read] as number);
      seen[i] = last + 1;
      event = last + 1;
    }
  }
  return visit;
}

/** Adds session-order edges between writes. */
function addWriteOrder({ events, session, isWrite }: Trace, edges: Edges): void {
  let before = -1;
  for (let event = 0; event < events; event++) {
    if (!isWrite[event]) continue;
    if (before >= 0 && session[before] === session[event]) edges.add(before, event, SESSION_ORDER);
    before = event;
  }
}

function violation(trace: Trace, read: number, newer: number): Anomaly {
  const witness = new Witness();
  const returned = trace.source[read] as number;
  if (returned !== INITIAL) addStep(witness, trace, returned, newer, 'session order');
  addVisibility(witness, trace, newer, read);
  return missedWrite(witness, trace, read, newer, {
    kind: 'causality-violation',
    guarantee: 'pram',
    versionOrder: 'session order',
  });
}

/**
 * Adds the reason why a read must see a write: it is the session's own, or the session has read that write or a later
 * one by the same writer.
 */
function addVisibility(witness: Witness, trace: Trace, write: number, read: number): void {
  const { session, source, isWrite, sessionStart, firstOfOperation } = trace;
  if (session[write] === session[read]) {
    addStep(witness, trace, write, read, 'session order');
    return;
  }
  const sees = (event: number): boolean => {
    const from = source[event] as number;
    return !isWrite[event] && from !== INITIAL && session[from] === session[write] && from >= write;
  };
  let observer = read;
  if (!sees(read)) {
    observer = (firstOfOperation[read] as number) - 1;
    while (observer >= (sessionStart[session[read] as number] as number) && !sees(observer)) observer--;
  }
  const from = source[observer] as number;
  if (from !== write) addStep(witness, trace, write, from, 'session order');
  addStep(witness, trace, from, observer, 'wr');
  if (observer !== read) addStep(witness, trace, observer, read, 'session order');
}

function disagreement(trace: Trace, cycle: readonly Edge[]): Anomaly {
  const witness = new Witness();
  for (const { from, to, label } of cycle) {
    if (label === SESSION_ORDER) {
      addStep(witness, trace, from, to, 'session order');
      continue;
    }
    addVisibility(witness, trace, from, label);
    addStep(witness, trace, to, label, 'wr');
    addStep(witness, trace, from, to, 'ww');
  }
  return witness.anomaly({ kind: 'divergent-order', guarantee: 'pram', facts: {} });
}
