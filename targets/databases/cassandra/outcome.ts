import { Refused } from 'splitbrain';
import { LEVELS } from './levels.js';

/** Numbers of errors in Cassandra's protocol. */
const UNAVAILABLE = 0x1000;
const SYNTAX_ERROR = 0x2000;
const INVALID = 0x2200;

/**
 * Returns the error for a change that was not acknowledged: `Refused` if it certainly did not happen and never will.
 * @param isTransaction whether it was a lightweight transaction
 */
export function errorFor(error: unknown, isTransaction: boolean): unknown {
  return isRefused(error as Partial<ResponseError>, isTransaction)
    ? new Refused('Not changed', { cause: error })
    : error;
}

/** An error with which a node answered, as the driver has it. */
interface ResponseError {
  readonly name: string;
  readonly code: number;
  /** Consistency level that could not be reached. */
  readonly consistencies: number;
}

function isRefused({ name, code, consistencies }: Partial<ResponseError>, isTransaction: boolean): boolean {
  // The driver had no connection on which it could send anything.
  if (name === 'NoHostAvailableError') return true;
  if (name !== 'ResponseError') return false;
  // Too few replicas were alive, and none was told. A transaction has two steps: after the first one, which needs the level
  // SERIAL or LOCAL_SERIAL, it may be finished by others.
  if (code === UNAVAILABLE)
    return !isTransaction || consistencies === LEVELS.serial || consistencies === LEVELS['local-serial'];
  return code === SYNTAX_ERROR || code === INVALID;
}
