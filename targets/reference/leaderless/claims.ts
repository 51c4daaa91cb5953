import type { Claim, Guarantee } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import { mostMembers } from './configuration.js';
import { copiesOn, type LeaderlessOptions } from './options.js';

/**
 * Minimum timeout of a coordinator's phase, in milliseconds; with a shorter one it may give up before any node can have
 * answered.
 */
const ROUND_TRIP_MS = 100;

/** Returns the number of replicas that certainly hold a value after a read has returned it. */
function copiesAfterRead({ repair, w, r }: LeaderlessOptions): number {
  switch (repair) {
    case 'write-back':
      return w;
    case 'responders':
      return r;
    case 'async':
    case 'none':
      return 1;
  }
}

/** Returns whether no two replicas give the same number to different changes. */
const hasOwnNumbers = ({ versions }: LeaderlessOptions): boolean => versions !== 'counter';

/** Returns whether replicas compare all their keys. */
const comparesAll = ({ antiEntropyMs, antiEntropyKeys, spares, tombstoneMs }: LeaderlessOptions): boolean =>
  antiEntropyMs > 0 && antiEntropyKeys >= 100 && spares === 0 && tombstoneMs === 0;

/** Returns whether the last reads find what any read has returned, also if the change was never acknowledged. */
const staysRead = (options: LeaderlessOptions): boolean =>
  copiesAfterRead(options) >= options.replicationFactor - options.r + 1 || comparesAll(options);

/** A promise about objects that are not registers, which is kept if no acknowledged change gets lost. */
interface ObjectPromise {
  readonly guarantee: Guarantee;
  readonly because: string;
  readonly isKept: (options: LeaderlessOptions) => boolean;
}

const merged = 'a removal takes out what its replica has seen, and replicas join what they have';

/** Promises by workload. */
const objects: Readonly<Record<string, readonly ObjectPromise[]>> = {
  counter: [
    {
      guarantee: 'counter-total',
      because: 'each replica counts for itself, and the sum has the highest count of each',
      isKept: hasOwnNumbers,
    },
  ],
  cart: [
    {
      guarantee: 'set-total',
      because: merged,
      isKept: (options) => options.carts !== 'union' && hasOwnNumbers(options),
    },
    {
      guarantee: 'set-full',
      because: merged,
      isKept: (options) => hasOwnNumbers(options) && staysRead(options),
    },
  ],
  wiki: [
    {
      guarantee: 'informed-overwrites',
      because: 'a save replaces only what its client has seen, and all other versions stay',
      isKept: (options) => hasOwnNumbers(options) && options.versions !== 'client-ids',
    },
  ],
};

/** The workload whose records are deleted. */
const DELETING = 'records';

/**
 * Returns the guarantees that the store promises to clients of a workload. Overlapping quorums alone (w + r > copies) do not
 * make it linearizable. A read must also leave its value on so many replicas that no later read quorum can miss it. And
 * versions must follow real time, which wall clocks do not. Linearizability is local (Herlihy and Wing, TOPLAS 1990): it
 * holds for all registers together if it holds for each, so all causal guarantees follow from it.
 */
