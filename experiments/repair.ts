import type { Experiment } from 'splitbrain';
import { act, apart, down, read, type Script, type ScriptedFault, write } from '../src/api/script.js';

const three = {
  target: 'leaderless',
  nodes: 3,
  onlyNodes: 'its quorums are chosen for three nodes',
} as const;
const pairs = { w: 2, r: 2 } as const;

const stale = { guarantee: 'regular-register', kinds: ['stale-read'] } as const;
const diverged = { guarantee: 'convergence', kinds: ['diverged-replicas'] } as const;

/** A write is on two of three replicas when one of these loses it. Then it and the third one are asked. */
const forgotten = (fault: ScriptedFault): Script => ({
  clients: [[write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)], [read(2_500, 'n3', 'x')]],
  faults: [down(1_000, 1_200, ['n3']), fault, apart(2_400, 2_800, ['n1'], ['n2', 'n3'])],
  untilMs: 3_000,
});

const wiped = forgotten({ kind: 'wipe', atMs: 1_300, durationMs: 100, nodes: ['n2'] });
const restored = forgotten({ kind: 'restore', atMs: 1_050, durationMs: 250, nodes: ['n2'] });

/** Two records are written while a replica is down. Afterwards clients read only one of them. */
const oneIsRead: Script = {
  clients: [
    [write(1_100, 'n1', 'x', 1), write(1_200, 'n1', 'y', 2)],
    [read(2_000, 'n3', 'x'), read(2_200, 'n3', 'x')],
  ],
  faults: [down(1_000, 1_500, ['n3'])],
  untilMs: 3_000,
};

/** A record is deleted while a replica is down that has it. */
const deletedMeanwhile: Script = {
  clients: [[write(600, 'n1', 'x', 1), act(1_100, 'n1', 'delete', 'x')], [read(2_500, 'n3', 'x')]],
  faults: [down(1_000, 2_200, ['n3'])],
  untilMs: 3_000,
};

/** Experiments LL24, LL32 and LL33: replicas that have missed or forgotten something. */
export const repairExperiments: readonly Experiment[] = [
  {
    ...three,
    id: 'LL24',
    workload: 'session',
    design: 'w=2, r=2, and one of the two replicas with a write comes back with an empty disk',
    description: 'Only one has it now. A read asks the other two.',
    options: pairs,
    shows: stale,
    never: ['integrity'],
    script: wiped,
    campaign: { seeds: 200, settings: { faults: ['wipe', 'partition'], faultIntervalMs: 400, rate: 400 } },
  },
  {
    ...three,
    id: 'LL24-restored',
    workload: 'session',
    design: 'the same, and it comes back from an old copy of its disk',
    description: 'What it acknowledged since is gone there, and nobody knows.',
    options: pairs,
    shows: stale,
    never: ['integrity'],
    script: restored,
    campaign: {
      seeds: 200,
      settings: { faults: ['restore', 'partition'], faultIntervalMs: 400, rate: 400 },
    },
  },
  {
    ...three,
    id: 'LL24-compared',
    workload: 'session',
    design: 'the same, and replicas compare what they have every 100 ms',
    description: 'Before anybody asks, the write is on two replicas again.',
    options: { ...pairs, antiEntropyMs: 100 },
    never: ['regular-register', 'convergence', 'integrity'],
    script: wiped,
    campaign: { seeds: 100, settings: { faults: ['kill', 'partition'], faultIntervalMs: 400, rate: 400 } },
  },
  {
    ...three,
    id: 'LL32',
    workload: 'register',
    design: 'reads repair replicas that are behind, and nothing else does',
    description: 'x is read, and repaired. Nobody reads y: the replica that was down never learns of it.',
    options: { ...pairs, repair: 'async' },
    shows: diverged,
    never: ['integrity'],
    script: oneIsRead,
    campaign: { seeds: 20, settings: { faults: ['partition', 'kill'], workloadOptions: { keys: 200 } } },
  },
  {
    ...three,
    id: 'LL32-compared',
    workload: 'register',
    design: 'replicas compare what they have by a Merkle tree',
    description: 'Also what nobody reads becomes the same everywhere.',
    options: { ...pairs, repair: 'async', antiEntropyMs: 200 },
    never: ['convergence', 'integrity'],
    script: oneIsRead,
    campaign: { seeds: 100, settings: { faults: ['partition', 'kill'], workloadOptions: { keys: 200 } } },
  },
  {
    ...three,
    id: 'LL33',
    workload: 'records',
    design: 'replicas forget after half a second that a record was deleted',
    description:
      'A replica that was down for longer still has it. To all others it looks like something new, and the record is back.',
    options: { ...pairs, tombstoneMs: 500 },
    shows: { guarantee: 'record-total', kinds: ['returned-record'] },
    never: [],
    script: deletedMeanwhile,
    campaign: {
      seeds: 200,
      settings: { faults: ['kill', 'partition'], faultDurationMs: 1_500, workloadOptions: { keys: 100 } },
    },
  },
  {
    ...three,
    id: 'LL33-kept',
    workload: 'records',
    design: 'they remember it for longer than any replica is down',
    description: 'The deletion is newer than the record, and wins.',
    options: pairs,
    never: ['record-total'],
    script: deletedMeanwhile,
    campaign: {
      seeds: 100,
      settings: { faults: ['kill', 'partition'], faultDurationMs: 1_500, workloadOptions: { keys: 100 } },
    },
  },
];
