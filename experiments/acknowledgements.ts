import { type Experiment, type History, observationOf, type Rule } from 'splitbrain';
import { checkerOf } from 'splitbrain/checkers';
import { down, promoted, read, readAll, type ScriptedFault, write } from '../src/api/script.js';
import { writesDuringFaults } from './writes-during-faults.js';

/** A cluster of three nodes. `n1` always becomes the first leader when nothing fails. */
const three = { target: 'single-leader', nodes: 3 } as const;

/** Drops all messages that these nodes send. They still receive messages. */
function unheard(fromMs: number, toMs: number, nodes: readonly string[], by: string): ScriptedFault {
  const links = nodes.map((node) => [node, by]);
  return { kind: 'partition', atMs: fromMs, durationMs: toMs - fromMs, shape: 'one-way', links };
}

/** Shows that writes are acknowledged while a follower is down. */
const writesGoOn = observationOf('writes are acknowledged while a follower is down', (history) =>
  writesDuringFaults(history),
);

/** Returns whether one node alone returned values that no single order of writes explains. */
function oneNodeForks(history: History): boolean {
  const nodes = new Set(history.operations.map(({ node }) => node));
  const prefix = checkerOf('consistent-prefix');
  return [...nodes].some((node) => {
    const operations = history.operations.filter(
      (operation) => operation.f === 'write' || operation.node === node,
    );
    return prefix.check({ ...history, operations }, { minEvidence: 0, maxAnomalies: 1 }).holds === false;
  });
}

const oneForks: Rule = {
  what: 'one node alone shows a long fork',
  isSeen: oneNodeForks,
  checked: ({ operations }) => operations.filter(({ f, type }) => f === 'multi-read' && type === 'ok').length,
};

const sound = ['durability', 'linearizability', 'convergence', 'integrity'] as const;

/** Experiments SL2, SL3 and SL7: which nodes must have a write before it is acknowledged, and when each node shows it. */
export const acknowledgementExperiments: readonly Experiment[] = [
  {
    ...three,
    workload: 'register',
    id: 'SL2-any',
    design: 'synchronous replication to all followers, and any follower may be promoted',
    description: 'The leader dies, and whoever is promoted has every write that was acknowledged: all have.',
    options: { acks: 3, candidate: 'any' },
    optionsOn: (nodes) => ({ acks: nodes }),
    never: sound,
    script: {
      clients: [[write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)], [read(3_000, 'n3', 'x')]],
      faults: [down(1_150, 2_500, ['n1']), promoted(1_500, 'n3')],
      untilMs: 4_000,
    },
    campaign: { seeds: 200 },
  },
  {
    ...three,
    workload: 'register',
    id: 'SL3b-standin',
    design: 'semi-synchronous replication: one follower must have a write, whichever it is',
    description: 'The follower that confirmed the writes goes down, and the other takes its place at once.',
    options: { acks: 2 },
    shows: writesGoOn,
    never: sound,
    script: {
      clients: [[write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)], [read(3_000, 'n1', 'x')]],
      faults: [down(1_000, 2_500, ['n2'])],
      untilMs: 4_000,
    },
    campaign: { seeds: 200 },
  },
  {
    ...three,
    workload: 'session',
    id: 'SL7-fork',
    design:
      'a write may be acknowledged and shown before an earlier one that waits; standbys show the log’s order',
    description:
      'One transaction waits for its copies, and another that does not is acknowledged and shown at the leader. There a reader sees only the second, at a standby only the first.',
    options: {
      synchronousCommit: 'even-sessions',
      leaderVisibility: 'acknowledged',
      followerVisibility: 'received',
      leaderReads: 'local',
      reads: 'any',
      failover: 'manual',
      demoteMs: 0,
    },
    shows: { guarantee: 'consistent-prefix', kinds: ['long-fork'] },
    never: ['durability', 'convergence', 'integrity', oneForks],
    script: {
      clients: [
        [write(1_100, 'n1', 'x', 1)],
        [write(1_130, 'n1', 'y', 2)],
        [readAll(1_120, 'n2', ['x', 'y'])],
        [readAll(1_150, 'n1', ['x', 'y'])],
      ],
      faults: [unheard(1_000, 2_500, ['n2', 'n3'], 'n1')],
      untilMs: 4_000,
      operationTimeoutMs: 2_000,
    },
    onlyNodes: 'it silences the two followers of three nodes',
    campaign: { seeds: 400, settings: { faults: ['partition', 'pause', 'slow-link', 'loss'] } },
  },
];
