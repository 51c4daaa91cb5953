import { z } from 'splitbrain';
import { majorityOf } from '../parts/cluster.js';
import type { ReplicaContext } from '../parts/replica-context.js';
import type { SingleLeaderBug } from './bugs.js';

/** The options of the single-leader store, with defaults applied. */
export type SingleLeaderOptions = z.output<ReturnType<typeof optionsFor>>;

/** The environment of a replica. Replica code imports only types from this file. */
export type Context = ReplicaContext<SingleLeaderOptions, SingleLeaderBug>;

/** Returns an enumeration option whose default is its first value. */
const choice = <const Values extends readonly [string, ...string[]]>(values: Values, description: string) =>
  z
    .enum(values)
    .default(values[0] as never)
    .describe(description);

const milliseconds = (defaultMs: number, description: string) =>
  z.number().min(0).default(defaultMs).describe(description);

const nodeCount = (max: number, description: string) =>
  z.int().min(0).max(max).default(0).describe(description);

/** Returns the schema of the options for a cluster of `n` nodes. The defaults are Raft. */
export function optionsFor(n: number) {
  return z.strictObject({
    acks: z
      .int()
      .min(1)
      .max(n)
      .default(majorityOf(n))
      .describe(
        'number of nodes, including the leader, that must have a write before it is acknowledged. 1: asynchronous replication; all nodes: synchronous; in between: semi-synchronous',
      ),
    partitions: z
      .int()
      .min(1)
      .max(16)
      .default(1)
      .describe('number of partitions (shards); each has a separate log and leader on the same nodes'),
    placement: choice(
      ['group', 'key'],
      'partition key. group: the prefix before the first /, which keeps related keys together; key: the whole key',
    ),
    dependencies: choice(
      ['none', 'tracked'],
      'causal dependencies between partitions. tracked: a write stores the positions that its client had observed in other partitions, and readers add them to their tokens',
    ),
    topology: choice(
      ['star', 'chain'],
      'replication topology. star: the leader sends the log to every follower; chain: each follower forwards it to the next, and a write needs the whole chain, which has at least acks nodes',
    ),
    synchronousCommit: choice(
      ['always', 'even-sessions'],
      'writes that wait for replication, like PostgreSQL’s synchronous_commit. always: all writes; even-sessions: only those of even-numbered sessions, while the others wait only for the leader’s fsync',
    ),
    degradeMs: milliseconds(
      0,
      'time after which the leader stops waiting for replication and acknowledges a write anyway; 0: never',
    ),
    ackOn: choice(
      ['fsync', 'receipt'],
      'point at which a node acknowledges an entry. fsync: once it is on disk; receipt: once it is in memory',
    ),
    leaderVisibility: choice(
      ['committed', 'acknowledged', 'appended'],
      'writes that are visible to reads on the leader. committed: only committed ones; acknowledged: also those acknowledged before replication; appended: everything in its log',
    ),
    followerVisibility: choice(
      ['committed', 'received'],
      'writes that are visible to reads on a follower. committed: those up to the leader’s commit index; received: everything in its log',
    ),
    apply: choice(
      ['serial', 'commit-order', 'parallel'],
      'how followers apply the log. serial: one entry at a time; commit-order: in parallel, but visible in log order; parallel: visible as soon as applied, in log order only per row',
    ),
    applyMs: z
      .number()
      .min(0)
      .max(500)
      .default(20)
      .describe('maximum time that a parallel worker takes to apply an entry'),
    failover: choice(
      ['automatic', 'manual'],
      'replacement of a failed leader. automatic: followers start an election; manual: an operator promotes a node',
    ),
    electionTimeoutMs: z
      .number()
      .min(20)
      .default(300)
      .describe(
        'time without a heartbeat after which a follower starts an election, randomized up to twice this',
      ),
    votes: choice(
      ['intersecting', 'majority', 'self'],
      'election quorum. intersecting: a majority, or more if needed to intersect every write quorum; majority: a majority; self: only the candidate’s own vote',
    ),
    candidate: choice(
      ['newest', 'longest', 'any'],
      'election restriction. newest: a candidate’s log must be up to date by term and index; longest: by index only; any: no restriction',
    ),
    fencing: choice(
      ['epochs', 'none'],
      'fencing of deposed leaders. epochs: nodes reject messages from an older term; none: nodes accept them',
    ),
    rejoin: choice(
      ['truncate', 'position', 'keep'],
      'handling of a follower’s entries that conflict with the leader’s. truncate: they are rolled back; position: logs are compared by index only, so they stay; keep: they are replaced, but their effects remain',
    ),
    commitRule: choice(
      ['current-term', 'replica-count'],
      'commitment of entries from earlier terms. current-term: together with an entry of the current term; replica-count: as soon as enough nodes have them',
    ),
    preVote: z
      .boolean()
      .default(true)
      .describe(
        'whether a node checks that it could win an election before it increments its term (PreVote)',
      ),
    demoteMs: milliseconds(
      600,
      'time without responses from a quorum after which a leader steps down (CheckQuorum); 0: never',
    ),
    leaderReads: choice(
      ['read-index', 'lease', 'local'],
      'how a leader confirms its leadership before a read. read-index: with a round of heartbeats; lease: with a lease; local: not at all',
    ),
    leaseMs: z
      .number()
      .positive()
      .default(200)
      .describe('duration of a lease, from the time it was requested'),
    leaseClock: choice(['monotonic', 'wall'], 'clock that measures leases; a wall clock can jump'),
    reads: choice(
      [
        'leader',
        'any',
        'own-writes-at-leader',
        'leader-after-write',
        'token',
        'position-token',
        'wall-clock-token',
        'central-token',
        'sticky',
        'fresh',
        'tail',
      ],
      'node that serves a read. leader; any; own-writes-at-leader: the leader for keys that the client has written, otherwise any; leader-after-write: the leader for leaderForMs after a write; token: any that has reached the session’s token, by term and index; position-token: by index only; wall-clock-token: by timestamp; central-token: any that has reached a token fetched from the leader, which covers all of a user’s devices; sticky: the same node until it fails; fresh: any that lags by at most maxLagMs; tail: the tail of the chain',
    ),
    tailReads: choice(
      ['lease', 'local'],
      'how a node confirms that it is still the tail before a read. lease: with a lease from the leader; local: not at all',
    ),
    leaderForMs: milliseconds(
      500,
      'time after a write during which a client reads from the leader, with reads=leader-after-write',
    ),
    waitMs: milliseconds(300, 'time that a replica waits to reach a token before it rejects the read'),
    lag: choice(
      ['heartbeats', 'echoes', 'received'],
      'how a follower estimates its lag. heartbeats: its wall clock minus the leader’s timestamp of the last applied message; echoes: the age of its own timestamp as echoed by the leader, which needs no synchronized clocks; received: the leader’s timestamp of the last received message minus that of the last applied one',
    ),
    maxLagMs: milliseconds(500, 'maximum lag of a replica that serves reads, with reads=fresh'),
    asOf: z
      .enum(['received', 'sent'])
      .default('sent')
      .describe(
        'time as of which a follower considers itself current, for wall-clock tokens. sent: when the leader sent its message, by the leader’s clock; received: when the message arrived, by the follower’s clock',
      ),
    clockBoundMs: milliseconds(0, 'clock skew that wall-clock tokens tolerate'),
    logFormat: choice(
      ['rows', 'pages', 'statements', 'seeded-statements', 'fixed-statements'],
      'content of the log. rows: changed rows; pages: changed pages, in the leader’s storage format; statements: the clients’ statements; seeded-statements: statements with the leader’s NOW() and RAND(); fixed-statements: statements with the leader’s results for all functions',
    ),
    rowIdentity: choice(
      ['key', 'values'],
      'how a row-based log identifies a row. key: by primary key; values: by its old contents, as in a table without one',
    ),
    sequences: choice(
      ['shipped', 'local'],
      'replication of auto-increment sequences in a row-based log. shipped: replicated; local: only on the leader',
    ),
    consumers: nodeCount(
      n - 1,
      'number of nodes, at the end of the list, that are change data capture consumers instead of replicas',
    ),
    capture: choice(
      ['log', 'commit-order', 'id-order'],
      'source of change data capture. log: the replication log; commit-order: a table filled by triggers, read in commit order; id-order: the same table, read by ids that are assigned before commit',
    ),
    consumerPrefix: z
      .string()
      .default('')
      .describe('prefix of the keys that consumers capture; empty: all keys'),
    transactionMs: milliseconds(0, 'maximum time from a capture trigger to the commit of its transaction'),
    spares: nodeCount(
      n - 1,
      'number of nodes, at the end of the list, that are not members until an operator adds them',
    ),
    firstChange: choice(
      ['current-term', 'immediate'],
      'when a new leader can change the membership. current-term: after committing an entry of its term; immediate: right away, as in Raft until 2015',
    ),
    upgraded: nodeCount(n, 'number of nodes, at the end of the list, that run a newer storage format'),
    ids: choice(
      ['counter', 'epoch'],
      'auto-increment ids. counter: a single sequence; epoch: the leader’s term and a sequence within it',
    ),
    lockTtlMs: milliseconds(0, 'time after which a lock expires, by the leader’s clock; 0: never'),
    resource: choice(
      ['fenced', 'unfenced'],
      'behavior of the resource that locks protect. fenced: it rejects stale fencing tokens; unfenced: it accepts every write',
    ),
    snapshotEvery: z
      .int()
      .min(0)
      .default(64)
      .describe('number of log entries between snapshots; 0: no snapshots'),
    retain: z
      .int()
      .min(0)
      .default(32)
      .describe(
        'number of entries that log compaction retains; a follower that is further behind gets a snapshot',
      ),
    snapshots: choice(
      ['exact', 'early', 'late', 'fuzzy', 'fuzzy-visible'],
      'snapshot that a follower receives. exact: the data at one log position; early, late: the same data, mislabeled with the start or end of the log; fuzzy: copied during writes, and readable once the log has been replayed to the end of the copy; fuzzy-visible: readable immediately',
    ),
    appliedIndex: choice(
      ['atomic', 'separate'],
      'how the applied index is stored. atomic: in the same record as the data; separate: in another file, after the data',
    ),
    followers: choice(
      ['redirect', 'reject'],
      'response of a follower to a write. redirect: an error that names the leader; reject: only an error',
    ),
  });
}

/** Returns the schema with the constraints that span several options. */
export const validatedOptionsFor = (n: number) =>
  optionsFor(n)
    .refine(
      ({ acks, consumers, partitions }) => acks <= n - consumers && (consumers === 0 || partitions === 1),
      {
        path: ['consumers'],
        error: `consumers require partitions=1 and acks + consumers ≤ ${n}, because they follow one log and acknowledge nothing`,
      },
    )
    .refine(
      ({ spares, consumers, partitions, topology }) =>
        spares === 0 || (spares + consumers < n && partitions === 1 && topology === 'star'),
      {
        path: ['spares'],
        error: `spares require partitions=1, topology=star, and spares + consumers < ${n}`,
      },
    );
