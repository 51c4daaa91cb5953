import { type ChildProcess, spawn } from 'node:child_process';

/** Shell script that remembers the last line of its input. When the input ends, it kills the processes listed there. */
const script = `while read -r line; do servers=$line; done; [ -z "$servers" ] || kill -s KILL -- $servers`;

/**
 * Kills a cluster's servers when the controller has ended for any reason. A server notices that by itself, but not
 * while it is stopped (SIGSTOP) or caught in a loop. Such servers would stay for ever.
 */
export class Reaper {
  readonly #servers = new Set<number>();
  #shell: ChildProcess | undefined;

  /** Adds a server to kill, by its process id. A negative number stands for a process group. */
  guard(server: number): void {
    this.#servers.add(server);
    this.#shell ??= startShell();
    this.#tell();
  }

  /** Removes a server that has ended, because its process id may be used again. */
  release(server: number): void {
    this.#servers.delete(server);
    this.#tell();
    if (this.#servers.size > 0) return;
    this.#shell?.stdin?.end();
    this.#shell = undefined;
  }

  #tell(): void {
    this.#shell?.stdin?.write(`${[...this.#servers].join(' ')}\n`);
  }
}

function startShell(): ChildProcess {
  // The shell has its own session, so that a signal to the controller's process group does not end it first.
  const shell = spawn('sh', ['-c', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  // Without a shell, servers must notice the controller's end by themselves.
  shell.on('error', () => {});
  shell.stdin.on('error', () => {});
  shell.unref();
  (shell.stdin as unknown as { unref(): void }).unref();
  return shell;
}
