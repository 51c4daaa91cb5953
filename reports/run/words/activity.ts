import type { RunEvidence } from '../../../src/api/verdict.js';
import { showText } from '../../../src/base/escape.js';
import { formatCount, formatPercent, pluralize } from '../../../src/base/format.js';

/** Share of the planned operations below which every report says how many were executed. */
const NOTABLE_SHARE = 0.5;

const outOf = (part: number, all: number): string => `${formatCount(part)} of ${formatCount(all)}`;

/** Describes what a run did, in short phrases; none for verdicts of earlier versions. */
export function activityWords(evidence: RunEvidence | undefined): string[] {
  if (!evidence) return [];
  const { planned, executed, kinds, duringFaults, finalReads, recoveryProbes = [] } = evidence;
  return [
    planned !== undefined && `${outOf(executed, planned)} planned operations executed`,
    ...kinds.map((kind) => `${showText(kind.f, 30)}: ${outOf(kind.succeeded, kind.executed)} succeeded`),
    duringFaults !== undefined && `${formatCount(duringFaults)} succeeded during faults`,
    finalReads.attempted > 0 && `${outOf(finalReads.completed, finalReads.attempted)} final reads completed`,
    ...recoveryProbes.map(
      ({ f, node, attempts, served }) =>
        `${showText(f, 30)}${node === undefined ? '' : ` on ${showText(node, 30)}`}: ${served ? 'served again' : 'still not served'} after healing (${pluralize(attempts, 'attempt')})`,
    ),
  ].filter((phrase) => phrase !== false);
}

/** Says that a run executed far fewer operations than planned; undefined if it did not. */
export function behindPlanWords(evidence: RunEvidence | undefined): string | undefined {
  const { planned = 0, executed = 0 } = evidence ?? {};
  if (executed >= NOTABLE_SHARE * planned) return undefined;
  return `Executed ${outOf(executed, planned)} planned operations (${formatPercent(executed / planned)}).`;
}
