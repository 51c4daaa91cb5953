// Describes what the faults of a run achieved, and which of them waited for recovery.

import type { FaultImpact, RunImpact } from '../../src/api/verdict.js';
import { groupBy } from '../../src/base/collections.js';
import { showText } from '../../src/base/escape.js';
import { formatCount, pluralize } from '../../src/base/format.js';
import type { FaultDelay } from '../../src/history/operation.js';
import type { RunRecord } from '../../src/run/record.js';
import { formatMs, outOf, present } from './phrases.js';

function describeSlowestRecovery(faults: readonly FaultImpact[]): string | false {
  const slowestMs = faults.reduce((max, { recoveryMs = 0 }) => Math.max(max, recoveryMs), 0);
  return slowestMs > 0 && `slowest recovery ${formatMs(slowestMs)}`;
}

/** Summarizes the impact of all faults in a few phrases. Returns undefined if there were none. */
export function describeImpact(impact: RunImpact | undefined, label = 'Impact'): string | undefined {
  if (!impact) return undefined;
  const { leaderChanges, outages, unavailableMs, faults } = impact;
  const phrases = [
    leaderChanges !== undefined && pluralize(leaderChanges, 'leader change'),
    outages === 0
      ? 'no outage'
      : `unavailable for ${formatMs(unavailableMs)} in ${pluralize(outages, 'outage')}`,
    describeSlowestRecovery(faults),
  ];
  return `${label}: ${present(phrases).join('; ')}.`;
}

/** Summarizes the impact of each kind of fault: `kill: 2 of 5 overlapped an outage, …`. */
export function describeImpactByKind(impact: RunImpact | undefined): string[] {
  return [...groupBy(impact?.faults ?? [], ({ kind }) => kind)].map(([kind, faults]) => {
    const count = (matches: (fault: FaultImpact) => boolean): number => faults.filter(matches).length;
    const late = count(({ duringOutage }) => duringOutage);
    const phrases = [
      `${outOf(
        count(({ unavailableMs }) => unavailableMs > 0),
        faults.length,
      )} overlapped an outage`,
      late > 0 && `${formatCount(late)} started during one`,
      impact?.leaderChanges !== undefined &&
        `${formatCount(count(({ leaderChanges = 0 }) => leaderChanges > 0))} with a leader change`,
      describeSlowestRecovery(faults),
    ];
    return `${showText(kind, 30)}: ${present(phrases).join(', ')}.`;
  });
}

/** The headings of the cells that `impactCells` returns. */
export const impactColumns = ['Delayed by', 'Unavailable', 'Recovery', 'Leader changes'] as const;

/** Returns the impact of one fault as table cells. */
export function impactCells({ history, verdict }: RunRecord, id: string): string[] {
  const impact = verdict.impact?.faults.find((fault) => fault.id === id);
  if (!impact) return impactColumns.map(() => '');
  const delay = history.faultDelays?.find((fault) => fault.id === id);
  const { unavailableMs, duringOutage, recoveryMs, leaderChanges } = impact;
  return [
    delay ? `${formatMs(delay.delayMs)}${delay.outcome === 'timed-out' ? ' (no recovery)' : ''}` : '',
    unavailableMs === 0 ? 'no' : `${formatMs(unavailableMs)}${duringOutage ? ' (already down)' : ''}`,
    recoveryMs === undefined ? 'not observed' : recoveryMs === 0 ? 'immediate' : formatMs(recoveryMs),
    leaderChanges === undefined ? 'unknown' : formatCount(leaderChanges),
  ];
}

/** Counts the faults that waiting for recovery delayed or skipped. Returns undefined if there are none. */
export function describeDelays(delays: readonly FaultDelay[] = []): string | undefined {
  if (delays.length === 0) return undefined;
  const count = (wanted: FaultDelay['outcome']): number =>
    delays.filter(({ outcome }) => outcome === wanted).length;
  const [timedOut, skipped] = [count('timed-out'), count('skipped')];
  const phrases = [
    `${pluralize(delays.length - skipped, 'fault')} delayed`,
    timedOut > 0 && `${formatCount(timedOut)} started without it`,
    skipped > 0 && `${formatCount(skipped)} skipped`,
  ];
  return `Waiting for recovery (--fault-overlap): ${present(phrases).join(', ')}.`;
}

/** Returns notes on a run that found nothing but may have tested less than it appears to. */
export function impactNotes({ verdict, history, clusterKind }: RunRecord): string[] {
  const { impact, evidence, valid, causes } = verdict;
  if (valid === false) return [];
  const { executed = 0, refusedByFollowers = 0 } = evidence ?? {};
  // The simulated stores without a leader are meant to stay available.
  const isUndisturbed =
    impact?.outages === 0 && (impact.leaderChanges ?? (clusterKind === 'simulation' ? undefined : 0)) === 0;
  const observed = impact?.leaderChanges === 0 ? 'no outage and no leader change' : 'no outage';
  return present([
    isUndisturbed &&
      impact.faults.some(({ kind }) => kind !== 'clock') &&
      !causes?.some(({ kind }) => kind === 'ineffective-fault') &&
      `The faults caused ${observed}, so failover may be untested. Try a longer --fault-duration or --time-limit.`,
    refusedByFollowers > executed / 4 &&
      clusterKind !== 'simulation' &&
      // A client that redirects is still refused while there is no leader.
      history.operations.every(({ redirectedFrom }) => redirectedFrom === undefined) &&
      `Followers refused ${outOf(refusedByFollowers, executed)} operations. To retry them on the leader, throw new Redirect(leader) in the client.`,
  ]);
}
