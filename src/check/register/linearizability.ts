import type { Anomaly } from '../../api/anomaly.js';
import {
  type Explainer,
  type Narrative,
  openingActor,
  orderOfConclusion,
  returnedBy,
  theActor,
  withOrder,
} from '../../api/explainer.js';
import { showText } from '../../base/escape.js';
import { enumerate, type Part, say, type Sentence, strong, valuePart } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import {
  defineRegisterChecker,
  impossibleRead,
  smallestStaleReads,
  type StaleRead,
} from './register-checker.js';
import { type Read, type Register, type Registers, tookEffectBefore, type Version } from './registers.js';

/**
 * Linearizability of each key as a register whose written values are unique, in O(n log n) (Gibbons and Korach,
 * "Testing shared memories", SIAM J. Comput. 1997; zones as in Golab, Li and Shah, "Analyzing consistency properties
 * for fun and profit", PODC 2011). A read of several keys counts as one read of each; that it is one atomic step is a
 * different guarantee.
 *
 * The operations of a version, which are its write and the reads that returned it, must take effect without any other
 * in between. The version's zone lies between the first completion among them (`firstSeen`) and the last invocation
 * (`lastAsked`). Version A must come before B if A was first seen before B was last asked for. Two versions that must
 * each come before the other are a contradiction, and any longer cycle contains such a pair. A write of unknown outcome
 * that no client read never completes, and so contradicts nothing; a failed write is not a version.
 */
export const linearizability = defineRegisterChecker({
  guarantee: 'linearizability',
  title: 'Linearizability',
  position: [2.6, 0],
  meaning: 'Each key behaves like one object: every operation takes effect at one moment.',
  summary: 'each key behaves like one register: every operation takes effect at one moment while it runs',
  implies: ['sequential-consistency', 'regular-register', 'monotonic-reads'],
  what: 'reads of keys that had certainly been written',
  find({ byKey, reads }, { maxAnomalies }) {
    const anomalies: Anomaly[] = [];
    let checked = 0;
    for (const read of reads) {
      const { operation, register, value, version, write } = read;
      if (!version) anomalies.push(impossibleRead('linearizability', operation, register, value, write));
      if (couldBeStale(read)) checked++;
    }
    const stale: StaleRead[] = [];
    for (const register of byKey.values()) {
      for (const later of laterVersions(register)) {
        if ('overwrite' in later) stale.push(later);
        else anomalies.push(later);
      }
    }
    const smallest = smallestStaleReads('linearizability', stale, maxAnomalies);
    return {
      anomalies: [...anomalies, ...smallest.anomalies],
      count: anomalies.length + smallest.count,
      checked,
    };
  },
  anomalies: {
    /** A read returned an older version than an earlier read had returned. */
    'new-old-inversion': {
      headline: (key) => `New value of ${key} read before the old one`,
      explain(explainer) {
        const { conclusion } = explainer;
        if (!conclusion) return undefined;
        const { read: stale, newer: first } = conclusion;
        const { key } = explainer.anomaly;
        const newest = explainer.sourceOf(first);
        const underWay =
          newest && newest.completedIndex > first.completedIndex
            ? say` (nobody knew yet whether its write had succeeded, but this read shows that it had taken effect)`
            : '';
        return {
          sentence: say`${openingActor(first)} read ${explainer.pair(returnedBy(first, key), first)} and had its answer at ${explainer.at(first.completedAt)}${underWay}. Yet ${theActor(stale)}, which began to read only at ${explainer.at(stale.invokedAt)}, got ${explainer.pair(returnedBy(stale, key), stale)}: ${strong('the newer value was seen first, the older one after it.')}`,
          ...withOrder(orderOfConclusion(explainer)),
        };
      },
    },
    /** Each of two values must have been the register's value both before and after the other. */
    'non-linearizable': {
      object: objectOfModel,
      headline: (key) => `No single order explains ${key}`,
      explain(explainer) {
        if (explainer.fact('model') !== null && explainer.operations.length > 0)
          return unexplained(explainer);
        const values = explainer.fact('values');
        const [one, two] = explainer.relations('real time').map(({ from, to }) => {
          const [ended, began] = [explainer.operation(from), explainer.operation(to)];
          return ended && began && { ended, began };
        });
        if (!Array.isArray(values) || values.length < 2 || !one || !two) return undefined;
        const step = ({ ended, began }: { ended: Operation; began: Operation }): Sentence =>
          say`${explainer.whose(ended)} ended (${explainer.at(ended.completedAt)}) before ${explainer.whose(began)} began (${explainer.at(began.invokedAt)})`;
        const [a, b] = values as unknown as readonly [Value, Value];
        return {
          sentence: say`What was seen of ${explainer.key} contradicts itself: ${step(one)}, so ${explainer.value(a)} must come before ${explainer.value(b)}; yet ${step(two)}, so ${explainer.value(b)} must come before ${explainer.value(a)}. ${strong('Both cannot be.')}`,
          order: say`No order of versions is assumed: the two demands contradict each other in every order.`,
        };
      },
    },
  },
});

