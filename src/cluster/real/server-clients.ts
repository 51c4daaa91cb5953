// Clients of servers and existing clusters, which call the target's own async functions.
//
// An operation is recorded as `fail` only if it definitely had no effect: it is read-only, it was never called, the
// client threw `Refused`, or the connection was refused by a node that was down the whole time. Otherwise it is `info`.

import {
  type ClientContext,
  ClientError,
  type ClientFunctions,
  type OpenClient,
} from '../../api/client-functions.js';
import type { Completion } from '../../api/client.js';
import type { RequestResult } from '../../api/cluster.js';
import type { Body } from '../../api/message.js';
import type { NodeAddress } from '../../api/server.js';
import { type Address, formatAddress } from '../../base/address.js';
import type { OperationError, Value } from '../../history/event.js';
import type { RealTime } from './real-time.js';

const readOnlyOperations: ReadonlySet<string> = new Set(['read', 'multi-read', 'look-up', 'inspect']);

/** The addresses of a node's ports, by port name. */
export type Addresses = Readonly<Record<string, Address>>;

/** Converts a node's addresses to the form that servers and clients receive. */
export function nodeAddressOf(id: string, addresses: Addresses): NodeAddress {
  const [first] = Object.values(addresses);
  if (!first) throw new Error(`Node ${id} has no port.`);
  const ports = Object.fromEntries(Object.entries(addresses).map(([name, { port }]) => [name, port]));
  return { id, ...first, ports, address: formatAddress(first) };
}

interface OpenedClient {
  readonly functions: Promise<ClientFunctions>;
  /** Returns whether the client has read the node list, and so may be talking to other nodes. */
  readonly usesOtherNodes: () => boolean;
}

interface ServerClientsOptions {
  readonly open: OpenClient;
  readonly time: RealTime;
  /** The target's options. */
  readonly options: ClientContext['options'];
  /** Returns all nodes, with the addresses that clients use. */
  readonly addresses: () => readonly NodeAddress[];
  /** Returns since when a node has been down, by `performance.now()`, or undefined if it may be running. */
  readonly downSince: (node: string) => number | undefined;
}

/** Executes operations with the target's client functions. It opens one client per process and node. */
export class ServerClients {
  readonly #options: ServerClientsOptions;
  readonly #opened = new Map<number, Map<string, OpenedClient>>();
  readonly #inFlight = new Set<AbortController>();

  constructor(options: ServerClientsOptions) {
    this.#options = options;
  }

