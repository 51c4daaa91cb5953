import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from '../../api/existing.js';
import { ExistingClusterError } from './existing-error.js';
import { typed } from './run-command.js';

/** Maximum number of times that a command which undoes a fault is tried. */
const TRIES = 3;
const PAUSE_MS = 500;

/** A command for a node, which injects or undoes a fault. */
export interface NodeCommand {
  /** Name of the command, such as `kill`. */
  readonly name: string;
  readonly node: string;
  /** The other end, if the command is about a link. */
  readonly from?: string | undefined;
  readonly command: Command;
}

/**
 * The faults that commands have injected into a cluster, with the commands that undo them. Commands for the same node
 * run one after the other.
 */
export class InjectedFaults {
  /** Commands that undo the present faults, by the fault's id. */
  readonly #open = new Map<string, NodeCommand>();
  readonly #last = new Map<string, Promise<unknown>>();
  /** Runs a command. Resolves like `runCommand`. */
  readonly #run: (command: NodeCommand) => Promise<string | undefined>;
  /** Called with all commands that would heal the cluster, whenever they change. */
  readonly #keep: (undoing: readonly NodeCommand[]) => void;

  constructor(
    run: (command: NodeCommand) => Promise<string | undefined>,
    keep: (undoing: readonly NodeCommand[]) => void,
  ) {
    this.#run = run;
    this.#keep = keep;
  }

  /** Commands that would heal the cluster. The latest fault is undone first. */
  get undoing(): readonly NodeCommand[] {
    return [...this.#open.values()].reverse();
  }

  /** Returns true if a fault was injected, even in part, and not undone. */
  has(id: string): boolean {
    return this.#open.has(id);
  }

  /** Runs `action` after the earlier actions for the same node have ended. */
  inTurn<T>(node: string, action: () => Promise<T>): Promise<T> {
    const turn = (this.#last.get(node) ?? Promise.resolve()).then(action);
    this.#last.set(
      node,
      turn.catch(() => {}),
    );
    return turn;
  }

  /**
   * Injects a fault unless it is there already. With `anew` it is injected again.
   * @throws ExistingClusterError if the command fails
   */
  async inject(id: string, injecting: NodeCommand, undoing: NodeCommand, anew = false): Promise<void> {
    if (this.#open.has(id) && !anew) return;
    // A command that fails may still have had part of its effect, so it must be undone too.
    this.#open.set(id, undoing);
    this.#keep(this.undoing);
    const why = await this.#run(injecting);
    if (why !== undefined) throw new ExistingClusterError(failure(injecting, why));
  }

  /**
   * Undoes a fault if it was injected.
   * @throws ExistingClusterError if the command fails each time that it is tried
   */
  async undo(id: string): Promise<void> {
    const undoing = this.#open.get(id);
    for (let tries = 1; undoing; tries++) {
      const why = await this.#run(undoing);
      if (why === undefined) {
        this.#open.delete(id);
        this.#keep(this.undoing);
        return;
      }
      if (tries === TRIES) throw new ExistingClusterError(failure(undoing, why));
      await sleep(PAUSE_MS);
    }
  }

  /** Undoes all faults. Returns the errors of those that could not be undone. */
  async undoAll(): Promise<readonly Error[]> {
    // Some commands may still run.
    await Promise.all(this.#last.values());
    const failures: Error[] = [];
    // The latest fault is undone first, because it may hide or depend on earlier ones.
    const undone = [...this.#open].reverse().map(([id, { node }]) =>
      this.inTurn(node, () => this.undo(id)).catch((error: unknown) => {
        failures.push(error as Error);
      }),
    );
    await Promise.all(undone);
    return failures;
  }

  /** Returns a text with the commands for the faults that were not undone; undefined if there are none. */
  remaining(): string | undefined {
    if (this.#open.size === 0) return undefined;
    const lines = this.undoing.map(({ command }) => `  ${typed(command)}`);
    return `The cluster is not healed. To undo what was done to it, type:\n${lines.join('\n')}`;
  }
}

const failure = ({ name, node, command }: NodeCommand, why: string): string =>
  `The command ${name} for ${node} failed: ${why}\nThe command: ${typed(command)}`;
