import { Refused } from 'splitbrain';

/** An error as etcd's JSON gateway reports it. */
export interface Report {
  /** Status code of gRPC. */
  readonly code: number;
  readonly message: string;
}

const INVALID_ARGUMENT = 3;
const NOT_FOUND = 5;

/**
 * Returns the error for a report: `Refused` if the request certainly changed nothing. Most reports leave that open, also
 * "database space exceeded", with which etcd answers a write that it has executed.
 */
export function errorFor({ code, message }: Report): Error {
  const isRefused =
    message.startsWith('etcdserver: ') &&
    (code === INVALID_ARGUMENT || code === NOT_FOUND || message === 'etcdserver: too many requests');
  return isRefused ? new Refused(message) : new Error(message);
}
