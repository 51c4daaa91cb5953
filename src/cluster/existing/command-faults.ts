import { setTimeout as sleep } from 'node:timers/promises';
import { CLIENTS, type ClockSetting, type FaultPort, type Link } from '../../api/cluster.js';
import type { Command, ExistingNode, FaultCommands } from '../../api/existing.js';
import { formatAddress } from '../../base/address.js';
import type { RealTime } from '../real-time.js';
import { whyNoConnection } from '../tcp/connection.js';
import { ExistingClusterError } from './existing-error.js';
import type { InjectedFaults, NodeCommand } from './injected-faults.js';

const POLL_MS = 50;

/** The nodes into which faults are injected, and the commands that do it. */
export interface CommandFaultsOptions {
  readonly nodes: readonly string[];
  /** Returns a node's address. */
  readonly at: (node: string) => ExistingNode;
  readonly commands: FaultCommands;
  /** Maximum milliseconds until a restarted node answers. */
  readonly startTimeoutMs: number;
  readonly time: RealTime;
  readonly injected: InjectedFaults;
}

/** Injects faults into the nodes of an existing cluster with the user's commands. */
export class CommandFaults {
  readonly port: FaultPort;
  readonly #options: CommandFaultsOptions;
  /**
   * Cut links to and from clients. They are simulated here, because a command could cut off the other commands as well.
   */
  readonly #silent = new Set<string>();
  /** Time at which connections to a killed node were first refused, by `performance.now()`. */
  readonly #goneSince = new Map<string, number>();
  #isStopping = false;

