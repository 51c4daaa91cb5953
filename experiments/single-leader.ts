import { type Experiment, type History, observationOf, type Operation, type Rule } from 'splitbrain';
import { apart, down, paused, read, type Script, write } from '../src/api/script.js';
import { lostWrites } from './lost-writes.js';

/** A cluster of three nodes. `n1` always becomes the first leader when nothing fails. */
export const three = { target: 'single-leader', workload: 'register', nodes: 3 } as const;

/** The leader is cut off for two seconds. A client writes there, and later another one on the other side. */
export const cutOff: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2), write(1_150, 'n1', 'y', 3)],
    [read(2_500, 'n2', 'x'), write(2_600, 'n2', 'y', 4), read(4_500, 'n1', 'x')],
  ],
  faults: [apart(1_000, 3_000, ['n1'], ['n2', 'n3'])],
  untilMs: 5_000,
};

/** Every node loses power while acknowledged writes are on their way to the disks. */
const powerLoss: Script = {
  clients: [[write(600, 'n1', 'x', 1), write(1_000, 'n1', 'x', 2)], [read(3_000, 'n2', 'x')]],
  faults: [down(1_020, 1_500, ['n1', 'n2', 'n3'], 'lost')],
  untilMs: 4_000,
  syncMs: 40,
};

/** Many crashes, and so many keys that few are overwritten: a lost write stays visible. */
const powerCuts = {
  faults: ['kill'],
  faultIntervalMs: 300,
  faultDurationMs: 300,
  timeLimitMs: 2_000,
  rate: 150,
  workloadOptions: { keys: 100, reads: 0.2 },
};

/** Asynchronous replication: the leader does not wait for followers, and any node with a majority of votes may lead. */
export const asynchronous = { acks: 1, votes: 'majority' } as const;

/** The anomaly of a lost acknowledged write. */
export const durability = { guarantee: 'durability', kinds: ['lost-write'] } as const;

/** Returns the writes that were invoked during a fault, if none of them was acknowledged before its end. */
function waitingWrites({ operations, faults }: History): readonly Operation[] {
  return faults.flatMap(({ from, to }) => {
    const writes = operations.filter(
      ({ f, invokedAt }) => f === 'write' && invokedAt > from && invokedAt < to,
    );
    return writes.every(({ type, completedAt }) => type !== 'ok' || completedAt > to) ? writes : [];
  });
}

/** Milliseconds after which the leader stops waiting for copies of a write. */
const DEGRADE_MS = 100;

const isInSync = ({ invokedAt, completedAt }: Operation): boolean =>
  completedAt - invokedAt < DEGRADE_MS * 1e6;

const inSyncLost: Rule = {
  ...observationOf(
    `a write is lost that was acknowledged in less than ${DEGRADE_MS} ms, and so by a follower`,
    (history, traces) => lostWrites(history, traces).filter(isInSync),
  ),
  guarantees: ['durability'],
  checked: ({ operations }) =>
    operations.filter((operation) => operation.f === 'write' && isInSync(operation)).length,
};

/** Returns the first write with an unknown outcome whose value was read, and that read. */
function unknownWriteSurvives({ operations }: History): readonly Operation[] {
  for (const write of operations) {
    if (write.f !== 'write' || write.type !== 'info') continue;
    const read = operations.find(
      ({ f, key, type, output }) =>
        f === 'read' && type === 'ok' && key === write.key && output === write.input,
    );
    if (read) return [write, read];
  }
  return [];
}

