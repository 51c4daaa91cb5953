import { z } from 'zod';
import type { Anomaly, AnomalyKind } from '../../api/anomaly.js';
import { type Guarantee, guaranteeSchema } from '../../api/checker.js';
import type { Verdict } from '../../api/verdict.js';
import { fileNameSchema } from '../../base/file-name.js';
import { weakerThan } from '../../check/pipeline/hierarchy.js';
import type { History, Operation } from '../../history/operation.js';
import type { SeedReport } from './run-seed.js';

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

/**
 * The part of a failure that must be the same in another run for both to count as one: the guarantee and the kind of
 * anomaly.
 */
export type FailureKind = Pick<Failure, 'guarantee' | 'kind'>;

/** Returns whether a verdict contains this failure. */
export function hasFailure({ valid, results }: Verdict, { guarantee, kind }: FailureKind): boolean {
  return (
    valid === false &&
    results.some(
      (result) =>
        result.guarantee === guarantee &&
        result.claim !== undefined &&
        result.holds === false &&
        result.anomalies.some((anomaly) => anomaly.kind === kind),
    )
  );
}

/** A proportion of runs: `failed` out of `of`. */
export interface Frequency {
  readonly failed: number;
  readonly of: number;
}

/** Schema of a known failure, in a config file and in the files of a campaign. */
export const knownFailureSchema = z
  .strictObject({
    kind: z.string().optional(),
    crash: z.string().min(1).optional(),
    guarantee: z.string().optional(),
    cell: z.string().optional(),
    // Pages link to it.
    issue: z.url({ protocol: /^https?$/, error: 'expected the address of an issue, such as https://…' }),
    until: z.iso.date({ error: 'expected a day, such as 2027-01-31' }),
  })
  .refine(({ kind, crash }) => (kind === undefined) !== (crash === undefined), {
    error: 'expected either the kind of an anomaly (kind), or words of a crash (crash)',
  });

/** A failure that is being worked on, and so does not fail a campaign until a certain day. */
export interface KnownFailure {
  /** Kind of the anomaly, such as `lost-write`; absent for a crash. */
  readonly kind?: string | undefined;
  /** Words that the message of the crash contains; absent for an anomaly. */
  readonly crash?: string | undefined;
  /** Guarantee that the anomaly violates; every guarantee if absent. */
  readonly guarantee?: string | undefined;
  /** Cell of the matrix in which it occurs; every cell if absent. */
  readonly cell?: string | undefined;
  /** Address of the issue. */
  readonly issue: string;
  /** Last day on which the failure counts as known, such as `2027-01-31`. */
  readonly until: string;
}

/** The properties of a failure that tell whether it is a known one. */
export interface Occurrence {
  readonly cell: string;
  readonly failure?: Failure;
  readonly workerFailed?: true;
  readonly crash?: string;
}

/** Returns whether an entry of the list describes this failure, whatever the day. */
export function matchesKnownFailure(known: KnownFailure, { cell, failure, crash }: Occurrence): boolean {
  if (known.cell !== undefined && known.cell !== cell) return false;
  if (known.crash !== undefined) return crash?.includes(known.crash) ?? false;
  if (known.guarantee !== undefined && known.guarantee !== failure?.guarantee) return false;
  return failure !== undefined && failure.kind === known.kind;
}

/** Known failures of a campaign, and the time at which it began, in ISO 8601. */
export interface KnownFailures {
  readonly knownFailures?: readonly KnownFailure[];
  readonly startedAt: string;
}

/** The entry of the list that covers a failure. */
export interface KnownMark {
  /** Entry that describes the failure; absent for a new failure. */
  readonly known?: KnownFailure;
  /** Such an entry whose last day was before the campaign; absent where `known` is set. */
  readonly overdue?: KnownFailure;
}

/** Returns the mark of one failure or crash. An entry covers nothing else, not even in the same seed. */
function markOf(occurrence: Occurrence, { knownFailures = [], startedAt }: KnownFailures): KnownMark {
  const entries = knownFailures.filter((entry) => matchesKnownFailure(entry, occurrence));
  const known = entries.find(({ until }) => startedAt.slice(0, 10) <= until);
  if (known) return { known };
  const [overdue] = entries;
  return overdue ? { overdue } : {};
}

/**
 * Lists the failures and crashes of a seed, each with its mark. A kind of anomaly is normally listed under one guarantee. If
 * the entry for it names that guarantee, the unrelated guarantees that it also violates are listed as failures of their own.
 */
export function markedOccurrences(
  { cell, failures, crash, otherCrashes = [], workerFailed }: SeedReport,
  known: KnownFailures = { startedAt: '' },
): (Occurrence & KnownMark)[] {
  const marked = (occurrence: Occurrence) => ({ ...occurrence, ...markOf(occurrence, known) });
  const anomalies = failures.flatMap(({ alsoViolates = [], ...failure }) => {
    const first = marked({ cell, failure });
    const others = first.known?.guarantee === undefined ? [] : alsoViolates;
    return [first, ...others.map((guarantee) => marked({ cell, failure: { ...failure, guarantee } }))];
  });
  const crashes = crash === undefined ? [] : [crash, ...otherCrashes];
  return [
    ...anomalies,
    ...crashes.map((message) => marked({ cell, crash: message, ...(workerFailed && { workerFailed }) })),
  ];
}

/** Returns the anomalies in a verdict that are of a failure's kind and violate its guarantee. */
export function anomaliesOfKind({ results }: Verdict, { guarantee, kind }: FailureKind): Anomaly[] {
  return results
    .filter((result) => result.guarantee === guarantee)
    .flatMap(({ anomalies }) => anomalies.filter((anomaly) => anomaly.kind === kind));
}

/** Counts the runs that have a failure. A run without a verdict counts as not failing. */
export function failureRateIn(verdicts: readonly (Verdict | undefined)[], failure: FailureKind): Frequency {
  const failed = verdicts.filter((verdict) => verdict && hasFailure(verdict, failure));
  return { failed: failed.length, of: verdicts.length };
}