  constructor(options: CommandFaultsOptions) {
    this.#options = options;
    const { nodes, injected, time } = options;
    this.port = {
      nodes,
      partition: (links) =>
        this.#ofLinks(
          links,
          (link) => this.#silent.add(link),
          (id, place) => injected.inject(id, this.#command('partition', place), this.#command('heal', place)),
        ),
      heal: (links) =>
        this.#ofLinks(
          links,
          (link) => this.#silent.delete(link),
          (id) => injected.undo(id),
        ),
      impair: () => Promise.reject(new Error('A cluster that is there already can only have its links cut.')),
      kill: (some) => this.#each(some, (node) => this.#kill(node)),
      shutDown: (some) => this.#each(some, (node) => this.#kill(node)),
      restart: (some) => this.#restart(some),
      pause: (some) =>
        this.#each(some, (node) =>
          injected.has(`kill ${node}`)
            ? Promise.resolve()
            : this.#inject(`pause ${node}`, 'pause', 'resume', node),
        ),
      resume: (some) => this.#each(some, (node) => injected.undo(`pause ${node}`)),
      setClock: (one, setting) => this.#each([one], (node) => this.#setClock(node, setting)),
      failDisk: (some) =>
        this.#each(some, (node) => this.#inject(`fill ${node}`, 'fillDisk', 'freeDisk', node)),
      healDisk: (some) => this.#each(some, (node) => injected.undo(`fill ${node}`)),
      after: (delayMs, action) => time.after(delayMs, action),
    };
  }

  /** Returns whether messages between clients and a node are lost in a direction. */
  isCut(...link: Link): boolean {
    return this.#silent.has(link.join(' '));
  }

  /** Returns the time at which connections to a killed node were first refused; undefined if it was not killed. */
  goneSince(node: string): number | undefined {
    return this.#goneSince.get(node);
  }

  /** Undoes all faults, and waits until restarted nodes answer. Returns the errors of what could not be undone. */
  async stop(): Promise<readonly Error[]> {
    this.#isStopping = true;
    const { nodes, injected } = this.#options;
    const isDown = (node: string): boolean => injected.has(`kill ${node}`);
    const down = nodes.filter(isDown);
    const failures = [...(await injected.undoAll())];
    const back = down.filter((node) => !isDown(node));
    await Promise.all(
      back.map((node) => this.#answers(node).catch((error: unknown) => failures.push(error as Error))),
    );
    return failures;
  }

  /** @throws ExistingClusterError when the user's function returns no command */
  #command<Name extends keyof FaultCommands>(
    name: Name,
    place: Parameters<FaultCommands[Name] & {}>[0],
  ): NodeCommand {
    const command = this.#options.commands[name] as ((told: typeof place) => Command) | undefined;
    if (!command) throw new Error(`existing({ commands }) has no ${name}.`);
    const made: unknown = command(place);
    const { node, from } = place as ExistingNode & { readonly from?: ExistingNode };
    if (isCommand(made)) return { name, node, from: from?.node, command: made };
    throw new ExistingClusterError(
      `The command ${name} for ${place.node} is ${JSON.stringify(made) ?? 'undefined'}. Return a list of words or a text: ${name}: ({ host }) => ['ssh', host, '…'].`,
    );
  }

  #inject(
    id: string,
    name: 'kill' | 'pause' | 'fillDisk',
    undoing: 'restart' | 'resume' | 'freeDisk',
    node: string,
  ): Promise<void> {
    const place = this.#options.at(node);
    return this.#options.injected.inject(id, this.#command(name, place), this.#command(undoing, place));
  }

  /**
   * Runs `action` for each node or link, after earlier actions for the same node. An error ends the run, because the
   * state of the cluster is unknown then.
   */
  async #each<T>(
    some: readonly T[],
    action: (one: T) => Promise<void>,
    nodeOf: (one: T) => string = String,
  ): Promise<void> {
    if (this.#isStopping) return;
    const { injected, time } = this.#options;
    try {
      await Promise.all(
        some.map((one) =>
          injected.inTurn(nodeOf(one), async () => (this.#isStopping ? undefined : action(one))),
        ),
      );
    } catch (error) {
      time.fail(error as Error);
      throw error;
    }
  }

  async #ofLinks(
    links: readonly Link[],
    ofClients: (link: string) => void,
    action: (id: string, place: ExistingNode & { readonly from: ExistingNode }) => Promise<void>,
  ): Promise<void> {
    const { at } = this.#options;
    for (const link of links.filter((link) => link.includes(CLIENTS))) ofClients(link.join(' '));
    await this.#each(
      links.filter((link) => !link.includes(CLIENTS)),
      ([from, to]) => action(`cut ${from} ${to}`, { ...at(to), from: at(from) }),
      ([, to]) => to,
    );
  }

  async #kill(node: string): Promise<void> {
    const { injected, at } = this.#options;
    if (injected.has(`kill ${node}`)) return;
    // Some tools cannot kill a frozen process.
    await injected.undo(`pause ${node}`);
    await this.#inject(`kill ${node}`, 'kill', 'restart', node);
    if ((await whyNoConnection(at(node))) === 'ECONNREFUSED') this.#goneSince.set(node, performance.now());
  }

  async #restart(some: readonly string[]): Promise<void> {
    const { injected, time } = this.#options;
    await this.#each(some, (node) => {
      this.#goneSince.delete(node);
      return injected.undo(`kill ${node}`);
    });
    // This does not wait in the queue of the node's commands, because the node may answer only after a link was healed.
    await Promise.all(some.map((node) => this.#answers(node))).catch((error: unknown) => {
      time.fail(error as Error);
      throw error;
    });
  }

  #setClock(node: string, setting: ClockSetting): Promise<void> {
    const { injected, at } = this.#options;
    const id = `clock ${node}`;
    if (setting.offsetMs === 0 && setting.driftPpm === 0) return injected.undo(id);
    const set = this.#command('setClock', { ...at(node), ...setting });
    return injected.inject(id, set, this.#command('resetClock', at(node)), true);
  }

  /** Resolves when a restarted node accepts connections, or is killed or paused again. */
  async #answers(node: string): Promise<void> {
    const { injected, at, startTimeoutMs } = this.#options;
    const began = performance.now();
    for (;;) {
      const why = await whyNoConnection(at(node));
      if (why === undefined || injected.has(`kill ${node}`) || injected.has(`pause ${node}`)) return;
      if (performance.now() - began > startTimeoutMs) {
        throw new ExistingClusterError(
          `Node ${node} did not answer at ${formatAddress(at(node))} within ${startTimeoutMs / 1000} s after its command restart: ${why}.`,
        );
      }
      await sleep(POLL_MS);
    }
  }
}

const isCommand = (made: unknown): made is Command =>
  Array.isArray(made)
    ? made.length > 0 && made.every((word) => typeof word === 'string' || typeof word === 'number')
    : typeof made === 'string' && made.trim() !== '';