/** Returns whether a history is linearizable, without looking for anomalies. */
export function isLinearizable({ byKey, reads }: Registers): boolean {
  if (reads.some(({ version }) => !version)) return false;
  return [...byKey.values()].every((register) => laterVersions(register).length === 0);
}

function couldBeStale({ operation, register }: Read): boolean {
  const first = register.firstSeenAfter(-Infinity);
  return first !== undefined && first.firstSeen < operation.index;
}

/**
 * Returns at most one anomaly for each version that was still read although others must come both before and after it.
 */
function laterVersions(register: Register): (Anomaly | StaleRead)[] {
  const anomalies: (Anomaly | StaleRead)[] = [];
  // Versions are visited in order of their last invocation, so that each is compared with those whose zones began
  // before its own ended.
  const zones = [register.initial, ...register.versions].sort((a, b) => a.lastAsked - b.lastAsked);
  const earliest = new EarliestSeen();
  for (const version of zones) {
    const anomaly = contradiction(version, earliest.since(version.firstSeen));
    if (anomaly) anomalies.push(anomaly);
    earliest.add(version);
  }
  return anomalies;
}

/**
 * Returns the anomaly that contradicts a version, if there is one.
 * @param rival of the versions last asked for after this one was first seen, and before this one was last asked for,
 *   the one that was first seen first
 */
function contradiction(version: Version, rival: Version | undefined): Anomaly | StaleRead | undefined {
  const { register, lastAsked, lastReader } = version;
  // The zone of such a version is a point at which it can take effect, not an interval that it must cover.
  if (!lastReader || version.firstSeen > lastAsked) return undefined;
  const overwrite = register.firstAcknowledgedAfter(version.firstSeen);
  if (overwrite && overwrite.acknowledged < lastAsked) {
    return { read: lastReader, returned: version, overwrite };
  }
  const seen = register.firstSeenAfter(version.firstSeen);
  if (seen?.firstReader && seen.firstSeen < lastAsked) {
    return inversion(version, lastReader, seen, seen.firstReader);
  }
  if (!rival || rival.firstSeen > lastAsked) return undefined;
  // The rival's own last read is then the stale one, and is reported as such.
  if (tookEffectBefore(rival, version)) return undefined;
  return entangled(version, rival);
}

/** Returns the anomaly of one read that returned the newer version, and a later read that returned the older one. */
function inversion(older: Version, staleReader: Operation, newer: Version, reader: Operation): Anomaly {
  return new Witness()
    .older(older, newer)
    .add(reader, staleReader)
    .relate(newer.write, reader, 'wr')
    .relate(reader, staleReader, 'real time')
    .relate(older.write, staleReader, 'wr')
    .relate(staleReader, reader, 'rw')
    .anomaly({
      kind: 'new-old-inversion',
      guarantee: 'linearizability',
      register: older.register,
      versionOrder: 'real time',
      facts: { returned: older.value, expected: newer.value },
    });
}

/**
 * Returns the anomaly of two versions that reads show both before and after each other, although neither write
 * certainly came first.
 */
function entangled(a: Version, b: Version): Anomaly {
  let proof = [a, b].flatMap((version) => claimsOf(version));
  for (const claim of proof) {
    const rest = proof.filter((other) => other !== claim);
    // The writes stay, because without them the values of the reads have no source.
    if (claim.operation !== claim.version.write && contradict(rest, a, b)) proof = rest;
  }
  const operations = proof.map(({ operation }) => operation).sort((a, b) => a.index - b.index);
  const witness = new Witness().add(...operations);
  for (const { version, operation } of proof) {
    if (operation !== version.write) witness.relate(version.write, operation, 'wr');
  }
  return witness
    .relate(firstToEnd(proof, a), lastToBegin(proof, b), 'real time')
    .relate(firstToEnd(proof, b), lastToBegin(proof, a), 'real time')
    .anomaly({
      kind: 'non-linearizable',
      guarantee: 'linearizability',
      register: a.register,
      facts: { values: [a.value, b.value] },
    });
}

