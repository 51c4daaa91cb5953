import type { Experiment, History, Rule } from 'splitbrain';
import { measureStaleness, type Staleness } from 'splitbrain/checkers';
import { apart, read, repeated, type Script, write } from '../src/api/script.js';

const three = { target: 'leaderless', workload: 'session', nodes: 3 } as const;
const five = { ...three, nodes: 5 } as const;

/** One writer, whose clock gives versions their order, so that it need not ask for the newest one first. */
const oneWriter = { order: 'last-write-wins' } as const;
/** In random plans several clients write, and clocks differ. */
const manyWriters = { order: 'counter' } as const;

const onlyThree = 'its quorums are chosen for three nodes';
const onlyFive = 'its quorums are chosen for five nodes';

const stale = { guarantee: 'regular-register', kinds: ['stale-read'] } as const;
const inversion = { guarantee: 'linearizability', kinds: ['new-old-inversion', 'non-linearizable'] } as const;

/** A write is acknowledged on one side of a cut, and somebody reads on the other. */
const acrossCut = (writers: readonly string[], readers: readonly string[]): Script => ({
  clients: [
    [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)],
    [read(1_500, readers[0] as string, 'x'), read(2_500, readers[0] as string, 'x')],
  ],
  faults: [apart(1_000, 2_000, writers, readers)],
  untilMs: 3_000,
});

/** While a write is on its way to the others, one client reads it where it began, and then another one elsewhere. */
const duringWrite: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)],
    [read(1_155, 'n1', 'x'), read(1_170, 'n2', 'x')],
  ],
  faults: [apart(1_050, 1_150, ['n1'], ['n2', 'n3']), apart(1_158.5, 1_174, ['n1'], ['n2', 'n3'])],
  untilMs: 2_000,
};

/** The same where one answer suffices, and the node with the write is cut off meanwhile. */
const duringWriteAtOne: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)],
    [read(1_150, 'n1', 'x'), read(1_200, 'n2', 'x')],
  ],
  faults: [apart(1_050, 1_290, ['n1'], ['n2', 'n3'])],
  untilMs: 2_000,
};

/** The same on five nodes: a second node learns of the write, and then two of the other three are asked. */
const duringWriteOnFive: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)],
    [read(1_155, 'n1', 'x'), read(1_165, 'n4', 'x')],
  ],
  faults: [
    apart(1_050, 1_152, ['n1'], ['n2', 'n3', 'n4', 'n5']),
    apart(1_152, 1_174, ['n1', 'n2'], ['n3', 'n4', 'n5']),
  ],
  untilMs: 2_000,
};

const campaign = {
  seeds: 200,
  options: manyWriters,
  settings: { faults: ['partition', 'kill'], faultIntervalMs: 400, rate: 400 },
} as const;

/** Reads that miss a write must be fewer than theory expects where a write never reaches more than w replicas. */
const stalerThanExpected: Rule = {
  what: 'more reads miss a write than if it reached one replica and no other',
  isSeen(history) {
    const { reads, stale: missed, prediction } = measured(history) ?? { reads: 0, stale: 0 };
    return missed > reads * (prediction?.missAtLeast[0] ?? 1);
  },
  checked: (history) => measured(history)?.reads ?? 0,
};

const measured = (history: History): Staleness | undefined =>
  measureStaleness(history, { maxKeys: 0, quorum: { n: 3, w: 1, r: 1, random: () => 0.5 } });

