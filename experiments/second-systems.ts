import { type Experiment, type History, observationOf, type Operation } from 'splitbrain';
import { act, apart, type Script } from '../src/api/script.js';

const ids = { target: 'single-leader', workload: 'auto-increment', nodes: 3 } as const;
const locks = { target: 'single-leader', workload: 'lock', nodes: 3 } as const;

/**
 * The leader is cut off with a new user that only it and the cache, on `n3`, know of. Another node is elected and gives
 * the same id to the next user.
 */
const signUps: Script = {
  clients: [
    [
      act(600, 'n1', 'insert', 'users', 'ann'),
      act(1_050, 'n1', 'insert', 'users', 'bob'),
      act(1_100, 'n1', 'look-up', 'users'),
    ],
    [act(2_300, 'n2', 'insert', 'users', 'cyd'), act(2_400, 'n2', 'look-up', 'users')],
  ],
  faults: [apart(1_000, 3_000, ['n1'], ['n2', 'n3'])],
  untilMs: 5_000,
};

/** The first holder of a lock is paused for longer than the lock lasts, and then writes as if nothing had happened. */
const stalledHolder: Script = {
  clients: [
    [
      act(600, 'n1', 'acquire', 'x'),
      act(650, 'n1', 'fenced-write', 'x', 1),
      act(1_200, 'n1', 'fenced-write', 'x', 3),
      act(1_300, 'n1', 'release', 'x'),
    ],
    [
      act(1_000, 'n2', 'acquire', 'x'),
      act(1_050, 'n2', 'fenced-write', 'x', 2),
      act(1_250, 'n2', 'release', 'x'),
    ],
  ],
  faults: [],
  untilMs: 2_000,
};

/** The same, but a third client gets the lock when the first holder has released it. */
const freedLock: Script = {
  ...stalledHolder,
  clients: [
    ...stalledHolder.clients,
    [
      act(1_400, 'n3', 'acquire', 'x'),
      act(1_450, 'n3', 'fenced-write', 'x', 4),
      act(1_500, 'n3', 'release', 'x'),
    ],
  ],
};

/** Clients are paused for longer than the lock lasts more often than by default. */
const stalls = { workloadOptions: { stalls: 0.4, stallMs: 800 } } as const;

const asynchronous = { acks: 1, votes: 'majority', leaderReads: 'local' } as const;

/** Returns the writes that the resource refused because of their fencing token. */
function refusedWrites({ operations }: History): readonly Operation[] {
  return operations.filter(
    ({ f, type, error }) => f === 'fenced-write' && type === 'fail' && error?.kind === 'error-22',
  );
}

/** Experiments SL11 and SL12: how failovers of the replicated store affect a second system beside it. */
export const secondSystemExperiments: readonly Experiment[] = [
  {
    ...locks,
    id: 'SL11',
    design: 'a lock that times out, and a resource that trusts whoever believes to hold it',
    description:
      'A holder stands still for longer than the lock lasts. Another gets it and writes; then the first one goes on, and overwrites what the second wrote.',
    options: { lockTtlMs: 300, resource: 'unfenced' },
    shows: { guarantee: 'fencing', kinds: ['stale-token-accepted'] },
    never: [],
    script: stalledHolder,
    campaign: { seeds: 100, settings: stalls },
  },
  {
    ...locks,
    id: 'SL11-overlap',
    design: 'a lock that times out, with fencing tokens that the resource checks',
    description:
      'Two hold the lock at once all the same: no lock that times out can help that, for who stands still does not know it.',
    options: { lockTtlMs: 300 },
    shows: { guarantee: 'mutual-exclusion', kinds: ['two-holders'] },
    never: ['fencing'],
    script: stalledHolder,
    campaign: { seeds: 100, settings: stalls },
  },
  {
    ...locks,
    id: 'SL11-token',
    design: 'the same: what the tokens are for',
    description:
      'The second holder’s token is greater, and the resource refuses the late write of the first.',
    options: { lockTtlMs: 300 },
    shows: observationOf('a late write is refused by the resource', refusedWrites),
    never: ['fencing'],
    script: stalledHolder,
    campaign: { seeds: 100, settings: stalls },
  },
  {
    ...locks,
    id: 'SL11-for-good',
    design: 'a lock that never times out',
    description: 'Nobody else gets it, however long its holder stands still, or even if it is gone for ever.',
    options: {},
    never: ['mutual-exclusion', 'fencing'],
    script: freedLock,
    campaign: { seeds: 100, settings: stalls },
  },
  {
    ...ids,
    id: 'SL12',
    design:
      'ids are counted on by whoever leads, replication is asynchronous, and a cache knows rows by their ids',
    description:
      'The new leader lacks the last users, and gives their ids to others. The cache still has the pages of the former: a user is shown another’s (GitHub, September 2012).',
    options: asynchronous,
    shows: { guarantee: 'own-row', kinds: ['foreign-row'] },
    never: [],
    script: signUps,
    campaign: { seeds: 200 },
  },
  {
    ...ids,
    id: 'SL12-ids',
    design: 'the same: what the ids do by themselves',
    description: 'One id is given out twice.',
    options: asynchronous,
    shows: { guarantee: 'unique-ids', kinds: ['duplicate-id'] },
    never: [],
    script: signUps,
    campaign: { seeds: 200 },
  },
  {
    ...ids,
    id: 'SL12-epoch',
    design: 'the same with ids that begin with the leader’s term',
    description:
      'Rows are still lost, but no leader gives out an id of another: nobody is shown another’s page.',
    options: { ...asynchronous, ids: 'epoch' },
    never: ['unique-ids', 'own-row'],
    script: signUps,
    campaign: { seeds: 100 },
  },
  {
    ...ids,
    id: 'SL12-quorum',
    design: 'ids are counted on by whoever leads, and an insert needs a quorum',
    description: 'Whoever leads next has every id that was given out.',
    options: {},
    never: ['unique-ids', 'own-row'],
    script: signUps,
    campaign: { seeds: 100 },
  },
];
