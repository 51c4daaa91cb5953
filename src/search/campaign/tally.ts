// A tally aggregates the reports of seeds. Merging is commutative and associative, and adding a seed is merging the
// tally of that one seed, so the result is the same for any order of seeds and any division into shards.

import { definedFields } from '../../base/collections.js';
import { type EvidenceByName, insufficientEvidence, sumEvidence } from './evidence.js';
import { type KnownFailures, markedOccurrences, type Occurrence } from './failure.js';
import type { SeedReport } from './run-seed.js';

type Counts = Readonly<Record<string, number>>;

/** The results of one cell: the number of seeds with each verdict, and their combined evidence. */
export interface Outcomes {
  readonly valid: number;
  readonly unknown: number;
  readonly invalid: number;
  readonly evidence: EvidenceByName;
  /** The number of seeds that violated each unclaimed guarantee. Only a sample of seeds is checked for these. */
  readonly unclaimedViolations?: Counts;
  /** The unknown seed with the lowest number, and the reason. */
  readonly firstUnknown?: { readonly number: number; readonly seed: string; readonly why: string };
}

/** A seed and the size of its run. */
export type SeedSize = Pick<SeedReport, 'number' | 'seed' | 'operations' | 'simulatedMs'>;

/** A failure or crash, and the seeds in which it occurred. It counts as known only if it is known in all of them. */
export interface FailureTally extends Occurrence {
  readonly seeds: number;
  /** The lowest number of these seeds. */
  readonly first: number;
  /** The seed with the fewest operations. */
  readonly smallest: SeedSize;
  /** The seed with the shortest simulated time. */
  readonly fastest: SeedSize;
}

/** The results of a campaign or of one of its shards. */
export interface Tally {
  readonly cells: Readonly<Record<string, Outcomes>>;
  /** Failures by cell and signature, and crashes by cell and message. */
  readonly failures: Readonly<Record<string, FailureTally>>;
  readonly canaries: { readonly planted: number; readonly reported: number };
  /** How many times each kind of fault was injected. */
  readonly faults: Counts;
  /** How many times each probe was reached. */
  readonly probes: Counts;
  readonly seeds: number;
  readonly operations: number;
  readonly simulatedMs: number;
}

/** The tally of no seeds. */
export const emptyTally: Tally = {
  cells: {},
  failures: {},
  canaries: { planted: 0, reported: 0 },
  faults: {},
  probes: {},
  seeds: 0,
  operations: 0,
  simulatedMs: 0,
};

/** Adds a seed to a tally. */
export const addReport = (tally: Tally, report: SeedReport, known?: KnownFailures): Tally =>
  mergeTallies(tally, tallyOfSeed(report, known));

/** Returns the tally of the given seeds. */
export const tallyOf = (reports: readonly SeedReport[], known?: KnownFailures): Tally =>
  reports.reduce((tally, report) => addReport(tally, report, known), emptyTally);

/** A canary counts only toward canaries, faults and probes. */
function tallyOfSeed(report: SeedReport, known?: KnownFailures): Tally {
  const { number, seed, cell, valid, crash, evidence, operations, simulatedMs, faults, probes } = report;
  if (report.canary)
    return { ...emptyTally, faults, probes, canaries: { planted: 1, reported: valid === false ? 1 : 0 } };
  const failures = failuresIn(report, known);
  // A known anomaly does not excuse claims that the seed left undecided, but a known crash explains them.
  const hasOnlyKnownAnomalies =
    crash === undefined && Object.values(failures).every((failure) => failure.known);
  const why = valid === 'unknown' || hasOnlyKnownAnomalies ? report.unknownReason : undefined;
  const verdict = why === undefined ? valid : 'unknown';
  const unclaimed = report.unclaimedViolations ?? [];
  const outcomes: Outcomes = {
    valid: Number(verdict === true),
    unknown: Number(verdict === 'unknown'),
    invalid: Number(verdict === false),
    evidence,
    ...(unclaimed.length > 0 && {
      unclaimedViolations: Object.fromEntries(unclaimed.map((name) => [name, 1])),
    }),
    ...(why !== undefined && { firstUnknown: { number, seed, why } }),
  };
  return {
    ...emptyTally,
    cells: { [cell]: outcomes },
    failures,
    faults,
    probes,
    seeds: 1,
    operations,
    simulatedMs,
  };
}

/** Masks the numbers in a crash message, such as times, which differ between occurrences of the same crash. */
export const crashSignature = (crash = ''): string => crash.replace(/\d+/g, '#');

function failuresIn(report: SeedReport, knownFailures?: KnownFailures): Record<string, FailureTally> {
  const { cell, number, seed, operations, simulatedMs } = report;
  const size: SeedSize = { number, seed, operations, simulatedMs };
  const failures: Record<string, FailureTally> = {};
  for (const occurrence of markedOccurrences(report, knownFailures)) {
    const { failure, crash, known } = occurrence;
    const signature = failure
      ? [failure.guarantee, failure.kind, failure.shape]
      : ['crash', crashSignature(crash)];
    const name = [cell, ...signature].join(' | ');
    // A known failure may match only one of two crashes with the same signature. The new one takes precedence.
    const earlier = failures[name];
    if (earlier && (known || !earlier.known)) continue;
    failures[name] = { seeds: 1, first: number, smallest: size, fastest: size, ...occurrence };
  }
  return failures;
}

