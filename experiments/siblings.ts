import { type Experiment, type History, observationOf, type Operation, type Rule } from 'splitbrain';
import { act, apart, down, read, repeated, type Script } from '../src/api/script.js';

const three = { target: 'leaderless', nodes: 3 } as const;

/** Two users open a page and save it ten times each, in turn, without opening it again. */
const inTurn: Script = {
  clients: [0, 1].map((client) => [
    act(500, `n${client + 1}`, 'open', 'page'),
    ...repeated(600 + 50 * client, 100, 10, (atMs, number) =>
      act(atMs, `n${client + 1}`, 'save', 'page', 2 * number + client),
    ),
  ]),
  faults: [],
  untilMs: 2_000,
};

const versionsIn = ({ output }: Operation): number => (Array.isArray(output) ? output.length : 0);

const opens = ({ operations }: History): readonly Operation[] =>
  operations.filter(({ f, type }) => f === 'open' && type === 'ok');

/** Returns the number of processes that have saved a page. */
const writersOf = ({ operations }: History, key: string | undefined): number =>
  new Set(
    operations
      .filter((operation) => operation.f === 'save' && operation.key === key)
      .map(({ process }) => process),
  ).size;

const pilesUp: Rule = {
  ...observationOf('a page has more versions than users who have saved it', (history) =>
    opens(history).filter((one) => versionsIn(one) > writersOf(history, one.key)),
  ),
  checked: (history) => opens(history).length,
};

/** Two users save the same page at the same time, at different nodes. */
const atOnce: Script = {
  clients: [
    [act(600, 'n1', 'open', 'page'), act(1_000, 'n1', 'save', 'page', 1)],
    [act(600, 'n2', 'open', 'page'), act(1_000, 'n2', 'save', 'page', 2)],
  ],
  faults: [apart(950, 1_020, ['n1'], ['n2'])],
  untilMs: 2_000,
};

/** A client saves a page, gets no answer from a node that is down, connects again, and saves something else. */
const connectedAgain: Script = {
  clients: [
    [
      act(600, 'n1', 'save', 'page', 1),
      act(1_000, 'n1', 'save', 'page', 2),
      act(2_000, 'n1', 'save', 'page', 3),
    ],
  ],
  faults: [{ kind: 'pause', atMs: 900, durationMs: 800, nodes: ['n1'] }],
  untilMs: 2_500,
};

const lostUpdate = { guarantee: 'informed-overwrites', kinds: ['uninformed-overwrite'] } as const;

/** The cart of the textbooks: two clients put milk, eggs, flour and ham into it, each without seeing what the other does. */
const groceries: Script = {
  clients: [
    [
      act(1_000, 'n1', 'add', 'cart', 'milk'),
      act(1_100, 'n1', 'add', 'cart', 'flour'),
      read(2_500, 'n1', 'cart'),
    ],
    [act(1_000, 'n2', 'add', 'cart', 'eggs'), act(1_100, 'n2', 'add', 'cart', 'ham')],
  ],
  faults: [],
  untilMs: 3_000,
};

/** One client takes milk out of a cart while another one puts eggs in. */
const outAndIn: Script = {
  clients: [
    [act(600, 'n1', 'add', 'cart', 'milk'), act(1_100, 'n1', 'remove', 'cart', 'milk')],
    [act(1_100, 'n2', 'add', 'cart', 'eggs'), read(2_500, 'n2', 'cart')],
  ],
  faults: [],
  untilMs: 3_000,
};

const campaign = { seeds: 50 } as const;

/** Experiments LL36 to LL41: versions side by side, and who merges them. */
export const siblingExperiments: readonly Experiment[] = [
  {
    ...three,
    id: 'LL36',
    workload: 'wiki',
    design: 'one version vector for all versions of a page',
    description:
      'It cannot say that a user has seen the own last version, but not that of somebody else. So every save adds a version, and none ever goes.',
    options: { versions: 'single-vector', antiEntropyMs: 100 },
    shows: pilesUp,
    never: ['convergence'],
    script: inTurn,
    campaign,
  },
  {
    ...three,
    id: 'LL37',
    workload: 'wiki',
    design: 'a version vector, and for each version the write that it comes from',
    description:
      'Each user’s save replaces the own last one. There are two versions: as many as users who do not know of each other.',
    options: {},
    never: [pilesUp, 'informed-overwrites'],
    script: inTurn,
    campaign,
  },
  {
    ...three,
    id: 'LL38',
    workload: 'wiki',
    design: 'a version number for each page, which the client sends back',
    description:
      'That suffices where one server has the page. Of three replicas two give the same number to different versions. They compare what they have, find nothing to do, and never agree.',
    options: { versions: 'counter', antiEntropyMs: 100 },
    shows: { guarantee: 'convergence', kinds: ['diverged-replicas'] },
    never: [],
    script: atOnce,
    onlyNodes: 'which replicas answer first depends on how many there are',
    campaign,
  },
  {
    ...three,
    id: 'LL39',
    workload: 'wiki',
    design: 'clients number their own writes, from 1 when they connect',
    description:
      'After a timeout a client connects again. Its next save has a number that was there before, and is taken for an old one that came twice.',
    options: { versions: 'client-ids' },
    shows: lostUpdate,
    never: [],
    script: connectedAgain,
    campaign,
  },
  {
    ...three,
    id: 'LL40',
    workload: 'wiki',
    design: 'clients do not say which versions they have seen',
    description: 'So nothing is ever replaced, and the page has more and more versions.',
    options: { context: 'omitted', antiEntropyMs: 100 },
    shows: pilesUp,
    never: ['convergence'],
    script: inTurn,
    campaign,
  },
  {
    ...three,
    id: 'LL40-cart',
    workload: 'cart',
    design: 'clients read all versions of a cart, join them, and write the result back',
    description: 'Two clients fill the same cart at the same time. In the end everything is in it.',
    options: { carts: 'union' },
    never: ['set-full'],
    script: groceries,
    campaign: { seeds: 20, settings: { workloadOptions: { removals: 0 } } },
  },
  {
    ...three,
    id: 'LL41',
    workload: 'cart',
    design: 'the same, and something is taken out again',
    description: 'It is still in the other version. Joined, it is back.',
    options: { carts: 'union' },
    shows: { guarantee: 'set-total', kinds: ['resurrected-element'] },
    never: [],
    script: outAndIn,
    campaign,
  },
  {
    ...three,
    id: 'LL41-tombstones',
    workload: 'cart',
    design: 'clients leave a mark for what they take out',
    description: 'Whoever joins the versions sees the mark.',
    options: { carts: 'tombstones' },
    never: ['set-total'],
    script: outAndIn,
    campaign,
  },
  {
    ...three,
    id: 'LL41-observed',
    workload: 'cart',
    design: 'the store itself merges: a removal takes out what its replica has seen',
    description: 'No marks are left, and no client needs to know how carts are joined.',
    options: {},
    never: ['set-total', 'set-full'],
    script: outAndIn,
    campaign: { seeds: 100 },
  },
  {
    ...three,
    id: 'LL41-counted',
    workload: 'counter',
    design: 'the same for a counter: each replica counts for itself',
    description: 'Joined, nothing is lost and nothing counts twice.',
    options: {},
    never: ['counter-total'],
    script: {
      clients: ['n1', 'n2'].map((node) =>
        repeated(600, 50, 10, (atMs) => act(atMs, node, 'increment', 'likes')),
      ),
      faults: [down(700, 900, ['n3'])],
      untilMs: 2_000,
    },
    campaign: { seeds: 100 },
  },
];
