import {
  crash,
  type ExperimentDefinition,
  observationOf,
  partition,
  read,
  type Script,
  write,
} from 'splitbrain/experiment';
import { sound, staleRead, writesDuringFaults } from './vocabulary.js';

/** A chain of three nodes. Without faults, its order is `n1` → `n2` → `n3`. */
const chain = {
  target: 'single-leader',
  workload: 'register',
  nodes: 3,
  options: { topology: 'chain', reads: 'tail' },
} as const;

/** The tail is partitioned from the rest of the chain. One client reads from it while another writes. */
const readAtOldTail: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(2_200, 'n1', 'x', 2)],
    [read(700, 'n3', 'x'), read(2_300, 'n3', 'x'), read(2_900, 'n1', 'x')],
  ],
  faults: [partition(1_000, 3_000, ['n3'], ['n1', 'n2'])],
  untilMs: 4_000,
};

/** The middle node crashes and restarts while one client writes and another reads from the tail. */
const middleDies: Script = {
  clients: [
    [600, 1_100, 1_800, 2_600, 3_600].map((atMs, value) => write(atMs, 'n1', 'x', value + 1)),
    [700, 1_200, 1_900, 2_700, 3_700].map((atMs) => read(atMs, 'n3', 'x')),
  ],
  faults: [crash(1_050, 2_500, ['n2'])],
  untilMs: 4_500,
  operationTimeoutMs: 1_000,
};

/** The CR experiments: chain replication. */
export const chainExperiments: readonly ExperimentDefinition[] = [
  {
    ...chain,
    id: 'CR1',
    design: 'the tail serves reads for as long as it believes that it is the tail',
    description:
      'The tail is partitioned and removed from the chain, but a client can still read overwritten values from it. Chain replication assumes a perfect failure detector.',
    options: { ...chain.options, tailReads: 'local' },
    shows: staleRead,
    never: ['durability', 'convergence', 'integrity'],
    script: readAtOldTail,
    onlyNodes: 'it partitions the tail of a three-node chain',
    campaign: { seeds: 400 },
  },
  {
    ...chain,
    id: 'CR2',
    design: 'the tail serves reads while it holds a lease',
    description: 'A node is removed only after its lease has expired, so it serves no stale reads.',
    never: sound,
    script: readAtOldTail,
    onlyNodes: 'it partitions the tail of a three-node chain',
    campaign: { seeds: 200 },
  },
  {
    ...chain,
    id: 'CR3',
    design: 'a chain is reconfigured without its failed middle node',
    description:
      'Writes block until the failed node is removed. After it restarts and catches up, it rejoins as the tail.',
    shows: observationOf('a write is acknowledged while a node of the chain is down', (history) =>
      writesDuringFaults(history),
    ),
    never: sound,
    script: middleDies,
    campaign: { seeds: 200, settings: { faults: ['kill'] } },
  },
];
