import type { Experiment } from 'splitbrain';
import { apart, down, read, readAll, type Script, skewed, write } from '../src/api/script.js';

/** Three nodes whose first leader is `n1`, and clients that read at any of them. */
export const lagging = { target: 'single-leader', workload: 'session', nodes: 3 } as const;

/** The follower `n3` is cut off from the others for two seconds. Clients still reach it. */
export const follower = [apart(1_000, 3_000, ['n3'], ['n1', 'n2'])];

/** Reads at the follower after it has caught up, so that clients that were refused before get an answer. */
const caughtUp = [read(3_300, 'n3', 'x'), readAll(3_400, 'n3', ['x', 'y'])];

/**
 * A client writes at the leader and reads at a follower that does not have the write yet; another client writes in the
 * meantime.
 */
const readAtFollower: Script = {
  clients: [
    [
      write(600, 'n1', 'x', 1),
      write(1_100, 'n1', 'x', 2),
      read(1_200, 'n3', 'x'),
      read(1_900, 'n3', 'x'),
      ...caughtUp,
    ],
    [write(700, 'n1', 'y', 3), write(1_150, 'n1', 'y', 4)],
  ],
  faults: follower,
  untilMs: 4_000,
};

/** Users with two devices each: clients 0 and 1 belong to the first user. */
const onDevices = { ...lagging, workload: 'devices' } as const;

/**
 * A user writes on one device and reads on the other, at a follower that does not have the write yet; then on both when
 * it has.
 */
const readOnOtherDevice: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2), read(3_300, 'n3', 'x')],
    [read(1_200, 'n3', 'x'), read(3_300, 'n3', 'x')],
  ],
  faults: follower,
  untilMs: 4_000,
};

/**
 * The leader is cut off with a write that it acknowledged alone, and the writer continues to read under the next leader.
 */
const lostToken: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(1_050, 'n1', 'x', 2), read(4_000, 'n3', 'x')],
    [
      write(2_600, 'n2', 'y', 3),
      write(2_700, 'n2', 'y', 4),
      write(2_800, 'n2', 'y', 5),
      read(4_000, 'n3', 'y'),
    ],
  ],
  faults: [apart(1_000, 3_000, ['n1'], ['n2', 'n3'])],
  untilMs: 5_000,
};

const ownWriteMissed = { guarantee: 'read-your-writes', kinds: ['read-your-writes-violation'] } as const;
const backInTime = { guarantee: 'monotonic-reads', kinds: ['non-monotonic-read'] } as const;
const stale = { guarantee: 'regular-register', kinds: ['stale-read'] } as const;

