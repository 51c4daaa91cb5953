import type { Preset } from 'splitbrain';

/** A replica set in which the primary answers reads by itself, from what it has and not from what is committed. */
const answersAlone = { leaderVisibility: 'appended', leaderReads: 'local' } as const;

/** A primary and a standby, of which an operator makes the primary by hand. */
const byHand = {
  acks: 2,
  votes: 'self',
  candidate: 'any',
  failover: 'manual',
  demoteMs: 0,
  leaderReads: 'local',
} as const;

/** Systems with one leader, as their documentation describes them. */
export const presets: readonly Preset[] = [
  {
    name: 'mongodb-5',
    summary:
      'MongoDB since 5.0: a majority has a write before it is acknowledged, but the primary also shows what may be rolled back',
    source: 'MongoDB manual 5.0, “Default MongoDB Read Concerns/Write Concerns”',
    options: answersAlone,
    nodes: 3,
  },
  {
    name: 'mongodb-4',
    summary: 'MongoDB before 5.0: the primary alone acknowledges a write',
    source: 'MongoDB manual 4.4, “Default MongoDB Read Concerns/Write Concerns”',
    options: { ...answersAlone, acks: 1, votes: 'majority' },
    nodes: 3,
  },
  {
    name: 'rethinkdb',
    summary: 'RethinkDB: writes wait for a majority, reads for nobody (read_mode single)',
    source: 'RethinkDB documentation, “Consistency guarantees”',
    options: answersAlone,
    nodes: 3,
  },
  {
    name: 'data-guard',
    summary:
      'Oracle Data Guard with maximum availability: the primary waits for a standby, but no longer than NET_TIMEOUT (1 s here, 30 s by default)',
    source: 'Oracle Data Guard Concepts and Administration, “Oracle Data Guard Protection Modes”',
    options: { ...byHand, degradeMs: 1_000 },
    minRecovery: 0,
    nodes: 2,
  },
  {
    name: 'sql-server',
    summary:
      'SQL Server with an availability group that commits synchronously: it goes on alone when the session with its secondary times out (after 1 s here, 10 s by default)',
    source:
      'SQL Server documentation, “Differences between availability modes for an Always On availability group”',
    options: { ...byHand, degradeMs: 1_000 },
    minRecovery: 0,
    nodes: 2,
  },
  {
    name: 'drbd',
    summary:
      'DRBD with protocol C: both disks have a block before it is acknowledged, until the nodes lose each other; then each can go on alone',
    source: 'DRBD User’s Guide 8.3, “Dealing with node failure”',
    options: { ...byHand, degradeMs: 500, logFormat: 'pages', fencing: 'none' },
    minRecovery: 0,
    nodes: 2,
  },
  {
    name: 'espresso',
    summary:
      'LinkedIn’s Espresso: partitions with a master each, which waits for one slave, and which alone serves clients',
    source: 'Qiao and others, “On Brewing Fresh Espresso”, SIGMOD 2013',
    options: { partitions: 4, acks: 2, leaderReads: 'local' },
    nodes: 3,
  },
  {
    name: 'databus',
    summary:
      'LinkedIn’s Databus: a second system follows the log of the first one, in the order of its commits',
    source: 'Das and others, “All Aboard the Databus!”, SoCC 2012',
    options: { consumers: 1, capture: 'log' },
    nodes: 4,
  },
];