/** Merges the tallies of two parts of a campaign. */
export function mergeTallies(a: Tally, b: Tally): Tally {
  return {
    cells: mergeRecords(a.cells, b.cells, mergeOutcomes),
    failures: mergeRecords(a.failures, b.failures, mergeFailures),
    canaries: sumCounts(a.canaries, b.canaries) as Tally['canaries'],
    faults: sumCounts(a.faults, b.faults),
    probes: sumCounts(a.probes, b.probes),
    seeds: a.seeds + b.seeds,
    operations: a.operations + b.operations,
    simulatedMs: a.simulatedMs + b.simulatedMs,
  };
}

/** Ignores inherited properties, because a cell may have a name such as `constructor`. */
function mergeRecords<T>(a: Readonly<Record<string, T>>, b: typeof a, merge: (x: T, y: T) => T): typeof a {
  const merged = Object.entries(b).map(([name, value]) => [
    name,
    Object.hasOwn(a, name) ? merge(a[name] as T, value) : value,
  ]);
  return { ...a, ...(Object.fromEntries(merged) as typeof a) };
}

const sumCounts = (a: Counts = {}, b: Counts = {}): Counts => mergeRecords(a, b, (x, y) => x + y);

function mergeOutcomes(a: Outcomes, b: Outcomes): Outcomes {
  const unclaimed = sumCounts(a.unclaimedViolations, b.unclaimedViolations);
  const isEarlier = (b.firstUnknown?.number ?? Infinity) < (a.firstUnknown?.number ?? Infinity);
  return {
    valid: a.valid + b.valid,
    unknown: a.unknown + b.unknown,
    invalid: a.invalid + b.invalid,
    evidence: sumEvidence(a.evidence, b.evidence),
    ...(Object.keys(unclaimed).length > 0 && { unclaimedViolations: unclaimed }),
    ...definedFields({ firstUnknown: (isEarlier ? b : a).firstUnknown }),
  };
}

function mergeFailures(a: FailureTally, b: FailureTally): FailureTally {
  const { known, overdue, ...earlier } = a.first <= b.first ? a : b;
  const least = (x: SeedSize, y: SeedSize, by: 'operations' | 'simulatedMs'): SeedSize =>
    (x[by] - y[by] || x.number - y.number) <= 0 ? x : y;
  return {
    ...earlier,
    ...(known && a.known && b.known && { known }),
    ...(overdue && a.overdue && b.overdue && { overdue }),
    seeds: a.seeds + b.seeds,
    smallest: least(a.smallest, b.smallest, 'operations'),
    fastest: least(a.fastest, b.fastest, 'simulatedMs'),
  };
}

/** Sorts all names in a tally, so that its JSON does not depend on the order in which seeds finished. */
export function sortTally(tally: Tally): Tally {
  const sorted = <T>(record: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)));
  const sortCell = ({ evidence, unclaimedViolations: unclaimed, ...counts }: Outcomes): Outcomes => ({
    ...counts,
    evidence: sorted(evidence),
    ...(unclaimed && { unclaimedViolations: sorted(unclaimed) }),
  });
  const cells = sorted(
    Object.fromEntries(Object.entries(tally.cells).map(([name, cell]) => [name, sortCell(cell)])),
  );
  return {
    ...tally,
    cells,
    failures: sorted(tally.failures),
    faults: sorted(tally.faults),
    probes: sorted(tally.probes),
  };
}

/** Returns the failures that are not known, which fail the campaign. */
export const newFailures = ({ failures }: Pick<Tally, 'failures'>): FailureTally[] =>
  Object.values(failures).filter(({ known }) => !known);

/** Returns all failures: new ones first, then by decreasing frequency. */
export function failuresByFrequency({ failures }: Tally): FailureTally[] {
  const rank = ({ known }: FailureTally): number => (known ? 1 : 0);
  return Object.values(failures).sort((a, b) => rank(a) - rank(b) || b.seeds - a.seeds || a.first - b.first);
}

/** Returns the verdict of a tally, ignoring known failures. It fails if no seed detected the canary. */
export function verdictOf({ cells, failures, canaries, seeds }: Tally): boolean | 'unknown' {
  if (newFailures({ failures }).length > 0) return false;
  if (canaries.planted > 0 && canaries.reported === 0) return false;
  const isUndecided = ({ unknown, evidence }: Outcomes): boolean =>
    unknown > 0 || insufficientEvidence(evidence).length > 0;
  return seeds === 0 || Object.values(cells).some(isUndecided) ? 'unknown' : true;
}

/** Returns the verdict of a campaign. An incomplete one cannot pass. */
export function campaignVerdict(campaign: {
  readonly tally: Tally;
  readonly complete: boolean;
}): boolean | 'unknown' {
  const valid = verdictOf(campaign.tally);
  return valid === true && !campaign.complete ? 'unknown' : valid;
}
