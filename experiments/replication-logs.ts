import {
  type Experiment,
  type History,
  observationOf,
  type Operation,
  type PlannedOperation,
  type Rule,
  type Value,
} from 'splitbrain';
import { act, besideRegister, down, promoted, read, type Script, write } from '../src/api/script.js';
import { finalStates, replicasAgree, replicasDiffer } from './final-states.js';

/** A cluster of three nodes. `n1` always becomes the first leader when nothing fails. */
const three = { target: 'single-leader', workload: 'register', nodes: 3 } as const;

const statement = (atMs: number, f: string, key: string, value: Value = 1): PlannedOperation => ({
  atMs,
  node: 'n1',
  f,
  key,
  value,
});

/** Statements with functions that return another result on each replica. */
const functions = besideRegister({
  clients: [
    [
      statement(600, 'write-now', 'time'),
      statement(700, 'write-random', 'number'),
      statement(800, 'add', 'sum'),
    ],
  ],
  faults: [],
  untilMs: 2_000,
});

/** The same with functions whose results differ even if the log contains the time and a random seed. */
const unseededFunctions = besideRegister({
  clients: [[statement(600, 'write-uuid', 'id'), statement(700, 'write-sysdate', 'time')]],
  faults: [],
  untilMs: 2_000,
});

/** A client takes one of three free jobs. */
const takeOne = besideRegister({
  clients: [
    [
      // Not in the order of their keys, so that replicas that search in key order find another job.
      ...['job/c', 'job/a', 'job/b'].map((key, index) => statement(600 + 20 * index, 'write', key, 'free')),
      statement(700, 'update-one', 'job', { from: 'free', to: 'taken' }),
    ],
  ],
  faults: [],
  untilMs: 2_000,
});

/** A row is inserted into a table with a trigger that records the node. */
const audited = besideRegister({
  clients: [[statement(600, 'audited-insert', 'row')]],
  faults: [],
  untilMs: 2_000,
});

/** Two rows hold the same value, and one of them is changed. */
const twins: Script = {
  clients: [[write(600, 'n1', 'x', 1), write(620, 'n1', 'y', 1), write(700, 'n1', 'y', 2)]],
  faults: [],
  untilMs: 2_000,
};

/** One leader numbers rows and goes down; the next leader continues the numbering. */
const numberedByTwo = besideRegister({
  clients: [
    [1, 2, 3, 4, 5, 6].map((row) => ({
      ...statement(row < 4 ? 600 + 20 * row : 2_500 + 20 * row, 'insert', 'row', `row ${row}`),
      node: row < 4 ? 'n1' : 'n2',
    })),
  ],
  faults: [down(1_000, 5_000, ['n1'])],
  untilMs: 5_500,
});

/**
 * A bit flips in the leader's memory, in a row that shares a page with another row. The other row is written afterwards.
 */
const damagedPage: Script = {
  clients: [[write(600, 'n1', 'x', 1), write(620, 'n1', 'z', 2), write(1_200, 'n1', 'z', 3)]],
  faults: [{ kind: 'bad-memory', atMs: 1_000, durationMs: 0, node: 'n1' }],
  untilMs: 2_000,
};

/**
 * Few writes and many keys: damage is found at the end only where the row was not overwritten, but another on its page
 * was.
 */
const rareWrites = {
  faults: ['bad-memory'],
  faultIntervalMs: 3_000,
  rate: 20,
  workloadOptions: { keys: 20 },
} as const;

/** Several clients insert rows at the same time, which are numbered in the order of their arrival. */
const numbered = besideRegister({
  clients: [1, 2, 3].map((client) =>
    Array.from({ length: 5 }, (_, index) => statement(600 + 10 * index + client, 'insert', 'row')),
  ),
  faults: [],
  untilMs: 2_000,
});

/** A client writes and reads while two of three nodes already run a new version. */
const rollingUpgrade: Script = {
  clients: [[write(600, 'n1', 'x', 1), write(1_200, 'n1', 'x', 2), read(2_500, 'n1', 'x')]],
  faults: [],
  untilMs: 3_000,
};

/** The same, until an operator promotes a node with the new version. */
const upgradeAndPromotion: Script = {
  clients: [
    [write(600, 'n1', 'x', 1), write(1_200, 'n1', 'x', 2)],
    [write(3_000, 'n2', 'x', 3), read(3_200, 'n2', 'x')],
  ],
  faults: [promoted(2_500, 'n2')],
  untilMs: 4_000,
};

/** Returns the writes that were invoked before the first promotion. */
const writesBeforePromotion = (history: History): readonly Operation[] => {
  const promotedAt = Math.min(
    ...history.faults.map(({ kind, from }) => (kind === 'promote' ? from : Infinity)),
  );
  return writes(history).filter(({ invokedAt }) => invokedAt < promotedAt);
};

const writes = ({ operations }: History) => operations.filter(({ f }) => f === 'write');

const differs = {
  what: 'replicas hold something different in the end',
  isSeen: replicasDiffer,
  guarantees: ['convergence'],
} as const;
const agrees = { what: 'all replicas hold the same in the end', isSeen: replicasAgree } as const;