/** Experiments LL1 to LL13: how many replicas must have a write, and how many a read must ask. */
export const quorumExperiments: readonly Experiment[] = [
  {
    ...three,
    id: 'LL1',
    design: 'one of three replicas suffices for a write, and one for a read: w=1, r=1',
    description: 'Whoever asks another replica than the one with the write knows nothing of it.',
    options: { w: 1, r: 1, repair: 'none', ...oneWriter },
    shows: stale,
    never: ['integrity'],
    script: acrossCut(['n1'], ['n2', 'n3']),
    onlyNodes: onlyThree,
    campaign: { ...campaign, seeds: 50 },
  },
  {
    ...three,
    id: 'LL2',
    design: 'w=2, r=1: together no more than there are replicas',
    description: 'Two have the write, and the third is asked.',
    options: { w: 2, r: 1, repair: 'none', ...oneWriter },
    shows: stale,
    never: ['integrity'],
    script: acrossCut(['n1', 'n2'], ['n3']),
    onlyNodes: onlyThree,
    campaign: { ...campaign, seeds: 50 },
  },
  {
    ...three,
    id: 'LL3',
    design: 'the same, and reads write back what they return',
    description:
      'A read that finds nothing new has nothing to repair: repair does not replace overlapping quorums.',
    options: { w: 2, r: 1, ...oneWriter },
    shows: stale,
    never: ['integrity'],
    script: {
      ...acrossCut(['n1', 'n2'], ['n3']),
      clients: [[write(1_100, 'n1', 'x', 1)], [read(1_500, 'n3', 'x')]],
    },
    onlyNodes: onlyThree,
    campaign: { ...campaign, seeds: 100 },
  },
  {
    ...three,
    id: 'LL4',
    design: 'w=2, r=2: every read asks a replica that has the last acknowledged write',
    description:
      'But a write that is still on its way may be found by one read, and not by the next: both ask two replicas, only not the same.',
    options: { w: 2, r: 2, repair: 'none', ...oneWriter },
    shows: inversion,
    never: ['regular-register', 'integrity'],
    script: duringWrite,
    onlyNodes: onlyThree,
    campaign,
  },
  {
    ...three,
    id: 'LL5',
    design: 'the same, and reads repair after they have answered',
    description: 'Between the answer and the repair somebody else asks.',
    options: { w: 2, r: 2, repair: 'async', ...oneWriter },
    shows: inversion,
    never: ['regular-register', 'integrity'],
    script: duringWrite,
    onlySimulated: 'the cut must come between two messages',
    onlyNodes: onlyThree,
    campaign: { ...campaign, seeds: 400 },
  },
  {
    ...three,
    id: 'LL6',
    design: 'reads first bring the replicas that answered up to date',
    description: 'Then two of three have what was read, and every later read meets one of them.',
    options: { w: 2, r: 2, repair: 'responders', ...oneWriter },
    never: ['linearizability', 'integrity'],
    script: duringWrite,
    onlyNodes: onlyThree,
    campaign,
  },
  {
    ...three,
    id: 'LL7',
    design: 'reads first write back what they return to two replicas',
    description:
      'This is the register of Attiya, Bar-Noy and Dolev. With versions by number, not by clock, it is the default of this store.',
    options: { w: 2, r: 2, ...oneWriter },
    never: ['linearizability', 'integrity'],
    script: duringWrite,
    onlyNodes: onlyThree,
    campaign,
  },
  {
    ...three,
    id: 'LL8',
    design: 'w=3, r=1: all have a write before it is acknowledged, so one may be asked',
    description:
      'While it is on its way some have it and some do not, and the old value is read after the new one.',
    options: { w: 3, r: 1, repair: 'none', ...oneWriter },
    shows: inversion,
    never: ['regular-register', 'integrity'],
    script: duringWriteAtOne,
    onlyNodes: onlyThree,
    campaign,
  },
  {
    ...three,
    id: 'LL9',
    design: 'the same, and a read repairs the replica that answered',
    description: 'It is the one that has the value. Such a repair does nothing.',
    options: { w: 3, r: 1, repair: 'responders', ...oneWriter },
    shows: inversion,
    never: ['regular-register', 'integrity'],
    script: duringWriteAtOne,
    onlyNodes: onlyThree,
    campaign,
  },
  {
    ...three,
    id: 'LL10',
    design: 'the same, and a read first writes back to all three',
    description:
      'It leaves its value on so many replicas that no later read can miss it. Its price: reads need all three nodes.',
    options: { w: 3, r: 1, ...oneWriter },
    never: ['linearizability', 'integrity'],
    script: duringWriteAtOne,
    onlyNodes: onlyThree,
    campaign,
  },
  {
    ...three,
    id: 'LL11',
    design: 'w=1, r=3: reads ask all replicas',
    description: 'Whatever one of them has is found, without any repair; but no node may be down.',
    options: { w: 1, r: 3, repair: 'none', ...oneWriter },
    never: ['linearizability', 'integrity'],
    script: duringWrite,
    onlyNodes: onlyThree,
    campaign,
  },
  {
    ...five,
    id: 'LL12',
    design: 'five replicas, w=4, r=2, and reads bring the two that answered up to date',
    description: 'Two of five have the value then. Another read asks two of the other three.',
    options: { w: 4, r: 2, repair: 'responders', ...oneWriter },
    shows: inversion,
    never: ['regular-register', 'integrity'],
    script: duringWriteOnFive,
    onlyNodes: onlyFive,
    campaign: { ...campaign, seeds: 600 },
  },
  {
    ...five,
    id: 'LL13',
    design: 'the same, and reads first write back to four',
    description: 'Of five replicas four have the value, so any two include one that has.',
    options: { w: 4, r: 2, ...oneWriter },
    never: ['linearizability', 'integrity'],
    script: duringWriteOnFive,
    onlyNodes: onlyFive,
    campaign,
  },
  {
    ...three,
    id: 'LL25',
    design: 'w=1, r=1, and a user who writes at one node and reads at another one',
    description: 'The own write is not there.',
    options: { w: 1, r: 1, repair: 'none', ...oneWriter },
    shows: { guarantee: 'read-your-writes', kinds: ['read-your-writes-violation'] },
    never: ['integrity'],
    script: {
      clients: [[write(1_100, 'n1', 'x', 1), read(1_500, 'n2', 'x')]],
      faults: [apart(1_000, 2_000, ['n1'], ['n2', 'n3'])],
      untilMs: 2_500,
    },
    onlyNodes: onlyThree,
    campaign: { ...campaign, seeds: 50 },
  },
  {
    ...three,
    id: 'LL26',
    design: 'the same user with w=2, r=2',
    description:
      'Every read quorum meets every write quorum, so own writes are always there. Where it is said that quorums do not give this, they are sloppy, or clocks are wrong, or a write was not acknowledged.',
    options: { w: 2, r: 2, repair: 'none', ...oneWriter },
    never: ['read-your-writes', 'regular-register', 'integrity'],
    script: {
      clients: [[write(900, 'n1', 'x', 1), read(1_500, 'n2', 'x')]],
      faults: [apart(1_000, 2_000, ['n1'], ['n2', 'n3'])],
      untilMs: 2_500,
    },
    onlyNodes: onlyThree,
    campaign,
  },
  {
    ...three,
    id: 'LL42',
    design: 'w=1, r=1, and nothing fails',
    description:
      'If a write stayed on one of three replicas, two of three reads would miss it. It goes to all three, so hardly any does.',
    options: { w: 1, r: 1, repair: 'none', ...oneWriter },
    never: [stalerThanExpected, 'integrity'],
    script: {
      clients: [
        repeated(600, 50, 20, (atMs, value) => write(atMs, 'n1', 'x', value)),
        repeated(605, 50, 20, (atMs) => read(atMs, 'n2', 'x')),
      ],
      faults: [],
      untilMs: 2_000,
    },
    onlyNodes: onlyThree,
    campaign: { ...campaign, seeds: 50, settings: { ...campaign.settings, faults: [] } },
  },
];
