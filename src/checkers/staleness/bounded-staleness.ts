import { z } from 'zod';
import type { Operation } from '../../history/operation.js';
import type { Anomaly } from '../checker.js';
import { defineReadChecker } from '../define-register-checker.js';
import type { Version } from '../register.js';
import { Witness } from '../witness.js';
import { MissedWrites } from './missed-writes.js';
import { say, strong } from '../../../reports/words/sentence.js';
import { theActor, returnedBy, companions } from '../../../reports/words/telling.js';
import { orderOfConclusion, withOrder } from '../../../reports/words/version-order.js';
import { counted, formatDuration } from '../../../reports/words/quantity.js';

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
      return { anomalies, chances: 0, why: 'Nobody said how stale a read may be.' };
    }
    const missedWrites = Array.from(byKey.values(), (register) => new MissedWrites(register));
    let [chances, count] = [0, 0];
    for (const { operation, register, version } of reads) {
      if (!version) continue;
      const missed = (missedWrites[register.number] as MissedWrites).of(operation, version);
      if (missed.newest) chances++;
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
    return { anomalies, count, chances };
  },
  anomalies: {
    /** A read returned a value that had been out of date for longer, or by more writes, than promised. */
    'too-stale-read': {
      headline: (key) => `Read of ${key} staler than allowed`,
      tell(telling) {
        const { conclusion } = telling;
        if (!conclusion) return undefined;
        const { read, newer: write } = conclusion;
        const { key } = telling.anomaly;
        const [allowedMs, allowedVersions] = [telling.fact('maxStaleMs'), telling.fact('maxStaleVersions')];
        const missed = Number(telling.fact('missed'));
        const opening = say`At ${telling.at(read.invokedAt)} ${theActor(read)} began to read ${telling.key}${companions(read, key)} and got ${telling.pair(returnedBy(read, key), read)}.`;
        const late =
          allowedMs !== null
            ? strong(`that is stale for longer than the ${formatDuration(Number(allowedMs) * 1e6)} allowed.`)
            : strong(
                `it missed ${counted(missed, 'newer acknowledged write')}, and at most ${Number(allowedVersions)} may be missed.`,
              );
        return {
          sentence: say`${opening} But ${telling.whose(write)} had been ${telling.acknowledged(write)}, ${formatDuration(read.invokedAt - write.completedAt)} earlier: ${late}`,
          ...withOrder(orderOfConclusion(telling)),
        };
      },
    },
  },
});

/** Returns the first `few` writes that are newer than a version and were acknowledged before a read. */
function newerWrites(read: Operation, { register, acknowledged }: Version, few: number): Operation[] {
  const found: Operation[] = [];
  for (
    let at = register.invokedUpTo(acknowledged);
    found.length < few && at < register.versions.length;
    at++
  ) {
    const newer = register.versions[at] as Version;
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
  return witness.relate(returned.write, read, 'reads from').relate(read, missed[0], 'older version').anomaly({
    kind: 'too-stale-read',
    guarantee: 'bounded-staleness',
    register: returned.register,
    versionOrder: 'real time',
    facts,
  });
}
