import type { Experiment } from 'splitbrain';
import { apart, membersAre, read, type Script, write } from '../src/api/script.js';

/** Three members and a spare node; reads and writes need two nodes. */
const four = {
  target: 'leaderless',
  workload: 'register',
  nodes: 4,
  onlyNodes: 'quorums of two are chosen for three nodes and one more',
} as const;

/** Any two of three nodes overlap. Reads do not repair, so that a write that missed a node stays visible. */
const pairs = { w: 2, r: 2, spares: 1, repair: 'none' } as const;

/** A fourth node is added when a write has reached two of the three; then a client reads at the other two. */
const added: Script = {
  clients: [[write(1_100, 'n1', 'x', 1)], [read(2_600, 'n4', 'x')]],
  faults: [
    apart(1_000, 1_500, ['n3'], ['n1', 'n2', 'n4']),
    membersAre(1_600, 3_500, ['n1', 'n2', 'n3', 'n4']),
    apart(2_500, 3_500, ['n1', 'n2'], ['n3', 'n4']),
  ],
  untilMs: 4_000,
};

/**
 * The same, but once the fourth node is a member a write misses one of the four. Then a client reads at that node and the
 * fourth.
 */
const addedAndWritten: Script = {
  ...added,
  clients: [[write(1_100, 'n1', 'x', 1), write(2_000, 'n1', 'x', 2)], [read(2_600, 'n4', 'x')]],
  faults: [...added.faults, apart(1_900, 2_300, ['n3'], ['n1', 'n2', 'n4'])],
};

/** The fourth node replaces the first one. Then a client reads at the fourth and at the node that missed the write. */
const replaced: Script = {
  clients: [[write(1_100, 'n1', 'x', 1)], [read(3_100, 'n4', 'x')]],
  faults: [
    apart(1_000, 1_500, ['n3'], ['n1', 'n2', 'n4']),
    membersAre(1_600, 3_900, ['n2', 'n3', 'n4']),
    apart(3_000, 3_900, ['n1', 'n2'], ['n3', 'n4']),
  ],
  untilMs: 4_200,
};

const stale = { guarantee: 'regular-register', kinds: ['stale-read'] } as const;
const campaign = {
  seeds: 200,
  settings: { faults: ['members', 'partition', 'kill'], faultIntervalMs: 400, rate: 400 },
} as const;

/** Experiments LL: leaderless stores. */
export const leaderlessExperiments: readonly Experiment[] = [
  {
    ...four,
    id: 'LL14',
    design: 'a fourth node is added to three, and quorums stay at two',
    description:
      'Two of three always met two of three. Of four, two can have the write, and the other two answer: the new node and the one that had missed it.',
    options: { ...pairs, join: 'immediate' },
    shows: stale,
    never: ['integrity'],
    script: added,
    campaign,
  },
  {
    ...four,
    id: 'LL14-sized',
    design: 'quorums are chosen for the four that there may be: w=3, r=2',
    description: 'Any two of four meet any three of them, whoever knows already that there are four.',
    options: { ...pairs, w: 3, join: 'immediate' },
    never: ['regular-register', 'durability', 'integrity'],
    script: addedAndWritten,
    campaign,
  },
  {
    ...four,
    id: 'LL14-replaced',
    design: 'a fourth node takes the place of one of three, and first copies what two of the others hold',
    description:
      'There are never more than three members. What two of them had, one has when the first is gone, and two when the new one has copied it: whoever asks two finds it.',
    options: pairs,
    never: ['regular-register', 'durability', 'integrity'],
    script: replaced,
    campaign,
  },
  {
    ...four,
    id: 'LL14-uncopied',
    design: 'a fourth node takes the place of one of three, and answers at once',
    description:
      'It knows nothing of what was written before it came, and with one more that has missed it is a quorum.',
    options: pairs,
    bugs: ['join-without-bootstrap'],
    shows: stale,
    never: ['integrity'],
    script: replaced,
    campaign,
  },
];
