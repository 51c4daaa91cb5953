import { z } from 'zod';
import { clusterKinds } from '../api/cluster.js';
import { regionNames } from '../api/regions.js';
import { requirementSchemas } from '../api/verdict.js';
import { fileNameSchema } from '../base/file-name.js';
import { thresholdOptions } from '../check/pipeline/evidence.js';
import { DEFAULT_MEMORY_MB, MIN_MEMORY_MB } from '../cluster/docker/memory-limit.js';
import type { Value } from '../history/event.js';

/** Thrown if settings contradict each other, or name something that does not exist. The message lists what is possible. */
export class SettingsError extends Error {
  override readonly name = 'SettingsError';
}

/**
 * Notation of a value on the command line: `250ms` for a duration, `a,b` for a list, `w=2` for an assignment. A count
 * is a whole number from 1, `whole` one from 0, and `counts` are several with names: `eu=3,us=2`. A share is `0.9` or `90%`,
 * and `patterns` are regular expressions, one for each use of the option.
 */
export type Notation =
  | 'share'
  | 'patterns'
  | 'text'
  | 'number'
  | 'whole'
  | 'count'
  | 'counts'
  | 'duration'
  | 'list'
  | 'assignment';

/** The definition of a setting: files, the command line, its help and the types of `RunSettings` come from it. */
interface Setting {
  readonly schema: z.ZodType;
  /** The option of the command line, with its placeholder. */
  readonly option: string;
  readonly notation: Notation;
  /** Choices for the value; absent if there are too many to list. */
  readonly choices?: readonly string[];
  /** Description for `--help`. */
  readonly help: string;
  /** Description of the default where it depends on other settings. */
  readonly defaultHelp?: string;
}

const ms = z.number().nonnegative();
const names = z.array(z.string()).readonly();
const value: z.ZodType<Value> = z.json();
const values = z.record(z.string(), value).readonly();

