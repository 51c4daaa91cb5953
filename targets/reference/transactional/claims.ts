import type { Claim, Guarantee } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import { readsOneMoment } from './isolation-rules.js';
import type { TransactionalOptions } from './options.js';

/** Returns the levels of isolation that clients get, without those that follow from them. */
function isolationOf(options: TransactionalOptions): readonly Claim[] {
  const { isolation, reads, partitions, leaders } = options;
  const at = (guarantee: Guarantee, because: string): Claim => ({ guarantee, because });
  // Of a commit that conflicts with that of another leader only some rows stay.
  if (leaders === 'all' || isolation === 'none') return [];
  if (isolation === 'read-uncommitted') {
    return [at('strong-read-uncommitted', 'changes are locked until their transaction ends')];
  }
  if (isolation === 'read-committed') {
    return [at('strong-read-committed', 'others see changes only when their transaction has ended')];
  }
  const wins = 'of two transactions that change the same row the first to commit wins';
  const stays = 'what a transaction has read does not change before it commits';
  const isAsked = isolation === 'strict-serializable';
  if (reads === 'leader' || isAsked) {
    return isolation === 'snapshot'
      ? [at('strong-snapshot-isolation', `a transaction reads the newest snapshot, and ${wins}`)]
      : [at('strict-serializability', `${stays}, and it sees all that was committed before`)];
  }
  const one = at('strong-cursor-stability', isolation === 'snapshot' ? wins : stays);
  // Each partition is copied by itself, so followers may have half of a transaction.
  if (partitions > 1) return [one];
  const copied = 'followers repeat whole transactions in the order of the leader';
  return isolation === 'snapshot'
    ? [one, at('snapshot-isolation', `${wins}, and ${copied}`)]
    : [one, at('serializability', `${stays}, and ${copied}`)];
}

/** The workload that is judged by the money in its accounts. */
const BANK = 'bank';

/** Returns whether a transfer is seen as a whole, and starts from the newest balances. */
const keepsTotals = (options: TransactionalOptions): boolean =>
  options.leaders === 'one' &&
  readsOneMoment(options) &&
  (options.reads === 'leader' || options.partitions === 1);

/** Returns the guarantees that the store promises to clients of a workload. */
export function claims(
  options: TransactionalOptions,
  _nodeCount: number,
  workload?: string,
): readonly Claim[] {
  const kept: Claim[] = [
    { guarantee: 'convergence', because: 'each commit reaches every node, and all treat it alike' },
  ];
  if (workload !== BANK) kept.push(...isolationOf(options));
  else if (keepsTotals(options)) {
    kept.push({ guarantee: 'bank-totals', because: 'a transfer changes both accounts at once, or neither' });
  }
  return withImplied(kept);
}
