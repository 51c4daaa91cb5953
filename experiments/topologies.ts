import {
  crash,
  type ExperimentDefinition,
  type Observation,
  partition,
  read,
  type Script,
  type ScriptedFault,
  setMembers,
  write,
} from 'splitbrain/experiment';
import { diverged, leaders, tooStale } from './vocabulary.js';

/** Five leaders. In a tree, the first is the root and the second is the parent of the last two. */
const five = { target: 'multi-leader', workload: 'register', nodes: 5 } as const;

/** How long a read may miss a write before it counts as stale, in milliseconds. */
const maxStaleMs = 1_000;

/** One leader is down while another accepts writes. A client reads from a third much later. */
const oneDown = (dead: string, reader: string, more: readonly ScriptedFault[] = []): Script => ({
  clients: [
    [write(600, 'n1', 'x', 1), write(1_500, 'n4', 'x', 2), write(1_600, 'n4', 'y', 3)],
    [read(1_000, reader, 'x'), read(3_500, reader, 'x'), read(4_600, reader, 'x')],
  ],
  faults: [crash(1_200, 4_000, [dead]), ...more],
  untilMs: 5_000,
});

/** So few writes that even endless forwarding can be simulated. */
const rarely = { timeLimitMs: 400, quiescenceMs: 1_500, rate: 20, faults: [] } as const;

/** Returns the largest number of times that a write was forwarded, according to the logs. */
const maxHops = (logs: readonly { readonly text: string }[]): number =>
  logs.reduce(
    (most, { text }) => Math.max(most, Number(/ has been forwarded (\d+) times$/.exec(text)?.[1] ?? 0)),
    0,
  );

const endless: Observation = {
  what: 'a write is forwarded more than 100 times',
  isSeen: (_history, { logs }) => maxHops(logs) > 100,
};

const aWrite: Script = {
  clients: [[write(100, 'n1', 'x', 1), read(300, 'n1', 'x')]],
  untilMs: 400,
};

/** One client writes a question, and another reads it and answers. At a third leader the question is delayed. */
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
  faults: [partition(900, 2_000, ['n1'], ['n3'])],
  untilMs: 3_000,
};

/** Many reads and few writes, so that causal dependencies can be distinguished from concurrent writes. */
const mostlyRead = {
  workloadOptions: { keys: 30, reads: 0.8 },
  rate: 1_000,
  faults: ['partition'],
  faultIntervalMs: 300,
} as const;

/** A row is inserted at one leader and updated at another. A third receives the insert last. */
const updateFirst: Script = {
  clients: [[write(1_000, 'n1', 'x', 1)], [read(1_100, 'n2', 'x'), write(1_110, 'n2', 'x', 2)]],
  faults: [partition(900, 2_000, ['n1'], ['n3'])],
  untilMs: 2_500,
};

/** Experiments ML6 to ML8: replication topologies between leaders. */
export const topologyExperiments: readonly ExperimentDefinition[] = [
  {
    ...five,
    id: 'ML6',
    design: 'a ring topology, where each write lists the leaders that it has visited',
    description: 'A leader forwards a write only to one that has not seen it, so it stops after one round.',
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
    design: 'a ring topology, where writes do not list the leaders that they have visited',
    description:
      'No leader recognizes a write that it has seen before, so a single write circulates forever.',
    options: { topology: 'ring', tags: 'off' },
    shows: endless,
    never: ['integrity'],
    script: aWrite,
    campaign: { seeds: 3, settings: rarely },
  },
  {
    ...five,
    id: 'ML7',
    design: 'a ring topology, and one leader fails',
    description: 'Writes from upstream no longer reach the leaders downstream, although those are healthy.',
    options: { topology: 'ring' },
    shows: tooStale,
    maxStaleMs,
    never: ['integrity', 'convergence'],
    script: oneDown('n5', 'n1'),
    onlyNodes: 'the failed leader’s position is chosen for a ring of five',
    campaign: { seeds: 100, settings: { faults: ['kill'], faultDurationMs: 2_000 } },
  },
  {
    ...five,
    id: 'ML7-around',
    design: 'a ring topology, and an operator reconfigures it around the failed leader',
    description: 'Its predecessor gets a new successor and sends the missed writes there.',
    options: { topology: 'ring' },
    maxStaleMs,
    never: ['bounded-staleness', 'integrity', 'convergence'],
    script: oneDown('n5', 'n1', [setMembers(1_700, 3_900, ['n1', 'n2', 'n3', 'n4'])]),
    onlyNodes: 'the admin command lists the leaders of a ring of five',
    campaign: { seeds: 20, settings: { faults: [] } },
  },
  {
    ...five,
    id: 'ML7-star',
    design: 'a star topology, and the hub fails',
    description: 'The other leaders still accept writes, but cannot replicate them.',
    options: { topology: 'star' },
    shows: tooStale,
    maxStaleMs,
    never: ['integrity', 'convergence'],
    script: oneDown('n1', 'n2'),
    campaign: { seeds: 100, settings: { faults: ['kill'], faultDurationMs: 2_000 } },
  },
  {
    ...five,
    id: 'ML7-tree',
    design: 'a tree topology, and an inner node fails',
    description: 'Its whole subtree is disconnected. The failure of a leaf would affect no other leader.',
    options: { topology: 'tree' },
    shows: tooStale,
    maxStaleMs,
    never: ['integrity', 'convergence'],
    script: oneDown('n2', 'n1'),
    campaign: { seeds: 100, settings: { faults: ['kill'], faultDurationMs: 2_000 } },
  },
  {
    ...five,
    id: 'ML7-all',
    design: 'an all-to-all topology, and one leader fails',
    description: 'No leader depends on the failed one for the writes of the others.',
    maxStaleMs,
    never: ['bounded-staleness', 'integrity', 'convergence'],
    script: oneDown('n5', 'n1'),
    campaign: { seeds: 50, settings: { faults: ['slow-node'] } },
  },
  {
    ...leaders,
    id: 'ML8',
    workload: 'register',
    design: 'an all-to-all topology, with writes applied on arrival',
    description: 'The answer overtakes its question, so a reader sees the effect without its cause.',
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
    design: 'an all-to-all topology, where the last write to arrive wins',
    description:
      'An update arrives before its insert, which then overwrites it. That leader diverges permanently.',
    options: { delivery: 'arrival', conflicts: 'last-arrival' },
    shows: diverged,
    never: ['integrity'],
    script: updateFirst,
    campaign: { seeds: 20 },
  },
  {
    ...leaders,
    id: 'ML8-vectors',
    workload: 'register',
    design: 'causal delivery: each write carries a version vector of its dependencies',
    description: 'The answer is buffered until the question has arrived.',
    never: ['causal-convergence', 'convergence', 'integrity'],
    script: overtaken,
    campaign: { seeds: 100, settings: mostlyRead },
  },
  {
    ...leaders,
    id: 'ML8-update-vectors',
    workload: 'register',
    design: 'causal delivery, for an update that overtakes its insert',
    description: 'The update waits for its insert, and is applied last everywhere.',
    never: ['causal-convergence', 'convergence', 'integrity'],
    script: updateFirst,
    campaign: { seeds: 100 },
  },
];
