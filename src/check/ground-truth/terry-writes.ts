import type { Anomaly } from '../../api/anomaly.js';
import type { Findings } from '../../api/checker.js';
import { openingActor } from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { defineRegisterChecker } from '../register/register-checker.js';
import type { Register, Registers, Version } from '../register/registers.js';
import { NO_TRUTH } from './terry-reads.js';
import { type Ranks, trueOrder } from './true-order.js';

/**
 * Monotonic writes as defined by Terry and others ("Session guarantees for weakly consistent replicated data", PDIS
 * 1994): a replica that has a session's write also has that session's earlier writes, or newer versions, and keeps them
 * in that order.
 *
 *     p1  ├─ write x 1 ─┤  ├─ write y 1 ─┤
 *     n2                       has taken in y=1, holds x=null
 */
export const terryMonotonicWrites = defineRegisterChecker({
  guarantee: 'terry-monotonic-writes',
  title: 'Monotonic writes at replicas',
  meaning: 'A replica that has a write also has what its client had written before.',
  summary: 'a replica that has a write has what its session had written before',
  what: 'arrivals of writes, for each key that their session had written before',
  find: (registers, { groundTruth }) => arrivals(registers, groundTruth, 'terry-monotonic-writes'),
  anomalies: {
    /** A replica received a write, but not what its client had written or read before it. */
    'incomplete-replica': {
      headline: (key) => `Replica lacks what came before a write: ${key}`,
      explain(explainer) {
        const first = explainer.operations[0];
        const write = explainer.operations.at(-1);
        const by = explainer.operations.length > 2 ? explainer.operations[1] : first;
        if (!first || !by || !write) return undefined;
        const node = explainer.fact('node') as string;
        const what = explainer.pair(explainer.fact('missing'), first);
        const outcome = explainer.fact('misplaced')
          ? say`the replicas count ${what} as the newer one: ${strong('they keep the two in the wrong order.')}`
          : say`at ${explainer.at(Number(explainer.fact('atMs')) * 1e6)} replica ${node} had taken in the second, but held something older than ${what}: ${strong('it had the later write without what came before.')}`;
        return {
          sentence: say`${openingActor(by)} ${by === first ? 'wrote' : 'read'} ${what}, and then wrote ${explainer.pair(write.input, write, write.key)}. But ${outcome}`,
        };
      },
    },
  },
});

/**
 * Writes follow reads as defined by Terry and others (PDIS 1994): a replica that has a session's write also has the
 * versions that the session had read before, or newer ones, and keeps them in that order.
 *
 *     p1  ├─ read x: 1 ─┤  ├─ write y 1 ─┤
 *     n2                      has taken in y=1, holds x=null
 */
export const terryWritesFollowReads = defineRegisterChecker({
  guarantee: 'terry-writes-follow-reads',
  title: 'Writes follow reads at replicas',
  meaning: 'A replica that has a write also has what its client had read before.',
  summary: 'a replica that has a write has what its session had read before',
  what: 'arrivals of writes, for each key that their session had read before',
  find: (registers, { groundTruth }) => arrivals(registers, groundTruth, 'terry-writes-follow-reads'),
});

type Rule = 'terry-monotonic-writes' | 'terry-writes-follow-reads';

/**
 * The version of a key that a replica must have before it may have a write, and the operation of the write's session
 * that requires this.
 */
interface Required {
  readonly version: Version;
  readonly rank: number;
  readonly by: Operation;
}

function arrivals(
  registers: Registers,
  groundTruth: readonly GroundTruthEvent[] | undefined,
  rule: Rule,
): Findings {
  if (!groundTruth) return { anomalies: [], checked: 0, why: NO_TRUTH };
  const order = trueOrder(registers, groundTruth);
  const required = requirements(registers, order, rule);
  const anomalies: Anomaly[] = [];
  const told = new Set<Version>();
  let checked = 0;
  const replicas = new Map<string, Map<Register, number>>();
  for (const batch of batches(groundTruth)) {
    const [{ node, life }] = batch as [GroundTruthEvent];
    const replica = `${node} ${life}`;
    const held = replicas.get(replica) ?? new Map<Register, number>();
    replicas.set(replica, held);
    for (const { key, holds } of batch) {
      const register = registers.byKey.get(key);
      const version = register?.find(holds);
      if (register && version) held.set(register, order.get(register)?.get(version) ?? 0);
    }
    for (const truthEvent of batch) {
      const arrived = registers.byKey.get(truthEvent.key)?.find(truthEvent.value);
      if (!arrived) continue;
      for (const needed of required.get(arrived) ?? []) {
        checked++;
        const { register } = needed.version;
        const own = register === arrived.register ? order.get(register)?.get(arrived) : undefined;
        const misplaced = own !== undefined && own < needed.rank;
        if (!misplaced && (held.get(register) ?? 0) >= needed.rank) continue;
        if (told.has(arrived)) continue;
        told.add(arrived);
        anomalies.push(violation(rule, arrived, needed, truthEvent, misplaced));
      }
    }
  }
  return { anomalies, checked };
}

/**
 * Returns groups of revelations that each replica made at one time. While a replica recovers, clients cannot see it, so
 * all that it recovers belongs together.
 */
function* batches(groundTruth: readonly GroundTruthEvent[]): Generator<readonly GroundTruthEvent[]> {
  let batch: GroundTruthEvent[] = [];
  for (const truthEvent of groundTruth) {
    const [first] = batch;
    const goesOn =
      first?.node === truthEvent.node && first.life === truthEvent.life && first.at === truthEvent.at;
    if (!goesOn && first) {
      yield batch;
      batch = [];
    }
    batch.push(truthEvent);
  }
  if (batch.length > 0) yield batch;
}

/**
 * Returns, for each write, the versions of each key that its session had written, or read, before it: the newest by the
 * replicas' order.
 */
function requirements(
  { versions, reads }: Registers,
  order: ReadonlyMap<Register, Ranks>,
  rule: Rule,
): ReadonlyMap<Version, readonly Required[]> {
  const steps = versions.flatMap((version) =>
    version.write ? [{ by: version.write, version, isWrite: true }] : [],
  );
  if (rule === 'terry-writes-follow-reads') {
    for (const { operation: by, version } of reads) if (version) steps.push({ by, version, isWrite: false });
  }
  steps.sort((a, b) => a.by.index - b.by.index);
  const sessions = new Map<number, Map<Register, Required>>();
  const required = new Map<Version, readonly Required[]>();
  for (const { by, version, isWrite } of steps) {
    const session = sessions.get(by.process) ?? new Map<Register, Required>();
    sessions.set(by.process, session);
    if (isWrite) required.set(version, [...session.values()]);
    if (isWrite !== (rule === 'terry-monotonic-writes')) continue;
    const { register } = version;
    const rank = order.get(register)?.get(version);
    if (!version.write || rank === undefined || rank <= (session.get(register)?.rank ?? 0)) continue;
    session.set(register, { version, rank, by });
  }
  return required;
}

function violation(
  rule: Rule,
  arrived: Version,
  { version, by }: Required,
  { node, at }: GroundTruthEvent,
  misplaced: boolean,
): Anomaly {
  return new Witness()
    .add(version.write, by, arrived.write)
    .relate(version.write, by, 'wr')
    .relate(by, arrived.write, 'session order')
    .anomaly({
      kind: 'incomplete-replica',
      guarantee: rule,
      register: version.register,
      versionOrder: 'replicas',
      facts: { node, atMs: at / 1e6, missing: version.value, misplaced },
    });
}
