// Runs the user's fault commands, and remembers how to undo each fault that is in effect.

import { spawn } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from '../../../api/existing.js';
import { shellQuote } from '../../../base/escape.js';
import { ExistingClusterError } from '../../real/errors.js';
import type { NodeLog } from '../../real/node-log.js';
import { describeExit } from '../../real/process-control.js';
import { trySignal } from '../../real/process-tree.js';

/** Maximum number of characters of a command's output in an error message. */
const MAX_OUTPUT = 2_000;
const UNDO_ATTEMPTS = 3;
const UNDO_RETRY_MS = 500;

/** A command that injects or undoes a fault on a node. */
export interface NodeCommand {
  /** The command's name in `FaultCommands`, such as `kill`. */
  readonly name: string;
  readonly node: string;
  /** The other end, if the command concerns a link. */
  readonly from?: string | undefined;
  readonly command: Command;
}

const argvOf = (command: Command): readonly string[] =>
  typeof command === 'string' ? ['sh', '-c', command] : command.map(String);

/** Formats a command for a shell. */
export const formatCommand = (command: Command): string => argvOf(command).map(shellQuote).join(' ');

/**
 * Runs a command with its output going to the node's log. On a timeout, its whole process group is killed.
 * @throws ExistingClusterError with the output, unless the command exits with 0
 */
export async function runCommand(
  { name, node, command }: NodeCommand,
  log: NodeLog,
  cwd: string,
  timeoutMs: number,
): Promise<void> {
  const [program = '', ...args] = argvOf(command);
  log.note(name);
  const { size } = statSync(log.file);
  // The output goes to a file and not a pipe, because a server that the command starts may keep writing to it. In its own
  // session the command is safe from Ctrl-C, which matters while undoing faults, and cannot prompt for a password.
  const child = spawn(program, args, {
    cwd,
    stdio: ['ignore', log.descriptor, log.descriptor],
    detached: true,
  });
  let timer: NodeJS.Timeout | undefined;
  const failure = await new Promise<string | undefined>((resolve) => {
    timer = setTimeout(() => {
      resolve(`timed out after ${timeoutMs / 1000} s`);
      if (child.pid !== undefined) trySignal(-child.pid, 'SIGKILL');
    }, timeoutMs);
    child.once('error', (error) => resolve(`cannot be run: ${error.message}`));
    child.once('exit', (code, signal) => resolve(code === 0 ? undefined : describeExit(code, signal)));
  });
  clearTimeout(timer);
  if (failure === undefined) return;
  const output = readFileSync(log.file).subarray(size).toString('utf8').trim();
  const details = output === '' ? ' (no output)' : `:\n${output.slice(-MAX_OUTPUT)}`;
  throw new ExistingClusterError(
    `The ${name} command for ${node} failed: it ${failure}${details}\nCommand: ${formatCommand(command)}`,
  );
}

/** The faults that are in effect, by ID, with the commands that undo them. */
export class InjectedFaults {
  readonly #undoCommands = new Map<string, NodeCommand>();
  /** The last queued action of each node. These promises never reject. */
  readonly #queues = new Map<string, Promise<unknown>>();
  readonly #run: (command: NodeCommand) => Promise<void>;
  readonly #onChange: (undoCommands: readonly NodeCommand[]) => void;

  /** @param onChange called with the commands that would heal the cluster, whenever they change */
  constructor(
    run: (command: NodeCommand) => Promise<void>,
    onChange: (undoCommands: readonly NodeCommand[]) => void,
  ) {
    this.#run = run;
    this.#onChange = onChange;
  }

  /** The commands that would heal the cluster. The latest fault comes first, because it may mask earlier ones. */
  get #pendingUndos(): readonly NodeCommand[] {
    return [...this.#undoCommands.values()].reverse();
  }

  /** Returns whether a fault has been injected, even partially, and not undone. */
  has(id: string): boolean {
    return this.#undoCommands.has(id);
  }

  /** Runs `action` after all earlier actions for the same node have finished. */
  enqueue(node: string, action: () => Promise<void>): Promise<void> {
    const result = (this.#queues.get(node) ?? Promise.resolve()).then(action);
    this.#queues.set(node, Promise.allSettled([result]));
    return result;
  }

  /** Injects a fault, even if it is already in effect. */
  async inject(id: string, command: NodeCommand, undo: NodeCommand): Promise<void> {
    // The undo command is recorded first, because a command that fails may have had a partial effect.
    this.#undoCommands.set(id, undo);
    this.#onChange(this.#pendingUndos);
    await this.#run(command);
  }

  /** Undoes a fault if it is in effect, with a few retries. */
  async undo(id: string): Promise<void> {
    const command = this.#undoCommands.get(id);
    if (!command) return;
    for (let attempt = 1; ; attempt++) {
      try {
        await this.#run(command);
        break;
      } catch (error) {
        if (attempt === UNDO_ATTEMPTS) throw error;
        await sleep(UNDO_RETRY_MS);
      }
    }
    this.#undoCommands.delete(id);
    this.#onChange(this.#pendingUndos);
  }

  /** Waits for running commands, and then undoes all faults, latest first. Returns the errors. */
  async undoAll(): Promise<Error[]> {
    await Promise.all(this.#queues.values());
    const undos = [...this.#undoCommands]
      .reverse()
      .map(([id, { node }]) => this.enqueue(node, () => this.undo(id)));
    return errorsOf(undos);
  }

  /** Returns instructions for undoing the remaining faults, or undefined if there are none. */
  instructions(): string | undefined {
    if (this.#undoCommands.size === 0) return undefined;
    const commands = this.#pendingUndos.map(({ command }) => formatCommand(command));
    return ['The cluster has not been healed. To undo the remaining faults, run:', ...commands].join('\n  ');
  }
}

/** Waits for all promises, and returns the errors of those that reject. */
export async function errorsOf(promises: readonly Promise<unknown>[]): Promise<Error[]> {
  const results = await Promise.allSettled(promises);
  return results.flatMap((result) => (result.status === 'rejected' ? [result.reason as Error] : []));
}
