import type { Experiment } from 'splitbrain';
import { apart, down, read, type Script, skewed, write } from '../src/api/script.js';

const three = {
  target: 'leaderless',
  workload: 'session',
  nodes: 3,
  onlyNodes: 'its quorums are chosen for three nodes',
} as const;

const hidden = { guarantee: 'regular-register', kinds: ['stale-read'] } as const;
const anyOrder = {
  guarantee: 'linearizability',
  kinds: ['new-old-inversion', 'non-linearizable', 'stale-read'],
} as const;

const campaign = {
  seeds: 200,
  settings: { faults: ['partition', 'kill'], faultIntervalMs: 400, rate: 400 },
} as const;

/** Two clients write at different nodes, one after the other, and then somebody reads. */
const oneAfterTheOther: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(900, 'n1', 'x', 2)],
    [write(1_200, 'n2', 'x', 3), read(1_500, 'n2', 'x')],
  ],
  faults: [],
  untilMs: 2_000,
};

/** Two clients write at the same time, and then each of two pairs of replicas is asked. */
const atTheSameTime: Script = {
  clients: [
    [write(1_000, 'n1', 'x', 1), read(1_300, 'n1', 'x')],
    [write(1_000, 'n2', 'x', 2), read(1_600, 'n2', 'x')],
    [read(1_900, 'n1', 'x')],
  ],
  faults: [
    apart(1_200, 1_450, ['n2'], ['n1', 'n3']),
    apart(1_500, 1_750, ['n1'], ['n2', 'n3']),
    apart(1_800, 2_050, ['n2'], ['n1', 'n3']),
  ],
  untilMs: 2_300,
};

/** A write leaves one node and is lost at the node where it began, whose client then writes something else. */
const writtenAnew: Script = {
  clients: [
    [write(1_100, 'n1', 'x', 1), write(1_900, 'n1', 'x', 2)],
    [read(2_400, 'n2', 'x'), read(2_700, 'n3', 'x')],
  ],
  faults: [
    apart(1_050, 1_600, ['n3'], ['n1', 'n2']),
    down(1_106, 1_300, ['n1'], 'lost'),
    apart(1_800, 2_200, ['n2'], ['n1', 'n3']),
    apart(2_300, 2_600, ['n3'], ['n1', 'n2']),
    apart(2_650, 2_900, ['n2'], ['n1', 'n3']),
  ],
  syncMs: 5,
  untilMs: 3_000,
};

/** A write reaches one replica only, and its client is told that it may have failed. Then others read. */
const partial: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)],
    [read(1_800, 'n1', 'x'), read(2_100, 'n2', 'x'), read(2_500, 'n1', 'x')],
  ],
  faults: [apart(1_050, 1_700, ['n1'], ['n2', 'n3']), apart(2_000, 2_300, ['n1'], ['n2', 'n3'])],
  untilMs: 3_000,
};

/** Experiments LL15 to LL22: which of two writes is the newer one. */
export const orderExperiments: readonly Experiment[] = [
  {
    ...three,
    id: 'LL15',
    design: 'each node numbers the writes that it takes by itself',
    description: 'Number 1 of one node came after number 2 of another one, and is taken for the older one.',
    options: {},
    bugs: ['local-counter'],
    shows: hidden,
    never: ['integrity'],
    script: oneAfterTheOther,
    campaign: { ...campaign, seeds: 50 },
  },
  {
    ...three,
    id: 'LL16',
    design: 'the clock of the node that takes a write says how new it is',
    description:
      'One clock is ten seconds slow. What is written there is gone at once, although it was acknowledged.',
    options: { order: 'last-write-wins' },
    shows: hidden,
    never: ['integrity'],
    script: { ...oneAfterTheOther, faults: [skewed(1_000, 1_800, ['n2'], -10_000)] },
    campaign: { ...campaign, settings: { ...campaign.settings, faults: ['clock'] } },
  },
  {
    ...three,
    id: 'LL16-cache',
    design: 'the same, and the store is a cache',
    description:
      'A lost write costs a question to the source. What a cache must not do is to answer what nobody wrote, and it does not.',
    options: { order: 'last-write-wins' },
    never: ['integrity'],
    script: { ...oneAfterTheOther, faults: [skewed(1_000, 1_800, ['n2'], -10_000)] },
    campaign: { ...campaign, settings: { ...campaign.settings, faults: ['clock'] } },
  },
  {
    ...three,
    id: 'LL17',
    design: 'writes are numbered by what a quorum knows, and nothing tells two with the same number apart',
    description:
      'Two come at once. Some replicas keep one, some the other, and each believes to have the newest.',
    options: {},
    bugs: ['no-tie-break'],
    shows: anyOrder,
    never: ['integrity'],
    script: atTheSameTime,
    campaign,
  },
  {
    ...three,
    id: 'LL18',
    design: 'numbers by what a quorum knows, and reads that repair nothing',
    description: 'While the second write is on its way, one read finds it and the next one does not.',
    options: { w: 2, r: 2, repair: 'none' },
    shows: { guarantee: 'linearizability', kinds: ['new-old-inversion', 'non-linearizable'] },
    never: ['regular-register', 'integrity'],
    script: {
      clients: [
        [write(600, 'n2', 'x', 1)],
        [write(1_100, 'n1', 'x', 2)],
        [read(1_155, 'n1', 'x'), read(1_170, 'n2', 'x')],
      ],
      faults: [apart(1_103.5, 1_150, ['n1'], ['n2', 'n3']), apart(1_158.5, 1_174, ['n1'], ['n2', 'n3'])],
      untilMs: 2_000,
    },
    onlySimulated: 'the cut must come between two messages',
    campaign,
  },
  {
    ...three,
    id: 'LL19',
    design: 'numbers by what a quorum knows, and a tag that no other write has',
    description: 'All replicas agree which of the two is newer.',
    options: {},
    never: ['linearizability', 'integrity'],
    script: atTheSameTime,
    campaign,
  },
  {
    ...three,
    id: 'LL20',
    design: 'the tag is the name of the node',
    description:
      'A node forgets a write that was not on its disk when it crashed, but had sent it already. The next write gets the same number and the same tag: two values that nobody can tell apart.',
    options: {},
    bugs: ['reuse-writer'],
    shows: anyOrder,
    never: ['integrity'],
    script: writtenAnew,
    onlySimulated: 'the crash must come while the disk is busy',
    campaign,
  },
  {
    ...three,
    id: 'LL21',
    design: 'the tag also has the number of the node’s life, and that of the write in it',
    description: 'No tag comes twice.',
    options: {},
    never: ['linearizability', 'integrity'],
    script: writtenAnew,
    campaign,
  },
  {
    ...three,
    id: 'LL22',
    design: 'a write that too few replicas confirmed is not taken back',
    description:
      'Its client hears that it may have failed. Then it is there for whoever asks the one replica that has it, gone for the next, and there again.',
    options: { repair: 'none', order: 'last-write-wins' },
    shows: { guarantee: 'linearizability', kinds: ['new-old-inversion', 'non-linearizable'] },
    never: ['regular-register', 'integrity'],
    script: partial,
    campaign: { ...campaign, options: { order: 'counter' } },
  },
];
