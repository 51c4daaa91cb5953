// Bounded staleness, and the count of the writes that a read missed.

import { z } from 'zod';
import type { Anomaly, FactsOf } from '../../api/anomaly.js';
import { actorName, explainVersionOrder, otherKeysOf, returnedBy } from '../../api/explainer.js';
import { formatDuration, pluralize } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { defineReadChecker } from '../register/register-checker.js';
import type { Register, Version } from '../register/registers.js';
import { PrefixCounts } from './fenwick.js';

declare module '../../api/anomaly.js' {
  interface AnomalyFacts {
    /** Exactly one of the two bounds is present: the one that was exceeded. */
    'too-stale-read': {
      returned: Value;
      staleForMs: number;
      missed: number;
      maxStaleMs?: number;
      maxStaleVersions?: number;
    };
  }
}

const NS_PER_MS = 1e6;

/**
 * Bounded staleness (Terry, "Replicated data consistency explained through baseball", CACM 2013): when a read is invoked,
 * the value that it returns has been overwritten for at most `maxStaleMs`, and by at most `maxStaleVersions`
 * acknowledged writes. If both bounds are given, both apply.
 *
 *     p1  ├─ write x 1 ─┤  ├─ write x 2 ─┤
 *     p2                                    … maxStaleMs …  ├─ read x: 1 ─┤
 */
export const boundedStaleness = defineReadChecker({
  guarantee: 'bounded-staleness',
  title: 'Bounded staleness',
  meaning: 'A read lags behind acknowledged writes by at most a given time or number of versions.',
  parameters: {
    maxStaleMs: {
      schema: z.number().nonnegative(),
      option: '--max-stale <duration>',
      notation: 'duration',
      help: 'maximum time that a read may lag behind acknowledged writes',
    },
    maxStaleVersions: {
      schema: z.int().nonnegative(),
      option: '--max-stale-versions <count>',
      notation: 'whole',
      help: 'maximum number of acknowledged writes that a read may miss',
    },
  },
  what: 'reads after an acknowledged write of the key',
  find({ byKey, reads }, { maxStaleMs = Infinity, maxStaleVersions = Infinity, maxAnomalies }) {
    const anomalies: Anomaly[] = [];
    if (maxStaleMs === Infinity && maxStaleVersions === Infinity) {
      return {
        anomalies,
        checked: 0,
        why: 'No staleness bound was given. Use --max-stale or --max-stale-versions.',
      };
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
      const bound = isLate ? { maxStaleMs } : { maxStaleVersions };
      const proof = isLate
        ? [missed.first as Operation]
        : newerWrites(operation, version, maxStaleVersions + 1);
      anomalies.push(tooStale(operation, version, proof, { ...facts, ...bound }));
    }
    return { anomalies, count, checked };
  },
  anomalies: {
    'too-stale-read': {
      headline: (key) => `Staleness bound exceeded on ${key}`,
      explain(explainer) {
        const { conclusion } = explainer;
        if (!conclusion) return undefined;
        const { read, newer: write } = conclusion;
        const { key } = explainer.anomaly;
        const { missed, maxStaleMs, maxStaleVersions = 0 } = explainer.facts;
        const excess =
          maxStaleMs === undefined
            ? `The read missed ${pluralize(missed, 'newer acknowledged write')}, and the bound is ${maxStaleVersions}.`
            : `That exceeds the bound of ${formatDuration(maxStaleMs * NS_PER_MS)}.`;
        return {
          sentence: say`At ${explainer.time(read.invokedAt)}, ${actorName(read)} read ${explainer.key}${otherKeysOf(read, key)} and got ${explainer.pair(returnedBy(read, key), read)}, but ${explainer.describeWithActor(write)} had been ${explainer.acknowledged(write)}, ${formatDuration(read.invokedAt - write.completedAt)} earlier. ${strong(excess)}`,
          order: explainVersionOrder(explainer),
        };
      },
    },
  },
});

/** Returns the first `limit` writes that are newer than a version and were acknowledged before a read. */
function newerWrites(read: Operation, { register, acknowledged }: Version, limit: number): Operation[] {
  const found: Operation[] = [];
  for (
    let i = register.invokedUpTo(acknowledged);
    found.length < limit && i < register.versions.length;
    i++
  ) {
    const newer = register.versions[i] as Version;
    if (newer.acknowledged < read.index) found.push(newer.write as Operation);
  }
  return found;
}

function tooStale(
  read: Operation,
  returned: Version,
  missed: readonly Operation[],
  facts: FactsOf<'too-stale-read'>,
): Anomaly {
  const witness = new Witness().add(returned.write, ...missed, read);
  for (const newer of missed) {
    witness.relate(returned.write, newer, 'real time').relate(newer, read, 'real time');
  }
  return witness.relate(returned.write, read, 'wr').relate(read, missed[0], 'rw').anomaly({
    kind: 'too-stale-read',

    register: returned.register,
    versionOrder: 'real time',
    facts,
  });
}

/** The writes that a read missed. */
export interface Missed {
  /** Number of writes that are newer than the returned one and were acknowledged before the read. */
  readonly count: number;
  /** The first of these to be acknowledged. */
  readonly first: Operation | undefined;
  /**
   * The last to be invoked among all writes acknowledged before the read. If the read missed any write, it missed
   * this one.
   */
  readonly newest: Operation | undefined;
}

/** Counts the writes that reads of one register missed, in O(log n) per read. Reads must come in invocation order. */
export class MissedWrites {
  readonly #register: Register;
  /** Indexes of the acknowledged versions, in acknowledgment order. */
  readonly #byAcknowledged: readonly number[];
  readonly #acknowledged: PrefixCounts;
  #count = 0;
  #newest = -1;

  constructor(register: Register) {
    this.#register = register;
    const { versions } = register;
    this.#byAcknowledged = [...versions.keys()]
      .filter((index) => (versions[index] as Version).acknowledged < Infinity)
      .sort((a, b) => (versions[a] as Version).acknowledged - (versions[b] as Version).acknowledged);
    this.#acknowledged = new PrefixCounts(versions.length);
  }

  /** Returns the writes that a read of a version missed. */
  of(read: Operation, version: Version): Missed {
    this.#acknowledgeBefore(read.index);
    const register = this.#register;
    const older = this.#acknowledged.ofFirst(register.invokedUpTo(version.acknowledged));
    const count = this.#count - older;
    const first = count > 0 ? register.firstAcknowledgedAfter(version.acknowledged)?.write : undefined;
    return { count, first, newest: register.versions[this.#newest]?.write };
  }

  #acknowledgeBefore(eventIndex: number): void {
    const { versions } = this.#register;
    for (; this.#count < this.#byAcknowledged.length; this.#count++) {
      const next = this.#byAcknowledged[this.#count] as number;
      if ((versions[next] as Version).acknowledged > eventIndex) break;
      this.#acknowledged.add(next);
      this.#newest = Math.max(this.#newest, next);
    }
  }
}
