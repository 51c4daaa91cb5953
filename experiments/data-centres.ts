import { type Experiment, type History, observationOf, type Operation, type Rule } from 'splitbrain';
import { act, apart, read, repeated, type Script, type ScriptedFault, write } from '../src/api/script.js';
import { writesDuringFaults } from './writes-during-faults.js';

/** Two data centres, in Frankfurt and in Virginia: a message takes 46 ms from one to the other. */
const twoCenters = { nodes: 4, regions: { eu: 2, us: 2 } } as const;

/** In each of them a leader with a follower. */
const leaderInEach = { ...twoCenters, target: 'multi-leader', options: { followers: 1 } } as const;

const oneLeader = { ...twoCenters, target: 'single-leader' } as const;

/** Returns the rule that fewer than a quarter of the acknowledged operations of one name take longer than `ms`. */
function areSlow(f: string, ms: number): Rule {
  const answered = ({ operations }: History): readonly Operation[] =>
    operations.filter((operation) => operation.f === f && operation.type === 'ok' && !operation.final);
  return {
    ...observationOf(`a quarter of all ${f}s take longer than ${ms} ms`, (history) => {
      const all = answered(history);
      const slow = all.filter(({ invokedAt, completedAt }) => completedAt - invokedAt > ms * 1e6);
      return 4 * slow.length >= all.length ? slow : [];
    }),
    checked: (history) => answered(history).length,
  };
}

/** A client in each data centre writes and reads there. Scripted clients are at the places of the nodes, in order. */
const writesInBoth: Script = {
  clients: [
    [write(1_000, 'eu1', 'x', 1), read(1_500, 'eu2', 'x')],
    [],
    [write(1_000, 'us1', 'y', 2), read(1_500, 'us2', 'y')],
  ],
  faults: [],
  untilMs: 2_000,
};

/** The nodes of a data centre are down, or cut off. */
const outage = (
  fromMs: number,
  toMs: number,
  nodes: readonly string[],
  how: 'down' | 'cut-off',
): ScriptedFault => ({ kind: 'outage', atMs: fromMs, durationMs: toMs - fromMs, nodes, how });

const writesMeanwhile = observationOf('writes are acknowledged while a whole data centre fails', (history) =>
  writesDuringFaults(history, 'outage'),
);

/** The two data centres are cut off from each other, and users go on in both. */
const cutApart: Script = {
  clients: [
    [write(600, 'eu1', 'x', 1), write(1_500, 'eu1', 'x', 2), read(4_500, 'eu1', 'x')],
    [],
    [read(1_000, 'us1', 'x'), read(2_000, 'us1', 'x'), write(2_100, 'us1', 'x', 3)],
  ],
  faults: [outage(1_200, 3_000, ['us1', 'us2'], 'cut-off')],
  untilMs: 5_000,
};

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** A calendar on a phone and a laptop. The phone has no network for two days. */
const calendar: Script = {
  clients: [
    [
      act(HOUR_MS, 'n1', 'add', 'calendar', 'dentist'),
      act(5 * HOUR_MS, 'n1', 'add', 'calendar', 'cinema'),
      act(DAY_MS, 'n1', 'remove', 'calendar', 'cinema'),
    ],
    [
      act(2 * HOUR_MS, 'n2', 'add', 'calendar', 'football'),
      read(DAY_MS, 'n2', 'calendar'),
      read(3 * DAY_MS, 'n2', 'calendar'),
    ],
  ],
  faults: [apart(0, 2 * DAY_MS, ['n1'], ['n2'])],
  untilMs: 3 * DAY_MS + HOUR_MS,
};

const devices = { target: 'multi-leader', nodes: 2 } as const;
const onlyTwo = 'there are only a phone and a laptop';
const tooLong = 'it takes three days';
const distant = 'containers are not as far apart as it says';

/** Returns the number of operations that were answered in a second, on average. */
function throughput({ operations }: History): number {
  const answered = operations.filter(({ type, final }) => type === 'ok' && !final).slice(1);
  const [first, last] = [answered[0], answered.at(-1)];
  return first && last ? answered.length / ((last.completedAt - first.invokedAt) / 1e9) : 0;
}

/** Operations per second that clients want, at least, and one node cannot answer. */
const WANTED = 450;

/** Clients read more often than one node can answer. */
const manyReads = (nodes: readonly string[]): Script => ({
  clients: [
    [write(600, 'n1', 'x', 1)],
    ...Array.from({ length: 12 }, (_, client) =>
      repeated(1_000, 20, 60, (atMs) => read(atMs + client, nodes[client % nodes.length] as string, 'x')),
    ),
  ],
  faults: [],
  untilMs: 2_500,
  capacity: 400,
  operationTimeoutMs: 5_000,
});

const crowd = {
  faults: [],
  capacity: 400,
  rate: 900,
  concurrency: 30,
  workloadOptions: { reads: 0.98 },
  operationTimeoutMs: 5_000,
} as const;