/** Returns the number of replicas whose final state holds a value that no client wrote. */
function damagedReplicas(history: History): number {
  const written = new Set(writes(history).map(({ key, input }) => JSON.stringify([key, input])));
  return finalStates(history).filter((state) =>
    Object.entries(state).some((row) => !written.has(JSON.stringify(row))),
  ).length;
}

/** Returns the nodes whose memory was damaged by a fault. */
function unsoundNodes({ faults }: History): ReadonlySet<unknown> {
  return new Set(
    faults
      .filter(({ kind }) => kind === 'bad-memory')
      .map(({ value }) => (value as { readonly node?: Value }).node),
  );
}

const damageSpreads: Rule = {
  what: 'replicas whose memory is sound hold what no client wrote',
  isSeen: (history) => damagedReplicas(history) > unsoundNodes(history).size,
  guarantees: ['integrity'],
  checked: (history) => (damagedReplicas(history) > 0 ? finalStates(history).length - 1 : 0),
};

/** Groups inserts by table and the number that their row was given. */
function numberedRows({ operations }: History): ReadonlyMap<string, readonly Operation[]> {
  const rows = new Map<string, Operation[]>();
  for (const operation of operations) {
    if (operation.f !== 'insert' || operation.type !== 'ok') continue;
    const row = JSON.stringify([operation.key, operation.output]);
    rows.set(row, [...(rows.get(row) ?? []), operation]);
  }
  return rows;
}

const reusedIds: Rule = {
  ...observationOf(
    'a number is given to two rows',
    (history) => [...numberedRows(history).values()].find(({ length }) => length > 1) ?? [],
  ),
  checked: (history) => numberedRows(history).size - 1,
};

/** A part of the random operations acts on registers that no statement changes. */
const besideRegisters = { workloadOptions: { registers: 0.3 } } as const;

