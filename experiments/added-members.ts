import type { Experiment, History } from 'splitbrain';
import { apart, membersAre, promoted, repeated, type Script, write } from '../src/api/script.js';
import { finalStates, replicasAgree } from './final-states.js';
import { writesDuringFaults } from './writes-during-faults.js';

/** A fourth node is added while a client writes. The first entries are no longer in the leader's log. */
const addedUnderLoad: Script = {
  clients: [repeated(600, 40, 60, (atMs, number) => write(atMs, 'n1', `x${number}`, number))],
  faults: [membersAre(1_500, 3_000, ['n1', 'n2', 'n3', 'n4'])],
  untilMs: 4_000,
};

/** The leader reaches only the fourth node, which is still catching up; the other two elect another leader. */
const writtenToLearner: Script = {
  clients: [[write(600, 'n1', 'x', 1), write(1_040, 'n1', 'x', 2)]],
  faults: [
    apart(1_000, 2_500, ['n1', 'n4'], ['n2', 'n3']),
    membersAre(1_010, 3_000, ['n1', 'n2', 'n3', 'n4']),
    promoted(1_200, 'n2'),
  ],
  untilMs: 3_500,
};

const joinsUnderLoad = {
  what: 'writes are acknowledged while a node is added, and in the end it holds what all others do',
  isSeen: (history: History) =>
    finalStates(history).length === 4 &&
    replicasAgree(history) &&
    writesDuringFaults(history, 'members').length > 0,
} as const;

/** Settings under which a node is added to three under load, with short logs. */
const growing = {
  target: 'single-leader',
  workload: 'register',
  nodes: 4,
  onlyNodes: 'the node that is added is the last of four',
  campaign: { seeds: 200, settings: { faults: ['members', 'partition', 'kill', 'slow-link'] } },
} as const;

/** Experiments SU6: nodes are added while clients write. */
export const addedMemberExperiments: readonly Experiment[] = [
  {
    ...growing,
    id: 'SU6',
    design:
      'a node is added while others write: a snapshot at an exact position, then the log, then it counts',
    description:
      'Nobody waits for it: it counts when it has caught up, by an entry of the log, which is committed like any other.',
    options: { snapshotEvery: 16, retain: 2, spares: 1 },
    shows: joinsUnderLoad,
    never: ['durability', 'convergence', 'linearizability', 'integrity'],
    script: addedUnderLoad,
  },
  {
    ...growing,
    id: 'SU6-late',
    design:
      'a node is added while others write, with a snapshot that is tied to where the log ends when it is sent',
    description:
      'What was written after the snapshot was taken the new node never gets, and it is a member all the same.',
    options: { snapshotEvery: 16, retain: 2, spares: 1, snapshots: 'late' },
    shows: { guarantee: 'convergence', kinds: ['diverged-replicas'] },
    never: ['integrity'],
    script: addedUnderLoad,
  },
  {
    ...growing,
    id: 'SU6-counts',
    design: 'a node that catches up counts among the copies of a write before it is a member',
    description:
      'A write is acknowledged when the leader and the new node have it. The members elect another leader without asking that node, and the write is gone.',
    options: { snapshotEvery: 16, retain: 2, spares: 1 },
    bugs: ['learner-counts'],
    shows: { guarantee: 'durability', kinds: ['lost-write'] },
    never: ['integrity'],
    script: writtenToLearner,
    // To show the anomaly, a partition must divide the members before the new node is one, and nobody may overwrite the
    // key.
    campaign: {
      seeds: 200,
      options: { electionTimeoutMs: 150, leaseMs: 150 },
      settings: {
        faults: ['members', 'partition'],
        faultIntervalMs: 400,
        faultDurationMs: 800,
        timeLimitMs: 10_000,
        rate: 60,
        workloadOptions: { keys: 100 },
      },
    },
  },
];
