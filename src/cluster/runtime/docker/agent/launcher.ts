// The agent's side of ../image/launcher.c, which starts the server inside the server's container.

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  constants,
  copyFileSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
} from 'node:fs';
import { createServer, Socket } from 'node:net';
import { constants as system } from 'node:os';
import { createInterface } from 'node:readline';
import { timestampOutput } from '../../../real/output.js';
import { exitOf, type Spawned, spawnFailure } from '../../../real/process-control.js';
import type { Command, Exit } from '../../../real/runtime.js';
import { LAUNCHER, WORK_DIR } from './protocol.js';

/** The files in which cgroup v2 and v1 count the processes that were killed for lack of memory. */
const OOM_COUNTERS = ['/sys/fs/cgroup/memory.events', '/sys/fs/cgroup/memory/memory.oom_control'];

const signalName = (number: number): string =>
  Object.entries(system.signals).find(([, value]) => value === number)?.[0] ?? `signal ${number}`;

const writeToLog = (bytes: Buffer): void => void process.stderr.write(bytes);

/** The connection to a launcher. */
export class Launcher {
  readonly pid: number;
  /** The root directory of the server's container, as the agent sees it. */
  readonly root: string;
  /** The user and group that the image runs as. */
  readonly owner: readonly [uid: number, gid: number];
  readonly #socket: Socket;
  readonly #lines: AsyncIterator<string, undefined>;

  private constructor(pid: number, socket: Socket, lines: AsyncIterator<string, undefined>) {
    const { uid, gid } = statSync(`/proc/${pid}`);
    this.pid = pid;
    this.root = `/proc/${pid}/root`;
    this.owner = [uid, gid];
    this.#socket = socket;
    this.#lines = lines;
  }

  /** Prepares the shared volume, after which the server's container can start. `connected` resolves once it has. */
  static async install(): Promise<{ readonly connected: Promise<Launcher> }> {
    const [program, socketPath] = LAUNCHER;
    copyFileSync('/usr/local/bin/launcher', program);
    mkdirSync(WORK_DIR);
    const listener = createServer().listen(socketPath);
    await once(listener, 'listening');
    chmodSync(socketPath, 0o666);
    const accept = async (): Promise<Launcher> => {
      const [socket] = (await once(listener, 'connection')) as [Socket];
      listener.close();
      // Without its launcher the node is lost, which the controller learns from the end of the agent.
      socket.on('error', () => {}).once('close', () => process.exit(1));
      const lines: AsyncIterator<string, undefined> = createInterface({ input: socket })[
        Symbol.asyncIterator
      ]();
      const { value = '' } = await lines.next();
      const launcher = new Launcher(Number(value.split(' ')[1]), socket, lines);
      if (readdirSync(WORK_DIR).length > 0)
        execFileSync('chown', ['-hR', launcher.owner.join(':'), WORK_DIR]);
      return launcher;
    };
    return { connected: accept() };
  }

  /**
   * Starts the server. Its output goes to the agent's standard error.
   * @param beforeExit runs just before the exit is reported
   */
  async spawn(command: Command, beforeExit: () => Promise<unknown>): Promise<Spawned> {
    const { argv = [], cwd = '/', env = {}, addsTimestamps } = command;
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    const oomKills = this.#oomKills();
    this.#socket.write(`${[cwd, variables.length, ...variables, argv.length, ...argv].join('\0')}\0`);
    const [response, ...words] = await this.#nextWords();
    if (response === 'failed') {
      const reason = `${argv[0]}: ${words.join(' ')}. The image must contain the program and its libraries; the default image can add Debian packages, as in packages: ['python3']`;
      const exited = Promise.resolve(spawnFailure(reason));
      return { pid: undefined, isMember: () => false, exited, drained: exited, close: () => {} };
    }
    const [pid, descriptor] = words.map(Number);
    const fd = openSync(`/proc/${this.pid}/fd/${descriptor}`, constants.O_RDONLY | constants.O_NONBLOCK);
    const output = new Socket({ fd, writable: false });
    if (addsTimestamps) timestampOutput(output, writeToLog);
    else output.on('data', writeToLog);
    const exited = this.#nextWords().then(([, code, signal]): Exit => ({
      ...(signal === '0' ? exitOf(Number(code), null) : exitOf(null, signalName(Number(signal)))),
      isOutOfMemory: this.#oomKills() > oomKills,
    }));
    return {
      pid,
      isMember: ({ parent }) => parent === this.pid,
      exited,
      drained: once(output, 'close'),
      async close() {
        output.destroy();
        await beforeExit().catch(() => {});
      },
    };
  }

  async #nextWords(): Promise<string[]> {
    const { value = 'failed the launcher has exited' } = await this.#lines.next();
    return value.split(' ');
  }

  #oomKills(): number {
    for (const file of OOM_COUNTERS) {
      try {
        return Number(/^oom_kill (\d+)$/m.exec(readFileSync(this.root + file, 'utf8'))?.[1] ?? 0);
      } catch {
        // The engine uses the other version of cgroups, or none.
      }
    }
    return 0;
  }
}