/** Experiments RL: what the replication log contains. */
export const replicationLogExperiments: readonly Experiment[] = [
  {
    ...three,
    workload: 'statements',
    id: 'RL1',
    design: 'the log holds statements, which every replica carries out',
    description: 'NOW() and RAND() return something else at each of them, and replicas differ for ever.',
    options: { logFormat: 'statements' },
    shows: differs,
    never: ['integrity'],
    script: functions,
    campaign: { seeds: 100, settings: besideRegisters },
  },
  {
    ...three,
    id: 'RL1-deterministic',
    design: 'the log holds statements, which return the same wherever they are carried out in the same order',
    description:
      'Several clients insert rows whose numbers count up. All replicas number them in the log’s order.',
    options: { logFormat: 'statements' },
    shows: agrees,
    never: ['integrity', 'durability', 'convergence', 'linearizability'],
    script: numbered,
    campaign: { seeds: 200 },
  },
  {
    ...three,
    id: 'RL1-fixed',
    design: 'the log holds statements, with what NOW() and RAND() returned at the leader',
    description: 'Every replica takes the leader’s time and number for its own.',
    options: { logFormat: 'fixed-statements' },
    shows: agrees,
    never: ['integrity', 'durability', 'convergence', 'linearizability'],
    script: functions,
    campaign: { seeds: 200 },
  },
  {
    ...three,
    workload: 'statements',
    id: 'RL1-order',
    design:
      'the log holds statements with all that functions returned, and a replica has another storage engine',
    description:
      'UPDATE … LIMIT 1 changes the first row that a scan comes upon. One engine keeps rows in the order of their keys, the other as they came: each changes another row.',
    options: { logFormat: 'fixed-statements', upgraded: 1 },
    shows: differs,
    never: ['integrity'],
    script: takeOne,
    campaign: { seeds: 100, settings: besideRegisters },
  },
  {
    ...three,
    workload: 'statements',
    id: 'RL1-trigger',
    design: 'the log holds statements with all that functions returned, and a trigger has a side effect',
    description:
      'What the trigger does is not in the statement, so nobody fixed it: every replica notes that the row was inserted at itself.',
    options: { logFormat: 'fixed-statements' },
    shows: differs,
    never: ['integrity'],
    script: audited,
    campaign: { seeds: 100, settings: besideRegisters },
  },
  {
    ...three,
    workload: 'statements',
    id: "RL1'",
    design: 'the log holds statements, with the time and the seed for their functions',
    description: 'UUID() and SYSDATE() take neither from the log, and return something else everywhere.',
    options: { logFormat: 'seeded-statements' },
    shows: differs,
    never: ['integrity'],
    script: unseededFunctions,
    campaign: { seeds: 100, settings: besideRegisters },
  },
  {
    ...three,
    id: "RL1'-seeded",
    design: 'the same log, and statements that ask only for the time and for random numbers',
    description: 'NOW() and RAND() return at every replica what they returned at the leader.',
    options: { logFormat: 'seeded-statements' },
    shows: agrees,
    never: ['integrity', 'durability', 'convergence', 'linearizability'],
    script: functions,
    campaign: { seeds: 200 },
  },
  {
    ...three,
    id: 'RL2',
    design: 'the log holds what the storage engine wrote, and most replicas have a newer version of it',
    description:
      'They cannot read what the leader sends, so no write gets its copies until a node with their version leads: there is no upgrade without an outage.',
    options: { logFormat: 'pages', upgraded: 2, failover: 'manual' },
    optionsOn: (nodes) => ({ upgraded: nodes - 1 }),
    shows: {
      what: 'no write is acknowledged until another leads, and the replicas say that they refuse to follow',
      isSeen: (history, { logs }) =>
        writesBeforePromotion(history).length > 0 &&
        writesBeforePromotion(history).every(({ type }) => type !== 'ok') &&
        logs.some(({ text }) => text.includes('cannot read pages of its storage format')),
      shownBy: writesBeforePromotion,
    },
    never: ['integrity', 'durability'],
    script: upgradeAndPromotion,
    campaign: { seeds: 100, settings: { faults: ['promote'] } },
  },
  {
    ...three,
    id: 'RL2-same-version',
    design: 'the log holds what the storage engine wrote, and all replicas have the same version',
    description: 'Replicas have the leader’s bytes, whatever its functions returned.',
    options: { logFormat: 'pages' },
    shows: agrees,
    never: ['integrity', 'durability', 'convergence', 'linearizability'],
    script: functions,
    campaign: { seeds: 200 },
  },
  {
    ...three,
    id: 'RL2-corruption',
    design: 'the log holds pages, and one is damaged in the leader’s memory',
    description:
      'Another row of that page is written, and the page is shipped as it is. Checksums find nothing, for it was damaged before; every replica has the damage now.',
    options: { logFormat: 'pages', snapshotEvery: 0 },
    shows: damageSpreads,
    never: [],
    script: damagedPage,
    campaign: { seeds: 100, settings: rareWrites },
  },
  {
    ...three,
    id: 'RL2-corruption-rows',
    design: 'the log holds rows, and a page is damaged in the leader’s memory',
    description: 'Only the row that was written is shipped, so the damage stays where it happened.',
    options: { snapshotEvery: 0 },
    shows: {
      what: 'one replica alone holds what no client wrote',
      isSeen: (history) => damagedReplicas(history) === 1,
    },
    never: [damageSpreads],
    script: damagedPage,
    campaign: { seeds: 100, settings: rareWrites },
  },
  {
    ...three,
    id: 'RL3',
    design: 'the log holds rows, and nodes have different versions',
    description: 'Rows mean the same to all of them: nodes are upgraded one by one, and writes go on.',
    options: { upgraded: 2 },
    shows: {
      what: 'every write is acknowledged',
      isSeen: (history) => writes(history).length > 0 && writes(history).every(({ type }) => type === 'ok'),
    },
    never: ['integrity', 'durability', 'convergence', 'linearizability'],
    script: rollingUpgrade,
    campaign: { seeds: 200 },
  },
  {
    ...three,
    id: 'RL3-functions',
    design: 'the log holds rows, which functions gave their values at the leader',
    description: 'What NOW() and RAND() returned is in the rows, so replicas agree.',
    options: {},
    shows: agrees,
    never: ['integrity', 'durability', 'convergence', 'linearizability'],
    script: functions,
    campaign: { seeds: 200 },
  },
  {
    ...three,
    workload: 'records',
    id: 'RL3-delete',
    design: 'the log holds rows, and a deletion names its row by the key',
    description: 'Two rows hold the same, and one is deleted. All replicas delete that one.',
    options: {},
    shows: agrees,
    never: ['record-total', 'convergence'],
    script: {
      clients: [
        [
          write(600, 'n1', 'x', 1),
          write(620, 'n1', 'y', 1),
          act(700, 'n1', 'delete', 'y'),
          read(800, 'n1', 'x'),
        ],
      ],
      faults: [],
      untilMs: 2_000,
    },
    campaign: { seeds: 100 },
  },
  {
    ...three,
    workload: 'statements',
    id: 'RL3-no-key',
    design: 'the log holds rows of a table without a key, known by what they held',
    description:
      'Two rows hold the same, and the second is changed. Followers change the first one that they come upon.',
    options: { rowIdentity: 'values' },
    shows: differs,
    never: [],
    script: twins,
    campaign: { seeds: 100 },
  },
  {
    ...three,
    workload: 'statements',
    id: 'RL3-sequences',
    design: 'the log holds rows, and not the state of auto-increments',
    description:
      'The next leader has the rows, but begins to count anew: it gives numbers out that are taken.',
    options: { sequences: 'local' },
    shows: reusedIds,
    never: ['integrity'],
    script: numberedByTwo,
    campaign: { seeds: 100, settings: besideRegisters },
  },
  {
    ...three,
    workload: 'statements',
    id: 'RL3-sequences-shipped',
    design: 'the log holds rows, and the state of auto-increments among them',
    description: 'The next leader goes on where the last one ended.',
    options: {},
    never: ['integrity', 'durability', 'convergence', 'linearizability', reusedIds],
    script: numberedByTwo,
    campaign: { seeds: 100, settings: besideRegisters },
  },
];
