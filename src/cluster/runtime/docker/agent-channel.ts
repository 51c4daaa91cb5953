import { createInterface } from 'node:readline';
import { type Duplex, PassThrough } from 'node:stream';
import { PendingRequests } from '../../real/pending-requests.js';
import type { AgentLine, AgentMethods, AgentRequest } from './agent/protocol.js';
import type { Engine } from './engine.js';

interface AgentEvents {
  /** Called when the agent is ready. */
  onHello(): void;
  /** Called when the server has exited. */
  onExit(code: number | null, signal: string | null): void;
  /** Called with output of the server, or of the agent if it crashes. */
  onOutput(chunk: Buffer): void;
  /** Called once, when the connection has closed for any reason. */
  onClose(): void;
}

/** The controller's connection to a container's agent. */
export class AgentChannel {
  readonly #node: string;
  readonly #engine: Engine;
  readonly #stream: Duplex;
  readonly #events: AgentEvents;
  readonly #pending = new PendingRequests<{ readonly result: unknown } | Error>();
  #lastId = 0;
  #closeReason: Error | undefined;

  /** @param stream the container's attached standard streams */
  constructor(node: string, engine: Engine, stream: NodeJS.ReadWriteStream, events: AgentEvents) {
    this.#node = node;
    this.#engine = engine;
    this.#stream = stream as Duplex;
    this.#events = events;
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    engine.modem.demuxStream(stream, stdout, stderr);
    createInterface({ input: stdout }).on('line', (line) => this.#receive(JSON.parse(line) as AgentLine));
    stderr.on('data', (chunk: Buffer) => events.onOutput(chunk));
    for (const event of ['error', 'end', 'close']) stream.on(event, () => this.#onClose());
  }

  /** Calls a method of the agent. Rejects with its error, or if the container or the engine goes away first. */
  call<Method extends keyof AgentMethods>(
    method: Method,
    ...args: Parameters<AgentMethods[Method]>
  ): Promise<ReturnType<AgentMethods[Method]>> {
    return new Promise((resolve, reject) => {
      if (this.#closeReason) throw this.#closeReason;
      const id = ++this.#lastId;
      // The call passes through the engine, which may hang.
      const { signal, settled } = this.#engine.watch.expect();
      signal.addEventListener('abort', () => this.#pending.settle(id, signal.reason as Error));
      this.#pending.add(id, undefined, (outcome) => {
        settled();
        if (outcome instanceof Error) reject(outcome);
        else resolve(outcome.result as ReturnType<AgentMethods[Method]>);
      });
      this.#stream.write(`${JSON.stringify({ id, method, args } satisfies AgentRequest)}\n`);
    });
  }

  /** Closes the connection, which makes the agent exit. */
  close(): void {
    this.#stream.destroy();
    this.#onClose();
  }

  #receive(line: AgentLine): void {
    if ('id' in line)
      this.#pending.settle(line.id, 'error' in line ? new Error(`${this.#node}: ${line.error}`) : line);
    else if (line.event === 'hello') this.#events.onHello();
    else this.#events.onExit(line.code, line.signal);
  }

  #onClose(): void {
    if (this.#closeReason) return;
    this.#closeReason = new Error(`The container of ${this.#node} has stopped.`);
    this.#pending.settleAll(this.#closeReason);
    this.#events.onClose();
  }
}
