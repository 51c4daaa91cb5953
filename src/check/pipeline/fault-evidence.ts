import type { FaultEvidence } from '../../api/verdict.js';
import { PROTOCOL_BREACH } from '../../history/event.js';
import type { FaultWindow, History } from '../../history/operation.js';

/**
 * Returns how a run was affected by its faults: for each kind, how often it was injected, and how many operations were
 * under way while it lasted.
 * @param planned kinds to list even if none of them was injected
 */
export function faultEvidence(
  { faults, operations, failedFaults = [] }: History,
  planned: readonly string[],
): FaultEvidence[] {
  const known = [...planned, ...failedFaults.map(({ kind }) => kind)];
  const kinds = new Map<string, FaultWindow[]>(known.map((kind) => [kind, []]));
  for (const fault of faults) {
    if (fault.kind === PROTOCOL_BREACH) continue;
    const windows = kinds.get(fault.kind);
    if (windows) windows.push(fault);
    else kinds.set(fault.kind, [fault]);
  }
  return [...kinds].map(([kind, windows]) => {
    const during = overlapWith(windows);
    let met = 0;
    for (const { invokedAt, endedAt } of operations) if (during(invokedAt, endedAt)) met++;
    const failures = failedFaults.filter((failedFault) => failedFault.kind === kind);
    const [first] = failures;
    const why =
      first && `it could not be ${first.attempt === 'inject' ? 'injected' : 'healed'}: ${first.why}`;
    return {
      kind,
      injected: windows.length,
      operations: met,
      ...(why !== undefined && { failed: { count: failures.length, why } }),
    };
  });
}

/** Returns a function that says whether an interval overlaps one of the windows. */
export function overlapWith(windows: readonly FaultWindow[]): (from: number, to: number) => boolean {
  const sorted = [...windows].sort((a, b) => a.from - b.from);
  /** The latest end among the windows up to each index. */
  const ends: number[] = [];
  for (const { to } of sorted) ends.push(Math.max(to, ends.at(-1) ?? -Infinity));
  return (from, to) => {
    let low = 0;
    let high = sorted.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((sorted[middle] as FaultWindow).from > to) high = middle;
      else low = middle + 1;
    }
    return low > 0 && (ends[low - 1] as number) >= from;
  };
}
