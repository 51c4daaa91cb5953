import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { experiments } from '../../../../experiments/registry.js';
import { diagramEvents } from '../../../../reports/diagram/scene.js';
import { type Experiment, partition, read, write } from '../../../../src/api/experiment.js';
import type { Plan } from '../../../../src/api/plan.js';
import { builtIn } from '../../../../src/cli/builtins.js';
import { readHistory } from '../../../../src/history/formats/jsonl.js';
import { readGroundTruth } from '../../../../src/history/ground-truth.js';
import { checkRun } from '../../../../src/run/check-run.js';
import { executeRun } from '../../../../src/run/execute-run.js';
import { readNodeLogs } from '../../../../src/run/node-logs.js';
import type { RunRecord } from '../../../../src/run/record.js';
import { RunFolder } from '../../../../src/run/run-folder.js';
import { detailsLoader, runRecordOf } from '../../../../src/run/stages.js';
import { checkExperiment, type Recorded } from '../../../../src/search/experiment/run-experiment.js';
import { scriptedPlan } from '../../../../src/search/experiment/script.js';

/** A failure that a person who has never seen the tool should understand from its report alone. */
export interface PreparedFailure {
  readonly name: string;
  /** Runs it and keeps its files in a folder. */
  readonly make: (folder: string) => Promise<RunRecord>;
}

/** Read and write quorums that need not overlap: a write that one node has just acknowledged is missing at another. */
const staleRead: Experiment = {
  topic: 'Prepared failures',
  id: 'stale-read',
  design: 'non-overlapping quorums: w = 1, r = 1 of 3 replicas',
  description: 'A partitioned replica acknowledges a write, and a read goes to another replica.',
  target: 'leaderless',
  workload: 'register',
  nodes: 3,
  options: { w: 1, r: 1 },
  shows: { guarantee: 'regular-register', kinds: ['stale-read'] },
  never: ['integrity'],
  script: {
    clients: [[write(600, 'n1', 'x', 1), write(1_200, 'n1', 'x', 2)], [read(1_500, 'n2', 'x')]],
    faults: [partition(1_000, 2_000, ['n1'], ['n2', 'n3'])],
    untilMs: 2_500,
  },
  campaign: { seeds: 1 },
};

/** A question and its answer reach a replica in the wrong order. */
const effectWithoutCause: Experiment = {
  topic: 'Prepared failures',
  id: 'effect-without-cause',
  design: 'replicas that apply writes in arrival order: w = 1, r = 1 of 3 replicas',
  description:
    'A client reads a question and answers it. Another client sees the answer but not the question.',
  target: 'leaderless',
  workload: 'register',
  nodes: 3,
  options: { w: 1, r: 1 },
  shows: {
    guarantee: 'causal-consistency',
    kinds: ['causality-violation', 'write-without-its-reads'],
  },
  never: ['integrity'],
  script: {
    clients: [
      [write(1_200, 'n1', 'question', 'how many?')],
      [read(1_400, 'n2', 'question'), write(1_500, 'n2', 'answer', 'three')],
      [read(1_700, 'n3', 'answer'), read(1_800, 'n3', 'question')],
    ],
    faults: [partition(1_000, 2_500, ['n1'], ['n3'])],
    untilMs: 3_000,
  },
  campaign: { seeds: 1 },
};

/** A read does not repair outdated replicas, so the next read goes to other replicas and returns the old value. */
const forgottenRepair: Experiment = {
  topic: 'Prepared failures',
  id: 'forgotten-repair',
  design: 'reads without read repair',
  description: 'A write reaches only one replica. One read sees it, but the next does not.',
  target: 'leaderless',
  workload: 'register',
  nodes: 3,
  options: {},
  bugs: ['skip-write-back'],
  never: ['integrity'],
  script: {
    clients: [
      [write(600, 'n1', 'x', 1), write(1_000, 'n1', 'x', 2)],
      [read(1_900, 'n1', 'x'), read(2_400, 'n3', 'x')],
    ],
    faults: [
      // The writer has learned the next version number; now only the node that the client contacted stores the write.
      partition(1_003.5, 1_700, ['n1'], ['n2', 'n3']),
      partition(1_800, 2_200, ['n3'], ['n1', 'n2']),
      partition(2_300, 2_800, ['n1'], ['n2', 'n3']),
    ],
    untilMs: 3_000,
  },
  campaign: { seeds: 1 },
};

/** Five failures of different kinds. */
export const preparedFailures: readonly PreparedFailure[] = [
  { name: 'stale-read', make: (folder) => runScript(staleRead, folder) },
  { name: 'lost-write', make: (folder) => runScript(experimentNamed('SL1'), folder) },
  { name: 'split-brain', make: (folder) => runScript(experimentNamed('SL9a'), folder) },
  { name: 'effect-without-cause', make: (folder) => runScript(effectWithoutCause, folder) },
  { name: 'planted-bug', make: plantedBug },
];

function experimentNamed(id: string): Experiment {
  const found = experiments.find((experiment) => experiment.id === id);
  if (!found) throw new Error(`There is no experiment ${id}.`);
  return found;
}

async function runScript(experiment: Experiment, path: string): Promise<RunRecord> {
  const plan = scriptedPlan(experiment, builtIn);
  if (!plan) throw new Error(`${experiment.id} has no script.`);
  const record = await run(
    plan,
    path,
    (recorded) => checkExperiment(experiment, plan, recorded, builtIn).verdict,
  );
  return { ...record, title: experiment.design };
}

/** Runs a planted bug and checks it against the claims of the target instead of an experiment. */
async function plantedBug(path: string): Promise<RunRecord> {
  const plan = scriptedPlan(forgottenRepair, builtIn);
  if (!plan) throw new Error('It has no script.');
  return run(plan, path, ({ history, groundTruth }) =>
    checkRun(history, plan, groundTruth, { catalog: builtIn }),
  );
}

async function run(
  plan: Plan,
  path: string,
  check: (recorded: Recorded) => RunRecord['verdict'],
): Promise<RunRecord> {
  mkdirSync(path, { recursive: true });
  const folder = new RunFolder(path);
  const environment = await executeRun({ catalog: builtIn, plan, cluster: 'simulation', folder });
  const history = await readHistory(folder.historyFile);
  const groundTruth = readGroundTruth(folder.groundTruthFile);
  const logs = readNodeLogs(folder.logs);
  const runPath = join('store', plan.target, plan.workload, 'prepared');
  const record = {
    ...runRecordOf(folder, plan, history, check({ history, groundTruth, logs }), environment, builtIn),
    runPath,
    replay: `npx splitbrain replay ${runPath}`,
  };
  return detailsLoader(folder, record, builtIn)(diagramEvents);
}
