import type { Experiment } from 'splitbrain';
import { apart, readAll, type Script } from '../src/api/script.js';
import { alwaysOnCall, nobodyOnCall } from './on-call.js';
import { noPhantom, phantom } from './phantoms.js';

/** The store that all experiments are about. */
const store = { target: 'transactional', nodes: 3 } as const;

type Planned = Script['clients'][number][number];
type Step = readonly [name: string, key: string, value: string | number | null];

/** Returns a transaction with these steps. */
const transaction = (atMs: number, node: string, ...steps: readonly Step[]): Planned => ({
  atMs,
  node,
  f: 'txn',
  value: steps,
});

/** Returns the step that reads a key. */
const look = (key: string): Step => ['r', key, null];

/** A pause between steps that is long enough for transactions to meet. */
const slowly = { pauseMs: 100 } as const;
const UNTIL_MS = 3_000;

/** Two clients look at a list, and then append to it. */
const twoUpdates: Script = {
  clients: [
    [transaction(1_000, 'n1', look('x'), ['append', 'x', 1])],
    [transaction(1_030, 'n2', look('x'), ['append', 'x', 2])],
    [transaction(2_000, 'n3', look('x'))],
  ],
  faults: [],
  untilMs: UNTIL_MS,
};

/** Two doctors look who is on call, and leave. Then somebody needs one. */
const twoLeave: Script = {
  clients: [
    [transaction(1_000, 'n1', look('shift/alice'), look('shift/bob'), ['w', 'shift/alice', 'off 1'])],
    [transaction(1_000, 'n2', look('shift/bob'), look('shift/alice'), ['w', 'shift/bob', 'off 2'])],
    [transaction(2_000, 'n3', look('shift/alice'), look('shift/bob'))],
  ],
  faults: [],
  untilMs: UNTIL_MS,
};

/** Money moves from one account to another, while somebody adds up both. */
const oneTransfer: Script = {
  clients: [
    [{ atMs: 1_000, node: 'n1', f: 'transfer', value: { from: 'x', to: 'y', amount: 30 } }],
    [readAll(500, 'n2', ['y', 'x']), readAll(1_200, 'n2', ['y', 'x'])],
  ],
  faults: [],
  untilMs: UNTIL_MS,
};

/** Two transactions change something, each alone, and two followers each lack one of them. */
const twoFollowers: Script = {
  clients: [
    [transaction(1_000, 'n1', ['w', 'x', 1])],
    [transaction(1_000, 'n1', ['w', 'y', 2])],
    [transaction(1_500, 'n3', look('x'), look('y'))],
    [transaction(1_500, 'n4', look('x'), look('y'))],
    [transaction(2_500, 'n3', look('x'), look('y'))],
  ],
  faults: [apart(900, 1_900, ['n3'], ['n1']), apart(900, 1_900, ['n4'], ['n2'])],
  untilMs: UNTIL_MS,
};

/** Two clients at different leaders each change two lists, of which one is the same. */
const twoLeaders: Script = {
  clients: [
    [transaction(1_000, 'n1', ['append', 'x', 1], ['append', 'y', 1])],
    [transaction(1_000, 'n2', ['append', 'y', 2], ['append', 'z', 2])],
    [transaction(2_000, 'n3', look('x'), look('y'), look('z'))],
  ],
  faults: [],
  untilMs: UNTIL_MS,
};

/** A client changes something, and another one, who knows that it has, reads at a follower that cannot hear of it. */
const laterRead: Script = {
  clients: [
    [transaction(1_000, 'n1', ['append', 'x', 1])],
    [transaction(1_500, 'n3', look('x')), transaction(2_500, 'n3', look('x'))],
  ],
  faults: [apart(900, 1_900, ['n3'], ['n1', 'n2'])],
  untilMs: UNTIL_MS,
};

/** Two clients look whether a room is booked, and book it. */
const twoBookings: Script = {
  clients: [
    [transaction(1_000, 'n1', look('room'), ['add', 'room', 1])],
    [transaction(1_000, 'n2', look('room'), ['add', 'room', 2])],
    [transaction(2_000, 'n3', look('room'))],
  ],
  faults: [],
  untilMs: UNTIL_MS,
};