export function claims(
  given: LeaderlessOptions,
  nodeCount: number,
  workload = '',
  roundTripMs = 0,
): readonly Claim[] {
  const options = { ...given, replicationFactor: copiesOn(given, nodeCount) };
  const aboutObject = objects[workload];
  const kept = aboutObject ? [] : registerClaims(options, nodeCount, workload === DELETING);
  // What was kept for a node that was away is there in the end.
  const { replicationFactor, w, r, quorums, spares, hintTtlMs, phaseTimeoutMs } = options;
  const hearsReplicas = phaseTimeoutMs >= ROUND_TRIP_MS + roundTripMs;
  // A sloppy read that gives up on replicas too soon is answered by fallback nodes, which hold nothing in the end.
  const readsReplicas =
    options.handoff !== 'sloppy-quorum' || replicationFactor === nodeCount || hearsReplicas;
  const isThereInTheEnd =
    quorums === 'all' && w + r > replicationFactor && hintTtlMs === 0 && spares === 0 && readsReplicas;
  if (aboutObject && isThereInTheEnd) {
    const now = aboutObject.filter(({ isKept }) => isKept(options));
    kept.push(...now.map(({ guarantee, because }) => ({ guarantee, because })));
  }
  if (spares === 0 && hearsReplicas && quorums === 'all') {
    kept.push({
      guarantee: 'liveness',
      because: `a coordinator asks all replicas, and the first max(w, r) = ${Math.max(w, r)} of them suffice`,
    });
  }
  const canJoin =
    !aboutObject || (hasOwnNumbers(options) && !(workload === 'wiki' && options.versions === 'client-ids'));
  if (comparesAll(options) && canJoin) {
    kept.push({
      guarantee: 'convergence',
      because: `each replica compares its keys with another one every ${options.antiEntropyMs} ms, and both keep the newest`,
    });
  }
  return withImplied(kept);
}

function registerClaims(options: LeaderlessOptions, nodeCount: number, deletes: boolean): Claim[] {
  const { w, r, order, quorums, handoff } = options;
  const n = Math.min(options.replicationFactor, mostMembers(options, nodeCount));
  const kept: Claim[] = [
    {
      guarantee: 'integrity',
      because: 'replicas store only what a client wrote, and a refused write reaches no replica',
    },
  ];
  // A replica that has forgotten a deletion shows whatever comes next, older or not.
  if (deletes && options.tombstoneMs > 0) return kept;
  // A node that has handed over what it kept for others forgets it.
  if (handoff === 'none' || options.replicationFactor === nodeCount) {
    kept.push({
      guarantee: 'strong-eventual-consistency',
      because:
        'a replica keeps the newest of what it has received, and of two different versions one is newer',
    });
  }
  if (quorums !== 'all' || (handoff === 'sloppy-quorum' && options.replicationFactor < nodeCount))
    return kept;
  const replicationFactor = copiesAfterRead(options);
  const visible = `a read leaves its value on ${replicationFactor} ≥ n − r + 1 = ${n - r + 1} replicas, so no later read misses it`;
  if (w + r > n) {
    kept.push({
      guarantee: 'terry-read-your-writes',
      because: `w + r = ${w} + ${r} > n = ${n}: every read quorum meets every write quorum`,
    });
  }
  if (replicationFactor >= n - r + 1) kept.push({ guarantee: 'terry-monotonic-reads', because: visible });
  if (order !== 'counter' || w + r <= n) return kept;

  const overlap = `w + r = ${w} + ${r} > n = ${n}: every read quorum meets every write quorum, and a write first asks a read quorum for the newest version`;
  kept.push(
    { guarantee: 'read-your-writes', because: overlap },
    { guarantee: 'safe-register', because: overlap },
    { guarantee: 'regular-register', because: overlap },
    {
      guarantee: 'durability',
      because: `an acknowledged write is on the disks of ${w} replicas, and newer writes get newer versions`,
    },
    {
      guarantee: 'record-total',
      because: `${overlap}; so a deletion gets a newer version than what it deletes`,
    },
    {
      guarantee: 'write-quorum',
      copies: w,
      because: `a write is acknowledged when ${w} replicas have synced it`,
    },
  );
  if (replicationFactor < n - r + 1) return kept;

  kept.push(
    { guarantee: 'monotonic-reads', because: visible },
    { guarantee: 'linearizability', because: `${overlap}; ${visible}` },
  );
  if (options.snapshot === 'double-collect') {
    kept.push({
      guarantee: 'consistent-prefix',
      because:
        'a read of several keys answers only when two looks in a row saw the same versions of linearizable registers',
    });
  }
  return kept;
}
