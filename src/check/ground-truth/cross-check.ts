// Cross-checks the checkers against ground truth. In a simulation, replicas record every version that they apply. A
// verdict that contradicts this record is a bug in splitbrain, and raises a `ContradictionError` instead of being
// reported.
//
// Reading order: `version-order.ts` derives the true version order of registers, which this file compares with the
// results. `commit-order.ts` does the same for transactions. `session-guarantees.ts` and
// `strong-eventual-consistency.ts` are checkers for guarantees that are defined on replica state, and can therefore
// be checked only with ground truth.

import type { Anomaly, Reason } from '../../api/anomaly.js';
import { type CheckResult, ContradictionError, type Guarantee } from '../../api/checker.js';
import type { Value } from '../../history/event.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import { formatJson } from '../../history/json.js';
import { type History, INSPECT, type Operation } from '../../history/operation.js';
import { isOlder, type Register, type Registers, registersOf, type Version } from '../register/registers.js';
import { userOf } from '../session/read-your-writes.js';
import { certifiedGuarantees, type Ranks, recordedOrder, respectsRealTime } from './version-order.js';

type Found = Pick<CheckResult, 'guarantee' | 'holds' | 'anomalies'>;

/** Maximum number of pairs of a read and a version to examine for missed violations. */
const MAX_PAIRS = 5_000_000;

/** The guarantees that `provenViolations` can refute. */
const refutable = [
  'regular-register',
  'linearizability',
  'read-your-writes',
  'user-read-your-writes',
] as const;

/**
 * Verifies the results of the register checkers:
 *
 * - No guarantee that the version order certifies, or that such a guarantee implies, is reported as violated.
 * - No stale read that real time alone proves was missed.
 * - The relations of every anomaly are true in the history, and agree with the version order if that order respects real time.
 * - The final state that each replica reported matches what it recorded.
 *
 * @throws ContradictionError if any of these fails
 */
export function crossCheckRegisters(
  history: History,
  results: readonly Found[],
  groundTruth: readonly GroundTruthEvent[],
  weakerThan: (guarantee: Guarantee) => ReadonlySet<Guarantee>,
): void {
  const registers = registersOf(history);
  const order = (): ReadonlyMap<Register, Ranks> => recordedOrder(registers, groundTruth);
  // Certificates are needed only if a violation was reported.
  const hasViolation = results.some(({ holds }) => holds === false);
  for (const guarantee of hasViolation ? certifiedGuarantees(registers, order()) : []) {
    for (const held of [guarantee, ...weakerThan(guarantee)]) {
      if (holdsOf(results, held) === false) {
        contradiction(`${held} is reported as violated, but the replicas' version order proves ${guarantee}`);
      }
    }
  }
  const hasPass = refutable.some((guarantee) => holdsOf(results, guarantee) === true);
  for (const [guarantee, read] of hasPass ? provenViolations(registers, order()) : []) {
    if (holdsOf(results, guarantee) === true) {
      contradiction(`${guarantee} is reported to hold, but the read at event ${read.index} violates it`);
    }
  }
  if (results.some(({ anomalies }) => anomalies.length > 0)) {
    verifyRelations(
      results.flatMap(({ anomalies }) => anomalies),
      history,
      registers,
      order(),
    );
  }
  requireInspections(registers, groundTruth);
}

/** Throws a `ContradictionError` with the given description. */
export function contradiction(description: string): never {
  throw new ContradictionError(
    `The verdict contradicts the simulation's ground truth: ${description}. This is a bug in splitbrain; please report it and attach the run.`,
  );
}

function holdsOf(results: readonly Found[], guarantee: Guarantee): Found['holds'] | undefined {
  return results.find((result) => result.guarantee === guarantee)?.holds;
}

/** Finds reads that definitely violate a guarantee, at most one per guarantee. */
function provenViolations(
  { reads }: Registers,
  order: ReadonlyMap<Register, Ranks>,
): ReadonlyMap<Guarantee, Operation> {
  const violations = new Map<Guarantee, Operation>();
  const acknowledged = new Map([...order].map(([register, ranks]) => [register, acknowledgedFrom(ranks)]));
  let pairs = 0;
  for (const { operation, register, version } of reads) {
    const ranks = order.get(register);
    const rank = version && ranks?.get(version);
    if (!ranks || !version || rank === undefined) continue;
    if ((acknowledged.get(register)?.[rank + 1] ?? Infinity) > operation.index) continue;
    pairs += register.versions.length;
    if (pairs > MAX_PAIRS) break;
    for (const newer of register.versions) {
      if ((ranks.get(newer) ?? -1) <= rank) continue;
      if (newer.acknowledged > operation.index || !isOlder(version, newer)) continue;
      violations.set('regular-register', operation);
      violations.set('linearizability', operation);
      if (newer.write?.process === operation.process) violations.set('read-your-writes', operation);
      if (newer.write && userOf(newer.write) === userOf(operation)) {
        violations.set('user-read-your-writes', operation);
      }
    }
  }
  return violations;
}

/** Returns, for each rank, the earliest acknowledgment of a version with that rank or a higher one. */
function acknowledgedFrom(ranks: Ranks): Float64Array {
  const first = new Float64Array(ranks.size);
  for (const [version, rank] of ranks) first[rank] = version.acknowledged;
  for (let rank = first.length - 2; rank >= 0; rank--) {
    first[rank] = Math.min(first[rank] as number, first[rank + 1] as number);
  }
  return first;
}

