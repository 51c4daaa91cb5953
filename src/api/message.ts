/**
 * The body of a message. The wire protocol is Maelstrom's: `{src, dest, body}` as newline-delimited JSON. Every body
 * has a `type`. A request has a `msg_id`, which the response echoes as `in_reply_to`.
 *
 * Messages must not be mutated, because in simulation the sender and the receiver share the same object.
 */
export interface Body {
  readonly type: string;
  readonly msg_id?: number | undefined;
  readonly in_reply_to?: number | undefined;
  readonly [field: string]: unknown;
}

/** A message in its envelope. */
export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

/** An error response. */
export interface ErrorBody extends Body {
  readonly type: 'error';
  readonly code: number;
  readonly text: string;
}

/** Maelstrom's error codes, by name. */
export const ErrorCode = {
  timeout: 0,
  nodeNotFound: 1,
  notSupported: 10,
  temporarilyUnavailable: 11,
  malformedRequest: 12,
  crash: 13,
  abort: 14,
  keyDoesNotExist: 20,
  keyAlreadyExists: 21,
  preconditionFailed: 22,
  txnConflict: 30,
} as const;

/** Returns whether an error with this code proves that the request had no effect and never will. */
export function isDefinite(code: number): boolean {
  return code !== ErrorCode.timeout && code !== ErrorCode.crash;
}

/** Returns whether a body is an error response. */
export function isError(body: Body): body is ErrorBody {
  return body.type === 'error';
}

/**
 * Marks a body as the response to a request, and returns it.
 * @param response must be a fresh object, because it is modified in place to avoid a copy
 */
export function inReplyTo(request: Body, response: Body): Body {
  (response as { in_reply_to?: number | undefined }).in_reply_to = request.msg_id;
  return response;
}
