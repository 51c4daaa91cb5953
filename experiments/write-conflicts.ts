import { type Experiment, type History, type Observation, observationOf } from 'splitbrain';
import { act, apart, read, type Script, skewed, write } from '../src/api/script.js';
import { finalStates } from './final-states.js';

/** Three leaders, each of which takes writes. */
export const leaders = { target: 'multi-leader', nodes: 3 } as const;

/** Two users at different leaders open the same page, and both save another title. */
const twoTitles: Script = {
  clients: [
    [act(1_000, 'n1', 'open', 'page'), act(1_010, 'n1', 'save', 'page', 'B')],
    [act(1_000, 'n2', 'open', 'page'), act(1_010, 'n2', 'save', 'page', 'C')],
    [act(2_000, 'n3', 'open', 'page'), act(2_010, 'n3', 'save', 'page', 'D')],
  ],
  faults: [],
  untilMs: 2_500,
};

/** The same, but nobody looks at the page afterwards. */
const twoTitlesLeft: Script = { ...twoTitles, clients: twoTitles.clients.slice(0, 2) };

/** Three users save at the same time, and their saves arrive in different orders. */
const threeValues = (values: readonly [string | number, string | number, string | number]): Script => ({
  clients: values.map((value, index) => [act(1_000, `n${index + 1}`, 'save', 'page', value)]),
  faults: [apart(900, 1_500, ['n1'], ['n2'])],
  untilMs: 2_500,
});

/** Three users open the same text, and each changes a letter or two. The changes arrive in different orders. */
const threeEdits: Script = {
  clients: [
    [act(500, 'n1', 'save', 'text', 'abcd'), act(1_000, 'n1', 'save', 'text', 'abacd')],
    [act(700, 'n2', 'open', 'text'), act(1_000, 'n2', 'save', 'text', 'aacd')],
    [act(700, 'n3', 'open', 'text'), act(1_000, 'n3', 'save', 'text', 'aabcd')],
  ],
  faults: [apart(900, 1_500, ['n1'], ['n3'])],
  untilMs: 2_500,
};

const lostUpdate = { guarantee: 'informed-overwrites', kinds: ['uninformed-overwrite'] } as const;
const diverged = { guarantee: 'convergence', kinds: ['diverged-replicas'] } as const;

/** A client writes, and another one that has seen this writes somewhere else. The first one's clock is an hour ahead. */
const laterWrite: Script = {
  clients: [
    [write(1_000, 'n1', 'x', 1), read(2_000, 'n1', 'x')],
    [read(1_500, 'n2', 'x'), write(1_510, 'n2', 'x', 2), read(1_600, 'n2', 'x')],
  ],
  faults: [skewed(500, 2_200, ['n1'], 3_600_000)],
  untilMs: 2_500,
};

/** A client deletes what another one has written. The writer's clock is an hour ahead. */
const laterDeletion: Script = {
  clients: [
    [write(1_000, 'n1', 'x', 1), write(1_100, 'n1', 'y', 2)],
    [read(1_500, 'n2', 'x'), act(1_510, 'n2', 'delete', 'x')],
  ],
  faults: [skewed(500, 2_200, ['n1'], 3_600_000)],
  untilMs: 2_500,
};

const conflictsIn = (logs: readonly { readonly text: string }[]): number =>
  logs.filter(({ text }) => text.includes('conflict of ')).length;

const resolvedOften: Observation = {
  what: 'one conflict is resolved more than once, by each leader for itself',
  isSeen: (_history, { logs }) => conflictsIn(logs) > 1,
};

const opensSeveral = ({ operations }: History) =>
  operations.filter(({ f, output }) => f === 'open' && Array.isArray(output) && output.length > 1);

const versionsShown: Observation = {
  what: 'whoever opens the page gets both versions, until somebody saves one',
  isSeen: (history) => opensSeveral(history).length > 0,
  shownBy: opensSeveral,
};

/** Both records of a pair come from one transaction, unless conflicts were resolved one by one. */
const halfOfEach: Observation = {
  what: 'the two records of a pair come from different transactions',
  isSeen: (history) =>
    finalStates(history).some((state) =>
      Object.entries(state).some(
        ([key, value]) => key.endsWith('/from') && state[key.replace(/from$/, 'to')] !== value,
      ),
    ),
};

