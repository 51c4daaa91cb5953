import { type ChildProcess, fork } from 'node:child_process';
import type { Link } from '../../api/cluster.js';
import { compiledFile } from '../../base/compiled-file.js';
import type { LinkChange } from './link-condition.js';
import type { Addresses, RelayNetwork } from './relay-network.js';

/** Nodes and ports of a network of relays. */
export interface RelayPlan {
  readonly nodes: readonly string[];
  /** Names of the ports that each node has. */
  readonly ports: readonly string[];
}

/** A call of a method of `RelayNetwork`, sent to the process of the relays. */
export interface Order {
  readonly id: number;
  readonly call: 'up' | 'down' | 'partition' | 'heal' | 'impair';
  readonly given: readonly unknown[];
}

/** The end of a call, with its error if it failed. */
export interface Answer {
  readonly id: number;
  readonly error?: { readonly message: string; readonly code?: string };
}

/** First message of the process of the relays: the addresses, or the reason why it could not start. */
interface Begun {
  readonly views?: RelayNetwork['views'];
  readonly error?: string;
}

interface Waiting {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

const module = new URL(import.meta.url.replace(/relays\.(\w+)$/, 'relay-process.$1'));

/**
 * A network of relays in a separate process, so that traffic between nodes does not wait while this process checks
 * another run. The methods do the same as those of `RelayNetwork`; after `stop` they do nothing.
 */
export class Relays {
  readonly #process: ChildProcess;
  readonly #views: RelayNetwork['views'];
  readonly #waiting = new Map<number, Waiting>();
  #orders = 0;
  #stopped = false;

  private constructor(child: ChildProcess, views: RelayNetwork['views'], failed: (error: Error) => void) {
    this.#process = child;
    this.#views = views;
    child.on('message', ({ id, error }: Answer) => {
      const waiting = this.#waiting.get(id);
      this.#waiting.delete(id);
      if (this.#waiting.size === 0) child.channel?.unref();
      if (error) waiting?.reject(Object.assign(new Error(error.message), error));
      else waiting?.resolve();
    });
    child.once('exit', (code, signal) => {
      for (const { resolve } of this.#waiting.values()) resolve();
      this.#waiting.clear();
      if (this.#stopped) return;
      this.#stopped = true;
      failed(
        new Error(`The relays between the nodes ended by themselves (${signal ?? `exit code ${code}`}).`),
      );
    });
  }

  /**
   * Starts the process. Rejects if there are not enough free ports.
   * @param failed called if the relays end by themselves, after which no node can reach another
   */
  static async start(plan: RelayPlan, failed: (error: Error) => void): Promise<Relays> {
    // The argument shows in a list of processes to which controller this one belongs.
    const child = fork(compiledFile(module), [`--controller=${process.pid}`], {
      // A signal to the controller's process group must not end the relays first. They end when the controller is gone.
      detached: true,
      execArgv: [],
      env: { ...process.env, NODE_OPTIONS: '' },
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const { views, error } = await new Promise<Begun>((resolve, reject) => {
      child.once('message', (begun: Begun) => resolve(begun));
      child.once('error', reject);
      child.once('exit', (code) => reject(new Error(`The relays did not start: exit code ${code}.`)));
      child.send(plan);
    });
    child.unref();
    child.channel?.unref();
    if (views) return new Relays(child, views, failed);
    child.kill('SIGKILL');
    throw new Error(error);
  }

  /**
   * Returns the addresses at which `viewer`, a node or `CLIENTS`, reaches a node. For the node itself these are the
   * addresses at which it listens.
   */
  addresses(viewer: string, node: string): Addresses {
    const addresses = this.#views.get(viewer)?.get(node);
    if (addresses) return addresses;
    throw new Error(
      `There is no node ${node}. Nodes: ${[...(this.#views.get(viewer)?.keys() ?? [])].join(', ')}.`,
    );
  }

  up = (node: string): Promise<void> => this.#order('up', node);
  down = (node: string): Promise<void> => this.#order('down', node);
  cut = (links: readonly Link[]): Promise<void> => this.#order('partition', links);
  heal = (links: readonly Link[]): Promise<void> => this.#order('heal', links);
  impair = (links: readonly Link[], impairment: LinkChange): Promise<void> =>
    this.#order('impair', links, impairment);

  /** Ends the process and with it all connections. */
  async stop(): Promise<void> {
    this.#stopped = true;
    const child = this.#process;
    if (child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.ref();
    child.kill('SIGKILL');
    await ended;
  }

  #order(call: Order['call'], ...given: readonly unknown[]): Promise<void> {
    if (this.#stopped) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const id = ++this.#orders;
      this.#waiting.set(id, { resolve, reject });
      // The process must stay alive until the answer comes.
      this.#process.channel?.ref();
      // An error here means that the relays have ended, which the `exit` event reports.
      this.#process.send({ id, call, given } satisfies Order, () => {});
    });
  }
}