/** All settings of a run, each defined once. */
export const settings = {
  target: {
    schema: fileNameSchema,
    option: '-t, --target <target>',
    notation: 'text',
    help: 'system under test, or a module that exports one, such as ./store.ts',
  },
  cluster: {
    schema: z.enum(clusterKinds),
    option: '-c, --cluster <kind>',
    notation: 'text',
    choices: clusterKinds,
    help: 'where the target runs; existing is a cluster that is there already',
    defaultHelp: 'simulation, if the target allows it',
  },
  nodes: {
    schema: z.int().positive(),
    option: '-n, --nodes <count>',
    notation: 'count',
    help: 'number of nodes',
  },
  regions: {
    schema: z.partialRecord(z.enum(regionNames), z.int().positive()).readonly().optional(),
    option: '--regions <counts>',
    notation: 'counts',
    help: `number of nodes in each place, such as eu=3,us=2; messages between them take as long as in cables. There are ${regionNames.join(', ')}`,
  },
  capacity: {
    schema: z.number().positive().optional(),
    option: '--capacity <number>',
    notation: 'number',
    help: 'messages per second that a node can process, in simulation',
    defaultHelp: 'no limit',
  },
  workload: {
    schema: fileNameSchema,
    option: '-w, --workload <workload>',
    notation: 'text',
    help: 'operations that clients invoke, or a module that exports a workload',
  },
  faults: {
    schema: names,
    option: '-f, --faults <kinds>',
    notation: 'list',
    help: 'kinds of faults to inject, or "none"',
    defaultHelp: 'all that the cluster can do and that break no promise',
  },
  timeLimitMs: {
    schema: ms,
    option: '--time-limit <duration>',
    notation: 'duration',
    help: 'time during which clients invoke operations and faults happen',
  },
  rate: {
    schema: z.number().positive(),
    option: '--rate <number>',
    notation: 'number',
    help: 'operations per second of all clients together',
  },
  concurrency: {
    schema: z.int().positive(),
    option: '--concurrency <count>',
    notation: 'count',
    help: 'number of clients',
  },
  faultIntervalMs: {
    schema: ms,
    option: '--fault-interval <duration>',
    notation: 'duration',
    help: 'mean pause between faults of one kind',
  },
  faultDurationMs: {
    schema: ms,
    option: '--fault-duration <duration>',
    notation: 'duration',
    help: 'mean duration of a fault',
  },
  operationTimeoutMs: {
    schema: ms,
    option: '--operation-timeout <duration>',
    notation: 'duration',
    help: 'time that a client waits for an answer',
  },
  quiescenceMs: {
    schema: ms,
    option: '--quiescence <duration>',
    notation: 'duration',
    help: 'quiescence period between healing and the final reads; replicas that still disagree then are polled',
  },
  containerMemoryMb: {
    schema: z.int().min(MIN_MEMORY_MB).optional(),
    option: '--container-memory <MB>',
    notation: 'count',
    help: `megabytes of memory that each container of the docker cluster may use, from ${MIN_MEMORY_MB} on`,
    defaultHelp: String(DEFAULT_MEMORY_MB),
  },
  image: {
    schema: z.string().min(1).optional(),
    option: '--image <name>',
    notation: 'text',
    help: 'image with another version of the database, such as postgres:16, for the nodes of the docker cluster',
    defaultHelp: 'the one that the target builds',
  },
  targetVersion: {
    schema: z.string().min(1).optional(),
    option: '--target-version <version>',
    notation: 'text',
    help: 'version of the database, where its packages offer a choice',
    defaultHelp: 'the newest',
  },
  minEvidence: {
    schema: z.int().nonnegative(),
    option: '--min-evidence <count>',
    notation: 'whole',
    help: 'chances to fail that a guarantee needs to count as kept',
  },
  minAvailability: {
    schema: requirementSchemas.minAvailability,
    option: '--min-availability <share>',
    notation: 'share',
    help: 'share of operations that must be served, such as 0.9 or 90%; less is a failure',
  },
  failOnLog: {
    schema: requirementSchemas.failOnLog,
    option: '--fail-on-log <regex>',
    notation: 'patterns',
    help: 'fail if a node logs a line that matches, such as "panic|assertion failed"; may be repeated',
  },
  ...thresholdOptions,
  seed: {
    schema: z.string(),
    option: '-s, --seed <seed>',
    notation: 'text',
    help: 'seed of everything random; the same seed gives the same plan',
    defaultHelp: 'a random one',
  },
  options: {
    schema: values,
    option: '-o, --option <name=value...>',
    notation: 'assignment',
    help: 'options of the target; may be repeated',
  },
  workloadOptions: {
    schema: values,
    option: '-O, --workload-option <name=value...>',
    notation: 'assignment',
    help: 'knobs of the workload; may be repeated',
  },
  require: {
    schema: names.optional(),
    option: '--require <names>',
    notation: 'list',
    help: 'guarantees whose violation is a failure whatever the target promises, or the groups "session", "causal", "quorum" and "terry"',
  },
  allowUnchecked: {
    schema: names.optional(),
    option: '--allow-unchecked <names>',
    notation: 'list',
    help: 'claims of the target that need not be checked if the workload cannot check them; otherwise such a run is unknown',
  },
  bugs: {
    schema: names,
    option: '-b, --bug <names>',
    notation: 'list',
    help: 'planted bugs to activate',
  },
} as const satisfies { readonly [name: string]: Setting };

/** Name of a setting, as in config files and plans. */
export type SettingName = keyof typeof settings;

const schemas = Object.fromEntries(
  Object.entries(settings).map(([name, { schema }]) => [name, schema]),
) as unknown as { readonly [name in SettingName]: (typeof settings)[name]['schema'] };

/** Schema of a run's settings in a file. */
export const settingsSchema = z.looseObject(schemas);

/** All settings of a run. Times are in milliseconds. */
export type RunSettings = Readonly<z.infer<z.ZodObject<typeof schemas, z.core.$strip>>>;

/** Default values; seed, faults, and some others for certain targets, depend on other settings. */
export const defaultSettings = {
  target: 'leaderless',
  cluster: 'simulation',
  nodes: 5,
  workload: 'register',
  timeLimitMs: 10_000,
  rate: 200,
  concurrency: 10,
  options: {},
  workloadOptions: {},
  bugs: [],
  faultIntervalMs: 1_500,
  faultDurationMs: 1_000,
  operationTimeoutMs: 1_000,
  quiescenceMs: 2_000,
  minEvidence: 10,
} as const satisfies Omit<RunSettings, 'seed' | 'faults'>;
