// Recognizes systems in which only the leader serves clients. There, a follower that refuses a request is healthy.
//
// A node that refuses while its peers serve may also be broken. The history tells the two apart: in a leader-only system,
// successive successes of a kind of operation come from the same node, even before the first fault.

import { ErrorCode } from '../../api/message.js';
import { groupBy } from '../../base/collections.js';
import { memoize } from '../../base/memoize.js';
import { type History, INSPECT, kindOf, type Operation } from '../../history/operation.js';

/** The errors with which a running node declines a request. */
const refusals: ReadonlySet<string | undefined> = new Set([
  'Refused',
  'Redirect',
  `error-${ErrorCode.temporarilyUnavailable}`,
]);

/** The largest share of successes that come from another node than the previous one. Two equal peers would have half. */
const MAX_HANDOVERS = 0.2;
/** The number of successes from which that share is meaningful. */
const MIN_SUCCESSES = 5;

function haveOneServer(successes: readonly Operation[]): boolean {
  const handovers = successes.filter(({ node }, index) => index > 0 && node !== successes[index - 1]?.node);
  return handovers.length <= MAX_HANDOVERS * successes.length;
}

const kindOfOperation = ({ f, input }: Operation): string => kindOf(f, input);

const leaderOnlyKinds = memoize(({ operations, faults }: History): ReadonlySet<string> => {
  const firstFault = faults[0]?.from ?? Infinity;
  const served = operations.filter(({ type, f }) => type === 'ok' && f !== INSPECT);
  const isLeaderOnly = (successes: readonly Operation[]): boolean =>
    successes.length >= MIN_SUCCESSES &&
    haveOneServer(successes) &&
    haveOneServer(successes.filter(({ invokedAt }) => invokedAt < firstFault));
  return new Set(
    [...groupBy(served, kindOfOperation)].flatMap(([kind, successes]) =>
      isLeaderOnly(successes) ? [kind] : [],
    ),
  );
});

/**
 * Returns those of some operations that a follower refused: only the leader serves their kind, and another node served
 * one of the same kind and key.
 */
export function refusedByFollowers(
  operations: readonly Operation[],
  history: History,
): ReadonlySet<Operation> {
  const refused = operations.filter(({ type, error }) => type === 'fail' && refusals.has(error?.kind));
  if (refused.length === 0) return new Set();
  const kinds = leaderOnlyKinds(history);
  if (kinds.size === 0) return new Set();
  const requestOf = (operation: Operation): string => `${kindOfOperation(operation)} ${operation.key}`;
  const successes = groupBy(
    operations.filter(({ type }) => type === 'ok'),
    requestOf,
  );
  const servers = new Map(
    [...successes].map(([request, served]) => [request, [...new Set(served.map(({ node }) => node))]]),
  );
  return new Set(
    refused.filter(
      (operation) =>
        kinds.has(kindOfOperation(operation)) &&
        servers.get(requestOf(operation))?.some((node) => node !== operation.node),
    ),
  );
}
