import type { Experiment, Rule } from 'splitbrain';
import { act, apart, down, read, type Script } from '../src/api/script.js';
import { finalStates } from './final-states.js';
import { leaders } from './write-conflicts.js';

/** Two users book the same room for overlapping times, at two leaders. */
const twoBookings: Script = {
  clients: [
    [act(1_000, 'n1', 'book', 'room', { from: 9, to: 11 }), read(2_000, 'n1', 'room')],
    [act(1_000, 'n2', 'book', 'room', { from: 10, to: 12 })],
  ],
  faults: [],
  untilMs: 2_500,
};

const doubleBooking = { guarantee: 'no-double-booking', kinds: ['double-booking'] } as const;

/** Two users sign up at two leaders. */
const twoUsers: Script = {
  clients: [
    [act(1_000, 'n1', 'insert', 'users', 'ann'), act(1_500, 'n1', 'look-up', 'users')],
    [act(1_000, 'n2', 'insert', 'users', 'bob'), act(1_500, 'n2', 'look-up', 'users')],
  ],
  faults: [],
  untilMs: 2_000,
};

/** A trigger must not count more rows than the table has. */
const countedOften: Rule = {
  what: 'a trigger counts more rows than there are',
  isSeen: (history) =>
    finalStates(history).some((state) =>
      Object.entries(state).some(([key, count]) => {
        const rows = state[key.replace(/\/count$/, '')];
        return key.endsWith('/count') && Number(count) > Object.keys(rows ?? {}).length;
      }),
    ),
  checked: (history) =>
    finalStates(history).filter((state) => Object.keys(state).some((key) => key.endsWith('/count'))).length,
};

const homes = 'which leader is home to a key depends on how many there are';

/** Experiments ML4 and ML5: conflicts of writes that change different fields. */
export const hiddenConflictExperiments: readonly Experiment[] = [
  {
    ...leaders,
    id: 'ML4',
    workload: 'bookings',
    design: 'each leader refuses bookings that overlap one that it knows',
    description:
      'No field of any record is written twice, so nothing looks like a conflict. But two users have the room at ten.',
    options: {},
    shows: doubleBooking,
    never: ['convergence'],
    script: twoBookings,
    campaign: { seeds: 20 },
  },
  {
    ...leaders,
    id: 'ML4-name',
    workload: 'bookings',
    design: 'user names must be unique, and each leader looks only at those that it knows',
    description: 'Two users sign up with the same name at two leaders, and both are told that it is theirs.',
    options: {},
    shows: doubleBooking,
    never: ['convergence'],
    script: {
      clients: [[act(1_000, 'n1', 'book', 'ann')], [act(1_000, 'n2', 'book', 'ann')]],
      faults: [],
      untilMs: 1_500,
    },
    campaign: { seeds: 20 },
  },
  {
    ...leaders,
    id: 'ML4-home',
    workload: 'bookings',
    design: 'all bookings of a room go to the same leader, its home',
    description: 'The home knows them all, and refuses the second.',
    options: { writes: 'home' },
    never: ['no-double-booking', 'convergence'],
    script: {
      ...twoBookings,
      clients: [...twoBookings.clients, [act(1_200, 'n3', 'book', 'room', { from: 13, to: 14 })]],
    },
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML4-moved',
    workload: 'bookings',
    design: 'the same, and another leader takes the bookings while the home is down',
    description:
      'The home has a booking that nobody else has heard of when it fails. The next leader takes another one for the same time.',
    options: { writes: 'home-with-failover' },
    shows: doubleBooking,
    never: ['convergence'],
    script: {
      // The home of this room is n2.
      clients: [
        [act(1_100, 'n2', 'book', 'room', { from: 9, to: 11 })],
        [act(2_000, 'n1', 'book', 'room', { from: 10, to: 12 })],
      ],
      faults: [apart(1_000, 1_600, ['n2'], ['n1', 'n3']), down(1_500, 2_800, ['n2'])],
      untilMs: 3_000,
    },
    onlyNodes: homes,
    campaign: { seeds: 200, settings: { faults: ['kill', 'partition'] } },
  },
  {
    ...leaders,
    id: 'ML5',
    workload: 'auto-increment',
    design: 'new rows get the next id after all that the leader knows',
    description:
      'Two users sign up at two leaders, and get the same id. One of them is shown the other’s page.',
    options: { ids: 'sequential' },
    shows: { guarantee: 'own-row', kinds: ['foreign-row'] },
    never: ['convergence'],
    script: twoUsers,
    campaign: { seeds: 20 },
  },
  {
    ...leaders,
    id: 'ML5-steps',
    workload: 'auto-increment',
    design: 'each leader has ids of its own: 1, 4, 7 and 2, 5, 8 and 3, 6, 9',
    description: 'No id can be given out twice (offset and increment of MySQL).',
    options: {},
    never: ['unique-ids', 'own-row', 'convergence'],
    script: twoUsers,
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML5-trigger',
    workload: 'auto-increment',
    design: 'a trigger counts the rows of a table, at each leader that a row reaches',
    description:
      'One row arrives at three leaders, each counts it, and each tells the others: the count is three.',
    options: { triggers: 'everywhere' },
    shows: { ...countedOften, what: 'a trigger has counted more rows than there are' },
    never: ['convergence'],
    script: twoUsers,
    campaign: { seeds: 5 },
  },
  {
    ...leaders,
    id: 'ML5-trigger-once',
    workload: 'auto-increment',
    design: 'the trigger runs only at the leader that took the row',
    description: 'What it has written travels like any other write.',
    options: { triggers: 'origin' },
    never: [countedOften, 'convergence'],
    script: twoUsers,
    campaign: { seeds: 20 },
  },
];
