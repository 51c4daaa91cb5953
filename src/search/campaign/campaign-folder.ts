import {
  appendFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
} from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { fileNameFor, fileNameSchema } from '../../base/file-name.js';
import { writeFileAtomic } from '../../base/files.js';
import { parseJson } from '../../history/parser.js';
import { migrate } from '../../plan/migrate.js';
import { createFolderInside, createUniqueFolder, datedName } from '../../run/store-paths.js';
import type { Campaign, Shard } from './campaign.js';
import { type FailureKind, failureSchema, type KnownFailure, knownFailureSchema } from './failure.js';
import { type SeedReport, seedReportSchema } from './run-seed.js';
import { sortTally, type Tally, tallyOf } from './tally.js';

/** Contents of `campaign.json`. */
export interface CampaignFile {
  readonly version: 1;
  readonly campaign: Campaign;
  readonly shard: Shard;
  /**
   * Commit of the code under test, with the suffix `-dirty` where files differ from it; absent outside of a repository.
   */
  readonly commit?: string;
  /** Time at which the campaign began, in ISO 8601. */
  readonly startedAt: string;
  /** Failures that do not fail the campaign; absent if there are none. */
  readonly knownFailures?: readonly KnownFailure[];
}

/** Contents of `blob.json`: the results of one shard, for `splitbrain merge`. */
export interface Blob extends CampaignFile {
  readonly tally: Tally;
  /** Milliseconds that this machine worked on the campaign, all its sessions together. */
  readonly wallMs: number;
  /** True if every seed that was asked for has run, all of the time was used, or `stoppedAfter` is set. */
  readonly complete: boolean;
  /** Number of different new failures after which the campaign stopped, as asked; absent if it did not. */
  readonly stoppedAfter?: number;
  /** Shards that a merged campaign lacks, in part or as a whole; absent if it lacks none. */
  readonly incompleteShards?: LackingShards;
}

/** Shards that a merged campaign lacks. */
export interface LackingShards {
  /** Number of shards that the campaign was divided into. */
  readonly count: number;
  /** Numbers of the shards that were not given. */
  readonly missing: readonly number[];
  /** Numbers of the shards that were interrupted: only the seeds that had ended are counted. */
  readonly interrupted: readonly number[];
}

const count = z.number().nonnegative();
const counts = z.record(z.string(), count);

const cellSchema = z.looseObject({
  name: z.string(),
  settings: z.looseObject({
    target: fileNameSchema,
    workload: fileNameSchema,
    cluster: z.string(),
    bugs: z.array(z.string()),
  }),
});
/** Schema of `campaign.json`. */
export const fileSchema = z.looseObject({
  version: z.literal(1),
  campaign: z.looseObject({
    seed: z.string(),
    cells: z.array(cellSchema),
    modules: z.array(z.string()).optional(),
    seeds: z.int().positive().optional(),
    swarm: z.boolean(),
    checkTimeoutMs: z.number().nonnegative().optional(),
    canary: z.string().optional(),
  }),
  shard: z.looseObject({ index: z.int().positive(), count: z.int().positive() }),
  commit: z.string().optional(),
  startedAt: z.string(),
  knownFailures: z.array(knownFailureSchema).optional(),
});

const keptSchema = z.looseObject({
  number: z.int().nonnegative(),
  seed: z.string(),
  operations: count,
  simulatedMs: count,
});
const tallySchema = z.looseObject({
  seeds: count,
  operations: count,
  simulatedMs: count,
  cells: z.record(
    z.string(),
    z.looseObject({
      valid: count,
      unknown: count,
      invalid: count,
      evidence: z.record(z.string(), z.looseObject({ observed: count, required: count })),
      unclaimedViolations: counts.optional(),
      firstUnknown: z.looseObject({ number: count, seed: z.string(), why: z.string() }).optional(),
    }),
  ),
  failures: z.record(
    z.string(),
    z.looseObject({
      cell: z.string(),
      failure: failureSchema.optional(),
      crash: z.string().optional(),
      seeds: count,
      first: count,
      smallest: keptSchema,
      fastest: keptSchema,
      known: knownFailureSchema.optional(),
      overdue: knownFailureSchema.optional(),
    }),
  ),
  canaries: z.looseObject({ planted: count, reported: count }),
  faults: counts,
  probes: counts,
});
/** Schema of `blob.json`. */
export const blobSchema = fileSchema.extend({
  tally: tallySchema,
  wallMs: count,
  complete: z.boolean(),
  stoppedAfter: count.optional(),
  incompleteShards: z.looseObject({ count, missing: z.array(count), interrupted: z.array(count) }).optional(),
});

