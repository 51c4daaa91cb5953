import { type Experiment, observationOf } from 'splitbrain';
import { act, apart, down, read, type Script, write } from '../src/api/script.js';
import { writesDuringFaults } from './writes-during-faults.js';

/** Five nodes, three of which have each key: `x` and `cart` are at home on n1, n3 and n4. */
const ring = {
  target: 'leaderless',
  nodes: 5,
  onlyNodes: 'which nodes have a key depends on how many there are',
} as const;

const sloppy = { replicationFactor: 3, w: 2, r: 2, handoff: 'sloppy-quorum', repair: 'none' } as const;
const strict = { ...sloppy, handoff: 'none' } as const;

const stale = { guarantee: 'regular-register', kinds: ['stale-read'] } as const;
const faults = { faults: ['partition', 'kill'], faultIntervalMs: 400, rate: 400 } as const;

/** One replica of x is on one side of a cut, and two are on the other. */
const cut = (fromMs: number, toMs: number) => apart(fromMs, toMs, ['n1', 'n2', 'n5'], ['n3', 'n4']);

const writtenInCut: Script = {
  clients: [[write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)], [read(1_700, 'n3', 'x')]],
  faults: [cut(1_000, 2_000)],
  untilMs: 3_000,
};

const writtenAway = observationOf(
  'writes are acknowledged although only one of three replicas can be reached',
  ({ operations, faults: windows, ...history }) =>
    writesDuringFaults({ ...history, operations, faults: windows }, 'partition').filter(
      ({ node }) => node === 'n1',
    ),
);

/** Something is put into a cart while two of its three replicas are cut off. Then the third one loses its disk. */
const putInDuringCut: Script = {
  clients: [
    [act(600, 'n1', 'add', 'cart', 'milk'), act(1_100, 'n1', 'add', 'cart', 'eggs')],
    [read(3_000, 'n3', 'cart')],
  ],
  faults: [cut(1_000, 2_000), { kind: 'wipe', atMs: 2_600, durationMs: 100, nodes: ['n1'] }],
  untilMs: 3_500,
};

/** Something is written during a cut and again after it, before what was kept has been delivered. */
const writtenAfterCut: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)],
    [write(1_510, 'n3', 'x', 3), read(2_500, 'n3', 'x')],
  ],
  faults: [cut(1_000, 1_500), down(2_400, 2_700, ['n1'])],
  untilMs: 3_000,
};

/** Experiments LL23, LL30 and LL31: other nodes stand in for those that cannot be reached. */
export const sloppyQuorumExperiments: readonly Experiment[] = [
  {
    ...ring,
    id: 'LL23',
    workload: 'session',
    design: 'other nodes stand in for replicas that cannot be reached, and count in quorums',
    description:
      'The write is on one replica and on stand-ins. Whoever reads on the other side of the cut asks two replicas that know nothing of it: w + r > n does not help.',
    options: sloppy,
    shows: stale,
    never: ['integrity'],
    script: writtenInCut,
    campaign: { seeds: 50, settings: faults },
  },
  {
    ...ring,
    id: 'LL23-open',
    workload: 'session',
    design: 'the same',
    description: 'That is the use of it: wherever any two nodes are reachable, writes go on.',
    options: sloppy,
    shows: writtenAway,
    never: ['integrity'],
    script: writtenInCut,
    campaign: { seeds: 50, settings: faults },
  },
  {
    ...ring,
    id: 'LL23-strict',
    workload: 'session',
    design: 'only the replicas of a key count',
    description:
      'Where two of the three cannot be reached, a write is refused. What is acknowledged is always read.',
    options: strict,
    never: ['regular-register', 'durability', 'integrity'],
    script: writtenInCut,
    campaign: { seeds: 200, settings: faults },
  },
  {
    ...ring,
    id: 'LL30',
    workload: 'cart',
    design: 'stand-ins throw away what they have kept after 300 ms',
    description:
      'The cut lasts longer. Of two nodes that had confirmed the write, one has forgotten it, and the loss of one disk is enough to lose what was acknowledged.',
    options: { ...sloppy, hintTtlMs: 300 },
    shows: { guarantee: 'set-full', kinds: ['lost-element'] },
    never: [],
    script: putInDuringCut,
    campaign: {
      seeds: 200,
      settings: {
        ...faults,
        faults: ['partition', 'wipe'],
        faultDurationMs: 1_500,
        workloadOptions: { keys: 100 },
      },
    },
  },
  {
    ...ring,
    id: 'LL30-kept',
    workload: 'cart',
    design: 'stand-ins keep it until it is delivered',
    description: 'When the cut ends, the replicas get what they have missed, and one disk may be lost.',
    options: sloppy,
    never: ['set-total'],
    script: putInDuringCut,
    campaign: { seeds: 200, settings: faults },
  },
  {
    ...ring,
    id: 'LL31',
    workload: 'session',
    design: 'what was kept for a replica replaces what it has',
    description: 'It comes late. The replica has got something newer meanwhile, and loses it.',
    options: sloppy,
    bugs: ['hint-overwrites'],
    shows: stale,
    never: [],
    script: writtenAfterCut,
    onlySimulated: 'what was kept must come a few milliseconds after the next write',
    campaign: { seeds: 50, settings: faults },
  },
  {
    ...ring,
    id: 'LL31-joined',
    workload: 'cart',
    design: 'what was kept for a replica is joined with what it has',
    description: 'Late or not, nothing newer is lost.',
    options: sloppy,
    never: ['set-total'],
    script: {
      clients: [
        [act(600, 'n1', 'add', 'cart', 'milk'), act(1_100, 'n1', 'add', 'cart', 'eggs')],
        [act(1_510, 'n3', 'add', 'cart', 'ham'), read(2_500, 'n3', 'cart')],
      ],
      faults: [cut(1_000, 1_500), down(2_400, 2_700, ['n1'])],
      untilMs: 3_000,
    },
    campaign: { seeds: 200, settings: faults },
  },
];
