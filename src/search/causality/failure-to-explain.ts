import type { Anomaly } from '../../api/anomaly.js';
import type { Verdict } from '../../api/verdict.js';
import type { History } from '../../history/operation.js';
import type { FailureKind } from '../campaign/failure.js';

/** A way in which a run broke its promises, and when it had done so. */
export interface ShownFailure extends FailureKind {
  /** The first anomaly of this kind. */
  readonly anomaly: Anomaly;
  /** Time in nanoseconds at which the last operation that proves the anomaly had ended. */
  readonly completeAt: number;
}

/** Returns the ways in which a run broke its promises, one for each kind of anomaly, in the order of the verdict. */
export function shownFailures({ results }: Verdict, { operations }: History): ShownFailure[] {
  const ends = new Map(
    operations.map(({ index, endedAt, invokedAt }) => [
      index,
      Number.isFinite(endedAt) ? endedAt : invokedAt,
    ]),
  );
  const completeAt = (anomaly: Anomaly): number =>
    anomaly.operations.reduce((last, index) => Math.max(last, ends.get(index) ?? 0), 0);
  const found = new Map<string, ShownFailure>();
  for (const { guarantee, claim, holds, anomalies } of results) {
    if (!claim || holds !== false) continue;
    for (const anomaly of anomalies) {
      const { kind } = anomaly;
      const before = found.get(kind);
      const one: ShownFailure = { guarantee, kind, anomaly, completeAt: completeAt(anomaly) };
      // The same kind can break several promises. The first of them names the failure, as in a campaign.
      if (!before || (before.guarantee === guarantee && one.completeAt < before.completeAt))
        found.set(kind, one);
    }
  }
  return [...found.values()];
}
