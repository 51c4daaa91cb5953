import { z } from 'zod';
import type { Anomaly, AnomalyKind } from '../../api/anomaly.js';
import { type Guarantee, guaranteeSchema } from '../../api/checker.js';
import type { Verdict } from '../../api/verdict.js';
import { fileNameSchema } from '../../base/file-name.js';
import { weakerThan } from '../../check/pipeline/hierarchy.js';
import type { History, Operation } from '../../history/operation.js';

/** A way in which a promise was broken, in as much detail as distinguishes one failure from another. */
export interface Failure {
  /** The first of the promised guarantees that anomalies of this kind violated. */
  readonly guarantee: Guarantee;
  readonly kind: AnomalyKind;
  /**
   * Shape of the smallest anomaly: its operations by name and the number of processes, such as `2 write, 1 read by 2`.
   */
  readonly shape: string;
  /** Other claims that anomalies of this kind violated, except those whose violation follows from one that is listed. */
  readonly alsoViolates?: readonly Guarantee[];
}

/** Schema of a failure in a file. */
export const failureSchema = z.looseObject({
  guarantee: guaranteeSchema,
  kind: fileNameSchema,
  shape: z.string(),
  alsoViolates: z.array(guaranteeSchema).optional(),
});

/** Maximum number of operations that are counted by name; larger anomalies are distinguished by their size alone. */
const MAX_COUNTED = 12;

/** Lists the failures of a run, one for each kind of anomaly that broke a promise. */
export function failuresOf({ results }: Verdict, { operations }: History): Failure[] {
  const kinds = new Map<AnomalyKind, Failure>();
  const byIndex = new Map<number, Operation>();
  // A read of an impossible value violates most guarantees, and integrity is the one that describes it.
  const rank = ({ guarantee }: { guarantee: Guarantee }): number => (guarantee === 'integrity' ? 0 : 1);
  for (const { guarantee, claim, holds, anomalies } of results.toSorted((a, b) => rank(a) - rank(b))) {
    if (!claim || holds !== false) continue;
    for (const anomaly of anomalies) {
      const first = kinds.get(anomaly.kind);
      if (first) {
        const { alsoViolates = [] } = first;
        const follows = (listed: Guarantee): boolean =>
          listed === guarantee || weakerThan(guarantee).has(listed);
        if (![first.guarantee, ...alsoViolates].some(follows)) {
          kinds.set(anomaly.kind, { ...first, alsoViolates: [...alsoViolates, guarantee] });
        }
        continue;
      }
      if (byIndex.size === 0) for (const operation of operations) byIndex.set(operation.index, operation);
      kinds.set(anomaly.kind, { guarantee, kind: anomaly.kind, shape: shapeOf(anomaly, byIndex) });
    }
  }
  return [...kinds.values()];
}

function shapeOf({ operations }: Anomaly, byIndex: ReadonlyMap<number, Operation>): string {
  if (operations.length > MAX_COUNTED) return `${operations.length} operations`;
  const counts = new Map<string, number>();
  const processes = new Set<number>();
  for (const index of operations) {
    const { f = '?', process = -1 } = byIndex.get(index) ?? {};
    counts.set(f, (counts.get(f) ?? 0) + 1);
    processes.add(process);
  }
  const names = [...counts].sort(([a], [b]) => (a < b ? 1 : -1)).map(([f, count]) => `${count} ${f}`);
  return `${names.join(', ')} by ${processes.size}`;
}
