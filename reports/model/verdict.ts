// The report model turns the results of runs, campaigns, experiments and searches into text without any formatting. The
// terminal, HTML, Markdown and JUnit reports only lay this text out, so all formats say the same thing. Everything that
// comes from the system under test passes through `showText` or `showName`, which truncate it and escape control
// characters; each format adds its own escaping.
//
// This file has the headline of a run. Read guarantees.ts, anomalies.ts and activity.ts next. faults.ts, logs.ts,
// staleness.ts and settings.ts add detail, and campaign.ts, experiment.ts, causality.ts and schedule.ts cover searches.

import type { Guarantee } from '../../src/api/checker.js';
import type { GuaranteeResult, Verdict } from '../../src/api/verdict.js';
import { showText } from '../../src/base/escape.js';
import { resultsToReport, unclaimedViolations } from '../../src/check/pipeline/hierarchy.js';
import { NOT_JOINED, REPLICA_CRASH } from '../../src/history/event.js';
import type { RunRecord } from '../../src/run/record.js';
import { availabilityWarning } from './activity.js';
import { inlineTitle, unsupportedIn, violatesClaim } from './guarantees.js';
import { capitalize, listSome, present } from './phrases.js';

/** The color class of a result. `observed` marks a violation of a guarantee that was not claimed. */
export type Tone = 'passed' | 'failed' | 'unknown' | 'observed';

/** Returns the word for a verdict in every format except JSON. */
export function verdictLabel(valid: Verdict['valid']): 'PASS' | 'FAIL' | 'UNKNOWN' {
  if (valid === 'unknown') return 'UNKNOWN';
  return valid ? 'PASS' : 'FAIL';
}

/** Returns the tone of a verdict's `valid` field. */
export function toneOf(valid: Verdict['valid']): Tone {
  if (valid === 'unknown') return 'unknown';
  return valid ? 'passed' : 'failed';
}

/** Returns the tone of a verdict. It is `passed` only if no guarantee at all was violated. */
export function toneOfVerdict(verdict: Verdict): Tone {
  return verdict.valid === true && unclaimedViolations(verdict).length > 0
    ? 'observed'
    : toneOf(verdict.valid);
}

/** Returns the tone of a guarantee's result. */
export function toneOfResult({ holds, claim }: GuaranteeResult): Tone {
  return holds === false && !claim ? 'observed' : toneOf(holds);
}

/**
 * Returns the opening sentences of a report: the verdict, a warning if most operations were not served, and, unless the
 * run failed, the violated guarantees that were not claimed.
 * @param detailed whether to mention the evidence; a short headline of one sentence has no period
 * @param maxNames maximum number of violated guarantees to name
 */
export function headline(run: RunRecord, { detailed = false, maxNames = 3 } = {}): string {
  const { verdict } = run;
  const summary = detailed ? detailedSummary(verdict) : `${verdictSummary(verdict)}.`;
  const warning = availabilityWarning(run)?.sentence;
  const sentences = present(
    verdict.valid === false ? [summary, warning] : [warning, summary, describeUnclaimed(verdict, maxNames)],
  );
  return detailed || sentences.length > 1 ? sentences.join(' ') : verdictSummary(verdict);
}

/** Returns the verdict as a short sentence without a period. */
export function verdictSummary(verdict: Verdict): string {
  const { valid, results, requested } = verdict;
  if (valid === false) return failureSummary(verdict);
  if (valid === true) {
    if (requested) return 'All checked guarantees hold';
    if (unclaimedViolations(verdict).length > 0) return 'No claim is violated';
    return results.some(({ claim }) => claim && !claim.required)
      ? 'All claims hold'
      : 'All required guarantees hold';
  }
  if (!requested && !results.some(({ claim }) => claim)) {
    return verdict.suspended?.length
      ? 'No claim applies to this run'
      : 'The target makes no claims with these options';
  }
  return results.length === 0 ? 'Nothing could be checked' : 'Not enough evidence for a verdict';
}

function detailedSummary(verdict: Verdict): string {
  const { valid, requested, results } = verdict;
  const summary = verdictSummary(verdict);
  if (valid === true && (requested || unclaimedViolations(verdict).length === 0))
    return `${summary}, with sufficient evidence.`;
  if (valid !== 'unknown' || !results.some(({ claim }) => claim)) return `${summary}.`;
  const unsupported = showText(unsupportedIn(verdict).join(', '), 200);
  if (unsupported !== '') return `No violation was found, but ${unsupported} could not be checked.`;
  if (verdict.evidence && results.every(({ claim, holds }) => !claim || holds === true)) {
    return 'No violation was found, but there is too little evidence for a pass.';
  }
  return `No violation was found, but not every ${requested ? 'guarantee' : 'claim'} could be checked.`;
}

function failureSummary(verdict: Verdict): string {
  const reported = resultsToReport(verdict).filter(violatesClaim);
  // A violated claim can be hidden behind a weaker guarantee that is not claimed.
  const violated = reported.length > 0 ? reported : verdict.results.filter(violatesClaim);
  if (violated.length === 0) {
    const kinds = new Set(verdict.faults.map(({ kind }) => kind));
    if (kinds.has(REPLICA_CRASH)) return 'A replica crashed';
    return kinds.has(NOT_JOINED) ? 'A node did not recover' : 'A node violated the protocol';
  }
  const clause = (count: number, noun: string): string | false =>
    count > 0 && (count === 1 ? `a ${noun} is violated` : `${count} ${noun}s are violated`);
  const required = violated.filter(({ claim }) => claim?.required).length;
  const clauses = verdict.requested
    ? [clause(violated.length, 'guarantee')]
    : [clause(violated.length - required, 'claim'), clause(required, 'required guarantee')];
  return capitalize(present(clauses).join(', and '));
}

/** Names the violated guarantees of a run that were not claimed. Returns undefined if there are none. */
export function describeUnclaimed(verdict: Verdict, maxNames = Infinity): string | undefined {
  const names = unclaimedViolations(verdict).map(({ guarantee }) => guarantee);
  return listViolations(names, verdict.requested ? 'required' : 'claimed', maxNames);
}

/**
 * Names violated guarantees that do not affect the verdict. Returns undefined if there are none.
 * @param qualifier what the guarantees are not, such as `claimed`
 */
export function listViolations(
  names: readonly Guarantee[],
  qualifier: string,
  maxNames: number,
): string | undefined {
  if (names.length === 0) return undefined;
  // One more name takes no more space than "and 1 more".
  const limit = names.length === maxNames + 1 ? Infinity : maxNames;
  return `Violated but not ${qualifier}: ${listSome(names.map(inlineTitle), limit)}.`;
}
