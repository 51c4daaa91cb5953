import { setTimeout as sleep } from 'node:timers/promises';
import type { Container } from 'dockerode';
import type { ClockSetting } from '../../api/cluster.js';
import type { Address } from '../../base/address.js';
import { ReplicaStartError } from '../processes/replica-process.js';
import { SHUT_DOWN_WITHIN_MS } from '../signal-group.js';
import { AgentChannel } from './agent-channel.js';
import type { Drops, LateSources } from './agent/protocol.js';
import type { ServerContainer } from './contained-servers.js';
import { type ContainerPlan, containerSettings } from './container-settings.js';
import { DockerError } from './docker-error.js';
import type { Engine } from './engine.js';
import { NodeDisk } from './node-disk.js';
import type { NodeLog } from './node-log.js';

/** Maximum milliseconds until a container's agent is ready, on a busy machine. */
const READY_TIMEOUT_MS = 60_000;

/** Options of a node in a container. */
export interface NodeContainerOptions extends ContainerPlan {
  readonly engine: Engine;
  readonly log: NodeLog;
  /** Called when the server crashes by itself. */
  readonly onCrash: (why: string) => void;
  /** Called when the server was killed for lack of memory, which says nothing about the target. */
  readonly onOutOfMemory: (error: DockerError) => void;
}

/** A node: a container that lives as long as the cluster, with a server that can be killed, paused and restarted. */
export class NodeContainer implements ServerContainer {
  readonly #options: NodeContainerOptions;
  #channel!: AgentChannel;
  #container!: Container;
  #disk!: NodeDisk;
  /** Addresses at which clients reach the server's ports. */
  #clientAddresses: readonly Address[] = [];
  #peerHost = '';
  #running = false;
  /** True if the server has become ready since it was started. */
  #served = false;
  #goneSince: number | undefined = -Infinity;
  /** Aborted when the server ends. */
  #ended = new AbortController();
  #exitCode: number | null = null;
  /** True while a fault ends the server. */
  #isKilling = false;
  /** True if the server ended because its disk failed. */
  #lacksDisk = false;
  /** Aborted when a fault kills or pauses a server that is still starting, so that nobody waits for its answer. */
  #interrupted = new AbortController();

  constructor(options: NodeContainerOptions) {
    this.#options = options;
  }

  get id(): string {
    return this.#options.id;
  }

  get ports(): readonly number[] {
    return this.#options.ports;
  }

  get address(): Address {
    const [first] = this.#clientAddresses;
    if (!first) throw new Error(`Node ${this.id} has no address yet.`);
    return first;
  }

  get addresses(): readonly Address[] {
    return this.#clientAddresses;
  }

  /** Time at which the server ended, by `performance.now()`; undefined while it runs. */
  get goneSince(): number | undefined {
    return this.#goneSince;
  }

  get peerHost(): string {
    return this.#peerHost;
  }

