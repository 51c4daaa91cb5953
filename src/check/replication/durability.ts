import type { Anomaly } from '../../api/checker.js';
import { openingActor, theActor } from '../../api/explainer.js';
import { orderOfConclusion, withOrder } from '../../api/version-order.js';
import { pluralize } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';
import { Witness } from '../core/witness.js';
import { defineRegisterChecker } from '../register/define-register-checker.js';
import type { Version } from '../register/register.js';
import {
  finalReads,
  type FinalSight,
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

function loss(lost: Version, sights: readonly FinalSight[]): Anomaly {
  const age = (sight: FinalSight): number => sight.version?.acknowledged ?? -Infinity;
  const newest = sights.reduce((a, b) => (age(b) > age(a) ? b : a));
  const remains = newest.version ?? lost.register.initial;
  return new Witness()
    .older(remains, lost)
    .add(newest.operation)
    .relate(lost.write, newest.operation, 'real time')
    .relate(remains.write, newest.operation, 'reads from')
    .relate(newest.operation, lost.write, 'older version')
    .anomaly({
      kind: 'lost-write',
      guarantee: 'durability',
      register: lost.register,
      versionOrder: 'real time',
      facts: { lost: lost.value, remains: remains.value, looks: sights.length },
    });
}
