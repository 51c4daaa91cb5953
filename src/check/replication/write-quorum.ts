import { z } from 'zod';
import type { Anomaly } from '../../api/checker.js';
import { openingActor, returnedBy, theActor } from '../../api/explainer.js';
import { olderByRealTime, withOrder } from '../../api/version-order.js';
import { enumerate, say, strong } from '../../base/sentence.js';
import { showValue } from '../../history/show-value.js';
import { Witness } from '../core/witness.js';
import { defineRegisterChecker } from '../register/define-register-checker.js';
import type { Version } from '../register/register.js';
import {
  type FinalSight,
  impossibleAmong,
  inspectedVersions,
  lacks,
  lastCandidates,
  nodesNotInspected,
} from './final-versions.js';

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
