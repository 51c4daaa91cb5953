import type { Value } from '../history/event.js';
import type { NodeAddress } from './server.js';

/** An error that a client's function throws if the operation certainly did not happen and never will. */
export class Refused extends Error {
  override readonly name = 'Refused';
}

/** The node that a client calls, and the client's process. */
export interface ClientContext extends Omit<NodeAddress, 'id'> {
  /** URL of the node: `http://` and its address. */
  readonly url: string;
  /** The node's name. */
  readonly node: string;
  /** All nodes, for drivers that choose nodes by themselves. */
  readonly nodes: readonly NodeAddress[];
  /** Number of the client's process. A process is not used again after an operation of unknown outcome. */
  readonly process: number;
  readonly options: Readonly<Record<string, Value>>;
}

/** Further arguments of an operation's function. */
export interface Call {
  /** Aborted when the operation has ended or timed out. */
  readonly signal: AbortSignal;
}

/** An operation. It returns its result, or undefined if it has none. */
export type OperationFunction = (key: string, value: Value, call: Call) => unknown;

/** A client's operations by name, and optionally `close`, which ends the client. */
export type ClientFunctions = Readonly<Record<string, OperationFunction>>;

/** Creates the client of a process for a node. */
export type OpenClient = (place: ClientContext) => ClientFunctions | Promise<ClientFunctions>;

/** An error in the code of a target's client. The message shows the right way. */
export class ClientError extends Error {
  override readonly name = 'ClientError';
}

const CLOSE = 'close';

/**
 * Returns the names of a client's operations. For that, the client is opened once with an address at which nobody
 * listens.
 * @throws ClientError if the names cannot be found out this way
 */
export function operationsOf(open: OpenClient): readonly string[] {
  const at = { host: '127.0.0.1', port: 9, ports: {}, address: '127.0.0.1:9' };
  let functions: ReturnType<OpenClient>;
  try {
    const place = { ...at, url: 'http://127.0.0.1:9', node: 'n1', nodes: [{ ...at, id: 'n1' }] };
    functions = open({ ...place, process: 0, options: {} });
  } catch (error) {
    throw new ClientError(
      `The target's client could not be asked for its operations: ${(error as Error).message}. Name them: operations: ['read', 'write'].`,
    );
  }
  if (functions instanceof Promise) {
    functions.then(
      ({ close }) => close?.('', null, { signal: AbortSignal.abort() }),
      () => {},
    );
    throw new ClientError(
      "A target whose client is opened by an async function needs the names of its operations: operations: ['read', 'write'].",
    );
  }
  const names = Object.keys(functions ?? {}).filter((name) => name !== CLOSE);
  void functions?.[CLOSE]?.('', null, { signal: AbortSignal.abort() });
  if (names.length > 0) return names;
  throw new ClientError(
    'A client is an object of functions: client: ({ url }) => ({ read: async (key) => …, write: async (key, value) => … }).',
  );
}
