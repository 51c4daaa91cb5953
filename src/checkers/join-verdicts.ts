import { outcomeOf } from './cause.js';
import { latticeOf } from './lattice.js';
import type { Verdict } from './verdict.js';

/** Combines the verdicts on one history by different guarantees. All other fields come from the first. */
export function joinVerdicts(first: Verdict, second: Verdict): Verdict {
  // Crashes and protocol violations are causes of both verdicts.
  const causes = new Map([...first.causes, ...second.causes].map((cause) => [JSON.stringify(cause), cause]));
  const judgements = [...first.judgements, ...second.judgements];
  const staleness = second.staleness ?? first.staleness;
  return {
    ...first,
    ...outcomeOf([...causes.values()]),
    judgements,
    ...((first.places || second.places) && { places: { ...first.places, ...second.places } }),
    lattice: latticeOf(judgements),
    ...(staleness && { staleness }),
  };
}
