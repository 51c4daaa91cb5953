import { setTimeout as sleep } from 'node:timers/promises';
import { CLIENTS, type ClockSetting, type FaultPort, type Link } from '../../../api/cluster.js';
import type { Command, ExistingNode, FaultCommands } from '../../../api/existing.js';
import { formatAddress } from '../../../base/address.js';
import { ExistingClusterError } from '../../real/errors.js';
import { connectionError } from '../../real/probes.js';
import type { RealTime } from '../../real/real-time.js';
import { errorsOf, type InjectedFaults, type NodeCommand } from './injected-faults.js';

const POLL_MS = 50;

/** The command that undoes each fault command. */
const inverseOf = {
  kill: 'restart',
  pause: 'resume',
  partition: 'heal',
  setClock: 'resetClock',
  fillDisk: 'freeDisk',
} as const;

type FaultName = keyof typeof inverseOf;

/** The argument of a command: a node, or the receiving end of a link. */
type Subject = ExistingNode & { readonly from?: ExistingNode };

const idOf = (name: FaultName, node: string, from = ''): string => `${name} ${node} ${from}`;

const isCommand = (value: unknown): value is Command =>
  Array.isArray(value)
    ? value.length > 0 && value.every((arg) => typeof arg === 'string' || typeof arg === 'number')
    : typeof value === 'string' && value.trim() !== '';

interface CommandFaultsOptions {
  readonly nodes: readonly string[];
  readonly nodeOf: (node: string) => ExistingNode;
  readonly commands: FaultCommands;
  /** How long a restarted node may take to accept connections. */
  readonly startTimeoutMs: number;
  readonly time: RealTime;
  readonly injected: InjectedFaults;
}

/** Implements `FaultPort` with the user's commands. However faults overlap, each is injected once and undone once. */
export class CommandFaults {
  readonly port: FaultPort;
  /** For each killed node, when it was first seen to refuse connections, by `performance.now()`. */
  readonly downSince = new Map<string, number>();
  readonly #options: CommandFaultsOptions;
  /** Partitioned client links. They are emulated here, because a real one could also block the commands. */
  readonly #blockedClientLinks = new Set<string>();
  #isStopping = false;

  constructor(options: CommandFaultsOptions) {
    this.#options = options;
    const kill = (nodes: readonly string[]): Promise<void> => this.#each(nodes, (node) => this.#kill(node));
    this.port = {
      nodes: options.nodes,
      after: options.time.after,
      partition: (links) => this.#setBlocked(links, true),
      heal: (links) => this.#setBlocked(links, false),
      impair: () => Promise.reject(new Error('The links of an existing cluster can only be partitioned.')),
      kill,
      shutDown: kill,
      restart: (nodes) => this.#restart(nodes),
      pause: (nodes) =>
        this.#each(nodes, async (node) => this.#has('kill', node) || this.#inject('pause', node)),
      resume: (nodes) => this.#each(nodes, (node) => this.#undo('pause', node)),
      setClock: (node, setting) => this.#each([node], () => this.#setClock(node, setting)),
      failDisk: (nodes) => this.#each(nodes, (node) => this.#inject('fillDisk', node)),
      healDisk: (nodes) => this.#each(nodes, (node) => this.#undo('fillDisk', node)),
    };
  }

  /** Returns whether a link to or from the clients is partitioned. */
  isBlocked(...link: Link): boolean {
    return this.#blockedClientLinks.has(link.join(' '));
  }

