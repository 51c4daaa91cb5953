// Creates the two containers of one node, and presents them as a machine.

import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Container, ImageInspectInfo } from 'dockerode';
import { type Address, formatAddress } from '../../../base/address.js';
import { whenAllSettled, withTimeout } from '../../../base/timeout.js';
import type { FilteredNode } from '../../network/packet-filter.js';
import { DockerError } from '../../real/errors.js';
import type { NodeLog } from '../../real/node-log.js';
import { ProcessNode } from '../../real/process-node.js';
import type { ClusterContext, Command, Exit, Program } from '../../real/runtime.js';
import { AgentChannel } from './agent-channel.js';
import { WORK_DIR } from './agent/protocol.js';
import type { CodeArchive } from './code-archive.js';
import {
  type ContainerSpec,
  DEFAULT_DATA_DIR,
  holderSettings,
  serverSettings,
} from './container-settings.js';
import type { Engine } from './engine.js';

/** How long a container may take to start on a busy machine. */
const START_TIMEOUT_MS = 60_000;
const GREETING_TIMEOUT_MS = 10_000;

/** Everything that a node's containers are made from. */
export interface NodeSpec extends ContainerSpec {
  readonly engine: Engine;
  readonly code: CodeArchive & { readonly agent: string };
  /** A tar archive of the working directory, if commands run in a copy of it. */
  readonly workDir: Buffer | undefined;
  /** The entrypoint, command and other defaults of the server's image. */
  readonly imageConfig: Partial<ImageInspectInfo['Config']> & { readonly StopSignal?: string };
  readonly skewsClock: boolean;
}

/** Fills in what a command leaves to the image, and translates the paths of this machine. */
function inContainer(
  command: Command,
  { Entrypoint, Cmd, WorkingDir, StopSignal }: NodeSpec['imageConfig'],
): Command {
  const { args, cwd, stopSignal } = command;
  const [program = '', ...rest] = command.argv
    ? [...command.argv, ...(args ?? [])]
    : [Entrypoint ?? [], args ?? Cmd ?? []].flat();
  if (program === '')
    throw new DockerError('The image has no ENTRYPOINT or CMD. Add a command to the server’s definition.');
  return {
    ...command,
    argv: [program === process.execPath ? 'node' : program, ...rest],
    cwd: cwd === undefined ? WorkingDir || '/' : WORK_DIR,
    stopSignal: stopSignal ?? (StopSignal?.startsWith('SIG') ? (StopSignal as NodeJS.Signals) : undefined),
  };
}

/** A holder and the server's container. Both live as long as the cluster; killing the node kills only its server. */
export class NodeContainers {
  readonly #spec: NodeSpec;
  readonly #context: ClusterContext;
  readonly #program: Program;
  readonly #log: NodeLog;
  #agent: AgentChannel | undefined;
  #node: ProcessNode | undefined;
  /** Aborted if the connection to the agent breaks. */
  readonly #broken = new AbortController();

  constructor(spec: NodeSpec, context: ClusterContext, program: Program) {
    this.#spec = spec;
    this.#context = context;
    this.#program = program;
    this.#log = context.log(spec.id);
  }

  /** Creates and starts both containers, but not the server. */
  async create(signal: AbortSignal): Promise<FilteredNode & { readonly node: ProcessNode }> {
    const spec = this.#spec;
    const { engine, name, labels, workDir, dataDir = DEFAULT_DATA_DIR, skewsClock } = spec;
    await engine.createVolume({ Name: name, Labels: labels });
    const holder = await engine.createContainer(holderSettings(spec));
    signal.throwIfAborted();
    const [agent, server] = await whenAllSettled([
      this.#startHolder(holder, signal),
      engine.createContainer(serverSettings(spec, holder.id)),
    ]);
    if (workDir) await holder.putArchive(workDir, { path: WORK_DIR });
    signal.throwIfAborted();
    const [addresses] = await whenAllSettled([this.#findAddresses(holder, agent), server.start()]);
    const disk = spec.hasFaultyDisk ? 'faulty' : spec.diskMb > 0 ? 'small' : 'plain';
    await this.#withinStartTime(agent.service('holder').setUp({ dataDir, disk, skewsClock }), signal);
    this.#node = this.#createNode(agent, dataDir);
    return { ...addresses, filter: agent.service('filter'), node: this.#node };
  }

  /** Makes the containers outlive the controller. */
  async detach(): Promise<void> {
    await this.#agent?.service('holder').detach();
  }

  /** Disconnects from the agent, if the holder got that far. */
  close(): void {
    this.#agent?.close();
  }

  async #startHolder(holder: Container, signal: AbortSignal): Promise<AgentChannel> {
    const { id, engine, code } = this.#spec;
    const greeted = new AbortController();
    const hello = once(greeted.signal, 'abort');
    const agent = (this.#agent = await AgentChannel.open(id, engine, holder.id, {
      onEvent: (line) => {
        if (line.event === 'exit') this.#node?.onExit(line.exit);
        else if (line.event === 'crashPoint') this.#node?.onCrashPoint();
        else greeted.abort();
      },
      onOutput: (chunk) => this.#log.write(chunk),
      onBroken: (error) => {
        this.#broken.abort(error);
        this.#node?.onExit({ wasSpawned: true, code: null, description: 'exited with its container' });
      },
    }));
    await holder.start();
    agent.boot(code);
    await this.#withinStartTime(hello, signal);
    return agent;
  }