/** Experiments DC: data centres, devices that are offline, and why there are copies at all. */
export const dataCenterExperiments: readonly Experiment[] = [
  {
    ...oneLeader,
    id: 'DC1',
    workload: 'register',
    design: 'one leader for users on two continents',
    description: 'Whoever is far from the leader waits for the ocean with every write.',
    options: { acks: 1, votes: 'majority' },
    shows: areSlow('write', 80),
    never: ['convergence', 'integrity'],
    script: writesInBoth,
    onlySimulated: distant,
    campaign: { seeds: 20, settings: { faults: [] } },
  },
  {
    ...leaderInEach,
    id: 'DC1-near',
    workload: 'register',
    design: 'a leader in each data centre, which sends its writes to the other one later',
    description: 'Everybody writes and reads nearby.',
    never: [areSlow('write', 40), 'convergence', 'integrity'],
    script: writesInBoth,
    onlySimulated: distant,
    campaign: { seeds: 50, settings: { faults: [] } },
  },
  {
    ...leaderInEach,
    id: 'DC2',
    workload: 'register',
    design: 'the same, and a whole data centre is down',
    description: 'The other one goes on as if nothing had happened, and tells it later what it has missed.',
    shows: writesMeanwhile,
    never: ['convergence', 'integrity'],
    script: {
      clients: [[write(600, 'eu1', 'x', 1)], [], [write(2_000, 'us1', 'x', 2), read(2_100, 'us2', 'x')]],
      faults: [outage(1_000, 3_000, ['eu1', 'eu2'], 'down')],
      untilMs: 4_000,
    },
    campaign: { seeds: 20, settings: { faults: ['outage'] } },
  },
  {
    ...leaderInEach,
    id: 'ML18',
    workload: 'register',
    design: 'the same, and the network between the data centres fails',
    description:
      'Each goes on, with old data of the other. Afterwards both have written x, and only one of the writes is left.',
    shows: { guarantee: 'regular-register', kinds: ['stale-read'] },
    never: ['convergence', 'integrity'],
    script: cutApart,
    campaign: { seeds: 20, settings: { faults: ['outage'] } },
  },
  {
    ...twoCenters,
    target: 'multi-leader',
    id: 'ML18-home',
    workload: 'devices',
    design: 'each record has a home data centre, where all devices of its user write and read',
    description: 'What one device has written, the other one finds: both were sent to the same place.',
    options: { followers: 1, writes: 'home', reads: 'home' },
    never: ['user-read-your-writes', 'convergence', 'integrity'],
    script: {
      clients: [
        [write(1_000, 'eu1', 'x', 1), read(1_600, 'eu1', 'x')],
        [read(1_300, 'eu2', 'x'), write(1_700, 'eu2', 'x', 2), read(2_000, 'eu2', 'x')],
      ],
      faults: [],
      untilMs: 2_500,
    },
    campaign: { seeds: 50, settings: { faults: ['outage'] } },
  },
  {
    target: 'single-leader',
    nodes: 4,
    regions: { eu: 1, us: 1, japan: 1, australia: 1 },
    id: 'DC3',
    workload: 'register',
    design: 'a leader waits for followers on all continents',
    description: 'Each write takes as long as the way to the farthest follower and back.',
    options: { acks: 4 },
    shows: areSlow('write', 150),
    never: ['convergence', 'integrity'],
    script: {
      clients: [[write(3_000, 'eu1', 'x', 1), read(4_000, 'eu1', 'x')]],
      faults: [],
      untilMs: 5_000,
      operationTimeoutMs: 2_000,
    },
    onlySimulated: distant,
    campaign: { seeds: 10, settings: { faults: [] } },
  },
  {
    ...devices,
    id: 'OFF1',
    workload: 'cart',
    design: 'a calendar on a phone and a laptop, each of which is a leader',
    description:
      'The phone is offline for two days. Both take new entries all the time, each without those of the other; when they meet again, both have all.',
    options: { retryMs: 60_000 },
    shows: { guarantee: 'set-recency', kinds: ['stale-element'] },
    never: ['set-total', 'convergence'],
    script: calendar,
    onlySimulated: tooLong,
    onlyNodes: onlyTwo,
    campaign: { seeds: 50, options: { retryMs: 200 }, settings: { faults: ['partition'] } },
  },
  {
    target: 'single-leader',
    nodes: 3,
    id: 'RS1',
    workload: 'register',
    design: 'all reads go to the leader, and there are more than it can answer',
    description: 'Each node processes 400 messages per second. More readers only make the queue longer.',
    options: {},
    shows: {
      what: `clients want more than ${WANTED} operations per second, and get fewer`,
      isSeen: (history) => throughput(history) < WANTED,
    },
    never: ['integrity'],
    script: manyReads(['n1']),
    campaign: { seeds: 5, settings: crowd },
  },
  {
    target: 'single-leader',
    nodes: 3,
    id: 'RS1-followers',
    workload: 'register',
    design: 'the same number of reads, spread over the leader and two followers',
    description: 'Three nodes answer three times as many. What they answer may be a little old.',
    options: { reads: 'any' },
    shows: {
      what: `they get more than ${WANTED} operations per second`,
      isSeen: (history) => throughput(history) > WANTED,
    },
    never: ['integrity'],
    script: manyReads(['n1', 'n2', 'n3']),
    campaign: { seeds: 5, settings: crowd },
  },
];