/** Verifies each relation that the anomalies assert. */
function verifyRelations(
  anomalies: readonly Anomaly[],
  history: History,
  { byKey }: Registers,
  order: ReadonlyMap<Register, Ranks>,
): void {
  const operations = new Map(history.operations.map((operation) => [operation.index, operation]));
  /** Whether each key's version order respects real time. Only then must it agree with the orders that checkers infer. */
  const isComparable = new Map<Register, boolean>();
  for (const anomaly of anomalies) {
    for (const { from, to, reason } of anomaly.relations) {
      const [source, target] = [operations.get(from), operations.get(to)];
      if (source && target && isTrue(reason, source, target, anomaly)) continue;
      contradiction(
        `the ${anomaly.kind} anomaly of ${anomaly.guarantee} asserts ${reason} from event ${from} to event ${to}, which is false`,
      );
    }
  }

  function isTrue(reason: Reason, from: Operation, to: Operation, anomaly: Anomaly): boolean {
    switch (reason) {
      case 'session order':
        return from.process === to.process && from.index < to.index;
      case 'real time':
        return from.completedIndex < to.index;
      case 'wr':
        return from.f === 'write' && to.f !== 'write' && returned(to, from.key) === formatJson(from.input);
      case 'rw':
        return mayBeOlder(from, to, anomaly);
      case 'same read':
      case 'ww':
        return true;
    }
  }

  function mayBeOlder(from: Operation, to: Operation, { key, versionOrder }: Anomaly): boolean {
    const register = byKey.get(key);
    const ranks = register && order.get(register);
    if (!register || !ranks || versionOrder === undefined || versionOrder === 'session order') return true;
    if (!isComparable.has(register)) isComparable.set(register, respectsRealTime(register, ranks, []));
    const [older, newer] = [from, to].map((operation) =>
      ranks.get(versionAt(register, operation) as Version),
    );
    return !isComparable.get(register) || older === undefined || newer === undefined || older < newer;
  }
}

/** Returns the version of a key that an operation wrote or returned. */
function versionAt(register: Register, operation: Operation): Version | undefined {
  if (operation.f === 'write') return register.find(operation.input);
  const text = returned(operation, register.key);
  return text === undefined ? undefined : register.find(JSON.parse(text) as Value);
}

/** Returns an operation's result for a key, as JSON. A key that a replica does not have counts as `null`. */
function returned({ f, output }: Operation, key: string | undefined): string | undefined {
  if (f === 'read' || f === 'write') return formatJson(output);
  if (key === undefined || typeof output !== 'object' || output === null) return undefined;
  const entry = (output as { readonly [key: string]: Value })[key] ?? null;
  if (f !== 'inspect') return formatJson(entry);
  return formatJson((entry as { readonly value: Value } | null)?.value ?? null);
}

/** Checks that each replica stored the value it reported at some point between the request and the response. */
function requireInspections({ inspections }: Registers, groundTruth: readonly GroundTruthEvent[]): void {
  for (const { operation, node, values } of inspections) {
    const keys = [...values.keys()].filter((key) => values.get(key) !== null);
    for (const [key, held] of heldDuring(operation, node, keys, groundTruth)) {
      const value = values.get(key);
      if (held.includes(formatJson(value))) continue;
      contradiction(`${node} reported ${formatJson(value)} for ${key}, but recorded ${held.join(', ')}`);
    }
  }
}

/** Returns the values that a replica stored for each key during an operation, as JSON, latest first. */
function heldDuring(
  { invokedAt, completedAt }: Operation,
  node: string | undefined,
  keys: readonly string[],
  groundTruth: readonly GroundTruthEvent[],
): ReadonlyMap<string, readonly string[]> {
  const held = new Map(keys.map((key) => [key, [] as string[]]));
  const open = new Set(keys);
  for (let last = groundTruth.length - 1; last >= 0 && open.size > 0; last--) {
    const { at, key, holds, node: where } = groundTruth[last] as GroundTruthEvent;
    if (where !== node || at > completedAt || !open.has(key)) continue;
    held.get(key)?.push(formatJson(holds));
    if (at <= invokedAt) open.delete(key);
  }
  return held;
}

/**
 * Returns the ground truth of a run, or undefined if replicas received writes but recorded none. Recording is
 * optional for targets, and impossible on real clusters.
 */
export function usableGroundTruth(
  { operations, recoveryProbes }: History,
  recorded: readonly GroundTruthEvent[] | undefined,
): readonly GroundTruthEvent[] | undefined {
  const showsWrite = ({ f, type, output }: Operation): boolean =>
    type === 'ok' && (f === 'write' || (f === INSPECT && Object.keys(output ?? {}).length > 0));
  if (recorded?.length === 0 && operations.some(showsWrite)) return undefined;
  if (!recoveryProbes) return recorded;
  // Recovery probes write after the last operation, and are not in the history.
  const end = operations.reduce((latest, { endedAt }) => Math.max(latest, endedAt), 0);
  return recorded?.filter(({ at }) => at <= end);
}
