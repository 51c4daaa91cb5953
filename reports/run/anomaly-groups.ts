import type { Anomaly, Guarantee } from '../../src/api/checker.js';
import type { Claim, Verdict } from '../../src/api/verdict.js';
import { groupBy } from '../../src/base/collections.js';
import { withoutVariants } from '../../src/check/pipeline/variants.js';

/** All anomalies of one kind, whichever guarantees they violate. */
export interface AnomalyGroup {
  /** The smallest anomaly, which is shown first. */
  readonly anomaly: Anomaly;
  /** All anomalies in the verdict. Those that several guarantees report for the same operations are listed once. */
  readonly anomalies: readonly Anomaly[];
  /** Minimum number of anomalies that were found; the verdict does not list all of them. */
  readonly count: number;
  /** True if one of the guarantees was promised or required. */
  readonly claimed: boolean;
  /** True if one was required by the user, and the target promised none of them. */
  readonly isOnlyRequired: boolean;
  readonly guarantees: readonly Guarantee[];
}

/** Groups the anomalies of a verdict by kind: broken promises first, and the smallest anomaly first in each group. */
export function anomalyGroups(verdict: Verdict): AnomalyGroup[] {
  const kinds = new Map<
    string,
    {
      anomalies: Map<string, Anomaly>;
      counts: number[];
      claims: Claim[];
      guarantees: Guarantee[];
    }
  >();
  for (const { anomalies, anomalyCount, claim, guarantee } of verdict.results) {
    const ofKind = groupBy(anomalies, ({ kind }) => kind);
    for (const [kind, members] of ofKind) {
      let group = kinds.get(kind);
      if (!group) kinds.set(kind, (group = { anomalies: new Map(), counts: [], claims: [], guarantees: [] }));
      for (const member of members) {
        const operations = [...member.operations].sort((a, b) => a - b).join();
        if (!group.anomalies.has(operations)) group.anomalies.set(operations, member);
      }
      // Where a guarantee has anomalies of one kind only, its count is that of the kind.
      group.counts.push(ofKind.size === 1 ? anomalyCount : members.length);
      if (claim) group.claims.push(claim);
      group.guarantees.push(guarantee);
    }
  }
  return [...kinds.values()]
    .map(({ anomalies, counts, claims, guarantees }) => {
      const sorted = [...anomalies.values()].sort((a, b) => a.operations.length - b.operations.length);
      return {
        anomaly: sorted[0] as Anomaly,
        anomalies: sorted,
        count: Math.max(sorted.length, ...counts),
        claimed: claims.length > 0,
        isOnlyRequired: claims.length > 0 && claims.every(({ required }) => required),
        guarantees: withoutVariants(guarantees),
      };
    })
    .sort(
      (a, b) =>
        Number(b.claimed) - Number(a.claimed) ||
        (isCycle(a.anomaly) && isCycle(b.anomaly) ? sizeOf(a) - sizeOf(b) : 0),
    );
}

/** Returns whether an anomaly is a cycle of transactions, of which the shortest says most. */
const isCycle = ({ facts }: Anomaly): boolean => 'steps' in facts;
const sizeOf = ({ anomaly }: AnomalyGroup): number => anomaly.operations.length;
