import { outcomeOf } from '../../api/cause.js';
import type { Verdict } from '../../api/verdict.js';
import { latticeOf } from './lattice.js';

/** Combines the verdicts on one history by different guarantees. All other fields come from the first. */
export function joinVerdicts(first: Verdict, second: Verdict): Verdict {
  // Crashes and protocol violations are causes of both verdicts.
  const causes = new Map([...first.causes, ...second.causes].map((cause) => [JSON.stringify(cause), cause]));
  const results = [...first.results, ...second.results];
  const staleness = second.staleness ?? first.staleness;
  return {
    ...first,
    ...outcomeOf([...causes.values()]),
    results,
    ...((first.sourcePositions || second.sourcePositions) && {
      sourcePositions: { ...first.sourcePositions, ...second.sourcePositions },
    }),
    lattice: latticeOf(results),
    ...(staleness && { staleness }),
  };
}
