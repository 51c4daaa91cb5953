import { type Experiment, observationOf } from 'splitbrain';
import { apart, down, read, type Script, write } from '../src/api/script.js';
import { writesDuringFaults } from './writes-during-faults.js';

/** A chain of three nodes, `n1` → `n2` → `n3`, which is its order when nothing fails. */
const chain = {
  target: 'single-leader',
  workload: 'register',
  nodes: 3,
  options: { topology: 'chain', reads: 'tail' },
} as const;

/** The tail of the chain is cut off from the others. One client reads there while another writes. */
const readAtOldEnd: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(2_200, 'n1', 'x', 2)],
    [read(700, 'n3', 'x'), read(2_300, 'n3', 'x'), read(2_900, 'n1', 'x')],
  ],
  faults: [apart(1_000, 3_000, ['n3'], ['n1', 'n2'])],
  untilMs: 4_000,
};

/** The middle of the chain goes down and comes back, while one client writes and another reads at the tail. */
const middleDies: Script = {
  clients: [
    [600, 1_100, 1_800, 2_600, 3_600].map((at, value) => write(at, 'n1', 'x', value + 1)),
    [700, 1_200, 1_900, 2_700, 3_700].map((at) => read(at, 'n3', 'x')),
  ],
  faults: [down(1_050, 2_500, ['n2'])],
  untilMs: 4_500,
  operationTimeoutMs: 1_000,
};

const sound = ['linearizability', 'durability', 'convergence', 'integrity'] as const;

/** Experiments CR: chain replication. */
export const chainExperiments: readonly Experiment[] = [
  {
    ...chain,
    id: 'CR1',
    design: 'the end of a chain answers reads for as long as it believes to be the end',
    description:
      'The end of the chain is cut off and left out; a client that still reaches it reads what was overwritten elsewhere. Chain replication assumes a master that never takes the living for dead.',
    options: { ...chain.options, tailReads: 'local' },
    shows: { guarantee: 'regular-register', kinds: ['stale-read'] },
    never: ['durability', 'convergence', 'integrity'],
    script: readAtOldEnd,
    onlyNodes: 'it cuts off the last node of a chain of three',
    campaign: { seeds: 400 },
  },
  {
    ...chain,
    id: 'CR2',
    design: 'the end of a chain answers reads while it holds a lease',
    description:
      'Whoever is left out has been silent for longer than its lease, so nobody reads there any more.',
    never: sound,
    script: readAtOldEnd,
    onlyNodes: 'it cuts off the last node of a chain of three',
    campaign: { seeds: 200 },
  },
  {
    ...chain,
    id: 'CR3',
    design: 'a broken chain is repaired without its middle',
    description:
      'A write waits for all in the chain, until the dead node is left out; when it is back and has caught up it joins at the end.',
    shows: observationOf('a write is acknowledged while a node of the chain is down', (history) =>
      writesDuringFaults(history),
    ),
    never: sound,
    script: middleDies,
    campaign: { seeds: 200, settings: { faults: ['kill'] } },
  },
];