  async #withinStartTime(step: Promise<unknown>, signal: AbortSignal): Promise<void> {
    const timeout = `The container of ${this.#spec.id} was not ready within ${START_TIMEOUT_MS / 1000} s.`;
    // The step may fail after the wait has ended.
    step.catch(() => {});
    try {
      await withTimeout(
        START_TIMEOUT_MS,
        timeout,
        () => step,
        AbortSignal.any([signal, this.#broken.signal]),
      );
    } catch (error) {
      signal.throwIfAborted();
      throw new DockerError(`${(error as Error).message}\n${this.#log.tail()}`);
    }
  }

  async #findAddresses(holder: Container, agent: AgentChannel): Promise<Omit<FilteredNode, 'filter'>> {
    const { id, name, network, ports } = this.#spec;
    const { NetworkSettings } = await holder.inspect();
    const host = NetworkSettings.Networks[network.name]?.IPAddress ?? '';
    if (host === '') throw new DockerError(`The engine assigned no address to the container of ${id}.`);
    const direct = (port: number): Address => ({ host, port });
    const published = (port: number, protocol = 'tcp'): Address => ({
      host: '127.0.0.1',
      port: Number(NetworkSettings.Ports[`${port}/${protocol}`]?.[0]?.HostPort),
    });
    const outside = network.reach === 'published-port' ? published : direct;
    const byName = (addressOf: (port: number, protocol: string) => Address): Record<string, Address> =>
      Object.fromEntries(
        this.#program.ports.map((port, index) => [
          port.name,
          addressOf(ports[index] as number, port.isUdpOnly ? 'udp' : 'tcp'),
        ]),
      );
    const [first = 0] = ports;
    await agent.service('holder').greet(first, name);
    await requireReachable(outside(first), name);
    const tcpPorts = ports.filter((_, index) => !this.#program.ports[index]?.isUdpOnly);
    return { host, tcpPorts, inside: byName(direct), outside: byName(outside) };
  }

  #createNode(agent: AgentChannel, dataDir: string): ProcessNode {
    const { id, imageConfig } = this.#spec;
    const remote = agent.service('processes');
    return new ProcessNode(id, this.#context, this.#program, {
      dataDir,
      processes: {
        start: async (command) => remote.start(inContainer(command, imageConfig)),
        shutDown: remote.shutDown,
        kill: remote.kill,
        pause: remote.pause,
        resume: remote.resume,
        state: remote.state,
      },
      disk: agent.service('disk'),
      clock: agent.service('clock'),
      diagnose: (exit) => this.#diagnose(exit),
    });
  }

  #diagnose({ description, signal, isOutOfMemory }: Exit): Error | undefined {
    const { id, memoryMb } = this.#spec;
    if (this.#broken.signal.aborted)
      return new DockerError(`The container of ${id} has stopped.\n${this.#log.tail()}`);
    // V8 sizes its heap by the limit, and aborts before the kernel has to step in.
    if (!isOutOfMemory && !(signal === 'SIGABRT' && /out of memory/i.test(this.#log.tail())))
      return undefined;
    return new DockerError(
      `Node ${id} ran out of memory and ${description}: its container is limited to ${memoryMb} MB. Raise --container-memory, or lower --rate or --time-limit.`,
    );
  }
}

/** Checks that clients will reach a node, by expecting its agent's greeting at its address. */
async function requireReachable({ host, port }: Address, greeting: string): Promise<void> {
  const receive = (signal: AbortSignal): Promise<string> => text(connect({ host, port, signal }));
  const problem = await withTimeout(GREETING_TIMEOUT_MS, 'no response', receive).then(
    (received) => (received === greeting ? undefined : 'the node did not respond there'),
    ({ code, message }: NodeJS.ErrnoException) => code ?? message,
  );
  if (problem === undefined) return;
  throw new DockerError(
    `This machine cannot reach the containers at ${formatAddress({ host, port })} (${problem}), so clients could not either. The engine probably runs in another network, as it does with Docker-in-Docker or a mounted socket. Run splitbrain next to the engine, for example in a container with --network host.`,
  );
}
