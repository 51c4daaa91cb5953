import type { Preset } from 'splitbrain';

/** Leaders that send each other what they have committed, and compare the times of rows. */
const latestWins = { conflicts: 'last-write-wins', clock: 'wall', delivery: 'arrival' } as const;

/** Use cases of several leaders, and systems that have them, as their documentation describes them. */
export const presets: readonly Preset[] = [
  {
    name: 'data-centers',
    summary: 'a leader with two followers on each of two continents; the leaders exchange their writes later',
    options: { followers: 2 },
    regions: { eu: 3, us: 3 },
  },
  {
    name: 'devices',
    summary: 'a calendar on a phone and a laptop, which are offline most of the time',
    options: { exchange: 'states' },
    workload: 'cart',
    nodes: 2,
    faults: ['partition', 'clock'],
    faultIntervalMs: 300,
    faultDurationMs: 3_000,
  },
  {
    name: 'documents',
    summary: 'documents that several people edit at once, each on a device of their own',
    workload: 'text',
    nodes: 3,
  },
  {
    name: 'goldengate',
    summary: 'Oracle GoldenGate in two directions: of two changes of a row the one with the later time stays',
    source: 'Oracle GoldenGate documentation, “Latest Timestamp Conflict Detection and Resolution”',
    options: latestWins,
    nodes: 2,
  },
  {
    name: 'bdr',
    summary: 'BDR, now EDB Postgres Distributed: the row that was committed last stays (update_if_newer)',
    source: 'EDB Postgres Distributed documentation, “Conflict resolution”',
    options: latestWins,
    nodes: 3,
  },
  {
    name: 'tungsten',
    summary:
      'Tungsten Replicator with all nodes as masters: conflicts are neither noticed nor resolved, so applications must avoid them',
    source: '“What is a conflict?”, on Planet MySQL',
    options: { conflicts: 'last-arrival', clock: 'wall', delivery: 'arrival' },
    nodes: 3,
  },
];
