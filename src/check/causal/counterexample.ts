// Builds, minimizes and explains the counterexamples of the causal checkers.

import { deltaDebug } from 'porcupine-ts';
import type { Anomaly, Reason } from '../../api/anomaly.js';
import type { Findings } from '../../api/checker.js';
import {
  actorName,
  capitalizedActor,
  type Explainer,
  type Narrative,
  returnedBy,
} from '../../api/explainer.js';
import { Graph } from '../../base/graph.js';
import { say, type Sentence, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import type { RegisterCheckerDefinition } from '../register/register-checker.js';
import { buildRegisters, type Registers } from '../register/registers.js';
import { type Edge, OVERWRITTEN_BY, READS_FROM, SESSION_ORDER } from './causal-order.js';
import { INITIAL, type Trace } from './trace.js';

/** A step of a causal path. */
interface Step {
  readonly from: number;
  readonly to: number;
  readonly reason: Reason;
  /** The edge's number, if the step is a conflict edge. */
  readonly conflict?: number;
}

/**
 * Finds a shortest causal path between two events by backward breadth-first search. Any stretch within one session
 * counts as a single step. Each event is visited at most once.
 * @param conflicts additional edges between writes, reversed
 */
export function causalPath(trace: Trace, from: number, to: number, conflicts?: Graph): Step[] | undefined {
  const { session, sessionStart, source, isWrite, firstOfOperation } = trace;
  const after = new Map<number, Step>();
  /** For each session, the end of the prefix that has been searched. */
  const seen = new Map<number, number>();
  const tracePath = (): Step[] => {
    const steps: Step[] = [];
    for (let step = after.get(from); step; step = after.get(step.to)) steps.push(step);
    return steps;
  };
  let next: number[] = [];
  /** Extends the search to a write. Returns true if the path starts there. */
  const reach = (step: Step): boolean => {
    if (step.from === to || after.has(step.from)) return false;
    after.set(step.from, step);
    next.push(step.from);
    return step.from === from;
  };
  /** Follows the reads-from edge of a read, or the conflict edges of a write. */
  const addSource = (event: number): boolean => {
    if (!isWrite[event]) {
      const write = source[event] as number;
      return write !== INITIAL && reach({ from: write, to: event, reason: 'wr' });
    }
    if (!conflicts) return false;
    for (let edge = conflicts.firstEdge(event); edge >= 0; edge = conflicts.nextEdge(edge)) {
      if (reach({ from: conflicts.target(edge), to: event, reason: 'ww', conflict: edge })) return true;
    }
    return false;
  };
  for (let level = [to]; level.length > 0; level = next) {
    next = [];
    for (const event of level) {
      const current = session[event] as number;
      if (addSource(event)) return tracePath();
      // Other reads of the same operation do not precede it.
      const before = (firstOfOperation[event] as number) - 1;
      const first = Math.max(seen.get(current) ?? 0, sessionStart[current] as number);
      if (before < first) continue;
      seen.set(current, before + 1);
      for (let i = before; i >= first; i--) {
        if (!after.has(i)) after.set(i, { from: i, to: event, reason: 'session order' });
        if (i === from || addSource(i)) return tracePath();
      }
    }
  }
  return undefined;
}

/** Adds the steps of a causal path between two events. */
export function addCausalPath(witness: Witness, trace: Trace, from: number, to: number): void {
  for (const step of causalPath(trace, from, to) ?? [])
    addStep(witness, trace, step.from, step.to, step.reason);
}

/** Relates the operations of two events. */
export function addStep(witness: Witness, trace: Trace, from: number, to: number, reason: Reason): void {
  const [first, second] = [trace.operationOf(from), trace.operationOf(to)];
  witness.add(first, second).relate(first, second, reason);
}

/** Completes a witness that shows why a read had to see the write `newer`, and returns the anomaly. */
export function missedWrite(
  witness: Witness,
  trace: Trace,
  read: number,
  newer: number,
  claim: Pick<Anomaly, 'kind' | 'guarantee' | 'versionOrder'>,
  showsSource = true,
): Anomaly {
  const returned = trace.source[read] as number;
  if (returned !== INITIAL && showsSource) addStep(witness, trace, returned, read, 'wr');
  addStep(witness, trace, read, newer, 'rw');
  const { key, input: expected } = trace.operationOf(newer);
  const facts = { returned: returned === INITIAL ? null : trace.operationOf(returned).input, expected };
  return { ...witness.anomaly({ ...claim, facts }), ...(key !== undefined && { key }) };
}

/**
 * Adds the edges of a cycle to a witness.
 * @param addConflict adds the justification of a conflict edge
 */
export function cycleWitness(
  trace: Trace,
  cycle: readonly Edge[],
  witness = new Witness(),
  addConflict = ({ from, to, label: read }: Edge): void => {
    addCausalPath(witness, trace, from, read);
    addStep(witness, trace, to, read, 'wr');
    addStep(witness, trace, from, to, 'ww');
  },
): Witness {
  for (const edge of contractSessions(cycle)) {
    const { from, to, label } = edge;
    if (label === SESSION_ORDER) addStep(witness, trace, from, to, 'session order');
    else if (label === READS_FROM) addStep(witness, trace, from, to, 'wr');
    else if (label === OVERWRITTEN_BY) {
      const returned = trace.source[from] as number;
      if (returned !== INITIAL) {
        addCausalPath(witness, trace, returned, to);
        addStep(witness, trace, returned, from, 'wr');
      }
      addStep(witness, trace, from, to, 'rw');
    } else addConflict(edge);
  }
  return witness;
}

/** Contracts each run of session-order edges in a cycle to a single edge. */
function contractSessions(cycle: readonly Edge[]): Edge[] {
  // Rotate the cycle so that no run wraps around its end.
  const start = cycle.findIndex(
    ({ label }, index) => label === SESSION_ORDER && cycle.at(index - 1)?.label !== SESSION_ORDER,
  );
  const rotated = start <= 0 ? cycle : [...cycle.slice(start), ...cycle.slice(0, start)];
  const contracted: Edge[] = [];
  for (const edge of rotated) {
    const last = contracted.at(-1);
    if (last?.label === SESSION_ORDER && edge.label === SESSION_ORDER)
      contracted[contracted.length - 1] = { ...last, to: edge.to };
    else contracted.push(edge);
  }
  return contracted;
}

/** Maximum number of checks that may be spent on minimizing one anomaly. */
const MAX_CHECKS = 2_000;

/** Findings whose anomalies may already be minimal. */
export interface CausalFindings extends Findings {
  readonly areMinimal?: boolean;
}

/**
 * Wraps a search so that each anomaly is reduced to a minimal set of operations that exhibits it. Even a shortest
 * causal path can contain unnecessary operations.
 */
export function withMinimalWitnesses(find: Find): RegisterCheckerDefinition['find'] {
  return (registers, settings) => {
    const { areMinimal, ...findings } = find(registers, settings);
    if (areMinimal || !findings.anomalies.some(hasDetours)) return findings;
    const operations = operationsByIndex(registers, findings.anomalies);
    const unique = new Map<string, Anomaly>();
    const kinds = new Set<string>();
    for (const anomaly of findings.anomalies) {
      if (unique.size >= settings.maxAnomalies && kinds.has(anomaly.kind)) continue;
      kinds.add(anomaly.kind);
      const given = anomaly.operations.map((index) => operations.get(index) as Operation);
      const smallest = hasDetours(anomaly) ? minimize(anomaly, given, find) : anomaly;
      const name = `${smallest.kind} ${[...smallest.operations].sort((a, b) => a - b).join()}`;
      if (!unique.has(name)) unique.set(name, smallest);
    }
    return {
      ...findings,
      anomalies: [...unique.values()],
      count: findings.count ?? findings.anomalies.length,
    };
  };
}

type Find = (...args: Parameters<RegisterCheckerDefinition['find']>) => CausalFindings;

const hasDetours = ({ operations }: Anomaly): boolean => operations.length > 2;

function minimize(anomaly: Anomaly, given: readonly Operation[], find: Find): Anomaly {
  const among = (operations: readonly Operation[]): Anomaly | undefined => {
    const { anomalies } = find(buildRegisters(selfContained(operations)), {
      minEvidence: 1,
      maxAnomalies: 20,
    });
    const same = anomalies.filter(({ kind }) => kind === anomaly.kind);
    return same.sort((a, b) => a.operations.length - b.operations.length)[0];
  };
  return among(minimizeOperations(given, (rest) => among(rest) !== undefined)) ?? anomaly;
}

/** Reduces operations by delta debugging to a minimal subset that still fails, within `MAX_CHECKS` checks. */
export function minimizeOperations(
  operations: readonly Operation[],
  fails: (rest: readonly Operation[]) => boolean,
  shouldStop = (): boolean => false,
): readonly Operation[] {
  let checks = 0;
  const check = (rest: readonly Operation[]): boolean => {
    checks++;
    return fails(rest);
  };
  const sorted = operations.toSorted((a, b) => a.index - b.index);
  return deltaDebug(sorted, [], check, () => checks >= MAX_CHECKS || shouldStop());
}

/** Makes a subset of operations self-contained by dropping reads whose write is not in it. */
export function selfContained(operations: readonly Operation[]): Operation[] {
  const written = new Set<string>();
  const name = (key: string | undefined, value: Value): string => formatJson([key, value]);
  for (const { f, key, input } of operations) if (f === 'write') written.add(name(key, input));
  const isKnown = (key: string | undefined, value: Value): boolean =>
    value === null || written.has(name(key, value));
  return operations.flatMap((operation): Operation[] => {
    const { f, key, output } = operation;
    if (f === 'read') return isKnown(key, output) ? [operation] : [];
    if (f !== 'multi-read') return [operation];
    const known = Object.entries(output as Record<string, Value>).filter(([readKey, value]) =>
      isKnown(readKey, value),
    );
    return known.length > 0 ? [{ ...operation, output: Object.fromEntries(known) }] : [];
  });
}

function operationsByIndex(
  { versions, reads }: Registers,
  anomalies: readonly Anomaly[],
): Map<number, Operation> {
  const wanted = new Set(anomalies.flatMap(({ operations }) => operations));
  const found = new Map<number, Operation>();
  const add = (operation: Operation | undefined): void => {
    if (operation && wanted.has(operation.index)) found.set(operation.index, operation);
  };
  for (const { write } of versions) add(write);
  for (const { operation, register, value, version } of reads) {
    add(operation);
    if (!version) add(register.find(value)?.write);
  }
  return found;
}

/** Explains a read that missed a write in its causal past. */
export function explainMissedCause(explainer: Explainer): Narrative | undefined {
  const { conclusion } = explainer;
  if (!conclusion) return undefined;
  const { read, newer } = conclusion;
  const { key } = explainer.anomaly;
  return {
    sentence: say`${capitalizedActor(newer)} wrote ${explainer.pair(newer.input, newer)} at ${explainer.time(newer.invokedAt)}. ${describeChain(explainer, newer.index, read.index)}Yet at ${explainer.time(read.invokedAt)}, ${actorName(read)} read ${explainer.key} and got ${explainer.pair(returnedBy(read, key), read)}. ${strong('It saw the effect, but not its cause.')}`,
    order: say`The version order follows from what clients had seen when they wrote, not from clocks.`,
  };
}

/** Describes the causal chain between two operations. Each sentence ends with a space. */
function describeChain(explainer: Explainer, from: number, to: number): Sentence {
  const steps = [...explainer.relations('wr'), ...explainer.relations('session order')];
  const sentences: Sentence[] = [];
  for (let current = from; current !== to && sentences.length < 8;) {
    const candidate = steps.find((candidate) => candidate.from === current);
    const [first, second] = [
      explainer.operation(candidate?.from ?? -1),
      explainer.operation(candidate?.to ?? -1),
    ];
    if (!candidate || !first || !second) break;
    if (second.index !== to) {
      sentences.push(
        candidate.reason === 'wr'
          ? say`${capitalizedActor(second)} read it. `
          : say`Its next step was ${explainer.describe(second)}. `,
      );
    }
    current = candidate.to;
  }
  return sentences.flat();
}

/** Describes each ww relation of an anomaly. */
export function conflictsIn(explainer: Explainer): Sentence[] {
  return explainer.relations('ww').flatMap(({ from, to }) => {
    const [earlier, later] = [explainer.operation(from), explainer.operation(to)];
    return earlier && later
      ? [say`${explainer.describeWithActor(later)} must come after ${explainer.describeWithActor(earlier)}`]
      : [];
  });
}