/** Thrown when a folder does not belong to a campaign, or its blob is of another version. */
export class CampaignFolderError extends Error {
  override readonly name = 'CampaignFolderError';
}

/**
 * The folder of a campaign, with these files:
 *
 * campaign.json   the settings of the campaign
 * journal.jsonl   the report of each seed, written as soon as it ends, so that a crash loses none
 * blob.json       the results
 * failures/       the runs kept of each failure, before and after shrinking, with their reports
 * index.html, junit.xml, summary.md
 */
export class CampaignFolder {
  readonly path: string;
  /** True once the journal is known to end with a line break. */
  #endsWhole = false;

  constructor(path: string) {
    this.path = path;
  }

  /** Creates the folder `<store>/campaigns/<time>-<seed>`. */
  static create(store: string, file: Omit<CampaignFile, 'version' | 'startedAt'>, at: Date): CampaignFolder {
    const { campaign, shard } = file;
    const part = shard.count > 1 ? `-shard-${shard.index}-of-${shard.count}` : '';
    const base = join(createFolderInside(store, 'campaigns'), `${datedName(at, campaign.seed)}${part}`);
    return CampaignFolder.at(createUniqueFolder(base), file, at);
  }

  /** Creates a campaign's folder at this path. */
  static at(path: string, file: Omit<CampaignFile, 'version' | 'startedAt'>, at: Date): CampaignFolder {
    mkdirSync(path, { recursive: true });
    const folder = new CampaignFolder(path);
    folder.#write('campaign.json', {
      version: 1,
      ...file,
      startedAt: at.toISOString(),
    } satisfies CampaignFile);
    return folder;
  }

  /** Finds the campaigns of a store that have the same settings and are not finished, newest first. */
  static *unfinished(store: string, isSame: (file: CampaignFile) => boolean): Generator<CampaignFolder> {
    const root = join(store, 'campaigns');
    if (!existsSync(root)) return;
    for (const name of readdirSync(root).sort().reverse()) {
      const folder = new CampaignFolder(join(root, name));
      // This folder comes from somebody else: appending to its files would write outside of the store.
      if (hasLinks(folder.path)) continue;
      try {
        const file = folder.read();
        if (file && isSame(file) && folder.isUnfinished()) yield folder;
      } catch (error) {
        // A campaign of another version, or a damaged one, must not keep a new campaign from beginning.
        if (!(error instanceof CampaignFolderError)) throw error;
      }
    }
  }

  /**
   * Returns whether seeds are left to run. Never so for merged shards, which have no journal to continue.
   * @throws CampaignFolderError when the blob is not one of this version
   */
  isUnfinished(): boolean {
    const blob = this.readBlob();
    return blob === undefined || (!blob.complete && existsSync(this.journal));
  }

  /**
   * Reads `campaign.json`; returns undefined where there is none.
   * @throws CampaignFolderError when it is not one of this version
   */
  read(): CampaignFile | undefined {
    return this.#read('campaign.json', fileSchema) as CampaignFile | undefined;
  }

  /**
   * Reads `blob.json`; returns undefined where there is none.
   * @throws CampaignFolderError when the blob is not one of this version
   */
  readBlob(): Blob | undefined {
    return this.#read('blob.json', blobSchema) as Blob | undefined;
  }

  /**
   * Returns the results so far: the blob, or a summary of the journal where the campaign was interrupted.
   * @throws CampaignFolderError when the folder does not belong to a campaign, or to one of another version
   */
  outcome(): Blob {
    const blob = this.readBlob();
    if (blob && (blob.complete || !existsSync(this.journal))) return blob;
    const file = blob ?? this.read();
    if (!existsSync(this.path)) {
      throw new CampaignFolderError(
        `There is no folder ${this.path}: expected that of a campaign or a shard.`,
      );
    }
    if (!file) {
      throw new CampaignFolderError(
        `${this.path} holds neither blob.json nor campaign.json, so it is not the folder of a campaign or a shard.`,
      );
    }
    const reports = this.reports();
    const wallMs = blob?.wallMs ?? reports.reduce((sum, report) => sum + report.wallMs, 0);
    return { ...file, tally: sortTally(tallyOf(reports, file)), wallMs, complete: false };
  }

  writeBlob(blob: Blob): void {
    this.#write('blob.json', blob);
  }

  /** Appends a seed's report to the journal. It is in the file when this returns. */
  appendReport(report: SeedReport): void {
    if (!this.#endsWhole) cutTornLine(this.journal);
    this.#endsWhole = true;
    appendFileSync(this.journal, `${JSON.stringify(report)}\n`);
  }

  /**
   * Reads the reports of all seeds that ended, each once. An incomplete last line, left by a machine that crashed, is
   * skipped.
   * @throws CampaignFolderError when another line cannot be read
   */
  reports(): SeedReport[] {
    if (!existsSync(this.journal)) return [];
    const lines = readFileSync(this.journal, 'utf8').split('\n').slice(0, -1);
    const reports = lines.map((line, index) => {
      try {
        return seedReportSchema.parse(parseJson(line)) as SeedReport;
      } catch (error) {
        const why = error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message;
        throw new CampaignFolderError(`${this.journal}, line ${index + 1} is no seed's report: ${why}`);
      }
    });
    return [...new Map(reports.map((report) => [report.number, report])).values()];
  }

  get journal(): string {
    return join(this.path, 'journal.jsonl');
  }

  /**
   * Returns the folder of a kept seed's run or, given a failure, of the smaller run that shrinking it for that failure
   * gave.
   */
  savedRunPath(number: number, failure?: FailureKind): string {
    const shrunk = failure ? `-${failure.guarantee}-${fileNameFor(failure.kind)}` : '';
    return join(this.path, 'failures', `seed-${number}${shrunk}`);
  }

  #write(name: string, value: object): void {
    writeFileAtomic(join(this.path, name), `${JSON.stringify(value, undefined, 2)}\n`);
  }

  #read(name: string, schema: z.ZodType): unknown {
    const file = join(this.path, name);
    if (!existsSync(file)) return undefined;
    let json: unknown;
    try {
      json = migrate('campaign', parseJson(readFileSync(file, 'utf8')));
    } catch (error) {
      throw new CampaignFolderError(`${file} is not JSON: ${(error as Error).message}`);
    }
    const result = schema.safeParse(json);
    if (result.success) return json;
    throw new CampaignFolderError(
      `${file} is not a campaign's ${name} of version 1:\n${z.prettifyError(result.error)}`,
    );
  }
}

