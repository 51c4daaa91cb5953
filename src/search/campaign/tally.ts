import { type EvidenceByName, insufficientEvidence, sumEvidence } from './evidence.js';
import { type Failure, type KnownFailures, type KnownMark, markedOccurrences } from './failure.js';
import type { SeedReport } from './run-seed.js';

/** Number of seeds by outcome. */
export interface Outcomes {
  readonly valid: number;
  readonly unknown: number;
  readonly invalid: number;
  /** Evidence of all seeds together. */
  readonly evidence: EvidenceByName;
  /**
   * Guarantees that were violated but not promised, with the number of seeds that violated them. Only some seeds are
   * judged by these.
   */
  readonly unclaimedViolations?: Readonly<Record<string, number>>;
  /** The unknown seed with the lowest number, and why it is unknown. */
  readonly firstUnknown?: { readonly number: number; readonly seed: string; readonly why: string };
}

/** A kind of failure or crash, and the seeds that showed it. It is marked as known if it is in all of them. */
export interface FailureTally extends KnownMark {
  readonly cell: string;
  /** Absent for a crash. */
  readonly failure?: Failure;
  /** Message of the crash; absent for a failure. */
  readonly crash?: string;
  readonly workerFailed?: true;
  readonly seeds: number;
  /** Number of the first seed that showed it, from 0. */
  readonly first: number;
  /** The seed with the fewest operations. */
  readonly smallest: SeedSize;
  /** The seed with the shortest run in simulated time. */
  readonly fastest: SeedSize;
}

export interface SeedSize {
  readonly number: number;
  readonly seed: string;
  readonly operations: number;
  readonly simulatedMs: number;
}

/** The results of a campaign, or of one shard of it. The same seeds give the same tally, in whatever order they end. */
export interface Tally {
  readonly cells: Readonly<Record<string, Outcomes>>;
  /** Failures by cell, guarantee, kind and shape of anomaly; crashes by cell and message. */
  readonly failures: Readonly<Record<string, FailureTally>>;
  readonly canaries: { readonly planted: number; readonly reported: number };
  /** Number of times that each kind of fault struck. */
  readonly faults: Readonly<Record<string, number>>;
  /** Number of times that each probe fired. */
  readonly probes: Readonly<Record<string, number>>;
  readonly seeds: number;
  readonly operations: number;
  readonly simulatedMs: number;
}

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

/** Adds a seed to a tally. Seeds with a canary are counted apart from all others. */
export function addReport(tally: Tally, report: SeedReport, known?: KnownFailures): Tally {
  const { cell, valid, canary, operations, simulatedMs, faults, probes } = report;
  const { planted, reported } = tally.canaries;
  const all = { ...tally, faults: added(tally.faults, faults), probes: added(tally.probes, probes) };
  if (canary) {
    return { ...all, canaries: { planted: planted + 1, reported: reported + (valid === false ? 1 : 0) } };
  }
  const { number, seed, unknownReason: whyUnknown, crash } = report;
  const failures = failuresIn(report, known);
  // A known anomaly does not excuse the claims that its seed left undecided. A known crash explains them.
  const isOnlyKnown = crash === undefined && Object.values(failures).every((failure) => failure.known);
  const why = valid === 'unknown' || isOnlyKnown ? whyUnknown : undefined;
  const outcome = valid === 'unknown' || why !== undefined ? 'unknown' : valid ? 'valid' : 'invalid';
  const before = outcomesOf(tally.cells, cell);
  return {
    ...all,
    cells: {
      ...tally.cells,
      [cell]: {
        ...before,
        [outcome]: before[outcome] + 1,
        evidence: sumEvidence(before.evidence, report.evidence),
        ...besideOf(
          before.unclaimedViolations,
          Object.fromEntries((report.unclaimedViolations ?? []).map((name) => [name, 1])),
        ),
        ...earlierUnknown(before.firstUnknown, why === undefined ? undefined : { number, seed, why }),
      },
    },
    failures: mergedFailures(tally.failures, failures),
    seeds: tally.seeds + 1,
    operations: tally.operations + operations,
    simulatedMs: tally.simulatedMs + simulatedMs,
  };
}

/** Returns the tally of some seeds. */
export function tallyOf(reports: readonly SeedReport[], known?: KnownFailures): Tally {
  return reports.reduce((tally, report) => addReport(tally, report, known), emptyTally);
}

const noOutcomes: Outcomes = { valid: 0, unknown: 0, invalid: 0, evidence: {} };

/**
 * Returns the outcomes of a cell. Inherited properties are ignored, because a cell may have a name such as `constructor`.
 */
function outcomesOf(cells: Tally['cells'], name: string): Outcomes {
  return (Object.hasOwn(cells, name) ? cells[name] : undefined) ?? noOutcomes;
}

/** Merges the tallies of two parts of a campaign. */
export function mergeTallies(one: Tally, other: Tally): Tally {
  const cells = { ...one.cells };
  for (const [
    name,
    { valid, unknown, invalid, evidence, unclaimedViolations: beside, firstUnknown },
  ] of Object.entries(other.cells)) {
    const known = outcomesOf(cells, name);
    cells[name] = {
      valid: known.valid + valid,
      unknown: known.unknown + unknown,
      invalid: known.invalid + invalid,
      evidence: sumEvidence(known.evidence, evidence),
      ...besideOf(known.unclaimedViolations, beside),
      ...earlierUnknown(known.firstUnknown, firstUnknown),
    };
  }
  return {
    cells,
    failures: mergedFailures(one.failures, other.failures),
    canaries: {
      planted: one.canaries.planted + other.canaries.planted,
      reported: one.canaries.reported + other.canaries.reported,
    },
    faults: added(one.faults, other.faults),
    probes: added(one.probes, other.probes),
    seeds: one.seeds + other.seeds,
    operations: one.operations + other.operations,
    simulatedMs: one.simulatedMs + other.simulatedMs,
  };
}

