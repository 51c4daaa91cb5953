import type { Experiment, Observation } from 'splitbrain';
import { apart, down, membersAre, read, type Script, write } from '../src/api/script.js';
import { leaders } from './write-conflicts.js';

/** Five leaders; in a tree the first one is the root, and the second one is above the last two. */
const five = { target: 'multi-leader', workload: 'register', nodes: 5 } as const;

/** Milliseconds for which a read may miss a write before it counts as stale. */
const maxStaleMs = 1_000;

const stale = { guarantee: 'bounded-staleness', kinds: ['too-stale-read'] } as const;

/** One leader is down while another one writes. A client reads at a third one, long after. */
const oneDown = (dead: string, reader: string, more: Script['faults'] = []): Script => ({
  clients: [
    [write(600, 'n1', 'x', 1), write(1_500, 'n4', 'x', 2), write(1_600, 'n4', 'y', 3)],
    [read(1_000, reader, 'x'), read(3_500, reader, 'x'), read(4_600, reader, 'x')],
  ],
  faults: [down(1_200, 4_000, [dead]), ...more],
  untilMs: 5_000,
});

/** Writes seldom enough that even endless ones can be simulated. */
const rarely = { timeLimitMs: 400, quiescenceMs: 1_500, rate: 20, faults: [] } as const;

/** Returns the number of times that a write was sent on, according to the logs. */
const mostHops = (logs: readonly { readonly text: string }[]): number =>
  logs.reduce(
    (most, { text }) => Math.max(most, Number(/ was sent on (\d+) times$/.exec(text)?.[1] ?? 0)),
    0,
  );

const endless: Observation = {
  what: 'a write is sent on a hundred times and more',
  isSeen: (_history, { logs }) => mostHops(logs) > 100,
};

const aWrite: Script = {
  clients: [[write(100, 'n1', 'x', 1), read(300, 'n1', 'x')]],
  faults: [],
  untilMs: 400,
};

/** One asks, another one has read this and answers, and at a third leader the question is delayed. */
const overtaken: Script = {
  clients: [
    [write(1_000, 'n1', 'question', 1)],
    [read(1_200, 'n2', 'question'), write(1_250, 'n2', 'answer', 2)],
    [
      read(1_500, 'n3', 'answer'),
      read(1_550, 'n3', 'question'),
      read(2_500, 'n3', 'answer'),
      read(2_550, 'n3', 'question'),
    ],
  ],
  faults: [apart(900, 2_000, ['n1'], ['n3'])],
  untilMs: 3_000,
};

/** Many reads and few writes, so that what a read shows can be told from what was written beside it. */
const mostlyRead = {
  workloadOptions: { keys: 30, reads: 0.8 },
  rate: 1_000,
  faults: ['partition'],
  faultIntervalMs: 300,
} as const;

/** A row is inserted at one leader and updated at another one. At a third one the insert arrives last. */
const updateFirst: Script = {
  clients: [[write(1_000, 'n1', 'x', 1)], [read(1_100, 'n2', 'x'), write(1_110, 'n2', 'x', 2)]],
  faults: [apart(900, 2_000, ['n1'], ['n3'])],
  untilMs: 2_500,
};