/** An operation that proves that a version was present at some time while it ran. */
interface Claim {
  readonly version: Version;
  readonly operation: Operation;
}

/** Returns the operations at the ends of a version's zone, and its write. */
function claimsOf(version: Version): Claim[] {
  const { write, firstReader, lastReader } = version;
  const operations = new Set([write, firstReader, lastReader].filter((operation) => operation !== undefined));
  return [...operations].map((operation) => ({ version, operation }));
}

function firstToEnd(claims: readonly Claim[], of: Version): Operation | undefined {
  const operations = claims.filter(({ version }) => version === of).map(({ operation }) => operation);
  return operations.sort((a, b) => a.completedIndex - b.completedIndex)[0];
}

function lastToBegin(claims: readonly Claim[], of: Version): Operation | undefined {
  const operations = claims.filter(({ version }) => version === of).map(({ operation }) => operation);
  return operations.sort((a, b) => b.index - a.index)[0];
}

/** Returns whether these operations alone put each version before the other. */
function contradict(claims: readonly Claim[], a: Version, b: Version): boolean {
  const precedes = (one: Version, other: Version): boolean => {
    const first = firstToEnd(claims, one)?.completedIndex ?? Infinity;
    return first < (lastToBegin(claims, other)?.index ?? -Infinity);
  };
  return precedes(a, b) && precedes(b, a);
}

/**
 * Finds the version that was first seen earliest, of those last asked for since a given time. Versions must be added in
 * order of `lastAsked`.
 */
class EarliestSeen {
  /** Versions that are the answer for some time; both `lastAsked` and `firstSeen` increase from one to the next. */
  readonly #stack: Version[] = [];

  add(version: Version): void {
    const stack = this.#stack;
    for (let top = stack.at(-1); top && top.firstSeen >= version.firstSeen; top = stack.at(-1)) stack.pop();
    stack.push(version);
  }

  since(moment: number): Version | undefined {
    const stack = this.#stack;
    let low = 0;
    let high = stack.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((stack[middle] as Version).lastAsked > moment) high = middle;
      else low = middle + 1;
    }
    return stack[low];
  }
}

/** Maximum number of operations that are named in a list. */
const MAX_NAMED = 6;

/** Explains that no order of some operations on any object makes all their answers right. */
function unexplained(explainer: Explainer): Narrative {
  const operations = explainer.operations.slice(0, MAX_NAMED).map((operation) => explainer.whose(operation));
  return {
    sentence: say`Each operation takes effect at one moment while it runs. ${strong('No order of those moments explains')} ${enumerate(operations)}.${deadEnd(explainer)}`,
  };
}

/** Says how far the longest order gets, and which operations cannot come next. */
function deadEnd(explainer: Explainer): Sentence {
  const named = (fact: string): readonly Part[] => {
    const indexes = explainer.fact(fact);
    const found = Array.isArray(indexes)
      ? indexes.flatMap((index) => explainer.operation(index as number) ?? [])
      : [];
    return found.slice(-MAX_NAMED).map((operation) => explainer.what(operation));
  };
  const [order, blocked] = [named('longestOrder'), named('cannotFollow')];
  const state = explainer.fact('state');
  if (blocked.length === 0 || typeof state !== 'string') return [];
  const begin = order.length === 0 ? say` At first` : say` After ${enumerate(order)}`;
  return say`${begin} the state is ${valuePart(showText(state, 80))}, and ${enumerate(blocked)} cannot follow.`;
}

/** Objects of the models by which linearizability is judged, by the name of the model. */
const ofModels: Readonly<Record<string, string>> = {
  queue: 'the queue',
  'unordered queue': 'the queue',
  stack: 'the stack',
  bank: 'the bank',
  counter: 'the counter',
  set: 'the set',
  'grow-only set': 'the set',
  'append log': 'the log',
  mutex: 'the lock',
  'reentrant mutex': 'the lock',
  'fenced mutex': 'the lock',
  'key-value': 'the store',
  'multi-register': 'the registers',
  'multi-counter': 'the counters',
};

/** Names the object of a model that an anomaly is about, such as `the queue`; `the register` where there is no model. */
export function objectOfModel(explainer: Explainer): string {
  const model = explainer.fact('model');
  const object = typeof model === 'string' ? ofModels[model.replace(/^keyed /, '')] : undefined;
  return object === 'the set' ? setOrLog(explainer) : (object ?? 'the register');
}

/** Names a set. Logs that are read as a whole are also judged as the set of their entries. */
export const setOrLog = ({ operations }: Explainer): string =>
  operations.some(({ f }) => f === 'append') ? 'the log' : 'the set';
