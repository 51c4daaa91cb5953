import { z } from 'zod';
import type { Anomaly } from '../../api/anomaly.js';
import {
  olderByRealTime,
  openingActor,
  orderOfConclusion,
  returnedBy,
  theActor,
  withOrder,
} from '../../api/explainer.js';
import { pluralize } from '../../base/format.js';
import { enumerate, say, strong } from '../../base/sentence.js';
import { showValue } from '../../history/describe.js';
import { Witness } from '../core/witness.js';
import { defineRegisterChecker } from '../register/register-checker.js';
import type { Version } from '../register/registers.js';
import {
  type FinalObservation,
  finalReads,
  impossibleAmong,
  inspectedVersions,
  lacks,
  lastCandidates,
  nodesNotInspected,
} from './final-versions.js';

/**
 * Durability: after healing, an acknowledged write is still there, or a version that is not older. It is lost if every
 * final read and every replica shows an older version or garbage. A write that another acknowledged one certainly overwrote is not
 * expected to survive; if both are gone, the newer one counts as lost.
 *
 *     p1  ├─ write x 1 ─┤
 *     p2                  ├─ final read x: null ─┤
 */
export const durability = defineRegisterChecker({
  guarantee: 'durability',
  title: 'Durability',
  needsQuiescence: true,
  meaning: 'An acknowledged write is still there after everything has healed.',
  summary: 'an acknowledged write that nothing overwrote is still there after healing',
  what: 'final looks at acknowledged, not overwritten writes',
  find(registers) {
    const anomalies: Anomaly[] = [];
    let checked = 0;
    const inspected = registers.inspections.length > 0;
    const missing = inspected ? nodesNotInspected(registers) : [];
    const reads = finalReads(registers);
    let suspects = 0;
    for (const register of registers.byKey.values()) {
      const sights = [...inspectedVersions(registers, register), ...(reads.get(register) ?? [])];
      if (sights.length === 0) continue;
      for (const version of lastCandidates(register)) {
        // A read or inspection before the end of the write proves nothing about it.
        if (sights.some(({ operation }) => operation.index < version.acknowledged)) continue;
        checked += sights.length;
        if (!sights.every((sight) => lacks(sight, version))) continue;
        if (missing.length > 0) suspects++;
        else anomalies.push(impossibleAmong('durability', register, sights) ?? loss(version, sights));
      }
    }
    if (suspects === 0) return { anomalies, checked };
    const why = `${suspects} acknowledged writes look lost, but may still be held by ${missing.join(', ')}, which did not answer in the final phase.`;
    return { anomalies, checked, why };
  },
  anomalies: {
    /** After all faults had healed, no read returned an acknowledged write any more. */
    'lost-write': {
      headline: (key) => `Acknowledged write to ${key} lost`,
      explain(explainer) {
        const { conclusion } = explainer;
        if (!conclusion) return undefined;
        const { read: look, newer: write } = conclusion;
        const looks = explainer.fact('looks');
        const how =
          typeof looks === 'number' && looks > 1
            ? say`all ${pluralize(looks, 'final look')} at ${explainer.key} found something older; the newest of them, by ${theActor(look)}, found`
            : say`at ${explainer.at(look.invokedAt)} ${theActor(look)} found only`;
        return {
          sentence: say`${openingActor(write)}'s ${explainer.what(write)} was ${explainer.acknowledged(write)}, and no acknowledged write that began later overwrote it. After every fault had healed, ${how} ${explainer.pair(explainer.fact('remains'), look)}: ${strong('the acknowledged write is lost.')}`,
          ...withOrder(orderOfConclusion(explainer)),
        };
      },
    },
  },
});

function loss(lost: Version, sights: readonly FinalObservation[]): Anomaly {
  const age = (sight: FinalObservation): number => sight.version?.acknowledged ?? -Infinity;
  const newest = sights.reduce((a, b) => (age(b) > age(a) ? b : a));
  const remains = newest.version ?? lost.register.initial;
  return new Witness()
    .older(remains, lost)
    .add(newest.operation)
    .relate(lost.write, newest.operation, 'real time')
    .relate(remains.write, newest.operation, 'wr')
    .relate(newest.operation, lost.write, 'rw')
    .anomaly({
      kind: 'lost-write',
      guarantee: 'durability',
      register: lost.register,
      versionOrder: 'real time',
      facts: { lost: lost.value, remains: remains.value, looks: sights.length },
    });
}

