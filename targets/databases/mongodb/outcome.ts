import type { MongoError } from 'mongodb';
import { Refused } from 'splitbrain';

/**
 * Codes of the errors with which a node refuses a change before it has made it: it is not the primary, it is neither that nor a secondary, or
 * somebody else has just made the object. A primary that steps down has others, as the change may be on the way to the other nodes.
 */
const refusals: ReadonlySet<unknown> = new Set([10107, 13436, 11000]);

/** Returns the error for a change that was not acknowledged: `Refused` if it certainly was not made. */
export function errorFor(error: unknown): unknown {
  const { name, code } = error as MongoError;
  const isRefused =
    // No connection was found on which to send it.
    name === 'MongoServerSelectionError' ||
    // A `MongoWriteConcernError` has such codes, too, but comes after the change.
    (name === 'MongoServerError' && refusals.has(code));
  return isRefused ? new Refused('Not changed', { cause: error }) : error;
}

/**
 * Returns the error for a commit that was not acknowledged: `Refused` if the server says that there is no such transaction, so it has not
 * been and will not be committed.
 */
export const errorForCommit = (error: unknown): unknown =>
  (error as MongoError).hasErrorLabel?.('TransientTransactionError')
    ? new Refused('Not committed', { cause: error })
    : error;
