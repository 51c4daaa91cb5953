import { z } from 'zod';
import { majorityOf } from '../parts/cluster.js';

/**
 * Returns the schema of the single-leader store's options. The defaults make it a consensus-grade configuration.
 * @param n number of nodes
 */
export function optionsFor(n: number) {
  const majority = majorityOf(n);
  return z.strictObject({
    acks: z
      .int()
      .min(1)
      .max(n)
      .default(majority)
      .describe(
        'number of nodes, with the leader, that must have a write before it is acknowledged. 1: asynchronous replication; all nodes: synchronous; in between: semi-synchronous',
      ),
    partitions: z
      .int()
      .min(1)
      .max(16)
      .default(1)
      .describe(
        'number of partitions that the keys are divided into; each has its own log, leader and followers, on the same nodes',
      ),
    placement: z
      .enum(['group', 'key'])
      .default('group')
      .describe(
        'the part of a key that decides its partition. group: the part before the first /, so that keys of a group stay together; key: the whole key',
      ),
    dependencies: z
      .enum(['none', 'tracked'])
      .default('none')
      .describe(
        'causal dependencies between partitions. tracked: a write remembers what its client had seen in other partitions, and a client that reads the write with a token sees that too; none: not remembered',
      ),
    topology: z
      .enum(['star', 'chain'])
      .default('star')
      .describe(
        'the way of the log to the followers. star: the leader sends it to all; chain: each follower passes it on to the next, and a write needs every node in the chain, which is never shorter than copies',
      ),
    synchronousCommit: z
      .enum(['always', 'even-sessions'])
      .default('always')
      .describe(
        'writes that wait for their copies. always: all of them; even-sessions: only those of sessions with an even number, while the leader’s disk is enough for the others, as PostgreSQL lets each transaction choose',
      ),
    degradeMs: z
      .number()
      .min(0)
      .default(0)
      .describe(
        'time, in milliseconds, after which a write that waits for copies is acknowledged by the leader alone; 0: never',
      ),
    ackOn: z
      .enum(['fsync', 'receipt'])
      .default('fsync')
      .describe(
        'moment at which a node counts as having a write. synced: once its disk has synced the write; received: at once',
      ),
    leaderVisibility: z
      .enum(['committed', 'acknowledged', 'appended'])
      .default('committed')
      .describe(
        'writes that reads at the leader return. committed: those that have their copies; acknowledged: also those that were acknowledged without waiting for copies; appended: all in the leader’s log',
      ),
    followerVisibility: z
      .enum(['committed', 'received'])
      .default('committed')
      .describe(
        'writes that reads at followers return. committed: those that the leader has reported as committed; received: all that the follower has received',
      ),
    apply: z
      .enum(['serial', 'commit-order', 'parallel'])
      .default('serial')
      .describe(
        'order in which followers apply the log. serial: one entry after the other; commit-order: several at once, which become visible in the order of the log; parallel: several at once, each visible as soon as it is done, and only entries of the same row in order',
      ),
    applyMs: z
      .number()
      .min(0)
      .max(500)
      .default(20)
      .describe(
        'maximum time, in milliseconds, that a worker needs for an entry, if followers apply several at once',
      ),
    failover: z
      .enum(['automatic', 'manual'])
      .default('automatic')
      .describe('replacement of a silent leader. automatic: by the followers; manual: by an operator only'),
    electionTimeoutMs: z
      .number()
      .min(20)
      .default(300)
      .describe(
        'time, in milliseconds, after which a silent leader counts as dead; each follower draws its own, up to twice as long',
      ),
    votes: z
      .enum(['intersecting', 'majority', 'self'])
      .default('intersecting')
      .describe(
        'votes that a new leader needs. intersecting: as many as guarantee that one of the voters has each acknowledged write and that there is only one leader per term; majority: more than half of the nodes; alone: only its own',
      ),
    candidate: z
      .enum(['newest', 'longest', 'any'])
      .default('newest')
      .describe(
        'followers that may become leader. newest: those whose log is not behind by term and position; longest: not behind by position alone; any: all',
      ),
    fencing: z
      .enum(['epochs', 'none'])
      .default('epochs')
      .describe(
        'treatment of a leader whose term is over. epochs: nodes refuse it; none: nodes still obey it',
      ),
    rejoin: z
      .enum(['truncate', 'position', 'keep'])
      .default('truncate')
      .describe(
        'treatment of entries that a returning node has and the leader lacks. truncate: back to the last common term and position; position: only positions are compared; keep: the new log replaces the old, but the effects of the entries remain',
      ),
    commitRule: z
      .enum(['current-term', 'replica-count'])
      .default('current-term')
      .describe(
        'moment at which entries of earlier terms count as committed. own-term: once a later entry of the leader’s own term is committed; copies: once they have enough copies',
      ),
    preVote: z
      .boolean()
      .default(true)
      .describe('true if a node first asks whether it would be elected, before it begins a new term'),
    demoteMs: z
      .number()
      .min(0)
      .default(600)
      .describe(
        'time, in milliseconds, without answers from enough followers after which a leader steps down; 0: never',
      ),
    leaderReads: z
      .enum(['read-index', 'lease', 'local'])
      .default('read-index')
      .describe(
        'proof that a leader has not been replaced, before it answers a read. read-index: it asks a quorum; lease: it holds a lease; local: none',
      ),
    leaseMs: z
      .number()
      .positive()
      .default(200)
      .describe('duration of a lease, in milliseconds, from the moment at which it was requested'),
    leaseClock: z
      .enum(['monotonic', 'wall'])
      .default('monotonic')
      .describe(
        'clock that measures leases. monotonic: one that nobody sets; wall: the wall clock, which may jump',
      ),
    reads: z
      .enum([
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
      ])
      .default('leader')
      .describe(
        'node at which clients read. leader; any; own-writes-at-leader: the leader for keys that the client wrote, otherwise any; leader-after-write: the leader for a while after a write; token: any that has what the client saw, by term and position; position-token: the same by position alone; wall-clock-token: the same by wall clock; central-token: the same for all devices of a user, whose newest position the leader knows; sticky: always the same node, while it answers; fresh: any that is at most maxLagMs behind; tail: the end of the chain',
      ),
    tailReads: z
      .enum(['lease', 'local'])
      .default('lease')
      .describe(
        'proof that a node is still the end of the chain, before it answers a read. lease: it holds a lease from the leader; local: none',
      ),
    leaderForMs: z
      .number()
      .min(0)
      .default(500)
      .describe(
        'time, in milliseconds, for which a client reads at the leader after a write, with reads=leader-after-write',
      ),
    waitMs: z
      .number()
      .min(0)
      .default(300)
      .describe(
        'maximum time, in milliseconds, that a replica waits for the writes that a token demands, before it refuses the read',
      ),
    lag: z
      .enum(['heartbeats', 'echoes', 'received'])
      .default('heartbeats')
      .describe(
        'measure of a follower’s lag. heartbeats: its wall clock minus the leader’s timestamp of the newest visible entry; echoes: the age of its own timestamp that the leader has sent back, which needs only one clock; received: the leader’s timestamp of the newest received entry minus that of the newest visible one',
      ),
    maxLagMs: z
      .number()
      .min(0)
      .default(500)
      .describe('maximum lag, in milliseconds, of a replica that clients read, with reads=fresh'),
    asOf: z
      .enum(['received', 'sent'])
      .default('sent')
      .describe(
        'time as of which a follower has all that its leader had, for wall-clock tokens. sent: when the leader sent its message, by the leader’s clock; received: when the follower received it, by its own clock',
      ),
    clockBoundMs: z
      .number()
      .min(0)
      .default(0)
      .describe('maximum difference between wall clocks, in milliseconds, that wall-clock tokens allow for'),
    logFormat: z
      .enum(['rows', 'pages', 'statements', 'seeded-statements', 'fixed-statements'])
      .default('rows')
      .describe(
        'content of the log. rows: the changes of each row; pages: the changed pages, in the storage format of the leader’s version; statements: the statements of clients; seeded-statements: these with the time and the seed for NOW() and RAND(); fixed-statements: these with the results of all functions at the leader',
      ),
    rowIdentity: z
      .enum(['key', 'values'])
      .default('key')
      .describe(
        'identity of a changed row in a log of rows. key: its key; values: its old content, as for tables without a key',
      ),
    sequences: z
      .enum(['shipped', 'local'])
      .default('shipped')
      .describe('state of auto-increments. shipped: part of a log of rows; local: known only to the leader'),
    consumers: z
      .int()
      .min(0)
      .max(n - 1)
      .default(0)
      .describe(
        'number of nodes, counted from the last, that are no replicas: they rebuild the data from the changes that a replica captures for them, as a data warehouse does',
      ),
    capture: z
      .enum(['log', 'commit-order', 'id-order'])
      .default('log')
      .describe(
        'source of changes for consumers. log: the log; commit-order: a table in which triggers note each change, read in the order of commits; id-order: the same table, read by numbers that transactions take before they commit',
      ),
    consumerPrefix: z
      .string()
      .default('')
      .describe('beginning of the keys whose changes consumers take; empty for all'),
    transactionMs: z
      .number()
      .min(0)
      .default(0)
      .describe(
        'maximum time, in milliseconds, between a trigger and the commit of its transaction, if triggers capture changes',
      ),
    spares: z
      .int()
      .min(0)
      .max(n - 1)
      .default(0)
      .describe('number of nodes, counted from the last, that are not members until an operator adds them'),
    firstChange: z
      .enum(['current-term', 'immediate'])
      .default('current-term')
      .describe(
        'moment at which a new leader may change the members. own-term: once an entry of its own term is committed; at-once: immediately, as in Raft until 2015',
      ),
    upgraded: z
      .int()
      .min(0)
      .max(n)
      .default(0)
      .describe(
        'number of nodes, counted from the last, that have a newer version with another storage format',
      ),
    ids: z
      .enum(['counter', 'epoch'])
      .default('counter')
      .describe(
        'ids of inserted rows. counter: the next number; epoch: the leader’s term and the next number in it',
      ),
    lockTtlMs: z
      .number()
      .min(0)
      .default(0)
      .describe(
        'time, in milliseconds by the leader’s clock, after which a lock that was not released is free again; 0: never',
      ),
    resource: z
      .enum(['fenced', 'unfenced'])
      .default('fenced')
      .describe(
        'behaviour of the resource that locks protect. fenced: it refuses a fencing token that is older than one that it has seen; unfenced: it accepts all',
      ),
    snapshotEvery: z
      .int()
      .min(0)
      .default(64)
      .describe('number of log entries after which a node takes a snapshot of its data; 0: never'),
    retain: z
      .int()
      .min(0)
      .default(32)
      .describe(
        'number of entries that stay in the log after a snapshot; a follower that lacks older ones gets the snapshot',
      ),
    snapshots: z
      .enum(['exact', 'early', 'late', 'fuzzy', 'fuzzy-visible'])
      .default('exact')
      .describe(
        'snapshot that a follower gets. exact: the data at one position of the log; early, late: the same data, but marked with the first or the last position of the log; fuzzy: rows that were copied during writes, visible after the log from the beginning to the end of the copy was replayed; fuzzy-visible: the same, visible at once',
      ),
    appliedIndex: z
      .enum(['atomic', 'separate'])
      .default('atomic')
      .describe(
        'storage of the position up to which a node has applied the log. atomic: in one record with the data; apart: after the data',
      ),
    followers: z
      .enum(['redirect', 'reject'])
      .default('redirect')
      .describe('answer of a follower to a write. redirect: the name of the leader; refuse: a refusal only'),
  });
}
