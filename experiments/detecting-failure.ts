import {
  type Experiment,
  type History,
  type Observation,
  observationOf,
  type Operation,
  type Rule,
  type Traces,
} from 'splitbrain';
import { apart, read, type Script, write } from '../src/api/script.js';
import { lostWrites } from './lost-writes.js';

/** A cluster of three nodes. `n1` always becomes the first leader when nothing fails. */
const three = { target: 'single-leader', workload: 'register', nodes: 3 } as const;

/** The leader is cut off for three seconds, and a client keeps writing there. */
const writesAtOldLeader: Script = {
  clients: [
    [
      write(600, 'n1', 'x', 1),
      ...[1_100, 1_400, 2_200, 3_000].map((atMs, index) => write(atMs, 'n1', 'x', index + 2)),
    ],
    [read(4_500, 'n2', 'x')],
  ],
  faults: [apart(1_000, 4_000, ['n1'], ['n2', 'n3'])],
  untilMs: 5_000,
};

/**
 * Milliseconds before a fault in which a write may be acknowledged and still be lost, because messages to followers were
 * on their way.
 */
const UNDER_WAY_MS = 300;

/** Returns the rule that no write is lost that was acknowledged more than `ms` after the beginning of any fault. */
function isLostLongAfter(ms: number): Rule {
  const isLongAfter = (at: number, { faults }: History): boolean =>
    faults.every(({ from }) => {
      const sinceMs = (at - from) / 1e6;
      return sinceMs < -UNDER_WAY_MS || sinceMs > ms;
    });
  return {
    ...observationOf(
      `a write is lost that was acknowledged more than ${ms} ms after its leader was cut off`,
      (history, traces) =>
        lostWrites(history, traces).filter(({ completedAt }) => isLongAfter(completedAt, history)),
    ),
    guarantees: ['durability'],
    // Writes at a leader that was cut off for this long: without self-demotion it could have acknowledged them.
    checked: (history) =>
      history.operations.filter(
        ({ f, invokedAt }: Operation) =>
          f === 'write' &&
          history.faults.some(({ from, to }) => invokedAt > from && invokedAt < to) &&
          isLongAfter(invokedAt, history),
      ).length,
  };
}

/** Returns the number of terms that began, counted in the logs of the nodes. */
const leadersIn = ({ logs }: Traces): number =>
  logs.filter(({ text }) => /\bleads in term \d+$/.test(text)).length;

const flapping: Observation = {
  what: 'leaders are replaced three times and more although no fault was injected',
  isSeen: ({ faults }: History, traces) => faults.length === 0 && leadersIn(traces) > 3,
};

/** Nothing fails, but messages take up to 330 ms. */
const slowMessages: Script = {
  clients: Array.from({ length: 4 }, (_, client) =>
    Array.from({ length: 40 }, (__, index) =>
      write(500 + index * 100 + client * 25, `n${(client % 3) + 1}`, `k${client}-${index}`, index),
    ),
  ),
  faults: [],
  network: { minLatencyMs: 5, meanLatencyMs: 15, latency: 'heavy-tailed' },
  untilMs: 5_000,
};

const asynchronous = { acks: 1, votes: 'majority' } as const;
/** Few writes and many keys: a lost write is only found where nobody has overwritten its key. */
const cutsOnly = {
  faults: ['partition', 'kill'],
  faultIntervalMs: 1_500,
  faultDurationMs: 3_000,
  timeLimitMs: 8_000,
  rate: 60,
  workloadOptions: { keys: 60 },
};

/**
 * Experiments SL9b-late, SL9c and SL13: how soon a leader notices that it is alone, and followers that the leader is
 * silent.
 */
export const failureDetectionExperiments: readonly Experiment[] = [
  {
    ...three,
    id: 'SL9b-late',
    design: 'terms fence old leaders, replication is asynchronous, and a leader never gives up by itself',
    description: 'As long as the old leader is cut off it acknowledges what will be lost: there is no bound.',
    options: { ...asynchronous, demoteMs: 0, electionTimeoutMs: 1_000 },
    shows: isLostLongAfter(1_200),
    never: ['convergence', 'integrity'],
    script: writesAtOldLeader,
    onlySimulated: 'its bound is in times that real clusters do not keep',
    campaign: { seeds: 200, settings: cutsOnly },
  },
  {
    ...three,
    id: 'SL9c',
    design: 'the same, but a leader steps down when no follower has answered for 600 ms',
    description:
      'What it acknowledges in that time is lost; then it refuses, so the loss ends with the window and the heartbeat at which it notices.',
    options: { ...asynchronous, demoteMs: 600, electionTimeoutMs: 1_000 },
    shows: { guarantee: 'durability', kinds: ['lost-write'] },
    never: ['convergence', 'integrity', isLostLongAfter(1_200)],
    script: writesAtOldLeader,
    onlySimulated: 'its bound is in times that real clusters do not keep',
    campaign: { seeds: 200, settings: cutsOnly },
  },
  {
    ...three,
    id: 'SL13-safe',
    design: 'the election timeout is shorter than messages may take, and a write needs a quorum',
    description:
      'Leaders are deposed without need, again and again, which the nodes’ logs say; but nothing is lost.',
    options: { electionTimeoutMs: 60, leaseMs: 60, preVote: false },
    shows: flapping,
    never: ['durability', 'linearizability', 'convergence', 'integrity'],
    script: slowMessages,
    campaign: { seeds: 200, settings: { faults: [] }, options: { electionTimeoutMs: 20, leaseMs: 20 } },
  },
];
