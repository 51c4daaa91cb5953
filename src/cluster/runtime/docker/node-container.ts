import { setTimeout as sleep } from 'node:timers/promises';
import type { Container } from 'dockerode';
import type { Address } from '../../../base/address.js';
import { anySignal } from '../../../base/timeout.js';
import { DockerError, NodeStartError } from '../../real/errors.js';
import type { NodeLog } from '../../real/node-log.js';
import { describeExit, SHUTDOWN_TIMEOUT_MS } from '../../real/process-group.js';
import type { SupervisedNode } from '../../real/supervisor.js';
import { AgentChannel } from './agent-channel.js';
import { containerSettings, type ContainerSpec } from './container-settings.js';
import type { Engine } from './engine.js';
import { NodeDisk } from './node-disk.js';

/** How long a container's agent may take to start on a busy machine. */
const AGENT_TIMEOUT_MS = 60_000;

interface NodeContainerOptions extends ContainerSpec {
  readonly engine: Engine;
  readonly log: NodeLog;
  readonly onCrash: (reason: string) => void;
  /** Called when the server was killed for lack of memory, which says nothing about the target. */
  readonly onOutOfMemory: (error: DockerError) => void;
}

/** A node: a container that lives as long as the cluster, with a server that can be killed, paused and restarted. */
export class NodeContainer implements SupervisedNode {
  readonly id: string;
  readonly ports: readonly number[];
  /** Available after `create`, as are `disk` and the addresses. */
  agent!: AgentChannel;
  disk!: NodeDisk;
  /** The container's IP address in the run's network. */
  peerHost = '';
  /** The addresses at which clients reach each port. */
  addresses: readonly Address[] = [];
  /** Since when the server has been down, by `performance.now()`. Undefined while it is running. */
  downSince: number | undefined = -Infinity;
  readonly #options: NodeContainerOptions;
  #isRunning = false;
  /** Whether the server has become ready since its last start. */
  #wasReady = false;
  /** Aborted when the server exits. */
  #exited = new AbortController();
  /** Aborted when a fault kills or pauses a server that is still starting. */
  #interrupted = new AbortController();
  #isBeingKilled = false;
  /** Whether the server exited because its disk is failing. */
  #awaitsDisk = false;

  constructor(options: NodeContainerOptions) {
    this.#options = options;
    this.id = options.id;
    this.ports = options.ports;
  }