/** Experiments ML6 to ML8: the paths on which writes travel between leaders. */
export const topologyExperiments: readonly Experiment[] = [
  {
    ...five,
    id: 'ML6',
    design: 'writes travel in a circle, and name the leaders that they have passed',
    description: 'Each leader sends a write on unless the next one has had it: after one round it ends.',
    options: { topology: 'ring' },
    never: [
      'convergence',
      { ...endless, checked: ({ operations }) => operations.filter(({ f }) => f === 'write').length },
    ],
    script: aWrite,
    campaign: { seeds: 50 },
  },
  {
    ...five,
    id: 'ML6-endless',
    design: 'writes travel in a circle, and do not say where they have been',
    description: 'Nobody notices that it has had this write before, so a single one keeps all leaders busy.',
    options: { topology: 'ring', tags: 'off' },
    shows: endless,
    never: ['integrity'],
    script: aWrite,
    campaign: { seeds: 3, settings: rarely },
  },
  {
    ...five,
    id: 'ML7',
    design: 'writes travel in a circle, and one leader fails',
    description:
      'Whatever comes before it in the circle no longer reaches those behind it, although they all run.',
    options: { topology: 'ring' },
    shows: stale,
    maxStaleMs,
    never: ['integrity', 'convergence'],
    script: oneDown('n5', 'n1'),
    onlyNodes: 'the place of the dead leader in the circle is chosen for five',
    campaign: { seeds: 100, settings: { faults: ['kill'], faultDurationMs: 2_000 } },
  },
  {
    ...five,
    id: 'ML7-around',
    design: 'the same, and an operator leads the circle around the dead leader',
    description: 'The leader before it gets another successor, and sends that what it has missed.',
    options: { topology: 'ring' },
    maxStaleMs,
    never: ['bounded-staleness', 'integrity', 'convergence'],
    script: {
      ...oneDown('n5', 'n1', [membersAre(1_700, 3_900, ['n1', 'n2', 'n3', 'n4'])]),
    },
    onlyNodes: 'the operator’s order names the leaders of a circle of five',
    campaign: { seeds: 20, settings: { faults: [] } },
  },
  {
    ...five,
    id: 'ML7-star',
    design: 'all writes travel through one leader, and that fails',
    description: 'Each of the others still takes writes, and none hears of another’s.',
    options: { topology: 'star' },
    shows: stale,
    maxStaleMs,
    never: ['integrity', 'convergence'],
    script: oneDown('n1', 'n2'),
    campaign: { seeds: 100, settings: { faults: ['kill'], faultDurationMs: 2_000 } },
  },
  {
    ...five,
    id: 'ML7-tree',
    design: 'writes travel along a tree, and the leader above two others fails',
    description: 'Everything below it is cut off. A leader at the end of a branch would have hurt nobody.',
    options: { topology: 'tree' },
    shows: stale,
    maxStaleMs,
    never: ['integrity', 'convergence'],
    script: oneDown('n2', 'n1'),
    campaign: { seeds: 100, settings: { faults: ['kill'], faultDurationMs: 2_000 } },
  },
  {
    ...five,
    id: 'ML7-all',
    design: 'every leader sends its writes to every other, and one fails',
    description: 'Nobody depends on the dead one to hear of the others.',
    options: {},
    maxStaleMs,
    never: ['bounded-staleness', 'integrity', 'convergence'],
    script: oneDown('n5', 'n1'),
    campaign: { seeds: 50, settings: { faults: ['slow-node'] } },
  },
  {
    ...leaders,
    id: 'ML8',
    workload: 'register',
    design: 'every leader sends its writes to every other, and they are applied as they arrive',
    description: 'The answer overtakes its question: who reads there hears an answer to nothing.',
    options: { delivery: 'arrival' },
    shows: { guarantee: 'causal-consistency', kinds: ['causality-violation'] },
    never: ['convergence', 'integrity'],
    script: overtaken,
    campaign: { seeds: 100, settings: mostlyRead },
  },
  {
    ...leaders,
    id: 'ML8-update',
    workload: 'register',
    design: 'the same, and a leader keeps the write that came last',
    description:
      'An update arrives before the insert that it changes, and the insert then overwrites it: this leader differs for ever.',
    options: { delivery: 'arrival', conflicts: 'last-arrival' },
    shows: { guarantee: 'convergence', kinds: ['diverged-replicas'] },
    never: ['integrity'],
    script: updateFirst,
    campaign: { seeds: 20 },
  },
  {
    ...leaders,
    id: 'ML8-vectors',
    workload: 'register',
    design: 'a write carries a version vector, and waits for all that its leader had seen',
    description: 'The answer waits until the question is there.',
    options: {},
    never: ['causal-convergence', 'convergence', 'integrity'],
    script: overtaken,
    campaign: { seeds: 100, settings: mostlyRead },
  },
  {
    ...leaders,
    id: 'ML8-update-vectors',
    workload: 'register',
    design: 'the same for the update that overtakes its insert',
    description: 'The update waits for its insert, and comes last everywhere.',
    options: {},
    never: ['causal-convergence', 'convergence', 'integrity'],
    script: updateFirst,
    campaign: { seeds: 100 },
  },
];
