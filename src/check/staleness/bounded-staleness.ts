import { z } from 'zod';
import type { Anomaly } from '../../api/anomaly.js';
import { actorName, explainVersionOrder, otherKeysOf, returnedBy, withOrder } from '../../api/explainer.js';
import { formatDuration, pluralize } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { defineReadChecker } from '../register/register-checker.js';
import type { Version } from '../register/registers.js';
import { MissedWrites } from './missed-writes.js';

const NS_PER_MS = 1e6;

/**
 * Bounded staleness (Terry, "Replicated data consistency explained through baseball", CACM 2013): when a read was
 * invoked, the value that it returns had been overwritten for at most `maxStaleMs`, and by at most `maxStaleVersions`
 * acknowledged writes. If both bounds are given, both apply.
 *
 *     p1  ├─ write x 1 ─┤  ├─ write x 2 ─┤
 *     p2                                    … maxStaleMs …  ├─ read x: 1 ─┤
 */
export const boundedStaleness = defineReadChecker({
  guarantee: 'bounded-staleness',
  title: 'Bounded staleness',
  meaning: 'A read is behind acknowledged writes by no more than a bound.',
  summary: 'a read is behind acknowledged writes by no more than so many versions, or so long',
  parameters: {
    maxStaleMs: {
      schema: z.number().nonnegative(),
      option: '--max-stale <duration>',
      notation: 'duration',
      help: 'maximum time since a value that a read returns was overwritten',
    },
    maxStaleVersions: {
      schema: z.int().nonnegative(),
      option: '--max-stale-versions <count>',
      notation: 'whole',
      help: 'maximum number of acknowledged writes by which it was overwritten',
    },
  },
  what: 'reads after an acknowledged write of the key',
  find({ byKey, reads }, { maxStaleMs = Infinity, maxStaleVersions = Infinity, maxAnomalies }) {
    const anomalies: Anomaly[] = [];
    if (maxStaleMs === Infinity && maxStaleVersions === Infinity) {
      return { anomalies, checked: 0, why: 'Nobody said how stale a read may be.' };
    }
    const missedWrites = Array.from(byKey.values(), (register) => new MissedWrites(register));
    let [checked, count] = [0, 0];
    for (const { operation, register, version } of reads) {
      if (!version) continue;
      const missed = (missedWrites[register.number] as MissedWrites).of(operation, version);
      if (missed.newest) checked++;
      const staleForNs = missed.first ? operation.invokedAt - missed.first.completedAt : 0;
      const isLate = staleForNs > maxStaleMs * NS_PER_MS;
      if (!isLate && missed.count <= maxStaleVersions) continue;
      count++;
      if (anomalies.length === maxAnomalies) continue;
      const facts = { returned: version.value, staleForMs: staleForNs / NS_PER_MS, missed: missed.count };
      anomalies.push(
        isLate
          ? tooStale(operation, version, [missed.first as Operation], { ...facts, maxStaleMs })
          : tooStale(operation, version, newerWrites(operation, version, maxStaleVersions + 1), {
              ...facts,
              maxStaleVersions,
            }),
      );
    }
    return { anomalies, count, checked };
  },
  anomalies: {
    /** A read returned a value that had been out of date for longer, or by more writes, than promised. */
    'too-stale-read': {
      headline: (key) => `Read of ${key} staler than allowed`,
      explain(explainer) {
        const { conclusion } = explainer;
        if (!conclusion) return undefined;
        const { read, newer: write } = conclusion;
        const { key } = explainer.anomaly;
        const [allowedMs, allowedVersions] = [
          explainer.fact('maxStaleMs'),
          explainer.fact('maxStaleVersions'),
        ];
        const missed = Number(explainer.fact('missed'));
        const opening = say`At ${explainer.at(read.invokedAt)} ${actorName(read)} began to read ${explainer.key}${otherKeysOf(read, key)} and got ${explainer.pair(returnedBy(read, key), read)}.`;
        const late =
          allowedMs !== null
            ? strong(`that is stale for longer than the ${formatDuration(Number(allowedMs) * 1e6)} allowed.`)
            : strong(
                `it missed ${pluralize(missed, 'newer acknowledged write')}, and at most ${Number(allowedVersions)} may be missed.`,
              );
        return {
          sentence: say`${opening} But ${explainer.whose(write)} had been ${explainer.acknowledged(write)}, ${formatDuration(read.invokedAt - write.completedAt)} earlier: ${late}`,
          ...withOrder(explainVersionOrder(explainer)),
        };
      },
    },
  },
});

/** Returns the first `few` writes that are newer than a version and were acknowledged before a read. */
function newerWrites(read: Operation, { register, acknowledged }: Version, few: number): Operation[] {
  const found: Operation[] = [];
  for (let i = register.invokedUpTo(acknowledged); found.length < few && i < register.versions.length; i++) {
    const newer = register.versions[i] as Version;
    if (newer.acknowledged < read.index) found.push(newer.write as Operation);
  }
  return found;
}

function tooStale(
  read: Operation,
  returned: Version,
  missed: readonly Operation[],
  facts: Anomaly['facts'],
): Anomaly {
  const witness = new Witness().add(returned.write, ...missed, read);
  for (const newer of missed) {
    witness.relate(returned.write, newer, 'real time').relate(newer, read, 'real time');
  }
  return witness.relate(returned.write, read, 'wr').relate(read, missed[0], 'rw').anomaly({
    kind: 'too-stale-read',
    guarantee: 'bounded-staleness',
    register: returned.register,
    versionOrder: 'real time',
    facts,
  });
}
