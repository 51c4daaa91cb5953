import type { Claim, Guarantee } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import type { MultiLeaderOptions } from './options.js';
import { forwards } from './topology.js';

/** Whether the options make leaders agree on objects of one kind, whatever order they hear of writes in. */
type Agreeing = (options: MultiLeaderOptions) => boolean;

/** Returns whether a leader applies a write only after all that its leader had seen. */
const isCausal: Agreeing = ({ delivery, exchange }) => delivery === 'causal' || exchange === 'states';

/** Returns whether a write counts once, although it comes again. */
const countsOnce: Agreeing = ({ tags, exchange }) => tags === 'on' || exchange === 'states';

/** Returns whether an addition to a counter counts once. */
const addsOnce: Agreeing = (options) => options.counters === 'totals' || countsOnce(options);

/** Returns whether a key has one leader at a time. */
const hasOneLeader: Agreeing = ({ writes }) => writes === 'home' || writes === 'unanimous';

/** Returns whether leaders agree on values that are written and read, whatever becomes of concurrent ones. */
const valuesAgree: Agreeing = (options) => {
  const { conflicts } = options;
  if (conflicts === 'last-write-wins') return true;
  return (
    isCausal(options) &&
    countsOnce(options) &&
    ['keep-all', 'highest-leader', 'merge', 'three-way'].includes(conflicts)
  );
};

/** Returns whether clients save at the leader where they opened, which then has all that they have seen. */
const savesWhereOpened: Agreeing = ({ reads, writes }) =>
  reads === 'home' ? writes === 'home' : writes === 'anywhere' || writes === 'unanimous';

/** The promises about the objects of a workload. */
interface ObjectPromise {
  readonly agrees: Agreeing;
  readonly guarantees: readonly {
    readonly guarantee: Guarantee;
    readonly because: string;
    readonly isKept: Agreeing;
  }[];
}

const registers: ObjectPromise = {
  // In the end a register must hold what a client wrote.
  agrees: (options) => valuesAgree(options) && !['merge', 'three-way'].includes(options.conflicts),
  guarantees: [
    {
      guarantee: 'integrity',
      because: 'leaders store only what a client wrote',
      isKept: ({ conflicts }) =>
        ['last-write-wins', 'last-arrival', 'keep-all', 'highest-leader', 'longest'].includes(conflicts),
    },
    {
      guarantee: 'strong-eventual-consistency',
      because: 'of the writes that it has received a leader shows the newest, and no two are equally new',
      isKept: ({ conflicts }) => conflicts === 'last-write-wins',
    },
  ],
};

/** The workloads whose objects are not registers, by name. */
const objects: Readonly<Record<string, ObjectPromise>> = {
  counter: {
    agrees: addsOnce,
    guarantees: [
      {
        guarantee: 'counter-total',
        because: 'every addition reaches every leader, and counts once',
        isKept: addsOnce,
      },
    ],
  },
  records: {
    agrees: valuesAgree,
    guarantees: [
      {
        guarantee: 'record-total',
        because: 'one leader at a time changes a record, and gives each change a later time than the last',
        isKept: (options) =>
          options.conflicts === 'last-write-wins' && options.clock === 'hybrid' && hasOneLeader(options),
      },
    ],
  },
  'append-log': {
    agrees: countsOnce,
    guarantees: [
      {
        guarantee: 'set-full',
        because: 'lists keep all that was appended',
        isKept: countsOnce,
      },
    ],
  },
  cart: {
    agrees: (options) =>
      (isCausal(options) && countsOnce(options)) ||
      (options.sets === 'last-write-wins' && options.tombstoneMs === 0),
    guarantees: [
      {
        guarantee: 'set-total',
        because: 'a removal takes out just what its leader knew',
        isKept: (options) =>
          isCausal(options) &&
          countsOnce(options) &&
          options.sets !== 'union' &&
          (options.sets !== 'last-write-wins' || (options.clock === 'hybrid' && options.tombstoneMs === 0)),
      },
    ],
  },
  'auto-increment': {
    // A trigger counts the rows.
    agrees: (options) => options.triggers === 'none' || addsOnce(options),
    guarantees: (['unique-ids', 'own-row'] as const).map((guarantee) => ({
      guarantee,
      because: 'no two leaders give out the same id',
      isKept: ({ ids, writes }) => ids === 'interleaved' || writes === 'home',
    })),
  },
  bookings: {
    agrees: () => true,
    guarantees: [
      {
        guarantee: 'no-double-booking',
        because: 'one leader at a time decides about a room, and knows all its bookings',
        isKept: hasOneLeader,
      },
    ],
  },
  wiki: {
    agrees: (options) =>
      valuesAgree(options) && (options.conflicts === 'last-write-wins' || savesWhereOpened(options)),
    guarantees: [
      {
        guarantee: 'informed-overwrites',
        because: 'a save replaces only what its client has opened',
        isKept: (options) =>
          (options.conflicts === 'keep-all' && isCausal(options) && countsOnce(options)) ||
          (options.staleSaves === 'rejected' && options.clock === 'hybrid' && hasOneLeader(options)),
      },
    ],
  },
  text: {
    agrees: ({ texts }) => texts !== 'transformed',
    guarantees: [
      {
        guarantee: 'intention-preservation',
        because: 'each letter keeps its place among others, next to what was typed with it',
        isKept: ({ texts }) => texts === 'fugue',
      },
    ],
  },
};

/** The workload whose clients stay with their leader. */
const STICKY = 'register';

/**
 * Returns the guarantees that the store promises. Since each leader answers alone, reads may miss what others have
 * acknowledged, and a write may be replaced by an older one that arrives later.
 */
export function claims(
  options: MultiLeaderOptions,
  _nodeCount: number,
  workload: string = STICKY,
): readonly Claim[] {
  const { topology, exchange, tags, clock, conflicts, writes, reads, followers } = options;
  const { agrees, guarantees } = objects[workload] ?? registers;
  // Writes that go round and round leave no time for new ones.
  const spreads = tags === 'on' || exchange === 'states' || !forwards(topology);
  const kept: Claim[] = [
    { guarantee: 'liveness', because: 'after healing every leader can answer' },
    ...guarantees.filter(({ isKept }) => isKept(options) && spreads),
  ];
  if (spreads && agrees(options)) {
    const because = 'each write reaches every leader, and they make the same of the same writes';
    kept.push({ guarantee: 'convergence', because });
  }
  const isCausalStore = conflicts === 'last-write-wins' && clock === 'hybrid' && isCausal(options);
  const isNear = reads === 'local' && followers === 0;
  // Reads of several keys go to one leader, which is not home to all of them.
  const readsOneByOne = workload === STICKY || workload === 'devices';
  if (readsOneByOne && isCausalStore && reads === 'home' && writes === 'home') {
    kept.push({ guarantee: 'linearizability', because: 'each key is written and read at one leader' });
  }
  if (workload === STICKY && isCausalStore && isNear && (writes === 'anywhere' || writes === 'unanimous')) {
    kept.push({
      guarantee: 'causal-convergence',
      because:
        'a leader applies a write only after all that the writer had seen, later writes have later times, and each client stays with its leader',
    });
  }
  return withImplied(kept.map(({ guarantee, because }) => ({ guarantee, because })));
}