  /** Creates the container with its files and starts it. Resolves when its agent is ready. */
  async create(signal: AbortSignal): Promise<void> {
    const { engine, contents } = this.#options;
    const container = await engine.createContainer(containerSettings(this.#options));
    this.#container = container;
    signal.throwIfAborted();
    for (const { tar, path } of contents.files) {
      await container.putArchive(tar, { path });
      signal.throwIfAborted();
    }
    const stream = await container.attach({
      stream: true,
      hijack: true,
      stdin: true,
      stdout: true,
      stderr: true,
    });
    await this.#listen(stream, signal);
    await this.#findAddress();
    // An engine that does not allow packet filters in containers fails here, and not in the middle of the run.
    await this.drop({ sources: [], lossy: [] });
  }

  /** Starts the container. Resolves when its agent is ready. */
  #listen(stream: NodeJS.ReadWriteStream, signal: AbortSignal): Promise<void> {
    const { engine, log } = this.#options;
    return new Promise((resolve, reject) => {
      const fail = (why: string): void =>
        reject(new Error(`The container of ${this.id} ${why}.\n${log.tail()}`));
      const timer = setTimeout(() => fail(`was not ready within ${READY_TIMEOUT_MS} ms`), READY_TIMEOUT_MS);
      const abort = (): void => reject(signal.reason as Error);
      signal.addEventListener('abort', abort);
      const settled = (): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', abort);
      };
      this.#channel = new AgentChannel(this.id, engine, stream, {
        onHello: () => {
          settled();
          resolve();
        },
        onExit: ({ code, signal }) => this.#onExit(code, signal),
        onOutput: (chunk) => log.write(chunk),
        onClose: () => {
          settled();
          fail('ended before it was ready');
          this.#onExit(null, null);
        },
      });
      const { hasFaultyDisk, servers } = this.#options;
      this.#disk = new NodeDisk(this.#channel, log, hasFaultyDisk, servers.diskMb !== undefined);
      this.#container.start().catch((error: Error) => {
        settled();
        reject(error);
      });
    });
  }

  /**
   * Starts the server unless it runs. Resolves when it is ready, or was killed or paused before. Rejects with the end
   * of its log if it does not become ready; the server does not run then.
   */
  async start(signal?: AbortSignal): Promise<void> {
    if (this.#running) return;
    const { log, servers } = this.#options;
    const program = servers.programOf(this.id);
    this.#running = true;
    this.#lacksDisk = false;
    const interrupted = (this.#interrupted = new AbortController());
    const ended = (this.#ended = new AbortController());
    this.#served = false;
    this.#goneSince = undefined;
    log.note('started');
    try {
      const { pid } = await this.#channel.ask({ do: 'start', program });
      const over = AbortSignal.any([ended.signal, interrupted.signal, ...(signal ? [signal] : [])]);
      await servers.serves(this, pid, over);
      this.#served = true;
    } catch (error) {
      signal?.throwIfAborted();
      if (interrupted.signal.aborted) return;
      const byItself = ended.signal.aborted;
      await this.kill();
      // Without a process, no event will report its end.
      this.#running = false;
      this.#lacksDisk = this.#disk.endsServers;
      if (this.#lacksDisk) return;
      const why = byItself
        ? `it ended with exit code ${this.#exitCode ?? 'unknown'}`
        : (error as Error).message;
      const text = `Node ${this.id} did not start: ${why}.\n${log.tail()}`;
      // A failure of the engine is not the target's fault.
      throw error instanceof DockerError
        ? new DockerError(text)
        : new ReplicaStartError(text, this.#exitCode ?? undefined);
    }
  }

  listens(): Promise<boolean> {
    return this.#channel.ask({ do: 'try', host: this.#peerHost, ports: this.ports });
  }

  /** Ends the server with kill -9, even while it is paused. Resolves when it is gone. */
  async kill(): Promise<void> {
    this.#interrupted.abort();
    this.#isKilling = true;
    this.#lacksDisk = false;
    try {
      await this.#channel.ask({ do: 'kill' });
    } finally {
      this.#isKilling = false;
    }
  }

  /** Tells the server to end, and kills it if it does not. Resolves when it is gone. */
  async shutDown(): Promise<void> {
    if (!this.#running) return;
    this.#interrupted.abort();
    this.#isKilling = true;
    const ended = this.#ended.signal;
    await this.#channel.ask({ do: 'shut-down' });
    this.#options.log.note('told to end');
    await sleep(SHUT_DOWN_WITHIN_MS, undefined, { signal: ended }).catch(() => {});
    await this.kill();
  }

  /** Ends the server as `kill` does. Its disk then loses what was not synced, if it can. */
  async losePower(): Promise<void> {
    await this.kill();
    await this.#disk.losePower();
  }

  /** Stops the server without ending it. Does nothing if it does not run. */
  async pause(): Promise<void> {
    const interrupted = this.#interrupted;
    if (!(await this.#channel.ask({ do: 'pause' }))) return;
    interrupted.abort();
    this.#options.log.note('paused');
  }

  async resume(): Promise<void> {
    if (await this.#channel.ask({ do: 'resume' })) this.#options.log.note('resumed');
  }

  /** Drops these packets from now on, and no others. */
  async drop(drops: Drops): Promise<void> {
    await this.#channel.ask({ do: 'drop', drops });
  }

  /** Lets packets from these sources arrive late from now on, and from no others. */
  async delay(sources: LateSources): Promise<void> {
    await this.#channel.ask({ do: 'delay', sources });
  }

  /** The node's disk. Mend it with `mendDisk`. */
  get disk(): Omit<NodeDisk, 'heal'> {
    return this.#disk;
  }

  /** Mends the disk, and restarts the server if it ended because the disk failed. */
  async healDisk(): Promise<void> {
    if ((await this.#disk.heal()) && this.#lacksDisk) await this.start();
  }

  async setClock(setting: ClockSetting): Promise<void> {
    await this.#channel.ask({ do: 'clock', setting });
  }

  /** Closes the connection to the agent. The container then ends by itself, but removing it is faster. */
  close(): void {
    // There is no channel if the container could not be created.
    (this.#channel as AgentChannel | undefined)?.close();
    this.#options.log.close();
  }

  async #findAddress(): Promise<void> {
    const { network } = this.#options;
    const { NetworkSettings } = await this.#container.inspect();
    this.#peerHost = NetworkSettings.Networks[network.name]?.IPAddress ?? '';
    if (this.#peerHost === '') throw new Error(`The engine gave the container of ${this.id} no address.`);
    this.#clientAddresses = this.ports.map((port) =>
      network.reach === 'published-port'
        ? { host: '127.0.0.1', port: Number(NetworkSettings.Ports[`${port}/tcp`]?.[0]?.HostPort) }
        : { host: this.#peerHost, port },
    );
  }

  #onExit(code: number | null, signal: string | null): void {
    if (!this.#running) return;
    this.#running = false;
    this.#goneSince = performance.now();
    this.#exitCode = code;
    const how = code === null ? `by ${signal ?? 'the end of its container'}` : `with exit code ${code}`;
    const { id, log, servers, memoryMb, onCrash, onOutOfMemory } = this.#options;
    log.note(`ended ${how}`);
    this.#ended.abort();
    const isStarved =
      (signal === 'SIGKILL' && !this.#isKilling) ||
      (signal === 'SIGABRT' && /out of memory/i.test(log.tail()));
    if (isStarved) {
      onOutOfMemory(
        new DockerError(
          `Replica ${id} was ended by ${signal}, most likely for lack of memory: its container may use ${memoryMb} MB. Set --container-memory to more, or lower --rate or --time-limit.`,
        ),
      );
      return;
    }
    if (this.#isKilling) return;
    this.#lacksDisk = this.#disk.endsServers;
    if (this.#lacksDisk) return;
    if (this.#disk.endedServers) {
      this.start().catch((error: Error) => onCrash(error.message));
      return;
    }
    const why = servers.crashOf({ code, how, served: this.#served, log: log.tail() });
    if (why !== undefined) onCrash(why);
  }
}
