import { z } from 'zod';
import type { Anomaly } from './checker.js';
import { defineRegisterChecker } from './define-register-checker.js';
import {
  type FinalSight,
  impossibleAmong,
  inspectedVersions,
  lacks,
  lastCandidates,
  nodesNotInspected,
} from './final-versions.js';
import type { Version } from './register.js';
import { Witness } from './witness.js';
import { say, strong, enumerate } from '../../reports/words/sentence.js';
import { openingActor, theActor, returnedBy } from '../../reports/words/telling.js';
import { olderByRealTime, withOrder } from '../../reports/words/version-order.js';
import { showValue } from '../../reports/words/show-value.js';

/**
 * Write quorum: at the end at least `copies` replicas hold an acknowledged write or a version that is not older. All
 * replicas are inspected, because a read would hide how many of them hold its value.
 */
export const writeQuorum = defineRegisterChecker({
  guarantee: 'write-quorum',
  title: 'Write quorum',
  isAboutEnd: true,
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
    const nothing = { anomalies: [], chances: 0 };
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
    let chances = 0;
    for (const register of registers.byKey.values()) {
      if (register.key === undefined) continue;
      const sights = latestOfEachNode(inspectedVersions(registers, register));
      for (const version of lastCandidates(register)) {
        if (sights.some(({ operation }) => operation.index < version.acknowledged)) continue;
        chances += sights.length;
        const lacking = sights.filter((sight) => lacks(sight, version));
        if (sights.length - lacking.length < copies) {
          anomalies.push(
            impossibleAmong('write-quorum', register, lacking) ??
              shortage(version, lacking, sights.length, copies),
          );
        }
      }
    }
    return { anomalies, chances };
  },
  anomalies: {
    /** At the end fewer replicas hold an acknowledged write than promised. */
    'under-replicated-write': {
      headline: (key) => `Too few replicas hold an acknowledged write to ${key}`,
      tell(telling) {
        const write =
          telling.operations.find(({ f, input }) => f === 'write' && input === telling.fact('written')) ??
          telling.operations.find(({ f }) => f === 'write');
        if (!write) return undefined;
        const figure = (name: string): string => showValue(telling.fact(name));
        const { key } = telling.anomaly;
        const lacking = telling.operations.filter(({ f }) => f === 'inspect');
        const others = lacking
          .slice(0, 5)
          .map(
            (replica) => say`${theActor(replica)} held ${telling.pair(returnedBy(replica, key), replica)}`,
          );
        const more = lacking.length > 5 ? ` and ${lacking.length - 5} more held something older` : '';
        const sources = [...new Set(lacking.map((replica) => telling.sourceOf(replica)))];
        return {
          sentence: say`${openingActor(write)}'s ${telling.what(write)} was ${telling.acknowledged(write)}, so ${figure('copies')} of ${figure('asked')} replicas ought to hold it or something newer. Asked in the end, ${strong(`only ${figure('held')} did`)}: ${enumerate(others)}${more}.`,
          ...(sources.length === 1 && withOrder(olderByRealTime(telling, sources[0], write))),
          ...(sources.length > 1 && {
            order: say`The order of versions comes from real time: each write that these replicas hold had been acknowledged before ${telling.whose(write)} began.`,
          }),
        };
      },
    },
  },
});

/** Returns the latest answer of each node, so that a node that was asked twice counts once. */
function latestOfEachNode(sights: readonly FinalSight[]): FinalSight[] {
  return [...new Map(sights.map((sight) => [sight.operation.node, sight])).values()];
}

function shortage(version: Version, lacking: readonly FinalSight[], asked: number, copies: number): Anomaly {
  const witness = new Witness().add(version.write);
  for (const { version: held } of lacking) if (held) witness.older(held, version);
  for (const { operation, version: held } of lacking) {
    witness
      .add(operation)
      .relate(version.write, operation, 'real time')
      .relate(held?.write, operation, 'reads from')
      .relate(operation, version.write, 'older version');
  }
  return witness.anomaly({
    kind: 'under-replicated-write',
    guarantee: 'write-quorum',
    register: version.register,
    versionOrder: 'real time',
    facts: { written: version.value, copies, held: asked - lacking.length, asked },
  });
}