/** Experiments LA1 to LA6: what clients read of their own writes and earlier reads under replication lag. */
export const replicationLagExperiments: readonly Experiment[] = [
  {
    ...lagging,
    id: 'LA1',
    design: 'clients read at any replica',
    description: 'A client writes, reads at a follower that lags, and does not find what it wrote.',
    options: { reads: 'any' },
    shows: ownWriteMissed,
    never: ['durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: readAtFollower,
    campaign: { seeds: 200 },
  },
  {
    ...lagging,
    id: 'LA1-back',
    design: 'clients read at any replica, one after the other',
    description: 'A client reads a new value at one replica, then an old one at another: time goes back.',
    options: { reads: 'any' },
    shows: backInTime,
    never: ['durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: {
      clients: [
        [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)],
        [read(1_200, 'n2', 'x'), read(1_300, 'n3', 'x'), ...caughtUp],
      ],
      faults: follower,
      untilMs: 4_000,
    },
    campaign: { seeds: 200 },
  },
  {
    ...lagging,
    id: 'LA2',
    design: 'clients read at the leader what they have written, and anything else anywhere',
    description: 'The client finds its own write. What others wrote it reads at a follower that lags.',
    options: { reads: 'own-writes-at-leader' },
    shows: stale,
    never: ['read-your-writes', 'durability', 'convergence', 'integrity'],
    script: {
      clients: [
        [
          write(600, 'n1', 'x', 1),
          write(1_100, 'n1', 'x', 2),
          read(1_200, 'n3', 'x'),
          read(1_300, 'n3', 'y'),
        ],
        [write(700, 'n1', 'y', 3), write(1_150, 'n1', 'y', 4)],
      ],
      faults: follower,
      untilMs: 4_000,
    },
    campaign: { seeds: 200 },
  },
  {
    ...lagging,
    id: 'LA3',
    design: 'clients read at the leader for half a second after a write',
    description:
      'Right after the write the client finds it. The follower lags longer than half a second, and later it does not.',
    options: { reads: 'leader-after-write', leaderForMs: 500 },
    shows: ownWriteMissed,
    never: ['durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: readAtFollower,
    campaign: { seeds: 200 },
  },
  {
    ...lagging,
    id: 'LA3-short',
    design: 'clients read at the leader for longer than any follower lags',
    description: 'Nothing fails, followers lag by milliseconds, and the client finds what it wrote.',
    options: { reads: 'leader-after-write', leaderForMs: 2_000 },
    never: ['read-your-writes', 'durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: { ...readAtFollower, faults: [] },
    campaign: { seeds: 100, settings: { faults: [] } },
  },
  {
    ...lagging,
    id: 'LA4a',
    design: 'clients carry the (term, position) of what they saw, and replicas wait for it',
    description: 'The follower that lags refuses after a while instead of answering with an old value.',
    options: { reads: 'token' },
    never: [
      'sequential-consistency',
      'read-your-writes',
      'monotonic-reads',
      'durability',
      'convergence',
      'integrity',
    ],
    script: readAtFollower,
    campaign: { seeds: 200 },
  },
  {
    ...lagging,
    id: 'LA4b',
    design:
      'clients carry the wall-clock time of their writes, and replicas compare it with when they last heard the leader',
    description:
      'The follower’s clock is ahead: it believes that it heard the leader after the write, and answers without it.',
    options: { reads: 'wall-clock-token', asOf: 'received' },
    shows: ownWriteMissed,
    never: ['durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: { ...readAtFollower, faults: [...follower, skewed(900, 3_000, ['n3'], 5_000)] },
    campaign: { seeds: 400 },
  },
  {
    ...lagging,
    id: 'LA4b-bound',
    design:
      'replicas compare it with the leader’s time in its last message, and allow for how far clocks may be apart',
    description:
      'No clock is wrong by more than the bound, so the follower knows that it may lack the write, and waits.',
    options: { reads: 'wall-clock-token', clockBoundMs: 100 },
    never: ['read-your-writes', 'durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: { ...readAtFollower, faults: [...follower, skewed(900, 3_000, ['n3'], 50)] },
    campaign: { seeds: 100, settings: { faults: ['partition', 'pause', 'kill'] } },
  },
  {
    ...lagging,
    id: 'LA4c',
    design: 'tokens are positions without terms, and replication is asynchronous',
    description:
      'After a failover something else stands at the token’s position. The replica takes that for what the client saw, and answers without its write.',
    options: { reads: 'position-token', acks: 1, votes: 'majority' },
    shows: ownWriteMissed,
    never: ['convergence', 'integrity'],
    script: lostToken,
    campaign: { seeds: 400 },
  },
  {
    ...lagging,
    id: 'LA4c-term',
    design: 'tokens are (term, position), and replication is asynchronous',
    description:
      'The replica sees that another term stands at the token’s position, and says that the write was lost.',
    options: { reads: 'token', acks: 1, votes: 'majority' },
    shows: { guarantee: 'durability', kinds: ['lost-write'] },
    never: ['read-your-writes', 'convergence', 'integrity'],
    script: lostToken,
    campaign: { seeds: 200 },
  },
  {
    ...onDevices,
    id: 'LA5',
    design: 'each device of a user has a token of its own',
    description:
      'A user writes on one device and reads on another, which knows nothing of the write and finds an old value.',
    options: { reads: 'token' },
    shows: { guarantee: 'user-read-your-writes', kinds: ['user-write-missed'] },
    never: ['read-your-writes', 'durability', 'convergence', 'integrity'],
    script: readOnOtherDevice,
    campaign: { seeds: 200 },
  },
  {
    ...onDevices,
    id: 'LA5-central',
    design: 'the leader knows the newest position of all devices of a user',
    description: 'The other device asks for it first, and the follower that lags refuses.',
    options: { reads: 'central-token' },
    never: [
      'linearizability',
      'user-read-your-writes',
      'read-your-writes',
      'durability',
      'convergence',
      'integrity',
    ],
    script: readOnOtherDevice,
    campaign: { seeds: 200 },
  },
  {
    ...lagging,
    id: 'LA6',
    design: 'each client always reads at the same replica',
    description: 'The client’s replica dies, and it is sent to one that lags more: time goes back.',
    options: { reads: 'sticky' },
    shows: backInTime,
    never: ['durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: {
      clients: [
        [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)],
        [read(1_200, 'n2', 'x'), read(1_350, 'n2', 'x'), read(1_400, 'n2', 'x'), ...caughtUp],
      ],
      faults: [...follower, down(1_300, 3_000, ['n2'])],
      untilMs: 4_000,
    },
    campaign: { seeds: 400 },
  },
  {
    ...lagging,
    id: 'LA6-own',
    design: 'each client always reads at the same replica, which is a follower',
    description: 'It never goes back in time, but does not find what it wrote itself.',
    options: { reads: 'sticky' },
    shows: ownWriteMissed,
    never: ['durability', 'consistent-prefix', 'convergence', 'integrity'],
    script: {
      clients: [
        [],
        [],
        [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2), read(1_200, 'n1', 'x'), ...caughtUp],
      ],
      faults: follower,
      untilMs: 4_000,
    },
    campaign: { seeds: 200 },
  },
];