/** Returns a tally with all names sorted, so that files do not depend on the order in which seeds ended. */
export function sortTally(tally: Tally): Tally {
  const sorted = <T>(record: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)));
  const cells = Object.entries(tally.cells).map(
    ([name, { evidence, unclaimedViolations: beside, ...counts }]) =>
      [name, { ...counts, evidence: sorted(evidence), ...(beside && { beside: sorted(beside) }) }] as const,
  );
  return {
    ...tally,
    cells: sorted(Object.fromEntries(cells)),
    failures: sorted(tally.failures),
    faults: sorted(tally.faults),
    probes: sorted(tally.probes),
  };
}

/** Returns the failures that are not known, which fail the campaign. */
export function newFailures({ failures }: Pick<Tally, 'failures'>): FailureTally[] {
  return Object.values(failures).filter(({ known }) => !known);
}

/**
 * Returns the verdict on all promises, apart from known failures; false outranks unknown. A canary that no seed reported makes all other results
 * worthless.
 */
export function verdictOf({ cells, failures, canaries, seeds }: Tally): boolean | 'unknown' {
  if (newFailures({ failures }).length > 0) return false;
  if (canaries.planted > 0 && canaries.reported === 0) return false;
  const isDoubtful = ({ unknown, evidence }: Outcomes): boolean =>
    unknown > 0 || insufficientEvidence(evidence).length > 0;
  return seeds === 0 || Object.values(cells).some(isDoubtful) ? 'unknown' : true;
}

/** Returns the verdict on a campaign that may be incomplete: seeds that did not run make it unknown. */
export function campaignVerdict({
  tally,
  complete,
}: {
  readonly tally: Tally;
  readonly complete: boolean;
}): boolean | 'unknown' {
  const valid = verdictOf(tally);
  return valid === true && !complete ? 'unknown' : valid;
}

function failuresIn(report: SeedReport, knownFailures?: KnownFailures): Record<string, FailureTally> {
  const { cell, number, seed, operations, simulatedMs } = report;
  const kept: SeedSize = { number, seed, operations, simulatedMs };
  const found: Record<string, FailureTally> = {};
  for (const occurrence of markedOccurrences(report, knownFailures)) {
    const { failure, crash = '', known } = occurrence;
    // Messages of the same crash differ only in numbers, such as times.
    const parts = failure
      ? [failure.guarantee, failure.kind, failure.shape]
      : ['crash', crash.replace(/\d+/g, '#')];
    const name = [cell, ...parts].join(' | ');
    const earlier = found[name];
    // Of two crashes that differ only in numbers, an entry may describe just one.
    if (earlier && (known || !earlier.known)) continue;
    found[name] = { seeds: 1, first: number, smallest: kept, fastest: kept, ...occurrence };
  }
  return found;
}

function mergedFailures(one: Tally['failures'], other: Tally['failures']): Tally['failures'] {
  const together = { ...one };
  for (const [name, failure] of Object.entries(other)) {
    const known = together[name];
    together[name] = known ? mergedFailure(known, failure) : failure;
  }
  return together;
}

function mergedFailure(one: FailureTally, other: FailureTally): FailureTally {
  const { known, overdue, ...earlier } = one.first <= other.first ? one : other;
  return {
    ...earlier,
    ...(known && one.known && other.known && { known }),
    ...(overdue && one.overdue && other.overdue && { overdue }),
    seeds: one.seeds + other.seeds,
    smallest: least(one.smallest, other.smallest, 'operations'),
    fastest: least(one.fastest, other.fastest, 'simulatedMs'),
  };
}

function least(one: SeedSize, other: SeedSize, by: 'operations' | 'simulatedMs'): SeedSize {
  return one[by] < other[by] || (one[by] === other[by] && one.number <= other.number) ? one : other;
}

/**
 * Adds up guarantees violated but not promised; the field is absent where there are none, as in tallies of earlier
 * versions.
 */
function besideOf(
  one: Outcomes['unclaimedViolations'] = {},
  other: Outcomes['unclaimedViolations'] = {},
): Pick<Outcomes, 'unclaimedViolations'> {
  const beside = added(one, other);
  return Object.keys(beside).length > 0 ? { unclaimedViolations: beside } : {};
}

function earlierUnknown(
  a: Outcomes['firstUnknown'],
  b: Outcomes['firstUnknown'],
): Pick<Outcomes, 'firstUnknown'> {
  const firstUnknown = !a || (b && b.number < a.number) ? b : a;
  return firstUnknown ? { firstUnknown } : {};
}

function added(
  one: Readonly<Record<string, number>>,
  other: Readonly<Record<string, number>>,
): Record<string, number> {
  const sum = { ...one };
  for (const [name, count] of Object.entries(other)) sum[name] = (sum[name] ?? 0) + count;
  return sum;
}

/** Returns the failures, new ones before known ones, and of each the most frequent first. */
export function failuresByFrequency({ failures }: Tally): FailureTally[] {
  const rank = ({ known }: FailureTally): number => (known ? 1 : 0);
  return Object.values(failures).sort((a, b) => rank(a) - rank(b) || b.seeds - a.seeds || a.first - b.first);
}