/** Removes an incomplete last line, as a machine leaves it that crashed while writing. */
function cutTornLine(file: string): void {
  if (!existsSync(file)) return;
  const bytes = readFileSync(file);
  const whole = bytes.lastIndexOf('\n') + 1;
  if (whole < bytes.length) truncateSync(file, whole);
}

/** Returns whether a path is a symbolic link, or a folder that contains one. */
function hasLinks(path: string): boolean {
  if (!lstatSync(path).isDirectory()) return lstatSync(path).isSymbolicLink();
  return readdirSync(path, { withFileTypes: true }).some((entry) => entry.isSymbolicLink());
}

/**
 * The numbers of the seeds that a campaign has begun, in `started.jsonl`, one on each line. A seed that is listed there but
 * has no report in the journal was running when an earlier process of the campaign ended, whether it ended itself or was
 * killed.
 */
export class StartedSeeds {
  readonly #file: string;

  constructor(folder: string) {
    this.#file = join(folder, 'started.jsonl');
  }

  /** Adds a seed's number. It is in the file when this returns. */
  note(number: number): void {
    appendFileSync(this.#file, `${number}\n`);
  }

  /**
   * Returns the numbers in ascending order, each once. Lines that are not numbers, such as one that was cut off, are
   * skipped.
   */
  numbers(): readonly number[] {
    if (!existsSync(this.#file)) return [];
    const lines = readFileSync(this.#file, 'utf8').split('\n').slice(0, -1);
    const numbers = lines.filter((line) => /^\d{1,15}$/.test(line)).map(Number);
    return [...new Set(numbers)].sort((a, b) => a - b);
  }

  /** Removes all numbers but these. Called when the process ends in good order. */
  keepOnly(numbers: readonly number[]): void {
    if (numbers.length === 0) {
      rmSync(this.#file, { force: true });
      return;
    }
    writeFileAtomic(this.#file, numbers.map((number) => `${number}\n`).join(''));
  }
}
