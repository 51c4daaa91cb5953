import { type Experiment, observationOf } from 'splitbrain';
import { act, apart, read, type Script } from '../src/api/script.js';
import { leaders } from './write-conflicts.js';

/** One user takes an item out of a cart while another one puts something in, at another leader. */
const outAndIn: Script = {
  clients: [
    [act(600, 'n1', 'add', 'cart', 'milk'), act(1_100, 'n1', 'remove', 'cart', 'milk')],
    [act(1_100, 'n2', 'add', 'cart', 'eggs'), read(2_500, 'n2', 'cart')],
  ],
  faults: [apart(1_000, 2_000, ['n1'], ['n2', 'n3'])],
  untilMs: 3_000,
};

/** An item is put in at one leader and taken out at another one, and at a third one the removal arrives first. */
const removalFirst: Script = {
  clients: [
    [act(1_100, 'n1', 'add', 'cart', 'milk'), act(1_200, 'n1', 'add', 'cart', 'eggs')],
    [act(1_300, 'n2', 'remove', 'cart', 'milk')],
  ],
  faults: [apart(1_000, 2_000, ['n1'], ['n3'])],
  untilMs: 2_500,
};

/** Two clients count at two leaders. */
const counting: Script = {
  clients: ['n1', 'n2'].map((node) =>
    [600, 700, 800, 900, 1_000].map((atMs) => act(atMs, node, 'increment', 'x')),
  ),
  faults: [],
  untilMs: 1_500,
};

/** Messages take so long that leaders send them again before the answer comes. */
const slowNetwork = { minLatencyMs: 35 } as const;

/** Messages get lost, come twice and overtake each other. */
const badNetwork = {
  loss: 0.2,
  duplication: 0.2,
  reordering: true,
  meanLatencyMs: 10,
  latency: 'heavy-tailed',
} as const;

/** Two users type at the end of the same text, at two leaders. */
const typing: Script = {
  clients: [
    [
      act(600, 'n1', 'type', 'memo', { text: 'buy ', at: 1 }),
      act(1_100, 'n1', 'type', 'memo', { text: 'milk ', at: 1 }),
    ],
    [act(1_100, 'n2', 'type', 'memo', { text: 'eggs ', at: 1 })],
  ],
  faults: [],
  untilMs: 1_500,
};

/** Three users edit the text `a` at the same time: one types after it, one erases it, and one types before it. */
const threeEdits: Script = {
  clients: [
    [
      act(500, 'n1', 'type', 'memo', { text: 'a', at: 1 }),
      act(1_000, 'n1', 'type', 'memo', { text: 'x', at: 1 }),
    ],
    [act(1_000, 'n2', 'erase', 'memo', { at: 0 })],
    [act(1_000, 'n3', 'type', 'memo', { text: 'z', at: 0 })],
  ],
  faults: [apart(950, 1_400, ['n1'], ['n3'])],
  untilMs: 2_000,
};

const backInCart = { guarantee: 'set-total', kinds: ['resurrected-element'] } as const;

