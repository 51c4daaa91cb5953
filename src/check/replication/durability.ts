import { z } from 'zod';
import type { Anomaly } from '../../api/anomaly.js';
import { actorName, capitalizedActor, explainMissedVersion, olderByRealTime } from '../../api/explainer.js';
import { pluralize } from '../../base/format.js';
import { enumerate, say, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import { INSPECT } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { defineRegisterChecker, impossibleReads, missedVersion } from '../register/register-checker.js';
import { isOlder, type Read, Register, type Version } from '../register/registers.js';
import { finalReads, inspectedVersions, nodesNotInspected, unknownNodes } from './final-state.js';

declare module '../../api/anomaly.js' {
  interface AnomalyFacts {
    /** `remains` is the newest value that any of the `finalReads` returned. */
    'lost-write': { lost: Value; remains: Value; finalReads: number };
    /** Of the `inspected` replicas, `held` store the write, but `copies` should. */
    'under-replicated-write': { written: Value; copies: number; held: number; inspected: number };
  }
}

/**
 * Checks that each acknowledged write, or a version that is not older, survives on some replica or in some final read. If
 * a write and the one that overwrote it are both gone, only the newer one counts as lost.
 *
 *     p1  ├─ write x 1 ─┤
 *     p2                  ├─ final read x: null ─┤
 */
export const durability = defineRegisterChecker({
  guarantee: 'durability',
  needsQuiescence: true,
  meaning: 'An acknowledged write that was not overwritten is still present after all faults heal.',
  what: 'final reads of acknowledged writes that were not overwritten',
  find(registers) {
    const anomalies: Anomaly[] = [];
    let checked = 0;
    let writes = 0;
    let isComplete = true;
    const readsByRegister = finalReads(registers);
    for (const register of registers.byKey.values()) {
      const reads = [...inspectedVersions(registers, register), ...(readsByRegister.get(register) ?? [])];
      const survivors = reads.length === 0 ? [] : expectedSurvivors(register, reads);
      const acknowledged = register.versions.filter(({ write }) => write?.type === 'ok').length;
      writes += acknowledged;
      isComplete &&= acknowledged === 0 || survivors.length > 0;
      for (const version of survivors) {
        checked += reads.length;
        if (reads.every((read) => lacks(read, version)))
          anomalies.push(impossibleReads(reads)[0] ?? lostWrite(version, reads));
      }
    }
    const missing = registers.inspections.length > 0 ? nodesNotInspected(registers) : [];
    if (anomalies.length === 0 || missing.length === 0)
      return { anomalies, checked, ...(isComplete && { covered: writes }) };
    const why = `${pluralize(anomalies.length, 'acknowledged write')} may be lost or may survive on ${missing.join(', ')}, which did not respond in the final phase.`;
    return { anomalies: [], checked, why };
  },
  anomalies: {
    'lost-write': {
      headline: (key) => `Lost write to ${key}`,
      explain: (explainer) =>
        explainMissedVersion(explainer, (read, write) => {
          const { finalReads: count, remains } = explainer.facts;
          const result =
            count > 1
              ? say`all ${count} final reads of ${explainer.key} returned older values. The newest, from ${actorName(read)}, was`
              : say`at ${explainer.time(read.invokedAt)}, ${actorName(read)} returned`;
          return say`${capitalizedActor(write)}'s ${explainer.describe(write)} was ${explainer.acknowledged(write)}, and no later acknowledged write overwrote it. After all faults had healed, ${result} ${explainer.pair(remains, read)}. ${strong('The acknowledged write was lost.')}`;
        }),
    },
  },
});

/** Checks the number of replicas that store each write. It needs inspections, because a read hides that number. */
export const writeQuorum = defineRegisterChecker({
  guarantee: 'write-quorum',
  needsQuiescence: true,
  meaning: 'Every acknowledged write, or a newer version, is stored on the claimed number of replicas.',
  parameters: {
    copies: {
      schema: z.int().nonnegative(),
      option: '--copies <count>',
      notation: 'count',
      help: 'number of replicas that must store an acknowledged write',
    },
  },
  what: 'replica inspections for acknowledged writes that were not overwritten',
  find(registers, { copies }) {
    const anomalies: Anomaly[] = [];
    let checked = 0;
    if (copies === undefined)
      return {
        anomalies,
        checked,
        why: 'The number of replicas is not set. A target sets it in its claim; `splitbrain check` takes --copies.',
      };
    if (registers.inspections.length === 0) {
      return { anomalies, checked, why: 'No replica was inspected in the final phase.' };
    }
    // The count needs every replica, even a corrupted one.
    const missing = nodesNotInspected({ nodes: registers.nodes, inspections: registers.inspections });
    if (missing.length > 0) return { anomalies, checked, ...unknownNodes(missing) };

    for (const register of registers.byKey.values()) {
      if (register.key === undefined) continue;
      // Only the last inspection of each node counts.
      const byNode = new Map(
        inspectedVersions(registers, register).map((read) => [read.operation.node, read]),
      );
      const replicas = [...byNode.values()];
      for (const version of expectedSurvivors(register, replicas)) {
        checked += replicas.length;
        const lacking = replicas.filter((read) => lacks(read, version));
        if (replicas.length - lacking.length >= copies) continue;
        anomalies.push(
          impossibleReads(lacking)[0] ?? underReplicated(version, lacking, replicas.length, copies),
        );
      }
    }
    return { anomalies, checked };
  },
  anomalies: {
    'under-replicated-write': {
      headline: (key) => `Under-replicated write to ${key}`,
      explain(explainer) {
        const { written, copies, held, inspected } = explainer.facts;
        const writes = explainer.operations.filter(({ f }) => f === 'write');
        const write = writes.find(({ input }) => input === written) ?? writes[0];
        if (!write) return undefined;
        const lacking = explainer.operations.filter(({ f }) => f === INSPECT);
        const states = lacking
          .slice(0, 5)
          .map((replica) => say`${actorName(replica)} had ${explainer.returned(replica)}`);
        if (lacking.length > 5) states.push(say`${lacking.length - 5} more had older values`);
        const sources = [...new Set(lacking.map((replica) => explainer.sourceOf(replica)))];
        return {
          sentence: say`${capitalizedActor(write)}'s ${explainer.describe(write)} was ${explainer.acknowledged(write)}, so ${copies} of ${inspected} replicas should store it or a newer version. At the end, ${strong(`only ${held} did`)}: ${enumerate(states)}.`,
          order:
            sources.length > 1
              ? say`Real time orders the versions: each write that these replicas store was acknowledged before ${explainer.describeWithActor(write)} began.`
              : olderByRealTime(explainer, sources[0], write),
        };
      },
    },
  },
});

/** Returns the acknowledged versions that no acknowledged write overwrote, and that precede all of the final `reads`. */
function expectedSurvivors({ versions }: Register, reads: readonly Read[]): Version[] {
  const acknowledged = versions.filter((version) => version.acknowledged < Infinity);
  const newest = acknowledged.at(-1)?.invoked ?? Infinity;
  return acknowledged
    .filter((version) => version.acknowledged > newest || version.invoked === newest)
    .filter((version) => reads.every(({ operation }) => operation.index > version.acknowledged));
}

/** Returns whether a final read returned an impossible value or one older than `version`. */
const lacks = (read: Read, version: Version): boolean => !read.version || isOlder(read.version, version);

function lostWrite(lost: Version, reads: readonly Read[]): Anomaly {
  const recency = ({ version }: Read): number => version?.acknowledged ?? -Infinity;
  const newest = reads.reduce((a, b) => (recency(b) > recency(a) ? b : a));
  const returned = newest.version ?? lost.register.initial;
  const facts = { lost: lost.value, remains: returned.value, finalReads: reads.length };
  return missedVersion('lost-write', { read: newest.operation, returned, newer: lost }, 'real time', facts);
}

function underReplicated(
  version: Version,
  lacking: readonly Read[],
  inspected: number,
  copies: number,
): Anomaly {
  const witness = new Witness().add(version.write);
  for (const { version: stored } of lacking) if (stored) witness.older(stored, version);
  for (const { operation, version: stored } of lacking) {
    witness
      .add(operation)
      .relate(version.write, operation, 'real time')
      .relate(stored?.write, operation, 'wr')
      .relate(operation, version.write, 'rw');
  }
  return witness.anomaly({
    kind: 'under-replicated-write',
    register: version.register,
    versionOrder: 'real time',
    facts: { written: version.value, copies, held: inspected - lacking.length, inspected },
  });
}
