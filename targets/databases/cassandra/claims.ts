import type { Claim } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import { majorityOf } from '../../reference/parts/cluster.js';
import { dataCenterSizes } from './data-centres.js';
import type { CassandraOptions } from './options.js';

type Level = CassandraOptions['reads'];

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

/**
 * Returns how many nodes at least take part in an operation at this consistency level.
 * @param sizes number of nodes in each data centre
 */
function nodesFor(level: Level, sizes: readonly number[]): number {
  switch (level) {
    case 'one':
      return 1;
    case 'quorum':
    case 'serial':
      return majorityOf(sum(sizes));
    case 'local-quorum':
    case 'local-serial':
      return Math.min(...sizes.map(majorityOf));
    case 'each-quorum':
      return sum(sizes.map(majorityOf));
    case 'all':
      return sum(sizes);
  }
}

/** Returns whether each operation at one level has a node in common with each at the other. */
function overlap(one: Level, other: Level, sizes: readonly number[]): boolean {
  if (nodesFor(one, sizes) + nodesFor(other, sizes) > sum(sizes)) return true;
  const levels = [one, other];
  return levels.includes('each-quorum') && levels.some((level) => level.startsWith('local-'));
}

/**
 * Returns the guarantees that Cassandra promises with these options ("Guarantees" and "Dynamo" in the documentation of version
 * 5.0).
 */
export function claims(options: CassandraOptions, nodeCount: number): readonly Claim[] {
  const { reads, writes, timestamps, sync, readRepair } = options;
  const sizes = dataCenterSizes(nodeCount, options);
  /** Returns whether operations at this level agree with each other, wherever they are. */
  const isSerial = (level: Level): boolean =>
    level === 'serial' || (level === 'local-serial' && sizes.length === 1);
  const claimed: Claim[] = [];
  const claim = (because: string, ...guarantees: readonly Claim['guarantee'][]): void => {
    claimed.push(...guarantees.map((guarantee) => ({ guarantee, because })));
  };
  if (nodeCount > 1) claim('in the end all replicas have the write with the latest timestamp', 'convergence');
  // Nodes that are killed forget the end of their log, and with wrong clocks an earlier write may count as the last one.
  const isSafe =
    sync === 'always' && (isSerial(writes) || (timestamps === 'clients' && writes !== 'local-serial'));
  if (!isSafe) return claimed;
  if (overlap(reads, writes, sizes)) {
    claim(
      'reads and writes overlap in a replica, so acknowledged writes are visible to later reads',
      ...(['regular-register', 'durability', 'set-full', 'set-total'] as const),
    );
  }
  if (readRepair && overlap(reads, reads, sizes)) {
    claim(
      'a read repairs the replicas that it asked before it answers, and later ones overlap with it',
      'monotonic-reads',
    );
  }
  if (isSerial(reads) && isSerial(writes))
    claim('lightweight transactions are linearizable', 'linearizability', 'counter-total');
  return withImplied(claimed);
}
