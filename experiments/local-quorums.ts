import { type Experiment, observationOf } from 'splitbrain';
import { read, type Script, write } from '../src/api/script.js';

/** Three nodes in Frankfurt and three in Virginia, and every key on all of them. */
const twoCenters = {
  target: 'leaderless',
  nodes: 6,
  regions: { eu: 3, us: 3 },
  onlyNodes: 'its quorums are chosen for two places with three nodes each',
} as const;

const cutOff = {
  kind: 'outage',
  atMs: 1_000,
  durationMs: 1_500,
  nodes: ['us1', 'us2', 'us3'],
  how: 'cut-off',
} as const;

/** A user writes in one data centre while it is cut off from the other one, and another user reads there. */
const apartFromEachOther: Script = {
  clients: [
    [write(500, 'eu1', 'x', 1), write(1_200, 'eu1', 'x', 2), read(1_400, 'eu2', 'x')],
    [],
    [],
    [read(1_800, 'us1', 'x')],
  ],
  faults: [cutOff],
  untilMs: 3_500,
  operationTimeoutMs: 1_000,
};

/** A user writes in one data centre, and then reads in the other one. */
const moved: Script = {
  clients: [[write(1_200, 'eu1', 'x', 1), read(1_800, 'us1', 'x')]],
  faults: [cutOff],
  untilMs: 3_500,
  operationTimeoutMs: 1_000,
};

const refusedMeanwhile = observationOf(
  'writes fail while the data centres are cut off from each other',
  ({ operations, faults }) =>
    operations.filter(
      ({ f, type, invokedAt }) =>
        f === 'write' &&
        type !== 'ok' &&
        faults.some(({ kind, from, to }) => kind === 'outage' && invokedAt > from && invokedAt < to),
    ),
);

const outages = { seeds: 50, settings: { faults: ['outage'] } } as const;

/** Experiments LL34 and LL35: quorums in several data centres. */
export const localQuorumExperiments: readonly Experiment[] = [
  {
    ...twoCenters,
    id: 'LL34',
    workload: 'session',
    design: 'two replicas in the data centre of the client suffice, and the others get writes later',
    description:
      'Both data centres go on while they are cut off from each other, and each reads old data of the other.',
    options: { quorums: 'local', w: 2, r: 2 },
    shows: { guarantee: 'regular-register', kinds: ['stale-read'] },
    never: ['integrity'],
    script: apartFromEachOther,
    campaign: outages,
  },
  {
    ...twoCenters,
    id: 'LL34-moved',
    workload: 'session',
    design: 'the same, and a user moves to the other data centre',
    description: 'The own write has not come along.',
    options: { quorums: 'local', w: 2, r: 2 },
    shows: { guarantee: 'read-your-writes', kinds: ['read-your-writes-violation'] },
    never: ['integrity'],
    script: moved,
    campaign: outages,
  },
  {
    ...twoCenters,
    id: 'LL35',
    workload: 'session',
    design: 'a write waits for two replicas in each data centre, and a read for two nearby',
    description:
      'What was acknowledged is read everywhere, and quickly. But where one data centre is cut off, nobody writes.',
    options: { quorums: 'each', w: 2, r: 2 },
    shows: refusedMeanwhile,
    never: ['regular-register', 'integrity'],
    script: apartFromEachOther,
    campaign: outages,
  },
  {
    ...twoCenters,
    id: 'LL35-all',
    workload: 'session',
    design: 'four of all six must have a write, and three must answer a read',
    description: 'No data centre can do without the other one, and everybody waits for the ocean.',
    options: { w: 4, r: 3 },
    shows: refusedMeanwhile,
    never: ['linearizability', 'integrity'],
    script: apartFromEachOther,
    campaign: outages,
  },
];
