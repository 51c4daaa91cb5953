import { type Experiment, type History, observationOf, type Operation, type Rule } from 'splitbrain';
import { down, read, type Script, write } from '../src/api/script.js';

const three = {
  target: 'leaderless',
  workload: 'register',
  nodes: 3,
  onlyNodes: 'its quorums are chosen for three nodes',
} as const;

/** Returns the operations of one name that began while nodes were down, and did not succeed only later. */
const meanwhile = ({ operations, faults }: History, f: string): readonly Operation[] =>
  operations.filter(
    (operation) =>
      operation.f === f &&
      faults.some(
        ({ kind, from, to }) =>
          kind === 'kill' &&
          operation.invokedAt > from &&
          operation.invokedAt < to &&
          (operation.type !== 'ok' || operation.completedAt < to),
      ),
  );

/** Returns the rule that operations of one name are, or are not, carried out while a node is down. */
const whileDown = (f: 'read' | 'write', ends: 'succeeds' | 'fails'): Rule => ({
  ...observationOf(`a ${f} ${ends} while a node is down`, (history) =>
    meanwhile(history, f).filter(({ type }) => (type === 'ok') === (ends === 'succeeds')),
  ),
  checked: (history) => meanwhile(history, f).length,
});

/** A node is down for a second, and users at the others go on. */
const oneIsDown: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(1_200, 'n1', 'x', 2), read(1_800, 'n1', 'x')],
    [read(1_300, 'n2', 'x')],
  ],
  faults: [down(1_000, 2_800, ['n3'])],
  untilMs: 3_500,
  operationTimeoutMs: 900,
};

/** The same, and one user has always asked the node that is down. */
const ownIsDown: Script = {
  ...oneIsDown,
  clients: [...oneIsDown.clients, [write(1_400, 'n3', 'x', 3), read(1_900, 'n3', 'x')]],
};

/** Random plans in which one node is down at a time. */
const kills = { faults: ['kill'], faultIntervalMs: 2_000, faultDurationMs: 500 } as const;

/** Experiments AV: which operations go on while a node is down. */
export const availabilityExperiments: readonly Experiment[] = [
  {
    ...three,
    id: 'AV1',
    design: 'w=3, r=1: all three replicas must have a write, and one answers a read',
    description: 'While one is down, reads go on and no write succeeds.',
    options: { w: 3, r: 1, repair: 'none' },
    shows: whileDown('read', 'succeeds'),
    never: [whileDown('write', 'succeeds'), 'regular-register'],
    script: oneIsDown,
    campaign: { seeds: 20, settings: kills },
  },
  {
    ...three,
    id: 'AV2',
    design: 'w=1, r=3, and versions by the clock, so that a write asks nobody',
    description: 'While one is down, writes go on and no read succeeds.',
    options: { w: 1, r: 3, order: 'last-write-wins' },
    shows: whileDown('write', 'succeeds'),
    never: [whileDown('read', 'succeeds'), 'integrity'],
    script: oneIsDown,
    campaign: { seeds: 20, settings: kills },
  },
  {
    ...three,
    id: 'AV3',
    design: 'w=2, r=2, and each client has a node that asks the replicas for it',
    description:
      'Two replicas are there, which is enough. But who has always asked the third node gets no answer.',
    options: { w: 2, r: 2 },
    shows: whileDown('write', 'fails'),
    never: ['linearizability'],
    script: ownIsDown,
    campaign: { seeds: 20, settings: kills },
  },
  {
    ...three,
    id: 'AV3-client',
    design: 'the same, and clients ask all replicas themselves',
    description: 'No client depends on one node. While any two are there, everything goes on.',
    options: { w: 2, r: 2, coordinator: 'client' },
    never: ['linearizability'],
    script: ownIsDown,
    campaign: { seeds: 100, settings: kills },
  },
];