/** Experiments ML1 to ML3, ML9, ML11 and ML17: writes that do not know of each other, and what becomes of them. */
export const writeConflictExperiments: readonly Experiment[] = [
  {
    ...leaders,
    id: 'ML1',
    workload: 'wiki',
    design: 'the write with the latest time wins',
    description:
      'Two users open a page, and both save a new title, at different leaders. Both are told that it is saved; one title is gone.',
    options: {},
    shows: lostUpdate,
    never: ['convergence'],
    script: twoTitlesLeft,
    campaign: { seeds: 50 },
  },
  {
    ...leaders,
    id: 'ML1-kept',
    workload: 'wiki',
    design: 'both writes are kept, and shown to whoever opens the page next',
    description: 'The next user sees both titles, and saves one that replaces them.',
    options: { conflicts: 'keep-all' },
    never: ['informed-overwrites', 'convergence'],
    script: twoTitles,
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML1-agreed',
    workload: 'wiki',
    design:
      'a leader saves only when all others have agreed, and refuses whoever has not seen the last version',
    description:
      'The conflict is detected before it happens, as by a single leader. But now each save waits for every leader, and while one is cut off nobody saves: nothing is left of what several leaders were for.',
    options: { writes: 'unanimous', staleSaves: 'rejected' },
    never: ['informed-overwrites', 'convergence'],
    script: {
      ...twoTitles,
      clients: [
        [act(1_000, 'n1', 'open', 'page'), act(1_010, 'n1', 'save', 'page', 'B')],
        [act(1_000, 'n2', 'open', 'page'), act(1_200, 'n2', 'save', 'page', 'C')],
        [act(1_300, 'n3', 'open', 'page'), act(1_310, 'n3', 'save', 'page', 'D')],
      ],
    },
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML1-refused',
    workload: 'wiki',
    design: 'all saves of a page go to one leader, which refuses whoever has not seen the last version',
    description: 'The second user is told at once, and can look at what the first one has written.',
    options: { writes: 'home', staleSaves: 'rejected' },
    shows: observationOf('a save is refused because somebody else has saved', ({ operations }) =>
      operations.filter(({ f, type }) => f === 'save' && type === 'fail'),
    ),
    never: ['informed-overwrites', 'convergence'],
    script: twoTitles,
    campaign: { seeds: 50 },
  },
  {
    ...leaders,
    id: 'ML1-records',
    workload: 'pairs',
    design: 'a transaction writes two records, and the latest write of each record wins',
    description:
      'Two transactions write both records at two leaders, one in the other order. Conflicts are resolved record by record, and what is left is half of each.',
    options: {},
    shows: halfOfEach,
    never: ['convergence'],
    script: {
      clients: [
        [{ atMs: 1_000, node: 'n1', f: 'multi-write', value: { 'x/from': 1, 'x/to': 1 } }],
        [{ atMs: 1_000, node: 'n2', f: 'multi-write', value: { 'x/to': 2, 'x/from': 2 } }],
      ],
      faults: [],
      untilMs: 1_500,
      syncMs: 5,
    },
    campaign: { seeds: 50 },
  },
  {
    ...leaders,
    id: 'ML2',
    workload: 'register',
    design: 'the write with the latest time wins, and one clock is ahead',
    description:
      'The second client has seen the first write before it writes itself, and its write is lost all the same: its time is earlier.',
    options: { clock: 'wall' },
    shows: { guarantee: 'durability', kinds: ['lost-write'] },
    never: ['convergence', 'integrity'],
    script: laterWrite,
    campaign: { seeds: 50, settings: { faults: ['clock', 'partition'] } },
  },
  {
    ...leaders,
    id: 'ML2-hybrid',
    workload: 'register',
    design: 'the same with times that are later than all that the leader has seen',
    description: 'Whoever has seen a write gets a later time than it, whatever the clocks say.',
    options: {},
    never: ['causal-convergence', 'convergence', 'integrity'],
    script: laterWrite,
    campaign: { seeds: 100, settings: { faults: ['clock', 'partition'] } },
  },
  {
    ...leaders,
    id: 'ML2-delete',
    workload: 'records',
    design: 'a deletion is a write like any other, and one clock is ahead',
    description:
      'A record is deleted by somebody who has read it. Its write has a later time than the deletion, so it comes back.',
    options: { clock: 'wall' },
    shows: { guarantee: 'record-total', kinds: ['returned-record'] },
    never: ['convergence'],
    script: laterDeletion,
    campaign: { seeds: 50, settings: { faults: ['clock', 'partition'] } },
  },
  {
    ...leaders,
    id: 'ML2-delete-home',
    workload: 'records',
    design: 'all changes of a record go to the same leader, whose times only grow',
    description: 'The home gives the deletion a later time than the write that it knows.',
    options: { writes: 'home' },
    never: ['record-total', 'convergence'],
    script: laterDeletion,
    campaign: { seeds: 100, settings: { faults: ['clock', 'partition'] } },
  },
  {
    ...leaders,
    id: 'ML3',
    workload: 'register',
    design: 'the latest time wins, and of two equal times each leader keeps the write that it had first',
    description: 'Two writes have the same time. Each leader keeps its own, for ever.',
    options: { clock: 'wall' },
    bugs: ['no-tie-break'],
    shows: diverged,
    never: ['integrity'],
    script: {
      clients: [[write(1_000, 'n1', 'x', 1)], [write(1_000, 'n2', 'x', 2)]],
      faults: [],
      untilMs: 1_500,
    },
    onlySimulated: 'two real clocks rarely show the same millisecond',
    campaign: { seeds: 100, settings: { rate: 400 } },
  },
  {
    ...leaders,
    id: 'ML3-leader',
    workload: 'register',
    design: 'of two writes that do not know of each other that of the leader with the higher number wins',
    description: 'No clock decides. The leaders agree, and the other write is lost as well.',
    options: { conflicts: 'highest-leader' },
    never: ['convergence', 'integrity'],
    script: {
      clients: [[write(1_000, 'n1', 'x', 1)], [write(1_000, 'n2', 'x', 2)]],
      faults: [],
      untilMs: 1_500,
    },
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML3-arrival',
    workload: 'register',
    design: 'each leader keeps the write that came last',
    description: 'There is no order on which all agree: each leader ends with the other one’s write.',
    options: { conflicts: 'last-arrival' },
    shows: diverged,
    never: ['integrity'],
    script: {
      clients: [[write(1_000, 'n1', 'x', 1)], [write(1_000, 'n2', 'x', 2)]],
      faults: [],
      untilMs: 1_500,
    },
    campaign: { seeds: 20 },
  },
  {
    ...leaders,
    id: 'ML9',
    workload: 'wiki',
    design: 'concurrent values are merged to their mean, two at a time, as they arrive',
    description:
      'The mean of three numbers depends on which two come first, so the leaders hold different ones. A merge must not care about order, grouping or repetition.',
    options: { conflicts: 'average' },
    shows: diverged,
    never: [],
    script: threeValues([1, 2, 9]),
    campaign: { seeds: 20 },
  },
  {
    ...leaders,
    id: 'ML9-longest',
    workload: 'wiki',
    design: 'the longest of concurrent texts stays, and of two equally long ones that which came first',
    description: 'Of two equally long titles each leader keeps another one.',
    options: { conflicts: 'longest' },
    shows: diverged,
    never: [],
    script: threeValues(['to be', 'or not', 'to bee']),
    campaign: { seeds: 50 },
  },
  {
    ...leaders,
    id: 'ML9-merged',
    workload: 'wiki',
    design: 'concurrent titles are joined in alphabetical order',
    description: 'Whatever came first, all leaders hold the same: a title made of all of them.',
    options: { conflicts: 'merge' },
    never: ['convergence'],
    script: threeValues(['C', 'A', 'B']),
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML17',
    workload: 'wiki',
    design: 'texts are merged by what each user has changed, as Git does, in the order in which they arrive',
    description:
      'Three users change the same text. There is no conflict that anybody would be asked about, but two leaders merge the changes in another order, and get another text.',
    options: { conflicts: 'three-way-by-arrival' },
    shows: diverged,
    never: [],
    script: threeEdits,
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML17-sorted',
    workload: 'wiki',
    design: 'the same, and all leaders merge in the order of the times of the changes',
    description: 'They do the same in the same order, and agree.',
    options: { conflicts: 'three-way' },
    never: ['convergence'],
    script: threeEdits,
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML11',
    workload: 'wiki',
    design: 'a handler resolves conflicts when a write arrives',
    description:
      'It runs in the background, on every leader that hears of the conflict, and nobody is asked: it must do the same each time.',
    options: { conflicts: 'merge' },
    shows: resolvedOften,
    never: ['convergence'],
    script: twoTitlesLeft,
    campaign: { seeds: 20 },
  },
  {
    ...leaders,
    id: 'ML11-read',
    workload: 'wiki',
    design: 'conflicts are recorded, and resolved by whoever reads next',
    description:
      'The application gets all versions, and decides or asks its user. Its next save replaces those that it was shown (CouchDB).',
    options: { conflicts: 'keep-all' },
    shows: versionsShown,
    never: ['informed-overwrites', 'convergence'],
    script: twoTitles,
    campaign: { seeds: 20 },
  },
];
