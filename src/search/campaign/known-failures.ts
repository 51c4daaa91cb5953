import { z } from 'zod';
import type { Failure } from './failure.js';
import type { SeedReport } from './seed-task.js';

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
  readonly crash?: string;
}

/** Returns whether an entry of the list describes this failure, whatever the day. */
export function describes(known: KnownFailure, { cell, failure, crash }: Occurrence): boolean {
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
  const entries = knownFailures.filter((entry) => describes(entry, occurrence));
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
  { cell, failures, crash, otherCrashes = [] }: SeedReport,
  known: KnownFailures = { startedAt: '' },
): (Occurrence & KnownMark)[] {
  const marked = (occurrence: Occurrence) => ({ ...occurrence, ...markOf(occurrence, known) });
  const anomalies = failures.flatMap(({ alsoViolates = [], ...failure }) => {
    const first = marked({ cell, failure });
    const others = first.known?.guarantee === undefined ? [] : alsoViolates;
    return [first, ...others.map((guarantee) => marked({ cell, failure: { ...failure, guarantee } }))];
  });
  const crashes = crash === undefined ? [] : [crash, ...otherCrashes];
  return [...anomalies, ...crashes.map((message) => marked({ cell, crash: message }))];
}
