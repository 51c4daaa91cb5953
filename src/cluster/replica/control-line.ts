/**
 * A line that asks whether a server is alive: `{"ping":"n2"}`, sent by node n2 or by any other program. It is answered
 * at once by `{"pong":"n1","pid":4711}`. Neither line is a message, and the replica never sees them.
 */
export interface Ping {
  /** Name of the sender. */
  readonly ping: string;
}

/** The answer to a ping. */
export interface Pong {
  /** Name of the node that answers. */
  readonly pong: string;
  /** Process id of the node's server. */
  readonly pid: number;
}

/** Returns true if a line's value is a ping. */
export function isPing(value: unknown): value is Ping {
  return typeof value === 'object' && value !== null && 'ping' in value;
}

/** Returns true if a line's value is the answer to a ping. */
export function isPong(value: unknown): value is Pong {
  return typeof value === 'object' && value !== null && 'pong' in value;
}
