// Names that files written by earlier versions use, and their replacements. `migrate.ts` applies these tables.

/** New names by old name. */
export type Renames = Readonly<Record<string, string>>;

/** The field by which a plan or a set of run settings is recognized as old. Every old one has it. */
export const OLD_SETTINGS_MARKER = 'quietMs';

/** The old name of `ground-truth.jsonl`. */
export const OLD_GROUND_TRUTH_FILE = 'truth.jsonl';

/**
 * Renamed fields of each kind of file. A key is the path of the old field, in which `*` matches every element. Entries
 * apply in order, so a path uses the new names of the entries above it.
 */
export const renamedFields = {
  /** Plans, and the run settings in regressions and campaigns. */
  settings: {
    places: 'regions',
    knobs: 'workloadOptions',
    'settings.knobs': 'workloadOptions',
    quietMs: 'quiescenceMs',
    inStep: 'lockstep',
  },
  verdict: {
    judgements: 'results',
    'results.*.promise': 'claim',
    'results.*.evidence.chances': 'checked',
    'results.*.anomalies.*.facts.looks': 'finalReads',
    'results.*.anomalies.*.facts.asked': 'inspected',
    subject: 'dataType',
    places: 'sourcePositions',
  },
  environment: { truthHash: 'groundTruthHash', figures: 'statistics' },
  explanation: { futures: 'forks', cutOffBy: 'stoppedBy' },
  schedule: {},
  regression: { seen: 'failureRate', 'origin.seen': 'failureRate' },
  failure: { again: 'reruns', cutOffBy: 'stoppedBy', seen: 'failureRate' },
  /** `campaign.json` and `blob.json`. */
  campaign: {
    lacking: 'incompleteShards',
    'incompleteShards.cutOff': 'interrupted',
    'tally.cells.*.beside': 'unclaimedViolations',
    'tally.cells.*.evidence.*.met': 'observed',
    'tally.cells.*.evidence.*.needed': 'required',
  },
  /** A line of `journal.jsonl`. */
  seedReport: {
    beside: 'unclaimedViolations',
    whyUnknown: 'unknownReason',
    'evidence.*.met': 'observed',
    'evidence.*.needed': 'required',
  },
} satisfies Record<string, Renames>;

/** Renamed relations between the operations of an anomaly. */
export const renamedRelations: Renames = { 'reads from': 'wr', 'older version': 'rw', conflict: 'ww' };

/** Renamed workloads. */
export const renamedWorkloads: Renames = {};

/** Renamed workload options, by the new name of the workload. */
export const renamedWorkloadOptions: Readonly<Record<string, Renames>> = {
  'auto-increment': { lookUps: 'lookups' },
  bank: { most: 'maxTransfer' },
  cache: { renewals: 'refreshes' },
  devices: { own: 'affinity' },
  'question-answer': { asks: 'questions', together: 'snapshots' },
  text: { erasures: 'deletions' },
};

/** Renamed target options, by target. */
export const renamedOptions: Readonly<Record<string, Renames>> = {
  cassandra: { dataCentres: 'dataCenters', sync: 'commitlogSync' },
  etherpad: { afterCut: 'onDisconnect' },
  kafka: { minInSync: 'minInsyncReplicas', replicas: 'replicationFactor' },
  'redis-sentinel': { sync: 'appendfsync' },
};

/** Renamed values of target options, by target and new option name, such as `'leaderless.repair'`. */
export const renamedOptionValues: Readonly<Record<string, Renames>> = {
  'cassandra.commitlogSync': { later: 'periodic', always: 'batch' },
  'nats.sync': { later: 'periodic' },
  'redis-sentinel.appendfsync': { second: 'everysec' },
};

/** Renamed planted bugs, by target. */
export const renamedBugs: Readonly<Record<string, Renames>> = {};

/** Renamed kinds of faults. */
export const renamedFaults: Renames = {};

/** Renamed fields of planned faults, by the new kind of the fault. */
export const renamedFaultFields: Readonly<Record<string, Renames>> = {};
