import {
  type ClientContext,
  ClientError,
  type ClientFunctions,
  type OpenClient,
} from '../../api/client-functions.js';
import type { Completion } from '../../api/client.js';
import type { RequestResult } from '../../api/cluster.js';
import type { Body } from '../../api/message.js';
import type { OperationError, Value } from '../../history/event.js';
import type { RealTime } from '../real-time.js';

/** Operations that change nothing. If one of them has no answer, its outcome is `fail` and not `info`. */
const reads: ReadonlySet<string> = new Set(['read', 'multi-read', 'look-up', 'inspect']);

interface Opened {
  readonly functions: Promise<ClientFunctions>;
  /** Returns true if the client has read the list of nodes, so that it may have called other nodes. */
  readonly isElsewhere: () => boolean;
}

/** Options of the clients of a cluster of servers. */
export interface ServerClientsOptions {
  readonly open: OpenClient;
  readonly time: RealTime;
  readonly placeOf: (node: string, process: number) => ClientContext;
  /** Returns the time since which a node has had no process; see `ServerProcess`. */
  readonly goneSince: (node: string) => number | undefined;
}

/**
 * Executes operations by calling the functions of a target's clients. There is one client for each process and node.
 */
export class ServerClients {
  readonly #options: ServerClientsOptions;
  readonly #opened = new Map<number, Map<string, Opened>>();
  /** Operations that have not ended yet. */
  readonly #pending = new Set<AbortController>();

  constructor(options: ServerClientsOptions) {
    this.#options = options;
  }

  /** Executes the operation in `body`. The reply's `completion` holds its outcome; see `Cluster.request`. */
  request(node: string, body: Body, timeoutMs: number, done: (result: RequestResult) => void): void {
    const {
      type: f,
      key,
      value = null,
      process,
    } = body as Body & { key?: string; value?: Value; process: number };
    const { time } = this.#options;
    const began = performance.now();
    const isRead = reads.has(f);
    const aborted = new AbortController();
    this.#pending.add(aborted);
    let called = false;
    const finish = time.guard((completion: Completion) => {
      if (aborted.signal.aborted) return;
      callOff();
      aborted.abort();
      this.#pending.delete(aborted);
      if (completion.type === 'info') this.#close(process);
      done({ kind: 'reply', body: { type: 'completed', completion } });
    });
    const failed = (type: 'fail' | 'info', error: OperationError): void => finish({ type, value, error });
    const callOff = time.after(timeoutMs, () =>
      // An operation that was not called in time is never called.
      failed(isRead || !called ? 'fail' : 'info', { kind: 'timeout' }),
    );
    const carryOut = async (): Promise<void> => {
      const opened = this.#clientOf(process, node);
      let functions: ClientFunctions;
      try {
        functions = await opened.functions;
      } catch (error) {
        this.#opened.get(process)?.delete(node);
        failed('fail', describe(error));
        return;
      }
      if (aborted.signal.aborted) return;
      const call = functions[f];
      if (typeof call !== 'function') {
        const names = Object.keys(functions).join(', ');
        time.fail(new ClientError(`The target's client has no function ${f}; it has ${names}.`));
        return;
      }
      called = true;
      try {
        const result: unknown = await call(key as string, value, { signal: aborted.signal });
        const wrong = whyNoResult(f, result, value === null);
        if (wrong !== undefined) time.fail(new ClientError(wrong));
        else finish({ type: 'ok', value: result === undefined ? value : (result as Value) });
      } catch (error) {
        const goneSince = this.#options.goneSince(node);
        const neverRan = goneSince !== undefined && goneSince <= began && !opened.isElsewhere();
        if (neverRan && saysRefused(error)) failed('fail', { kind: 'refused' });
        else failed(isRead || isRefusal(error) ? 'fail' : 'info', describe(error));
      }
    };
    void carryOut();
  }

  /**
   * Aborts all operations and closes all clients, because one that waits for a silent node would keep this process
   * alive.
   */
  close(): void {
    for (const aborted of this.#pending) aborted.abort();
    for (const process of [...this.#opened.keys()]) this.#close(process);
  }

  #clientOf(process: number, node: string): Opened {
    let clients = this.#opened.get(process);
    if (!clients) this.#opened.set(process, (clients = new Map<string, Opened>()));
    let opened = clients.get(node);
    if (!opened) {
      const { nodes, ...place } = this.#options.placeOf(node, process);
      let isElsewhere = false;
      const told = Object.defineProperty(place, 'nodes', {
        enumerable: true,
        get() {
          isElsewhere = true;
          return nodes;
        },
      }) as ClientContext;
      opened = { functions: (async () => this.#options.open(told))(), isElsewhere: () => isElsewhere };
      clients.set(node, opened);
    }
    return opened;
  }

  #close(process: number): void {
    const clients = this.#opened.get(process);
    this.#opened.delete(process);
    for (const { functions } of clients?.values() ?? []) {
      functions
        .then(({ close }) => close?.('', null, { signal: AbortSignal.timeout(1_000) }))
        // A broken connection may cause an error when it is closed.
        .catch(() => {});
    }
  }
}

/** Recognises `Refused` by its name, because the client may use another copy of splitbrain. */
const isRefusal = (error: unknown): boolean => error instanceof Error && error.name === 'Refused';

/** Returns an error with all of its causes. */
function causesOf(error: unknown): readonly NodeJS.ErrnoException[] {
  if (!(error instanceof Error)) return [];
  const inner = error instanceof AggregateError ? (error.errors as unknown[]) : [];
  return [error, ...causesOf(error.cause), ...inner.flatMap(causesOf)];
}

const saysRefused = (error: unknown): boolean => causesOf(error).some(({ code }) => code === 'ECONNREFUSED');

function describe(error: unknown): OperationError {
  const causes = causesOf(error);
  const kind = causes.find(({ code }) => typeof code === 'string')?.code ?? causes[0]?.name ?? 'thrown';
  const text =
    causes.length === 0
      ? String(error)
      : causes
          .map(({ message }) => message)
          .filter(Boolean)
          .join(': ');
  return { kind, text };
}

/** Returns the reason why a result cannot be part of a history; undefined if it can. */
function whyNoResult(f: string, result: unknown, isQuestion: boolean): string | undefined {
  if (result === undefined) {
    if (!isQuestion || !reads.has(f)) return undefined;
    return `The client's function ${f} returned undefined. Return the value, or null where there is none: ${f}: async (key) => (await get(key)) ?? null.`;
  }
  if (isJson(result)) return undefined;
  return `The client's function ${f} returned ${typeof result === 'object' ? `an object of the class ${result?.constructor.name}` : `a ${typeof result}`}. Return what JSON can say: null, true, a number, a text, a list or a plain object.`;
}

function isJson(value: unknown): boolean {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true;
  if (typeof value === 'number') return Number.isFinite(value);
  if (Array.isArray(value)) return value.every(isJson);
  if (typeof value !== 'object') return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return (prototype === null || prototype === Object.prototype) && Object.values(value).every(isJson);
}
