import { setTimeout as sleep } from 'node:timers/promises';
import { CLIENTS, type ClockSetting, type Link } from '../../../api/cluster.js';
import type { Command, ExistingNode, FaultCommands, VerifyCommands } from '../../../api/existing.js';
import { formatAddress } from '../../../base/address.js';
import { LinkStates } from '../../network/link-state.js';
import { ExistingClusterError } from '../../real/errors.js';
import { connectionError } from '../../real/probes.js';
import type { RealTime } from '../../real/real-time.js';
import { correctClock, healthyDisk, type LinkChange, type NodeControl } from '../../real/runtime.js';
import { errorsOf, type InjectedFaults, type NodeCommand } from './injected-faults.js';

const POLL_MS = 50;
const PROBE_TIMEOUT_MS = 1_000;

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
  readonly verify: VerifyCommands;
  /** Runs a command, and rejects unless it exits with 0. */
  readonly run: (command: NodeCommand) => Promise<void>;
  /** How long a restarted node may take to accept connections. */
  readonly startTimeoutMs: number;
  readonly time: RealTime;
  readonly injected: InjectedFaults;
}

/** Injects faults with the user's commands. However faults overlap, each is injected once and undone once. */
export class CommandFaults {
  /** For each killed node, when it was first seen to refuse connections, by `performance.now()`. */
  readonly #downSince = new Map<string, number>();
  readonly #options: CommandFaultsOptions;
  readonly #links = new LinkStates();
  /** The argument with which each fault was last injected, by ID. */
  readonly #subjects = new Map<string, Subject>();
  #isStopping = false;

  constructor(options: CommandFaultsOptions) {
    this.#options = options;
  }

  /** Returns the control of a node. Its processes cannot be observed, except that a dead one refuses connections. */
  node(id: string): NodeControl {
    const downSince = this.#downSince;
    const queued = (action: () => Promise<unknown>) => (): Promise<void> => this.#enqueue(id, action);
    return {
      dataDir: '',
      get downSince() {
        return downSince.get(id);
      },
      start: () => this.#restart(id),
      kill: queued(() => this.#kill(id)),
      shutDown: queued(() => this.#kill(id)),
      pause: queued(async () => this.#has('kill', id) || this.#inject('pause', id)),
      resume: queued(() => this.#undo('pause', id)),
      state: async () => ((await this.#refusesConnections(id)) ? 'down' : undefined),
      clock: { ...correctClock, set: (setting) => this.#enqueue(id, () => this.#setClock(id, setting)) },
      disk: {
        ...healthyDisk,
        fail: queued(() => this.#inject('fillDisk', id)),
        heal: queued(() => this.#undo('fillDisk', id)),
      },
    };
  }

  /** Implements `Network.change`. */
  async changeLinks(links: readonly Link[], { cut }: LinkChange): Promise<void> {
    if (cut === undefined) throw new Error('The links of an existing cluster can only be partitioned.');
    const changes = links.map(async (link) => {
      const [from, to] = link;
      const { partitions } = this.#links.change(link, { cut });
      // Partitions of client links are emulated, because a real one could also block the commands.
      if (link.includes(CLIENTS)) return;
      await this.#enqueue(to, () =>
        partitions ? this.#inject('partition', to, from) : this.#undo('partition', to, from),
      );
    });
    await Promise.all(changes);
  }

  /** Returns whether a link to or from the clients is partitioned. */
  isBlocked(...link: Link): boolean {
    return Boolean(this.#links.get(link).partitions);
  }

  /** Implements `FaultMonitor.confirm`. */
  async confirm(name: FaultName, node: string, from?: string): Promise<boolean | undefined> {
    const { verify, run, injected } = this.#options;
    const id = idOf(name, node, from);
    const subject = this.#subjects.get(id);
    if (!verify[name] || !subject || !injected.has(id)) return undefined;
    // A mistake in the definition fails the run, whereas a command that fails says that the fault is not in effect.
    const command = await this.#failingRun((async () => this.#command(name, subject, verify))());
    return run({ ...command, name: `verify ${name}` }).then(
      () => true,
      () => false,
    );
  }

  /** Undoes all faults and waits for restarted nodes. Returns the errors. */
  async stop(): Promise<readonly Error[]> {
    this.#isStopping = true;
    const killed = this.#options.nodes.filter((node) => this.#has('kill', node));
    const errors = await this.#options.injected.undoAll();
    const restarted = killed.filter((node) => !this.#has('kill', node));
    return [...errors, ...(await errorsOf(restarted.map((node) => this.#untilReachable(node))))];
  }

  #command(name: keyof FaultCommands, context: Subject, commands = this.#options.commands): NodeCommand {
    const create = commands[name] as ((context: Subject) => unknown) | undefined;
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
    this.#subjects.set(id, context);
    await injected.inject(id, this.#command(name, context), this.#command(inverseOf[name], context));
  }

  #undo(name: FaultName, node: string, from?: string): Promise<void> {
    return this.#options.injected.undo(idOf(name, node, from));
  }

  /** Queues an action on a node. */
  #enqueue(node: string, action: () => Promise<unknown>): Promise<void> {
    const run = async (): Promise<void> => {
      if (!this.#isStopping) await action();
    };
    return this.#failingRun(this.#options.injected.enqueue(node, run));
  }

  /** Waits for a step. An error also rejects the run, because the state of the cluster is then unknown. */
  async #failingRun<Result>(step: Promise<Result>): Promise<Result> {
    try {
      return await step;
    } catch (error) {
      this.#options.time.fail(error as Error);
      throw error;
    }
  }

  async #refusesConnections(node: string): Promise<boolean> {
    return (await connectionError(this.#options.nodeOf(node), PROBE_TIMEOUT_MS)) === 'ECONNREFUSED';
  }

  async #kill(node: string): Promise<void> {
    if (this.#has('kill', node)) return;
    // Some tools cannot kill a frozen process.
    await this.#undo('pause', node);
    await this.#inject('kill', node);
    if (await this.#refusesConnections(node)) this.#downSince.set(node, performance.now());
  }

  async #restart(node: string): Promise<void> {
    await this.#enqueue(node, () => {
      this.#downSince.delete(node);
      return this.#undo('kill', node);
    });
    // This waits outside the node's queue, because the node may become reachable only after a partition has healed.
    await this.#failingRun(this.#untilReachable(node));
  }

  #setClock(node: string, setting: ClockSetting): Promise<void> {
    if (setting.offsetMs === 0 && setting.driftPpm === 0) return this.#undo('setClock', node);
    const { injected, nodeOf } = this.#options;
    const subject = { ...nodeOf(node), ...setting };
    const command = this.#command('setClock', subject);
    this.#subjects.set(idOf('setClock', node), subject);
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
