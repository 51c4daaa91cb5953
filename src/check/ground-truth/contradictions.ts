import type { Anomaly, Relation } from '../../api/anomaly.js';
import { type CheckResult, ContradictionError, type Guarantee } from '../../api/checker.js';
import type { Value } from '../../history/event.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { isOlder, type Register, type Registers, registersOf, type Version } from '../register/registers.js';
import { userOf } from '../session/read-your-writes.js';
import { certified, neverBack } from './certificates.js';
import { type Ranks, trueOrder } from './true-order.js';

type Found = Pick<CheckResult, 'guarantee' | 'holds' | 'anomalies'>;

/**
 * Maximum number of pairs of suspicious reads and versions of their keys that are examined for overlooked violations.
 */
const MAX_PAIRS = 5_000_000;

/** Guarantees that `shownBroken` can refute. */
const refutable = [
  'regular-register',
  'linearizability',
  'read-your-writes',
  'user-read-your-writes',
] as const;

/**
 * Checks the results of the checkers of registers against the facts known from a simulation:
 *
 * - Guarantees that the replicas' own order of versions proves (`certified`), and those that follow from them, are
 *   not violated.
 * - No violation was overlooked that a read and a write prove by real time.
 * - Every anomaly's relations are true in the history. If the replicas' order respects what clients have seen,
 *   versions that are said to be older are older in that order.
 * - Replicas report at the end what they revealed.
 *
 * @throws ContradictionError that names the contradiction
 */
export function requireTruth(
  history: History,
  results: readonly Found[],
  groundTruth: readonly GroundTruthEvent[],
  weakerThan: (guarantee: Guarantee) => ReadonlySet<Guarantee>,
): void {
  const registers = registersOf(history);
  const order = (): ReadonlyMap<Register, Ranks> => trueOrder(registers, groundTruth);
  // Only guarantees that are said to be violated need a proof.
  const accused = results.some(({ holds }) => holds === false);
  for (const guarantee of accused ? certified(registers, order()) : []) {
    for (const held of [guarantee, ...weakerThan(guarantee)]) {
      if (holdsOf(results, held) === false) {
        fail(`${held} is said to be violated, but the replicas' own order of versions proves ${guarantee}`);
      }
    }
  }
  const isCleared = refutable.some((guarantee) => holdsOf(results, guarantee) === true);
  for (const [guarantee, read] of isCleared ? shownBroken(registers, order()) : []) {
    if (holdsOf(results, guarantee) === true) {
      fail(`${guarantee} is said to hold, but the read of event ${read.index} breaks it`);
    }
  }
  if (results.some(({ anomalies }) => anomalies.length > 0)) {
    const claims = new Claims(history, registers, order());
    for (const { anomalies } of results) for (const anomaly of anomalies) claims.require(anomaly);
  }
  requireInspections(registers, groundTruth);
}

function fail(what: string): never {
  throw new ContradictionError(
    `The verdict contradicts what the simulation knows: ${what}. This is a mistake in splitbrain; please report it together with the run.`,
  );
}

function holdsOf(results: readonly Found[], guarantee: Guarantee): Found['holds'] | undefined {
  return results.find((result) => result.guarantee === guarantee)?.holds;
}

/**
 * Finds reads that certainly violate a guarantee, with the help of the replicas' order: at most one for each guarantee.
 */
function shownBroken(
  { reads }: Registers,
  order: ReadonlyMap<Register, Ranks>,
): ReadonlyMap<Guarantee, Operation> {
  const broken = new Map<Guarantee, Operation>();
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
      broken.set('regular-register', operation);
      broken.set('linearizability', operation);
      if (newer.write?.process === operation.process) broken.set('read-your-writes', operation);
      if (newer.write && userOf(newer.write) === userOf(operation)) {
        broken.set('user-read-your-writes', operation);
      }
    }
  }
  return broken;
}

/** Returns, for each rank, the time at which the first version of that or a higher rank was acknowledged. */
function acknowledgedFrom(ranks: Ranks): Float64Array {
  const first = new Float64Array(ranks.size);
  for (const [version, rank] of ranks) first[rank] = version.acknowledged;
  for (let rank = first.length - 2; rank >= 0; rank--) {
    first[rank] = Math.min(first[rank] as number, first[rank + 1] as number);
  }
  return first;
}

