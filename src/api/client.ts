// The client interface, and the two clients that `defineTarget` provides by default.

import type { OperationError, Value } from '../history/event.js';
import type { RequestResult } from './cluster.js';
import { type Body, isDefinite, isError } from './message.js';
import type { PlannedOperation } from './plan.js';

/** The outcome of an operation, as in Jepsen: `ok` took effect, `fail` definitely did not, and `info` is indeterminate. */
export interface Completion {
  readonly type: 'ok' | 'fail' | 'info';
  readonly value: Value;
  readonly error?: OperationError;
  /** The node that the operation was last sent to, if that is not the planned one. */
  readonly node?: string;
}

/** Sends a request to a node. A client may send any number of requests before the operation times out. */
export type SendRequest = (node: string, body: Body, done: (result: RequestResult) => void) => void;

/**
 * Translates operations into requests, and responses into completions. Each process has one client, so a client may keep
 * session state.
 */
export interface Client {
  invoke(operation: PlannedOperation, send: SendRequest, done: (completion: Completion) => void): void;
}

/** The argument of `Target.connect`: the system under test, and the identity of the client. */
export interface ClientSession {
  /** The target's options, with defaults applied. */
  readonly options: Readonly<Record<string, Value>>;
  readonly nodes: readonly string[];
  /** All keys that the run uses. */
  readonly keys?: readonly string[];
  /** Name of the run's workload. */
  readonly workload?: string;
  /** Process ID, unique within the run. After an indeterminate operation, the client continues as a new process. */
  readonly process: number;
  /** Client index, which stays the same across processes. */
  readonly client: number;
  /** Reads the client's monotonic clock, in milliseconds. */
  readonly nowMs: () => number;
}

const valueOf = ({ value }: PlannedOperation, body: Body): Value =>
  Object.hasOwn(body, 'value') ? (body['value'] as Value) : value;

/**
 * Converts the result of a request to a completion. A refused connection or a definite error code is `fail`; a timeout, a
 * broken connection or any other error is `info`.
 * @param resultOf extracts the operation's result from a successful response. Default: the response's `value`, or the
 * operation's if the response has none.
 */
export function completionOf(
  operation: PlannedOperation,
  response: RequestResult,
  resultOf: (operation: PlannedOperation, body: Body) => Value = valueOf,
): Completion {
  const { value } = operation;
  if (response.kind === 'refused') return { type: 'fail', value, error: { kind: 'refused' } };
  if (response.kind !== 'reply') return { type: 'info', value, error: { kind: response.kind } };
  const { body } = response;
  if (!isError(body)) return { type: 'ok', value: resultOf(operation, body) };
  const type = isDefinite(body.code) ? 'fail' : 'info';
  return { type, value, error: { kind: `error-${body.code}`, text: body.text } };
}

/**
 * Creates a client that sends each operation to its node as `{ type, key, value }`, where `type` is the operation's name.
 * The result is the `value` of the response, if it has one.
 */
export function defaultClient(): Client {
  return {
    invoke(operation, send, done) {
      const { f, key, value, node } = operation;
      const body = { type: f, ...(key !== undefined && { key }), ...(value !== null && { value }) };
      send(node, body, (response) => done(completionOf(operation, response)));
    },
  };
}

/** Creates a client that forwards each operation to the cluster, which calls the async functions of `Target.client`. */
export function functionClient({ process }: ClientSession): Client {
  return {
    invoke({ f, key, value, node }, send, done) {
      send(node, { type: f, key, value, process }, (response) =>
        done(
          response.kind === 'reply'
            ? (response.body['completion'] as Completion)
            : { type: 'info', value, error: { kind: response.kind } },
        ),
      );
    },
  };
}
