import type { Experiment, History, PlannedOperation } from 'splitbrain';
import {
  apart,
  besideRegister,
  down,
  promoted,
  read,
  readAll,
  repeated,
  type Script,
  write,
} from '../src/api/script.js';
import { replicasAgree, replicasDiffer } from './final-states.js';
import { writesDuringFaults } from './writes-during-faults.js';

/** A cluster of three nodes. `n1` always becomes the first leader when nothing fails. */
const three = { target: 'single-leader', workload: 'register', nodes: 3 } as const;

/** Nodes take snapshots often, and keep almost no log entries that are in them. */
const shortLogs = { snapshotEvery: 4, retain: 2 } as const;

const add = (atMs: number, key: string): PlannedOperation => ({ atMs, node: 'n1', f: 'add', key, value: 1 });

/** A follower misses more entries than the leader's log keeps. */
function longOutage(operation: (atMs: number, number: number) => PlannedOperation): Script {
  return {
    clients: [repeated(1_050, 40, 20, operation), [read(4_000, 'n3', 'x')]],
    faults: [apart(1_000, 3_000, ['n3'], ['n1', 'n2'])],
    untilMs: 4_500,
  };
}

const writesMissed = longOutage((atMs, number) => write(atMs, 'n1', `x${number}`, number));
const addsMissed = besideRegister(longOutage((atMs) => add(atMs, 'x')));

/** A follower goes down twice while clients write. */
const diesTwice: Script = {
  clients: [
    repeated(700, 40, 70, (atMs, number) => write(atMs, 'n1', `x${number % 10}`, number)),
    [read(4_000, 'n1', 'x1')],
  ],
  faults: [down(1_000, 1_700, ['n3']), down(2_400, 2_700, ['n3'])],
  untilMs: 4_500,
};

/** A follower misses more entries than the leader's log keeps, and clients write while it receives a snapshot. */
const setUpUnderLoad: Script = {
  ...diesTwice,
  clients: [
    repeated(700, 40, 80, (atMs, number) => write(atMs, 'n1', `x${number % 10}`, number)),
    [read(4_200, 'n3', 'x1')],
  ],
  faults: [down(1_000, 2_500, ['n3'])],
};

/** Returns whether clients wrote while a replica was down, and all final states are the same. */
const catchesUp = (history: History): boolean =>
  writesDuringFaults(history).length > 0 && replicasAgree(history);

const caughtUp = {
  what: 'who was down has in the end what was written meanwhile',
  isSeen: catchesUp,
} as const;

/** Rows are copied to a follower while clients write the first and the last of them. */
const writesDuringCopy: Script = {
  clients: [
    [
      ...repeated(1_050, 40, 12, (atMs, number) =>
        write(atMs, 'n1', 'abcd'[(number - 1) % 4] as string, number),
      ),
      ...repeated(2_900, 7, 40, (atMs, number) =>
        write(atMs, 'n1', number % 2 === 0 ? 'a' : 'd', 100 + number),
      ),
    ],
    repeated(2_900, 2, 250, (atMs) => readAll(atMs, 'n3', ['a', 'b', 'c', 'd'])),
  ],
  faults: [apart(1_000, 3_000, ['n3'], ['n1', 'n2'])],
  untilMs: 4_500,
};

/**
 * A follower has entries from a leader that went down, and catches up with another leader, which has other entries at the
 * same positions.
 */
const leaderChanges: Script = {
  clients: [
    [
      write(600, 'n1', 'x', 1),
      ...repeated(1_050, 20, 3, (atMs, number) => write(atMs, 'n1', 'x', 10 + number)),
    ],
    repeated(1_900, 50, 6, (atMs, number) => write(atMs, 'n2', 'y', 20 + number)),
  ],
  faults: [
    apart(1_000, 1_400, ['n2'], ['n1', 'n3']),
    down(1_300, 3_500, ['n1']),
    promoted(1_500, 'n2'),
    promoted(1_700, 'n2'),
  ],
  untilMs: 4_500,
};

/** A follower goes down while entries that it has applied are on their way to the disk. */
const diesWhileApplying = besideRegister({
  clients: [repeated(1_000, 60, 10, (atMs) => add(atMs, 'x'))],
  faults: [down(1_410, 2_500, ['n3'])],
  untilMs: 4_000,
  syncMs: 40,
});

const diverges = { guarantee: 'convergence', kinds: ['diverged-replicas'] } as const;
const differs = {
  what: 'replicas hold different counts in the end',
  isSeen: replicasDiffer,
  guarantees: ['convergence'],
} as const;
const agrees = { what: 'all replicas hold the same count in the end', isSeen: replicasAgree } as const;

