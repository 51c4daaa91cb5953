// The client side of a request.

import type { Body, Completion, RequestResult, SendRequest } from 'splitbrain';
import { isError } from 'splitbrain/replica';

/** Receives the result of a request. */
export type OnResult = (result: RequestResult) => void;

/** Returns the body of a successful response, or undefined after an error, a timeout or a refused connection. */
export const successBody = (result: RequestResult): Body | undefined =>
  result.kind === 'reply' && !isError(result.body) ? result.body : undefined;

/** Returns the completion of an operation that definitely had no effect. */
export const failure = (kind: string, text: string): Completion => ({
  type: 'fail',
  value: null,
  error: { kind, text },
});

/**
 * Sends a request to each node in turn until one of them handles it.
 * @param canRetry decides whether to try the next node; by default, only after a refused connection
 */
export function sendWithFailover(
  nodes: readonly string[],
  request: Body,
  send: SendRequest,
  done: OnResult,
  canRetry = (result: RequestResult): boolean => result.kind === 'refused',
): void {
  send(nodes[0] ?? '', request, (result) => {
    if (nodes.length > 1 && canRetry(result)) sendWithFailover(nodes.slice(1), request, send, done, canRetry);
    else done(result);
  });
}
