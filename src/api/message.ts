/**
 * The body of a message. The wire protocol is Maelstrom's: `{src, dest, body}` as newline-delimited JSON. A body has a
 * `type`, a request has a `msg_id`, and its answer repeats that as `in_reply_to`.
 *
 * Messages are immutable: in simulation the sender and the receiver hold the same object.
 */
export interface Body {
  readonly type: string;
  readonly msg_id?: number | undefined;
  readonly in_reply_to?: number | undefined;
  readonly [field: string]: unknown;
}

/** A message with its sender and its receiver. */
export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

/** An answer that says why a request was not carried out. */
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

/** Codes after which the request may still have taken effect. All others are definite refusals. */
const indefinite: ReadonlySet<number> = new Set([ErrorCode.timeout, ErrorCode.crash]);

/** Returns whether an error with this code proves that the request had no effect and never will. */
export function isDefinite(code: number): boolean {
  return !indefinite.has(code);
}

/** Returns true if a body is an error. */
export function isError(body: Body): body is ErrorBody {
  return body.type === 'error';
}

/**
 * Makes a message the answer to a request, and returns it.
 * @param answer must be made for this call: it is completed in place, which takes a fraction of the time of a copy
 */
export function answering(request: Body, answer: Body): Body {
  (answer as { in_reply_to?: number | undefined }).in_reply_to = request.msg_id;
  return answer;
}
