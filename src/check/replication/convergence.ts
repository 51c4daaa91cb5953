import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings, unsupportedOperations } from '../../api/checker.js';
import { returnedBy, theActor } from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import { type History, INSPECT } from '../../history/operation.js';
import { type Inspection, inspectionsOf } from '../core/inspection.js';
import { Witness } from '../core/witness.js';
import { impossibleRead, registerOperations } from '../register/register-checker.js';
import { type Register, type Registers, uniqueValueRegisters, type Version } from '../register/registers.js';
import {
  type FinalObservation,
  finalReads,
  impossibleAmong,
  inspectedVersions,
  nodesNotInspected,
} from './final-versions.js';

/**
 * Convergence (eventual consistency; Viotti and Vukolić, ACM Computing Surveys 2016): after writes have ended, faults
 * have healed and a quiet period has passed, all replicas hold the same value of each key. If the key is a register, a
 * client wrote that value. If replicas of registers cannot be inspected, the final reads through each node stand for them.
 *
 *     p1  ├─ write x 1 ─┤
 *     n1                   ├─ final look: x=1 ─┤
 *     n2                   ├─ final look: x=null ─┤
 */
export const convergence = defineChecker({
  guarantee: 'convergence',
  title: 'Convergence',
  needsQuiescence: true,
  meaning: 'After healing and quiet, all replicas hold the same.',
  appliesTo: (history) => isOfRegisters(history) || history.operations.some(({ f }) => f === INSPECT),
  what: 'final looks of replicas at written keys',
  find(history) {
    const registers = isOfRegisters(history) ? uniqueValueRegisters(history) : undefined;
    if (!registers) return replicaAgreement(history);
    const isInspected = history.operations.some(({ f }) => f === INSPECT);
    const hasFinalReads = history.operations.some(({ final, node }) => final && node !== undefined);
    return !isInspected && hasFinalReads ? readAgreement(registers) : registerAgreement(registers);
  },
  anomalies: {
    /** At the end two replicas hold different values. */
    'diverged-replicas': {
      headline: (key) => `Replicas hold different values of ${key} in the end`,
      explain(explainer) {
        const [one, other] = explainer.operations.filter(({ f, final }) => f === INSPECT || final);
        if (!one || !other) return undefined;
        const { key } = explainer.anomaly;
        return {
          sentence: say`After every fault had healed and some quiet had passed, ${theActor(one)} held ${explainer.pair(returnedBy(one, key), one)}, but ${theActor(other)} held ${explainer.pair(returnedBy(other, key), other)}: ${strong('the replicas have not come together.')}`,
        };
      },
    },
  },
});

function isOfRegisters(history: History): boolean {
  return unsupportedOperations(registerOperations, history).length === 0;
}

function registerAgreement(registers: Registers): Findings {
  const anomalies: Anomaly[] = unexplained(registers);
  let checked = 0;
  for (const register of registers.byKey.values()) {
    const sights = inspectedVersions(registers, register);
    if (sights.length < 2 || register.versions.length === 0) continue;
    checked += sights.length;
    const divergence = divergenceAmong(register, sights);
    if (divergence) anomalies.push(divergence);
  }
  return { anomalies, checked, ...unseen(nodesNotInspected(registers)) };
}

function readAgreement(registers: Registers): Findings {
  const anomalies: Anomaly[] = [];
  const unread = new Set(registers.nodes);
  let checked = 0;
  for (const [register, sights] of finalReads(registers)) {
    for (const { operation } of sights) unread.delete(operation.node ?? '');
    const impossible = impossibleAmong('convergence', register, sights);
    if (impossible) anomalies.push(impossible);
    // A read may complete an indeterminate write by read repair, and so change what the next read returns.
    const settled = sights.filter(({ version }) => version?.write?.type !== 'info');
    if (settled.length < 2 || register.versions.length === 0) continue;
    checked += settled.length;
    const divergence = divergenceAmong(register, settled);
    if (divergence) anomalies.push(divergence);
  }
  return { anomalies, checked, ...unseen([...unread].sort()) };
}

/** Returns the values that replicas hold although no write can have produced them. */
function unexplained({ inspections, byKey }: Registers): Anomaly[] {
  const anomalies: Anomaly[] = [];
  for (const { operation, values } of inspections) {
    for (const [key, value] of values) {
      const register = byKey.get(key) as Register;
      const write = register.find(value)?.write;
      if (value === null || (write && write.type !== 'fail')) continue;
      anomalies.push(impossibleRead('convergence', operation, register, value, write));
    }
  }
  return anomalies;
}

interface KnownSight extends FinalObservation {
  readonly version: Version;
}

function divergenceAmong(register: Register, sights: readonly FinalObservation[]): Anomaly | undefined {
  const known = sights.filter((sight): sight is KnownSight => sight.version !== undefined);
  const [one] = known;
  const other = known.find(({ version }) => version !== one?.version);
  if (!one || !other) return undefined;
  return new Witness()
    .add(one.version.write, other.version.write, one.operation, other.operation)
    .relate(one.version.write, one.operation, 'wr')
    .relate(other.version.write, other.operation, 'wr')
    .anomaly({
      kind: 'diverged-replicas',
      guarantee: 'convergence',
      register,
      facts: {
        here: one.version.value,
        there: other.version.value,
        values: new Set(known.map(({ version }) => version)).size,
        replicas: known.length,
      },
    });
}

/** The value that a replica holds of a key at the end; `null` if it does not know the key. */
interface Look {
  readonly inspection: Inspection;
  readonly value: Value;
}

/**
 * Checks that all replicas hold the same at the end, whatever kinds of objects these are. Except for registers, it is
 * unknown which operation produced a value.
 */
export function replicaAgreement({ operations }: History): Findings {
  const inspections = inspectionsOf(operations);
  const keys = new Set(inspections.flatMap(({ values }) => [...values.keys()]));
  const anomalies: Anomaly[] = [];
  let checked = 0;
  for (const key of keys) {
    const looks = inspections
      .filter(({ elsewhere }) => !elsewhere.has(key))
      .map((inspection) => ({ inspection, value: inspection.values.get(key) ?? null }));
    if (looks.length < 2) continue;
    checked += looks.length;
    const divergence = divergenceOfKey(key, looks);
    if (divergence) anomalies.push(divergence);
  }
  const nodes = new Set(operations.flatMap(({ node }) => node ?? []));
  return { anomalies, checked, ...unseen(nodesNotInspected({ nodes, inspections })) };
}

/** Returns why nothing is proven if some nodes have not said at the end what they hold. */
export function unseen(nodes: readonly string[]): Pick<Findings, 'why'> {
  return nodes.length > 0 ? { why: `Of ${nodes.join(', ')} nobody knows what they hold in the end.` } : {};
}

function divergenceOfKey(key: string, looks: readonly Look[]): Anomaly | undefined {
  const texts = looks.map(({ value }) => formatJson(value));
  const [one] = looks;
  const other = looks[texts.findIndex((text) => text !== texts[0])];
  if (!one || !other) return undefined;
  const facts = { here: one.value, there: other.value, values: new Set(texts).size, replicas: looks.length };
  return {
    ...new Witness()
      .add(one.inspection.operation, other.inspection.operation)
      .anomaly({ kind: 'diverged-replicas', guarantee: 'convergence', facts }),
    key,
  };
}