  /** Undoes all faults and waits for restarted nodes. Returns the errors. */
  async stop(): Promise<readonly Error[]> {
    this.#isStopping = true;
    const killed = this.#options.nodes.filter((node) => this.#has('kill', node));
    const errors = await this.#options.injected.undoAll();
    const restarted = killed.filter((node) => !this.#has('kill', node));
    return [...errors, ...(await errorsOf(restarted.map((node) => this.#untilReachable(node))))];
  }

  #command(name: keyof FaultCommands, context: Subject): NodeCommand {
    const create = this.#options.commands[name] as ((context: Subject) => unknown) | undefined;
    if (!create) throw new Error(`existing({ commands }) has no ${name}.`);
    const command = create(context);
    if (isCommand(command)) return { name, node: context.node, from: context.from?.node, command };
    throw new ExistingClusterError(
      `The ${name} command for ${context.node} is ${JSON.stringify(command) ?? 'undefined'}. Return an array or a string: ${name}: ({ host }) => ['ssh', host, '…'].`,
    );
  }

  #has(name: FaultName, node: string): boolean {
    return this.#options.injected.has(idOf(name, node));
  }

  /** Injects a fault unless it is already in effect. */
  async #inject(name: FaultName, node: string, from?: string): Promise<void> {
    const { injected, nodeOf } = this.#options;
    const id = idOf(name, node, from);
    if (injected.has(id)) return;
    const context = { ...nodeOf(node), ...(from !== undefined && { from: nodeOf(from) }) };
    await injected.inject(id, this.#command(name, context), this.#command(inverseOf[name], context));
  }

  #undo(name: FaultName, node: string, from?: string): Promise<void> {
    return this.#options.injected.undo(idOf(name, node, from));
  }

  /** Queues an action on each of these nodes. */
  #each(nodes: readonly string[], action: (node: string) => Promise<unknown>): Promise<void> {
    const run = async (node: string): Promise<void> => {
      if (!this.#isStopping) await action(node);
    };
    return this.#failingRun(nodes.map((node) => this.#options.injected.enqueue(node, () => run(node))));
  }

  /** Waits for all steps. An error also rejects the run, because the state of the cluster is then unknown. */
  async #failingRun(steps: readonly Promise<void>[]): Promise<void> {
    try {
      await Promise.all(steps);
    } catch (error) {
      this.#options.time.fail(error as Error);
      throw error;
    }
  }

  async #setBlocked(links: readonly Link[], isBlocked: boolean): Promise<void> {
    const changes = links.map(async ([from, to]) => {
      if (from === CLIENTS || to === CLIENTS)
        this.#blockedClientLinks[isBlocked ? 'add' : 'delete'](`${from} ${to}`);
      else
        await this.#each([to], () =>
          isBlocked ? this.#inject('partition', to, from) : this.#undo('partition', to, from),
        );
    });
    await Promise.all(changes);
  }

  async #kill(node: string): Promise<void> {
    if (this.#has('kill', node)) return;
    // Some tools cannot kill a frozen process.
    await this.#undo('pause', node);
    await this.#inject('kill', node);
    const error = await connectionError(this.#options.nodeOf(node));
    if (error === 'ECONNREFUSED') this.downSince.set(node, performance.now());
  }

  async #restart(nodes: readonly string[]): Promise<void> {
    await this.#each(nodes, (node) => {
      this.downSince.delete(node);
      return this.#undo('kill', node);
    });
    // This waits outside the node's queue, because the node may become reachable only after a partition has healed.
    await this.#failingRun(nodes.map((node) => this.#untilReachable(node)));
  }

  #setClock(node: string, setting: ClockSetting): Promise<void> {
    if (setting.offsetMs === 0 && setting.driftPpm === 0) return this.#undo('setClock', node);
    const { injected, nodeOf } = this.#options;
    const command = this.#command('setClock', { ...nodeOf(node), ...setting });
    return injected.inject(idOf('setClock', node), command, this.#command('resetClock', nodeOf(node)));
  }

  /** Resolves when a restarted node accepts connections, or has been killed or paused again. */
  async #untilReachable(node: string): Promise<void> {
    const { nodeOf, startTimeoutMs } = this.#options;
    const deadline = performance.now() + startTimeoutMs;
    for (;;) {
      const error = await connectionError(nodeOf(node));
      if (error === undefined || this.#has('kill', node) || this.#has('pause', node)) return;
      if (performance.now() > deadline) {
        throw new ExistingClusterError(
          `Node ${node} was not reachable at ${formatAddress(nodeOf(node))} within ${startTimeoutMs / 1000} s of its restart command: ${error}.`,
        );
      }
      await sleep(POLL_MS);
    }
  }
}