/** Experiments ML10 and ML12 to ML14: data that merges by itself. */
export const mergingDataExperiments: readonly Experiment[] = [
  {
    ...leaders,
    id: 'ML10',
    workload: 'cart',
    design: 'concurrent carts are merged to one with everything that is in either',
    description:
      'Milk was taken out of one cart and is still in the other. Merged, it is back: so did Amazon’s shopping cart behave.',
    options: { sets: 'union' },
    shows: backInCart,
    never: ['convergence'],
    script: outAndIn,
    campaign: { seeds: 50 },
  },
  {
    ...leaders,
    id: 'ML10-observed',
    workload: 'cart',
    design: 'a removal takes out the item as its leader knew it, and other changes stay',
    description:
      'The set of the observed-remove kind: what was taken out stays away, and what was put in meanwhile is there.',
    options: {},
    never: ['set-total', 'convergence'],
    script: outAndIn,
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML10-forgotten',
    workload: 'cart',
    design: 'removals are kept as tombstones, for half a second',
    description:
      'A leader that was cut off for longer brings what was removed meanwhile, and nobody remembers that it was.',
    options: { sets: 'last-write-wins', tombstoneMs: 500, delivery: 'arrival' },
    shows: backInCart,
    never: [],
    script: {
      clients: [
        [act(1_100, 'n1', 'add', 'cart', 'milk')],
        [
          act(1_300, 'n2', 'remove', 'cart', 'milk'),
          act(2_000, 'n2', 'add', 'cart', 'eggs'),
          act(2_100, 'n2', 'add', 'cart', 'ham'),
        ],
      ],
      faults: [apart(1_000, 2_500, ['n1'], ['n3'])],
      untilMs: 3_000,
    },
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML12',
    workload: 'counter',
    design: 'leaders send each other their whole state, and join it with their own',
    description:
      'Messages get lost, come twice and overtake each other. Joining does not care, so nothing is lost and nothing counts twice.',
    options: { exchange: 'states' },
    never: ['counter-total', 'convergence'],
    script: { ...counting, network: badNetwork },
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML12-cart',
    workload: 'cart',
    design: 'the same for a cart with removals',
    description:
      'A state says what its leader has seen, so who lacks an item there knows whether it was removed or never known.',
    options: { exchange: 'states' },
    never: ['set-total', 'convergence'],
    script: { ...outAndIn, network: badNetwork },
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML13',
    workload: 'counter',
    design: 'leaders send each other additions, which count whenever they arrive',
    description: 'The network is slow, a leader hears no answer and sends again: one addition counts twice.',
    options: { counters: 'deltas', tags: 'off' },
    shows: { guarantee: 'counter-total', kinds: ['surplus-increment'] },
    never: [],
    script: { ...counting, network: slowNetwork },
    campaign: { seeds: 50 },
  },
  {
    ...leaders,
    id: 'ML13-once',
    workload: 'counter',
    design: 'the same, and each leader remembers which writes it has had',
    description: 'What arrives twice counts once.',
    options: { counters: 'deltas' },
    never: ['counter-total', 'convergence'],
    script: { ...counting, network: slowNetwork },
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML13-order',
    workload: 'cart',
    design: 'leaders send each other adds and removals, which are applied as they arrive',
    description: 'A removal overtakes the add, and finds nothing to remove. Then the item arrives, for ever.',
    options: { delivery: 'arrival' },
    shows: { guarantee: 'convergence', kinds: ['diverged-replicas'] },
    never: [],
    script: removalFirst,
    campaign: { seeds: 100 },
  },
  {
    ...leaders,
    id: 'ML14',
    workload: 'text',
    design: 'each letter gets a position between its neighbours (Logoot)',
    description:
      'Two users type at the same place. All leaders show the same text, and the two words are mixed in it.',
    options: { texts: 'logoot' },
    shows: { guarantee: 'intention-preservation', kinds: ['broken-word'] },
    never: ['convergence'],
    script: typing,
    campaign: { seeds: 20 },
  },
  {
    ...leaders,
    id: 'ML14-fugue',
    workload: 'text',
    design: 'each letter hangs on the one before which it was typed (Fugue)',
    description: 'The words stand one after the other, in the same order everywhere.',
    options: {},
    never: ['intention-preservation', 'convergence'],
    script: typing,
    campaign: { seeds: 50 },
  },
  {
    ...leaders,
    id: 'ED-lock',
    workload: 'text',
    design: 'a document is locked while somebody edits it',
    description:
      'All leaders must agree that nobody else is writing. Whoever types at the same moment is refused, and while one leader cannot be asked nobody can type.',
    options: { writes: 'unanimous' },
    shows: observationOf(
      'a user may not type, because another one does or a leader is cut off',
      ({ operations }) => operations.filter(({ f, type }) => f === 'type' && type === 'fail'),
    ),
    never: ['intention-preservation', 'convergence'],
    script: {
      clients: [
        [
          act(600, 'n1', 'type', 'memo', { text: 'buy ', at: 1 }),
          act(1_100, 'n1', 'type', 'memo', { text: 'milk ', at: 1 }),
        ],
        [act(1_100, 'n2', 'type', 'memo', { text: 'eggs ', at: 1 })],
      ],
      faults: [apart(1_000, 2_000, ['n1', 'n2'], ['n3'])],
      untilMs: 2_500,
    },
    campaign: { seeds: 20 },
  },
  {
    target: 'text-server',
    nodes: 3,
    id: 'ML15',
    workload: 'text',
    design: 'edits name positions, and a server puts them in one order (operational transformation)',
    description:
      'Everybody sees their own edits at once. Each node moves the positions of what comes later in the server’s order, and all get the same text.',
    options: {},
    never: ['intention-preservation', 'convergence'],
    script: typing,
    campaign: { seeds: 50 },
  },
  {
    ...leaders,
    id: 'ML16',
    workload: 'text',
    design: 'edits name positions, and each leader moves them by itself, as they arrive',
    description:
      'One types after the letter a, one erases it, and one types before it. Without a server’s order two leaders end with another text: no way to move positions helps in all cases.',
    options: { texts: 'transformed' },
    shows: { guarantee: 'convergence', kinds: ['diverged-replicas'] },
    never: [],
    script: threeEdits,
    campaign: { seeds: 20 },
  },
];