  /** Executes the operation in `body`. The result is always a reply, whose `completion` is the outcome. */
  request(node: string, body: Body, timeoutMs: number, done: (result: RequestResult) => void): void {
    const operation = body as Body & { key: string; value?: Value; process: number };
    const { type: f, key, value = null, process } = operation;
    const { time } = this.#options;
    const invokedAt = performance.now();
    const isReadOnly = readOnlyOperations.has(f);
    const finished = new AbortController();
    this.#inFlight.add(finished);
    let wasCalled = false;
    const finish = time.guard((completion: Completion) => {
      if (finished.signal.aborted) return;
      cancelTimeout();
      finished.abort();
      this.#inFlight.delete(finished);
      if (completion.type === 'info') this.#close(process);
      done({ kind: 'reply', body: { type: 'completed', completion } });
    });
    const fail = (isDefinite: boolean, error: OperationError): void =>
      finish({ type: isDefinite ? 'fail' : 'info', value, error });
    // An operation that times out before it is called will never be called.
    const cancelTimeout = time.after(timeoutMs, () => fail(isReadOnly || !wasCalled, { kind: 'timeout' }));
    const execute = async (): Promise<void> => {
      const client = this.#clientOf(process, node);
      let functions: ClientFunctions;
      try {
        functions = await client.functions;
      } catch (error) {
        this.#opened.get(process)?.delete(node);
        return fail(true, toOperationError(error));
      }
      if (finished.signal.aborted) return;
      const call = functions[f];
      if (typeof call !== 'function') {
        const names = Object.keys(functions).join(', ');
        return time.fail(new ClientError(`The target's client has no function ${f}. Available: ${names}.`));
      }
      wasCalled = true;
      try {
        const result: unknown = await call(key, value, { signal: finished.signal });
        const problem = validateResult(f, result, isReadOnly && value === null);
        if (problem !== undefined) time.fail(new ClientError(problem));
        else finish({ type: 'ok', value: result === undefined ? value : (result as Value) });
      } catch (error) {
        const wasDown = (this.#options.downSince(node) ?? Infinity) <= invokedAt && !client.usesOtherNodes();
        if (wasDown && causesOf(error).some(({ code }) => code === 'ECONNREFUSED'))
          fail(true, { kind: 'refused' });
        else fail(isReadOnly || isRefused(error), toOperationError(error));
      }
    };
    void execute();
  }

  /** Aborts all operations and closes all clients. One that waits for a silent node would keep this process alive. */
  close(): void {
    for (const operation of this.#inFlight) operation.abort();
    for (const process of [...this.#opened.keys()]) this.#close(process);
  }

  #clientOf(process: number, node: string): OpenedClient {
    const clients = this.#opened.get(process) ?? new Map<string, OpenedClient>();
    const client = clients.get(node) ?? this.#open(process, node);
    this.#opened.set(process, clients.set(node, client));
    return client;
  }

  #open(process: number, node: string): OpenedClient {
    const { open, options, addresses } = this.#options;
    const nodes = addresses();
    const { id: _, ...address } = nodes.find(({ id }) => id === node) as NodeAddress;
    let usesOtherNodes = false;
    const context: ClientContext = {
      ...address,
      url: `http://${address.address}`,
      node,
      process,
      options,
      get nodes() {
        usesOtherNodes = true;
        return nodes;
      },
    };
    return { functions: (async () => open(context))(), usesOtherNodes: () => usesOtherNodes };
  }

  #close(process: number): void {
    for (const { functions } of this.#opened.get(process)?.values() ?? []) {
      // Closing a broken connection may throw.
      functions
        .then(({ close }) => close?.('', null, { signal: AbortSignal.timeout(1_000) }))
        .catch(() => {});
    }
    this.#opened.delete(process);
  }
}

/** Recognizes `Refused` by name, because the client may use a different copy of splitbrain. */
const isRefused = (error: unknown): boolean => error instanceof Error && error.name === 'Refused';

/** Returns an error followed by all its causes. */
function causesOf(error: unknown): readonly NodeJS.ErrnoException[] {
  if (!(error instanceof Error)) return [];
  const inner = error instanceof AggregateError ? (error.errors as unknown[]) : [];
  return [error, ...causesOf(error.cause), ...inner.flatMap(causesOf)];
}

function toOperationError(error: unknown): OperationError {
  if (!(error instanceof Error)) return { kind: 'thrown', text: String(error) };
  const causes = causesOf(error);
  const kind = causes.find(({ code }) => typeof code === 'string')?.code ?? error.name;
  const messages = causes.map(({ message }) => message).filter(Boolean);
  return { kind, text: messages.join(': ') };
}

/** Returns why a result cannot be recorded in a history, or undefined if it can. */
function validateResult(f: string, result: unknown, isRequired: boolean): string | undefined {
  if (result === undefined && isRequired) {
    return `The client's function ${f} returned undefined. Return the value, or null if there is none: ${f}: async (key) => (await get(key)) ?? null.`;
  }
  if (result === undefined || isJson(result)) return undefined;
  const found =
    typeof result === 'object' ? `an instance of ${result?.constructor.name}` : `a ${typeof result}`;
  return `The client's function ${f} returned ${found}. Return a JSON value: null, a boolean, a number, a string, an array or a plain object.`;
}

function isJson(value: unknown): boolean {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true;
  if (typeof value === 'number') return Number.isFinite(value);
  if (Array.isArray(value)) return value.every(isJson);
  if (typeof value !== 'object') return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return (prototype === null || prototype === Object.prototype) && Object.values(value).every(isJson);
}
