import type { Anomaly } from './checker.js';
import { defineRegisterChecker } from './define-register-checker.js';
import {
  type FinalSight,
  finalReads,
  impossibleAmong,
  inspectedVersions,
  lacks,
  lastCandidates,
  nodesNotInspected,
} from './final-versions.js';
import type { Version } from './register.js';
import { Witness } from './witness.js';
import { say, strong } from '../../reports/words/sentence.js';
import { openingActor, theActor } from '../../reports/words/telling.js';
import { orderOfConclusion, withOrder } from '../../reports/words/version-order.js';
import { counted } from '../../reports/words/quantity.js';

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
  isAboutEnd: true,
  meaning: 'An acknowledged write is still there after everything has healed.',
  summary: 'an acknowledged write that nothing overwrote is still there after healing',
  what: 'final looks at acknowledged, not overwritten writes',
  find(registers) {
    const anomalies: Anomaly[] = [];
    let chances = 0;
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
        chances += sights.length;
        if (!sights.every((sight) => lacks(sight, version))) continue;
        if (missing.length > 0) suspects++;
        else anomalies.push(impossibleAmong('durability', register, sights) ?? loss(version, sights));
      }
    }
    if (suspects === 0) return { anomalies, chances };
    const why = `${suspects} acknowledged writes look lost, but may still be held by ${missing.join(', ')}, which did not answer in the final phase.`;
    return { anomalies, chances, why };
  },
  anomalies: {
    /** After all faults had healed, no read returned an acknowledged write any more. */
    'lost-write': {
      headline: (key) => `Acknowledged write to ${key} lost`,
      tell(telling) {
        const { conclusion } = telling;
        if (!conclusion) return undefined;
        const { read: look, newer: write } = conclusion;
        const looks = telling.fact('looks');
        const how =
          typeof looks === 'number' && looks > 1
            ? say`all ${counted(looks, 'final look')} at ${telling.key} found something older; the newest of them, by ${theActor(look)}, found`
            : say`at ${telling.at(look.invokedAt)} ${theActor(look)} found only`;
        return {
          sentence: say`${openingActor(write)}'s ${telling.what(write)} was ${telling.acknowledged(write)}, and no acknowledged write that began later overwrote it. After every fault had healed, ${how} ${telling.pair(telling.fact('remains'), look)}: ${strong('the acknowledged write is lost.')}`,
          ...withOrder(orderOfConclusion(telling)),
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