/** Experiments SL about nothing but the number of copies that a write has. */
export const singleLeaderExperiments: readonly Experiment[] = [
  {
    ...three,
    id: 'SL1',
    design: 'asynchronous replication with failover',
    description:
      'The leader acknowledges writes that no follower has yet, and is cut off. A follower is promoted, and when the old leader comes back it takes its tail back: acknowledged writes are lost.',
    options: asynchronous,
    shows: durability,
    never: ['convergence', 'integrity'],
    script: cutOff,
    campaign: { seeds: 200 },
  },
  {
    ...three,
    id: 'SL2',
    design: 'synchronous replication to all followers, on disk before the acknowledgement',
    description:
      'Whoever is promoted has everything; but while one follower is down, no write is acknowledged.',
    options: { acks: 3 },
    optionsOn: (nodes) => ({ acks: nodes }),
    shows: observationOf('writes wait while a follower is down', waitingWrites),
    never: ['durability', 'linearizability', 'convergence', 'integrity'],
    script: {
      clients: [[write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)], [read(3_000, 'n1', 'x')]],
      faults: [down(1_000, 2_000, ['n3'])],
      untilMs: 4_000,
    },
    campaign: { seeds: 200 },
  },
  {
    ...three,
    id: 'SL4',
    design: 'semi-synchronous replication that goes on alone after a while',
    description:
      'Nobody confirms the write for 100 ms, so the leader acknowledges it alone. Then a follower is promoted without it.',
    options: { acks: 2, degradeMs: DEGRADE_MS },
    shows: durability,
    never: ['convergence', 'integrity', inSyncLost],
    script: cutOff,
    campaign: { seeds: 400 },
  },
  {
    ...three,
    id: 'SL5',
    design: 'writes are acknowledged before disks have them',
    description: 'The power of all nodes fails before the disks have synced what was acknowledged.',
    options: { ackOn: 'receipt' },
    shows: durability,
    never: [],
    script: powerLoss,
    onlyNodes: 'the power of its three nodes fails, and a quorum must lose it',
    campaign: { seeds: 400, settings: powerCuts },
  },
  {
    ...three,
    id: 'SL5-synced',
    design: 'writes are acknowledged once disks have them',
    description: 'The power of all nodes fails; what was acknowledged is on a quorum of disks.',
    options: {},
    never: ['durability', 'linearizability', 'convergence', 'integrity'],
    script: powerLoss,
    onlyNodes: 'the power of its three nodes fails, and a quorum must lose it',
    campaign: { seeds: 200, settings: powerCuts },
  },
  {
    ...three,
    id: 'SL7',
    design: 'the leader shows writes before followers have them',
    description:
      'A client reads a write at a leader that is cut off. The next leader never had it: what was read is gone.',
    options: { leaderVisibility: 'appended', leaderReads: 'local' },
    shows: { guarantee: 'monotonic-reads', kinds: ['non-monotonic-read'] },
    never: ['convergence'],
    script: {
      clients: [
        [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)],
        [read(700, 'n1', 'x'), read(1_200, 'n1', 'x'), read(2_600, 'n2', 'x'), read(4_000, 'n2', 'x')],
      ],
      faults: [apart(1_000, 3_500, ['n1'], ['n2', 'n3'])],
      untilMs: 5_000,
    },
    campaign: { seeds: 400 },
  },
  {
    ...three,
    id: 'SL7-standby',
    design: 'followers show what they receive before it is committed',
    description: 'A follower shows a write that has no quorum, and takes it back under the next leader.',
    options: { followerVisibility: 'received', reads: 'any' },
    shows: { guarantee: 'monotonic-reads', kinds: ['non-monotonic-read'] },
    never: ['durability', 'convergence'],
    script: {
      clients: [
        [write(600, 'n1', 'x', 1), write(1_100, 'n1', 'x', 2)],
        [read(700, 'n2', 'x'), read(1_200, 'n2', 'x'), read(4_000, 'n2', 'x')],
      ],
      faults: [apart(1_000, 3_500, ['n1', 'n2'], ['n3', 'n4', 'n5'])],
      untilMs: 5_000,
    },
    nodes: 5,
    campaign: { seeds: 400 },
  },
  {
    ...three,
    id: 'SL8',
    design: 'a client gives up while its write waits for copies',
    description:
      'Followers are paused, and the client’s time runs out. Nobody knows what became of the write: here it survives. Its outcome is unknown, never a failure.',
    options: {},
    shows: observationOf('a write of unknown outcome takes effect', unknownWriteSurvives),
    never: ['integrity', 'durability', 'linearizability'],
    script: {
      clients: [[write(600, 'n1', 'x', 1), write(1_050, 'n1', 'x', 2)], [read(3_000, 'n1', 'x')]],
      faults: [paused(1_000, 1_300, ['n2', 'n3'])],
      operationTimeoutMs: 200,
      untilMs: 4_000,
    },
    onlyNodes: 'it pauses two followers, and a write must miss its quorum',
    campaign: { seeds: 200 },
  },
  {
    ...three,
    id: 'SL13',
    design: 'the election timeout is shorter than messages may take',
    description:
      'Nothing fails, but messages take longer than the timeout: leaders are deposed without need. With asynchronous replication each change may lose acknowledged writes.',
    options: { ...asynchronous, electionTimeoutMs: 60, demoteMs: 0, preVote: false },
    shows: durability,
    never: ['convergence', 'integrity'],
    script: {
      clients: Array.from({ length: 4 }, (_, client) =>
        Array.from({ length: 40 }, (__, index) =>
          write(500 + index * 100 + client * 25, `n${(client % 3) + 1}`, `k${client}-${index}`, index),
        ),
      ),
      faults: [],
      network: { minLatencyMs: 5, meanLatencyMs: 15, latency: 'heavy-tailed' },
      untilMs: 5_000,
    },
    // With 20 ms hardly any leader stays long enough to bring the others up to date, and final states may differ.
    campaign: { seeds: 200, settings: { faults: [] }, options: { electionTimeoutMs: 30 } },
  },
];
