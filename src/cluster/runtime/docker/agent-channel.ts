// The controller's connection to a holder's agent, over the container's standard streams.

import { createInterface } from 'node:readline';
import { type Duplex, PassThrough } from 'node:stream';
import { DockerError } from '../../real/errors.js';
import { PendingRequests } from '../../real/pending-requests.js';
import type { AgentEvent, AgentLine, AgentRequest, AgentServices } from './agent/protocol.js';
import type { CodeArchive } from './code-archive.js';
import type { Engine } from './engine.js';

/**
 * The holder's command. It reads the code from the first line of input and runs the agent. This is much faster than
 * copying files into a container, and unlike code in the image it needs no rebuild after a change.
 */
export const BOOTSTRAP = `
const { mkdirSync, writeFileSync } = require('node:fs');
const lines = require('node:readline').createInterface({ input: process.stdin });
lines.once('line', async (line) => {
  const { files, main } = JSON.parse(line);
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(require('node:path').dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  await (await import(main)).runAgent(lines);
});`;

interface ChannelListener {
  onEvent(event: AgentEvent): void;
  /** Called with output of the server, or of the agent if it crashes. */
  onOutput(chunk: Buffer): void;
  /** Called if the connection breaks, unless `close` was called. */
  onBroken(error: DockerError): void;
}

/** Attaches to a container. Dockerode's `attach` sends a request body, which Podman would pass on to standard input. */
function attach(engine: Engine, container: string): Promise<Duplex> {
  const request = {
    path: `/containers/${container}/attach?`,
    method: 'POST',
    options: { stream: true, stdin: true, stdout: true, stderr: true },
    file: Buffer.alloc(0),
    isStream: true,
    hijack: true,
    openStdin: true,
    statusCodes: { 200: true },
  };
  return new Promise((resolve, reject) =>
    engine.modem.dial(request, (error, stream) => (error ? reject(error) : resolve(stream as Duplex))),
  );
}

/** A connection to an agent. */
export class AgentChannel {
  readonly #node: string;
  readonly #engine: Engine;
  readonly #stream: Duplex;
  readonly #pending = new PendingRequests<{ readonly result: unknown } | Error>();
  #lastId = 0;
  #closeReason: DockerError | undefined;

  private constructor(node: string, engine: Engine, stream: Duplex, listener: ChannelListener) {
    this.#node = node;
    this.#engine = engine;
    this.#stream = stream;
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    engine.modem.demuxStream(stream, stdout, stderr);
    createInterface({ input: stdout }).on('line', (text) => {
      const line = JSON.parse(text) as AgentLine;
      if ('event' in line) listener.onEvent(line);
      else this.#pending.settle(line.id, 'error' in line ? new DockerError(`${node}: ${line.error}`) : line);
    });
    stderr.on('data', (chunk: Buffer) => listener.onOutput(chunk));
    for (const event of ['error', 'end', 'close'])
      stream.on(event, () => this.#closeReason ?? listener.onBroken(this.close()));
  }

  /** Connects to a holder that has not been started yet. */
  static async open(
    node: string,
    engine: Engine,
    container: string,
    listener: ChannelListener,
  ): Promise<AgentChannel> {
    return new AgentChannel(node, engine, await attach(engine, container), listener);
  }

  /** Sends the code to a holder that has been started. The agent responds with the event `hello`. */
  boot({ files, agent }: CodeArchive & { readonly agent: string }): void {
    this.#stream.write(`${JSON.stringify({ files, main: agent })}\n`);
  }

  /** Returns a proxy for a service. A call rejects with its error, or if the container or the engine goes away first. */
  service<Name extends keyof AgentServices>(service: Name): AgentServices[Name] {
    const call =
      (method: string) =>
      (...args: unknown[]): Promise<unknown> =>
        this.#call({ id: ++this.#lastId, service, method, args });
    return new Proxy({}, { get: (_, method) => call(String(method)) }) as AgentServices[Name];
  }

  /** Closes the connection, which makes the agent exit. Returns the error with which calls are rejected from now on. */
  close(): DockerError {
    this.#closeReason ??= new DockerError(`The container of ${this.#node} has stopped.`);
    this.#stream.destroy();
    this.#pending.settleAll(this.#closeReason);
    return this.#closeReason;
  }

  #call(request: AgentRequest): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#closeReason) throw this.#closeReason;
      // The call passes through the engine, which may hang.
      const { signal, settled } = this.#engine.watch.expect();
      signal.addEventListener('abort', () => this.#pending.settle(request.id, signal.reason as Error));
      this.#pending.add(request.id, undefined, (outcome) => {
        settled();
        if (outcome instanceof Error) reject(outcome);
        else resolve(outcome.result);
      });
      this.#stream.write(`${JSON.stringify(request)}\n`);
    });
  }
}