/** Checks the claims that anomalies make about a history. */
class Claims {
  readonly #operations: ReadonlyMap<number, Operation>;
  readonly #registers: Registers;
  readonly #order: ReadonlyMap<Register, Ranks>;
  /**
   * For each key, true if the replicas' order respects what clients had seen; then real time and causality agree with
   * it.
   */
  readonly #respectful = new Map<Register, boolean>();

  constructor(history: History, registers: Registers, order: ReadonlyMap<Register, Ranks>) {
    this.#operations = new Map(history.operations.map((operation) => [operation.index, operation]));
    this.#registers = registers;
    this.#order = order;
  }

  require(anomaly: Anomaly): void {
    for (const relation of anomaly.relations) {
      const from = this.#operations.get(relation.from);
      const to = this.#operations.get(relation.to);
      const tied = `${relation.reason} from event ${relation.from} to event ${relation.to}`;
      if (!from || !to || !this.#isTrue(relation, from, to, anomaly)) {
        fail(`the anomaly ${anomaly.kind} of ${anomaly.guarantee} claims ${tied}, which is not so`);
      }
    }
  }

  #isTrue({ reason }: Relation, from: Operation, to: Operation, anomaly: Anomaly): boolean {
    switch (reason) {
      case 'session order':
        return from.process === to.process && from.index < to.index;
      case 'real time':
        return from.completedIndex < to.index;
      case 'wr':
        return from.f === 'write' && to.f !== 'write' && returned(to, from.key) === formatJson(from.input);
      case 'rw':
        return this.#isOlder(from, to, anomaly);
      case 'same read':
      case 'ww':
        return true;
    }
  }

  #isOlder(from: Operation, to: Operation, { key, versionOrder }: Anomaly): boolean {
    const register = this.#registers.byKey.get(key);
    const ranks = register && this.#order.get(register);
    if (!register || !ranks || versionOrder === undefined || versionOrder === 'session order') return true;
    let respectful = this.#respectful.get(register);
    if (respectful === undefined) {
      respectful = neverBack(register, ranks, []);
      this.#respectful.set(register, respectful);
    }
    const [older, newer] = [from, to].map((operation) =>
      ranks.get(versionAt(register, operation) as Version),
    );
    return !respectful || older === undefined || newer === undefined || older < newer;
  }
}

/** Returns the version of a key that an operation wrote or returned. */
function versionAt(register: Register, operation: Operation): Version | undefined {
  if (operation.f === 'write') return register.find(operation.input);
  const text = returned(operation, register.key);
  return text === undefined ? undefined : register.find(JSON.parse(text) as Value);
}

/** Returns an operation's result for a key, as JSON; a replica that does not know the key holds `null`. */
function returned({ f, output }: Operation, key: string | undefined): string | undefined {
  if (f === 'read' || f === 'write') return formatJson(output);
  if (key === undefined || typeof output !== 'object' || output === null) return undefined;
  const entry = (output as { readonly [key: string]: Value })[key] ?? null;
  if (f !== 'inspect') return formatJson(entry);
  return formatJson((entry as { readonly value: Value } | null)?.value ?? null);
}

/**
 * Checks that a replica held what it reported at some time between the question and the answer. In a life that has not
 * revealed anything yet, it holds nothing.
 */
function requireInspections({ inspections }: Registers, groundTruth: readonly GroundTruthEvent[]): void {
  for (const { operation, node, values } of inspections) {
    const keys = [...values.keys()].filter((key) => values.get(key) !== null);
    for (const [key, held] of heldDuring(operation, node, keys, groundTruth)) {
      const value = values.get(key);
      if (held.includes(formatJson(value))) continue;
      fail(`${node} said that it holds ${formatJson(value)} of ${key}, but had revealed ${held.join(', ')}`);
    }
  }
}

/** Returns the values that a replica held of each key at any time during an operation, as JSON, the last first. */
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