/** Experiments TX1 to TX7: transactions that run at the same time, and how far a database keeps them apart. */
export const transactionExperiments: readonly Experiment[] = [
  {
    ...store,
    id: 'TX1',
    workload: 'txn-list-append',
    design: 'read committed: a transaction sees only what was committed, but not always the same',
    description:
      'Two clients read a list and then change it. The second does not know what the first has done in between, and decides by old data.',
    options: { isolation: 'read-committed', ...slowly },
    shows: { guarantee: 'snapshot-isolation', kinds: ['lost-update'] },
    never: ['read-committed'],
    script: twoUpdates,
    campaign: { seeds: 20 },
  },
  {
    ...store,
    id: 'TX1-snapshot',
    workload: 'txn-list-append',
    design: 'snapshot isolation: of two transactions that change the same, the first to commit wins',
    description:
      'The second client is told that somebody else was faster, and can begin again from the new list.',
    options: { isolation: 'snapshot', ...slowly },
    never: ['snapshot-isolation'],
    script: twoUpdates,
    campaign: { seeds: 50 },
  },
  {
    ...store,
    id: 'TX2',
    workload: 'write-skew',
    design: 'snapshot isolation: each transaction reads the data of one moment',
    description:
      'Two doctors leave at the same time, each because the other one is still there. Nobody has changed what somebody else changed, so the database has no objection.',
    options: { isolation: 'snapshot', ...slowly },
    shows: nobodyOnCall,
    never: ['snapshot-isolation', 'convergence'],
    script: twoLeave,
    campaign: { seeds: 20 },
  },
  {
    ...store,
    id: 'TX2-locks',
    workload: 'write-skew',
    design: 'serializable by locks: nobody may change what a transaction has read until it ends',
    description: 'One of the doctors must wait or begin again, and then sees that the other one has left.',
    options: { isolation: 'serializable', conflicts: 'locks', ...slowly },
    never: [alwaysOnCall, 'serializability'],
    script: twoLeave,
    campaign: { seeds: 50 },
  },
  {
    ...store,
    id: 'TX2-validation',
    workload: 'write-skew',
    design: 'serializable by validation: a transaction is refused if what it has read has changed',
    description: 'Both doctors may try, and the one who commits second is told to begin again.',
    options: { isolation: 'serializable', conflicts: 'validation', ...slowly },
    never: [alwaysOnCall, 'serializability'],
    script: twoLeave,
    campaign: { seeds: 50 },
  },
  {
    ...store,
    id: 'TX6',
    workload: 'predicate',
    design: 'snapshot isolation: conflicts are looked for among rows that are there',
    description:
      'Two clients find a room free, and each inserts a booking. No row was changed twice. What each of them has not seen is called a phantom.',
    options: { isolation: 'snapshot', ...slowly },
    shows: phantom,
    never: ['snapshot-isolation', 'convergence'],
    script: twoBookings,
    campaign: { seeds: 20 },
  },
  {
    ...store,
    id: 'TX6-conditions',
    workload: 'predicate',
    design: 'serializable: who selects rows locks the condition, and not only what fulfils it',
    description: 'The second client cannot book before the first has ended, and is refused.',
    options: { isolation: 'serializable', ...slowly },
    never: [noPhantom, 'serializability', 'convergence'],
    script: twoBookings,
    campaign: { seeds: 50 },
  },
  {
    ...store,
    id: 'TX3',
    workload: 'bank',
    design: 'no transactions: each step stands for itself',
    description:
      'Money is taken from one account and put into another. Whoever adds them up in between finds less than there is, and the application has to know that this can happen.',
    options: { isolation: 'none', ...slowly },
    shows: { guarantee: 'bank-totals', kinds: ['wrong-total'] },
    never: ['convergence'],
    script: oneTransfer,
    campaign: { seeds: 20 },
  },
  {
    ...store,
    id: 'TX3-transactions',
    workload: 'bank',
    design: 'a transfer is a transaction, and so is a look at all accounts',
    description: 'The application need not think of what else happens at the same time: the database does.',
    options: { isolation: 'snapshot', ...slowly },
    never: ['bank-totals', 'convergence'],
    script: oneTransfer,
    campaign: { seeds: 50 },
  },
  {
    ...store,
    nodes: 4,
    id: 'TX4',
    workload: 'long-fork',
    design: 'followers copy each partition by itself, and answer reads',
    description:
      'One follower has the first change and not the second, another one the second and not the first. Their readers have seen two different pasts.',
    options: { isolation: 'snapshot', reads: 'followers', partitions: 2 },
    shows: { guarantee: 'snapshot-isolation', kinds: ['transaction-fork'] },
    never: ['read-atomic', 'convergence'],
    script: twoFollowers,
    campaign: { seeds: 20 },
  },
  {
    ...store,
    nodes: 4,
    id: 'TX4-one',
    workload: 'long-fork',
    design: 'followers copy one log of all changes, and answer reads',
    description: 'What a follower shows may be old, but all of them go through the same past.',
    options: { isolation: 'snapshot', reads: 'followers' },
    never: ['snapshot-isolation', 'convergence'],
    script: twoFollowers,
    campaign: { seeds: 50 },
  },
  {
    ...store,
    id: 'TX7',
    workload: 'txn-list-append',
    design: 'serializable, with reads at followers',
    description:
      'The order of the transactions is right, but it is not that of time: somebody is told that a change is saved, and another one does not see it.',
    options: { isolation: 'serializable', reads: 'followers' },
    shows: { guarantee: 'strict-serializability', kinds: ['read-skew-in-time'] },
    never: ['serializability'],
    script: laterRead,
    campaign: { seeds: 20 },
  },
  {
    ...store,
    id: 'TX7-asked',
    workload: 'txn-list-append',
    design: 'strictly serializable: a follower first asks the leader how far it must be',
    description: 'While the follower cannot reach the leader it answers nobody.',
    options: { isolation: 'strict-serializable', reads: 'followers' },
    never: ['strict-serializability'],
    script: laterRead,
    campaign: { seeds: 50 },
  },
  {
    ...store,
    id: 'TX5',
    workload: 'txn-list-append',
    design: 'two leaders take transactions, and conflicts are resolved row by row',
    description:
      'Both transactions were committed. Of the row that both have changed one version stays, and of the other transaction only a half is left.',
    options: { leaders: 'all' },
    shows: { guarantee: 'snapshot-isolation', kinds: ['read-skew'] },
    never: [],
    script: twoLeaders,
    campaign: { seeds: 20 },
  },
];