  /** Creates and starts the container, but not the server. */
  async create(signal: AbortSignal): Promise<void> {
    const { engine, contents } = this.#options;
    const container = await engine.createContainer(containerSettings(this.#options));
    signal.throwIfAborted();
    for (const { tar, path } of contents.files) {
      await container.putArchive(tar, { path });
      signal.throwIfAborted();
    }
    await this.#startAgent(container, signal);
    await this.#findAddresses(container);
    // If the engine does not allow packet filters, fail now and not in the middle of the run.
    await this.agent.call('setDrops', { sources: [], lossy: [] });
  }

  async start(signal?: AbortSignal): Promise<void> {
    if (this.#isRunning) return;
    const { log, program } = this.#options;
    const command = program.commandOf(this.id);
    const interrupted = (this.#interrupted = new AbortController());
    const exited = (this.#exited = new AbortController());
    this.#isRunning = true;
    this.#awaitsDisk = false;
    this.#wasReady = false;
    this.downSince = undefined;
    log.note('started');
    try {
      const pid = await this.agent.call('start', command);
      await program.untilReady(this.id, pid, anySignal(signal, exited.signal, interrupted.signal));
      this.#wasReady = true;
    } catch (error) {
      signal?.throwIfAborted();
      if (interrupted.signal.aborted) return;
      const { message } = (exited.signal.reason ?? error) as Error;
      await this.kill();
      // If the program could not be spawned, there is no exit event to reset this.
      this.#isRunning = false;
      this.#awaitsDisk = this.disk.isFailing;
      if (this.#awaitsDisk) return;
      const text = `Node ${this.id} did not start: ${message}.\n${log.tail()}`;
      // The target is not to blame for a failure of the engine.
      throw error instanceof DockerError ? new DockerError(text) : new NodeStartError(text);
    }
  }

  /** Returns whether all ports accept connections at the address that peers use. */
  isListening(): Promise<boolean> {
    return this.agent.call('isListening', this.peerHost, this.ports);
  }

  async kill(): Promise<void> {
    this.#interrupted.abort();
    this.#isBeingKilled = true;
    this.#awaitsDisk = false;
    await this.agent.call('kill').finally(() => (this.#isBeingKilled = false));
  }

  async shutDown(): Promise<void> {
    if (!this.#isRunning) return;
    this.#interrupted.abort();
    this.#isBeingKilled = true;
    const { signal } = this.#exited;
    await this.agent.call('shutDown');
    this.#options.log.note('shutting down');
    await sleep(SHUTDOWN_TIMEOUT_MS, undefined, { signal }).catch(() => {});
    await this.kill();
  }

  async pause(): Promise<void> {
    const interrupted = this.#interrupted;
    if (!(await this.agent.call('signal', 'SIGSTOP'))) return;
    interrupted.abort();
    this.#options.log.note('paused');
  }

  async resume(): Promise<void> {
    if (await this.agent.call('signal', 'SIGCONT')) this.#options.log.note('resumed');
  }

  /** Heals the disk, and restarts the server if the failure made it exit. */
  async healDisk(): Promise<void> {
    if ((await this.disk.heal()) && this.#awaitsDisk) await this.start();
  }

  /** Disconnects from the agent, if the container got that far. */
  close(): void {
    (this.agent as AgentChannel | undefined)?.close();
  }

  async #startAgent(container: Container, signal: AbortSignal): Promise<void> {
    const { engine, log, hasFaultyDisk, program } = this.#options;
    const stream = await container.attach({
      stream: true,
      hijack: true,
      stdin: true,
      stdout: true,
      stderr: true,
    });
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve, reject) => {
      const fail = (problem: string): void =>
        reject(new Error(`The container of ${this.id} ${problem}.\n${log.tail()}`));
      timer = setTimeout(() => fail(`was not ready within ${AGENT_TIMEOUT_MS} ms`), AGENT_TIMEOUT_MS);
      signal.addEventListener('abort', () => reject(signal.reason as Error));
      this.agent = new AgentChannel(this.id, engine, stream, {
        onHello: resolve,
        onExit: (code, exitSignal) => this.#onExit(code, exitSignal),
        onOutput: (chunk) => log.write(chunk),
        onClose: () => {
          fail('stopped before it was ready');
          this.#onExit(null, null);
        },
      });
      this.disk = new NodeDisk(this.agent, log, hasFaultyDisk, program.diskMb !== undefined);
      container.start().catch(reject);
    }).finally(() => clearTimeout(timer));
  }

  async #findAddresses(container: Container): Promise<void> {
    const { network } = this.#options;
    const { NetworkSettings } = await container.inspect();
    this.peerHost = NetworkSettings.Networks[network.name]?.IPAddress ?? '';
    if (this.peerHost === '')
      throw new Error(`The engine assigned no address to the container of ${this.id}.`);
    this.addresses = this.ports.map((port) =>
      network.reach === 'published-port'
        ? { host: '127.0.0.1', port: Number(NetworkSettings.Ports[`${port}/tcp`]?.[0]?.HostPort) }
        : { host: this.peerHost, port },
    );
  }

  #onExit(code: number | null, signal: string | null): void {
    if (!this.#isRunning) return;
    const { log, program, memoryMb, onCrash, onOutOfMemory } = this.#options;
    const description =
      code === null && signal === null ? 'exited with its container' : describeExit(code, signal);
    this.#isRunning = false;
    this.downSince = performance.now();
    log.note(description);
    this.#exited.abort(new Error(`it ${description}`));
    const wasOomKilled = signal === 'SIGKILL' && !this.#isBeingKilled;
    if (wasOomKilled || (signal === 'SIGABRT' && /out of memory/i.test(log.tail()))) {
      const message = `Replica ${this.id} was terminated by ${signal}, most likely for lack of memory: its container is limited to ${memoryMb} MB. Raise --container-memory, or lower --rate or --time-limit.`;
      return onOutOfMemory(new DockerError(message));
    }
    if (this.#isBeingKilled) return;
    this.#awaitsDisk = this.disk.isFailing;
    if (this.#awaitsDisk) return;
    if (this.disk.hasFailedRecently) return void this.start().catch((error: Error) => onCrash(error.message));
    const reason = program.crashReasonOf({
      code,
      description,
      wasReady: this.#wasReady,
      logTail: log.tail(),
    });
    if (reason !== undefined) onCrash(reason);
  }
}