/** Experiments SU: followers are set up, or come back. */
export const settingUpExperiments: readonly Experiment[] = [
  {
    ...three,
    id: 'SU1-late',
    design: 'a snapshot is tied to a position of the log that is too late',
    description:
      'A follower takes a snapshot, and then the log from where that ended when it was sent. What was written between the two it never gets.',
    options: { ...shortLogs, snapshots: 'late' },
    shows: diverges,
    never: ['integrity'],
    script: writesMissed,
    campaign: { seeds: 400 },
  },
  {
    ...three,
    id: 'SU1-early',
    workload: 'statements',
    design: 'a snapshot is tied to a position that is too early, and the log holds statements',
    description:
      'A follower takes a snapshot, and replays the log from before it. What was added in between is added twice.',
    options: { ...shortLogs, snapshots: 'early', logFormat: 'fixed-statements' },
    shows: differs,
    never: ['integrity'],
    script: addsMissed,
    campaign: { seeds: 200, settings: { workloadOptions: { adds: 1, registers: 0.3 } } },
  },
  {
    ...three,
    id: 'SU1-early-rows',
    design: 'a snapshot is tied to a position that is too early, and the log holds rows',
    description:
      'What is replayed twice sets rows to what they were set to before: the follower goes back in time, and arrives where all others are.',
    options: { ...shortLogs, snapshots: 'early' },
    shows: agrees,
    never: ['integrity', 'durability', 'convergence'],
    script: addsMissed,
    campaign: { seeds: 200 },
  },
  {
    ...three,
    id: 'SU1-exact',
    design: 'a snapshot is tied to its exact position, and the log holds statements',
    description: 'The follower takes over each addition once: in the snapshot, or from the log.',
    options: { ...shortLogs, logFormat: 'fixed-statements' },
    shows: agrees,
    never: ['integrity', 'durability', 'convergence', 'linearizability'],
    script: addsMissed,
    campaign: { seeds: 200 },
  },
  {
    ...three,
    id: 'SU2',
    workload: 'session',
    design: 'a snapshot is copied row by row while others write, and shown before the log is replayed',
    description:
      'A reader at the new follower sees the first row from before a write and the last row from after a later one: a state that never was.',
    options: { ...shortLogs, snapshots: 'fuzzy-visible', reads: 'any' },
    shows: { guarantee: 'consistent-prefix', kinds: ['prefix-violation', 'long-fork'] },
    never: ['integrity', 'durability', 'convergence'],
    script: writesDuringCopy,
    onlySimulated: 'a write must fall between two rows of a copy, which are milliseconds apart',
    campaign: { seeds: 400 },
  },
  {
    ...three,
    id: 'SU2-replayed',
    workload: 'session',
    design: 'the same copy, shown only when the log is replayed to where the copy ended',
    description: 'Rows are set again to what the log says, until all of them are of one place in it.',
    options: { ...shortLogs, snapshots: 'fuzzy', reads: 'any' },
    never: ['consistent-prefix', 'integrity', 'durability', 'convergence'],
    script: writesDuringCopy,
    onlySimulated: 'a write must fall between two rows of a copy, which are milliseconds apart',
    campaign: { seeds: 400 },
  },
  {
    ...three,
    id: 'SU3',
    design: 'the log is truncated while a follower is away, and the follower takes a snapshot',
    description:
      'The leader has no longer what the follower lacks next, so it sends a snapshot and what follows it.',
    options: shortLogs,
    never: ['durability', 'convergence', 'linearizability', 'integrity'],
    script: writesMissed,
    campaign: { seeds: 200 },
  },
  {
    ...three,
    id: 'SU3-log',
    design: 'a follower dies, and goes on from where its own log ends',
    description:
      'The leader still has all that it missed, and sends the rest of the log, while others write.',
    options: {},
    shows: caughtUp,
    never: ['durability', 'convergence', 'linearizability', 'integrity'],
    script: diesTwice,
    campaign: { seeds: 200, settings: { faults: ['kill'] } },
  },
  {
    ...three,
    id: 'SU3-load',
    design: 'a follower is set up from a snapshot while others go on writing',
    description:
      'What is written after the position of the snapshot comes from the log, and nothing waits for it.',
    options: shortLogs,
    shows: caughtUp,
    never: ['durability', 'convergence', 'linearizability', 'integrity'],
    script: setUpUnderLoad,
    campaign: { seeds: 200, settings: { faults: ['kill'] } },
  },
  {
    ...three,
    id: 'SU3-skip',
    design: 'the log is truncated while a follower is away, which goes on where the log begins',
    description: 'What was truncated the follower never gets, and nobody notices.',
    options: shortLogs,
    bugs: ['skip-truncated'],
    shows: diverges,
    never: ['integrity'],
    script: writesMissed,
    campaign: { seeds: 400 },
  },
  {
    ...three,
    id: 'SU4',
    design: 'the leader changes while a follower catches up, which compares positions only',
    description:
      'The follower has entries of its dead leader where the new one has others. By their numbers it has them already, and keeps what nobody else has.',
    options: { acks: 1, votes: 'majority', candidate: 'any', rejoin: 'position', failover: 'manual' },
    shows: diverges,
    never: ['integrity'],
    script: leaderChanges,
    campaign: { seeds: 400, options: { failover: 'automatic' } },
  },
  {
    ...three,
    id: 'SU4-term',
    design: 'the leader changes while a follower catches up, which compares (term, position)',
    description: 'The follower goes back to the last common entry, and takes the rest from the new leader.',
    options: { acks: 1, votes: 'majority', candidate: 'any', failover: 'manual' },
    never: ['convergence', 'integrity'],
    script: leaderChanges,
    campaign: { seeds: 200, options: { failover: 'automatic' } },
  },
  {
    ...three,
    id: 'SU5',
    workload: 'statements',
    design: 'a follower stores its position after the data, and the log holds statements',
    description: 'It dies between the two. When it comes back, it applies again what is in its data already.',
    options: { appliedIndex: 'separate', logFormat: 'fixed-statements' },
    shows: differs,
    never: ['integrity'],
    script: diesWhileApplying,
    campaign: { seeds: 200, settings: { workloadOptions: { adds: 1, registers: 0.3 } } },
  },
  {
    ...three,
    id: 'SU5-atomic',
    design: 'a follower stores its position in one record with the data',
    description: 'Whatever it loses, the position fits the data: the rest is replayed from there.',
    options: { logFormat: 'fixed-statements' },
    shows: agrees,
    never: ['integrity', 'durability', 'convergence', 'linearizability'],
    script: diesWhileApplying,
    campaign: { seeds: 200 },
  },
];
