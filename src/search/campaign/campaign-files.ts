import { z } from 'zod';
import { fileNameSchema } from '../../base/file-name.js';
import type { Campaign, Shard } from './campaign.js';
import { failureSchema } from './failure.js';
import { type KnownFailure, knownFailureSchema } from './known-failures.js';
import type { Tally } from './tally.js';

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
  readonly lacking?: LackingShards;
}

/** Shards that a merged campaign lacks. */
export interface LackingShards {
  /** Number of shards that the campaign was divided into. */
  readonly count: number;
  /** Numbers of the shards that were not given. */
  readonly missing: readonly number[];
  /** Numbers of the shards that were interrupted: only the seeds that had ended are counted. */
  readonly cutOff: readonly number[];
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
      evidence: z.record(z.string(), z.looseObject({ met: count, needed: count })),
      beside: counts.optional(),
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
  lacking: z.looseObject({ count, missing: z.array(count), cutOff: z.array(count) }).optional(),
});
