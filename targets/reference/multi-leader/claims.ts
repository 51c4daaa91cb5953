// The guarantees that the multi-leader store claims for each workload and combination of options. Each leader responds
// without consulting the others, so in general a read can miss acknowledged writes, and an older write can win a conflict.

import type { Claim, Guarantee } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import type { MultiLeaderOptions } from './options.js';
import { isForwarding } from './topology.js';

/** A guarantee, whether the options provide it, and the reason. */
type Candidate = readonly [guarantee: Guarantee, isClaimed: boolean, because: string];

const isCausal = ({ delivery, exchange }: MultiLeaderOptions): boolean =>
  delivery === 'causal' || exchange === 'states';

const isExactlyOnce = ({ tags, exchange }: MultiLeaderOptions): boolean =>
  tags === 'on' || exchange === 'states';

const convergence = (isClaimed: boolean): Candidate => [
  'convergence',
  isClaimed,
  'every write reaches every leader, and the same writes produce the same value',
];

/** Returns the guarantees of a workload's data type, provided that every write reaches every leader. */
function dataTypeCandidates(options: MultiLeaderOptions, workload: string): readonly Candidate[] {
  const { conflicts, clock, reads, writes, sets, tombstoneMs, texts } = options;
  const isLastWriteWins = conflicts === 'last-write-wins';
  const tracksCausality = isCausal(options) && isExactlyOnce(options);
  const countsOnce = options.counters === 'totals' || isExactlyOnce(options);
  const hasSingleWriter = writes === 'home' || writes === 'unanimous';
  const picksSameWrite =
    isLastWriteWins || (tracksCausality && ['keep-all', 'highest-leader'].includes(conflicts));
  const registersConverge = picksSameWrite || (tracksCausality && ['merge', 'three-way'].includes(conflicts));
  switch (workload) {
    case 'counter':
      return [
        ['counter-total', countsOnce, 'every increment reaches every leader and counts exactly once'],
        convergence(countsOnce),
      ];
    case 'records':
      return [
        [
          'record-total',
          isLastWriteWins && clock === 'hybrid' && hasSingleWriter,
          'only one leader at a time updates a record, with increasing timestamps',
        ],
        convergence(registersConverge),
      ];
    case 'append-log':
      return [
        ['set-full', isExactlyOnce(options), 'lists keep every appended element'],
        convergence(isExactlyOnce(options)),
      ];
    case 'cart': {
      const respectsCausality = sets !== 'last-write-wins' || (clock === 'hybrid' && tombstoneMs === 0);
      return [
        [
          'set-total',
          tracksCausality && sets !== 'union' && respectsCausality,
          'a removal affects only the adds that its leader had observed',
        ],
        convergence(tracksCausality || (sets === 'last-write-wins' && tombstoneMs === 0)),
      ];
    }
    case 'auto-increment': {
      const areIdsUnique = options.ids === 'interleaved' || writes === 'home';
      const because = 'no two leaders assign the same id';
      return [
        ['unique-ids', areIdsUnique, because],
        ['own-row', areIdsUnique, because],
        // A trigger maintains a counter.
        convergence(options.triggers === 'none' || countsOnce),
      ];
    }
    case 'bookings':
      return [
        [
          'no-double-booking',
          hasSingleWriter,
          'only one leader at a time books a room, and it knows all bookings',
        ],
        convergence(true),
      ];
    case 'wiki': {
      // A leader is guaranteed to have everything that a client has read only if the client read it there.
      const savesWhereOpened = reads === 'home' ? writes === 'home' : !writes.startsWith('home');
      const rejectsStaleSaves = options.staleSaves === 'rejected' && clock === 'hybrid' && hasSingleWriter;
      return [
        [
          'informed-overwrites',
          (conflicts === 'keep-all' && tracksCausality) || rejectsStaleSaves,
          'a save supersedes only the versions that its client has read',
        ],
        convergence(registersConverge && (isLastWriteWins || savesWhereOpened)),
      ];
    }
    case 'text':
      return [
        ['intention-preservation', texts === 'fugue', 'Fugue never reorders or interleaves inserted text'],
        convergence(texts !== 'transformed'),
      ];
    default:
      return [
        [
          'integrity',
          ['last-write-wins', 'last-arrival', 'keep-all', 'highest-leader', 'longest'].includes(conflicts),
          'leaders store only values that clients wrote',
        ],
        [
          'strong-eventual-consistency',
          isLastWriteWins,
          'writes are totally ordered, and each leader returns the newest one that it has received',
        ],
        // The register checker also requires the final value to be one that a client wrote.
        convergence(picksSameWrite),
      ];
  }
}

/** Returns the guarantees that the store claims for a workload. */
export function claims(
  options: MultiLeaderOptions,
  _nodeCount: number,
  workload = 'register',
): readonly Claim[] {
  const { topology, clock, conflicts, writes, reads, followers } = options;
  // Writes that loop through the topology starve new writes.
  const isLoopFree = isExactlyOnce(options) || !isForwarding(topology);
  const isCausalStore = conflicts === 'last-write-wins' && clock === 'hybrid' && isCausal(options);
  // A multi-key read goes to a single leader, which is not the home of all its keys.
  const hasSingleKeyReads = workload === 'register' || workload === 'devices';
  const staysOnOneLeader =
    workload === 'register' && reads === 'local' && followers === 0 && !writes.startsWith('home');
  const candidates: readonly Candidate[] = [
    ['liveness', true, 'every leader can serve requests once faults have healed'],
    ...(isLoopFree ? dataTypeCandidates(options, workload) : []),
    [
      'linearizability',
      isCausalStore && hasSingleKeyReads && reads === 'home' && writes === 'home',
      'all reads and writes of a key go to its home leader',
    ],
    [
      'causal-convergence',
      isCausalStore && staysOnOneLeader,
      'writes are applied in causal order, timestamps respect causality, and each client stays on one leader',
    ],
  ];
  return withImplied(
    candidates.filter(([, isClaimed]) => isClaimed).map(([guarantee, , because]) => ({ guarantee, because })),
  );
}