/**
 * Write quorum: at the end at least `copies` replicas hold an acknowledged write or a version that is not older. All
 * replicas are inspected, because a read would hide how many of them hold its value.
 */
export const writeQuorum = defineRegisterChecker({
  guarantee: 'write-quorum',
  title: 'Write quorum',
  needsQuiescence: true,
  meaning: 'As many replicas as promised hold every acknowledged write.',
  summary: 'as many replicas as promised hold an acknowledged write, or something that is not older',
  parameters: {
    copies: {
      schema: z.int().nonnegative(),
      option: '--copies <count>',
      notation: 'count',
      help: 'copies that an acknowledged write must have',
    },
  },
  what: 'replicas asked about acknowledged, not overwritten writes',
  find(registers, { copies }) {
    const nothing = { anomalies: [], checked: 0 };
    if (copies === undefined) {
      return { ...nothing, why: 'Nobody said how many copies an acknowledged write must have.' };
    }
    if (registers.inspections.length === 0) {
      return { ...nothing, why: 'No replica was asked in the final phase what it holds.' };
    }
    const missing = nodesNotInspected(registers);
    if (missing.length > 0) {
      return { ...nothing, why: `${missing.join(', ')} did not say in the final phase what they hold.` };
    }
    const anomalies: Anomaly[] = [];
    let checked = 0;
    for (const register of registers.byKey.values()) {
      if (register.key === undefined) continue;
      const sights = latestOfEachNode(inspectedVersions(registers, register));
      for (const version of lastCandidates(register)) {
        if (sights.some(({ operation }) => operation.index < version.acknowledged)) continue;
        checked += sights.length;
        const lacking = sights.filter((sight) => lacks(sight, version));
        if (sights.length - lacking.length < copies) {
          anomalies.push(
            impossibleAmong('write-quorum', register, lacking) ??
              shortage(version, lacking, sights.length, copies),
          );
        }
      }
    }
    return { anomalies, checked };
  },
  anomalies: {
    /** At the end fewer replicas hold an acknowledged write than promised. */
    'under-replicated-write': {
      headline: (key) => `Too few replicas hold an acknowledged write to ${key}`,
      explain(explainer) {
        const write =
          explainer.operations.find(({ f, input }) => f === 'write' && input === explainer.fact('written')) ??
          explainer.operations.find(({ f }) => f === 'write');
        if (!write) return undefined;
        const figure = (name: string): string => showValue(explainer.fact(name));
        const { key } = explainer.anomaly;
        const lacking = explainer.operations.filter(({ f }) => f === 'inspect');
        const others = lacking
          .slice(0, 5)
          .map(
            (replica) => say`${theActor(replica)} held ${explainer.pair(returnedBy(replica, key), replica)}`,
          );
        const more = lacking.length > 5 ? ` and ${lacking.length - 5} more held something older` : '';
        const sources = [...new Set(lacking.map((replica) => explainer.sourceOf(replica)))];
        return {
          sentence: say`${openingActor(write)}'s ${explainer.what(write)} was ${explainer.acknowledged(write)}, so ${figure('copies')} of ${figure('asked')} replicas ought to hold it or something newer. Asked in the end, ${strong(`only ${figure('held')} did`)}: ${enumerate(others)}${more}.`,
          ...(sources.length === 1 && withOrder(olderByRealTime(explainer, sources[0], write))),
          ...(sources.length > 1 && {
            order: say`The order of versions comes from real time: each write that these replicas hold had been acknowledged before ${explainer.whose(write)} began.`,
          }),
        };
      },
    },
  },
});

/** Returns the latest answer of each node, so that a node that was asked twice counts once. */
function latestOfEachNode(sights: readonly FinalObservation[]): FinalObservation[] {
  return [...new Map(sights.map((sight) => [sight.operation.node, sight])).values()];
}

function shortage(
  version: Version,
  lacking: readonly FinalObservation[],
  asked: number,
  copies: number,
): Anomaly {
  const witness = new Witness().add(version.write);
  for (const { version: held } of lacking) if (held) witness.older(held, version);
  for (const { operation, version: held } of lacking) {
    witness
      .add(operation)
      .relate(version.write, operation, 'real time')
      .relate(held?.write, operation, 'wr')
      .relate(operation, version.write, 'rw');
  }
  return witness.anomaly({
    kind: 'under-replicated-write',
    guarantee: 'write-quorum',
    register: version.register,
    versionOrder: 'real time',
    facts: { written: version.value, copies, held: asked - lacking.length, asked },
  });
}
