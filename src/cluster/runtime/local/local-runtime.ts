// Runs nodes as local processes. The programs and the network stack are real. Every connection passes through a proxy
// (../../network/proxy), which injects network faults without root privileges. Clocks cannot be skewed and disks cannot
// fail, because the processes share this machine's.

import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { join, resolve } from 'node:path';
import type { KeptCluster } from '../../../api/cluster.js';
import { compiledFile } from '../../../base/compiled-file.js';
import { shortPath } from '../../../base/files.js';
import { Relays } from '../../network/proxy/relays.js';
import { DataDirectory } from '../../real/data-directory.js';
import { dataDirOf, type NodeLog } from '../../real/node-log.js';
import { timestampOutput } from '../../real/output.js';
import { exitOf, ProcessControl, type Spawned, spawnFailure } from '../../real/process-control.js';
import { ProcessNode } from '../../real/process-node.js';
import { localMembers, MARKER_VARIABLE, outputPipeOf } from '../../real/process-tree.js';
import {
  type ClusterContext,
  type Command,
  correctClock,
  type Deployment,
  type Exit,
  healthyDisk,
  type Program,
  type Runtime,
} from '../../real/runtime.js';

/** Remembers the last line of its input. At EOF, it runs its arguments on that line unless the line is empty. */
const REAPER_SCRIPT = `set -f; while read -r line; do nodes=$line; done; [ -z "$nodes" ] || exec "$@" $nodes`;

/**
 * Kills a cluster's processes when the controller exits, however that happens. A node cannot be trusted to notice by
 * itself, because it may be paused or stuck in a loop. A shell does the waiting, because it starts faster than Node.js.
 */
class Reaper {
  /** The process ID, marker and output pipe of each running node, in the form that reap.ts takes. */
  readonly #nodes = new Set<string>();
  #shell: ChildProcess | undefined;

  /** Registers a node's main process, and returns a function that unregisters it. */
  add(leader: number, marker: string, pipe: string): () => void {
    const node = `${leader},${marker},${pipe}`;
    this.#nodes.add(node);
    this.#shell ??= startReaperShell();
    this.#update();
    return () => {
      this.#nodes.delete(node);
      this.#update();
    };
  }

  #update(): void {
    this.#shell?.stdin?.write(`${[...this.#nodes].join(' ')}\n`);
    if (this.#nodes.size > 0) return;
    this.#shell?.stdin?.end();
    this.#shell = undefined;
  }
}

function startReaperShell(): ChildProcess {
  const reap = [process.execPath, compiledFile(new URL('./reap.js', import.meta.url))];
  const shell = spawn('sh', ['-c', REAPER_SCRIPT, 'sh', ...reap], {
    stdio: ['pipe', 'ignore', 'ignore'],
    env: { ...process.env, NODE_OPTIONS: '' },
    // In its own session, the shell survives a signal to the controller's process group.
    detached: true,
  });
  // The reaper is best effort.
  shell.on('error', () => {});
  shell.stdin.on('error', () => {});
  shell.unref();
  (shell.stdin as Socket).unref();
  return shell;
}

function spawnLocal(command: Command, log: NodeLog, reaper: Reaper): Spawned {
  const { argv = [], args = [], cwd, env, addsTimestamps, attach } = command;
  const [program = '', ...rest] = [...argv, ...args];
  const marker = randomUUID();
  // Output that needs no timestamps goes straight to the file, so that a busy controller does not block the node.
  const output = addsTimestamps ? 'pipe' : log.descriptor;
  const child = spawn(program, rest, {
    cwd,
    env: { ...process.env, ...env, [MARKER_VARIABLE]: marker },
    stdio: attach ? ['pipe', 'pipe', output] : ['ignore', output, output],
    detached: true,
  });
  const { pid, stdin, stdout, stderr } = child;
  stdin?.on('error', () => {});
  if (stdin && stdout) attach?.(stdin, stdout);
  for (const stream of attach ? [stderr] : [stdout, stderr])
    if (stream) timestampOutput(stream, (bytes) => log.write(bytes));
  const pipe = pid === undefined ? '' : outputPipeOf(pid);
  const unregister = pid === undefined ? undefined : reaper.add(pid, marker, pipe);
  return {
    pid,
    isMember: pid === undefined ? () => false : localMembers(pid, marker, pipe),
    exited: new Promise<Exit>((done) => {
      child.on('error', ({ message }) => done(spawnFailure(message)));
      child.once('exit', (code, signal) => done(exitOf(code, signal)));
    }),
    drained: new Promise((done) => child.once('close', done)),
    close() {
      unregister?.();
      for (const stream of child.stdio) stream?.destroy();
    },
  };
}

/** A node, and the control of its processes. */
interface LocalNode {
  readonly node: ProcessNode;
  readonly processes: ProcessControl;
}

function createNode(id: string, context: ClusterContext, program: Program, reaper: Reaper): LocalNode {
  const dir = resolve(dataDirOf(context.dir, id));
  const dataDir = join(dir, 'data');
  const files = new DataDirectory(dataDir, join(dir, 'backup'));
  mkdirSync(dataDir, { recursive: true });
  const processes = new ProcessControl(
    (command) => spawnLocal(command, context.log(id), reaper),
    (exit) => node.onExit(exit),
  );
  const node: ProcessNode = new ProcessNode(id, context, program, {
    dataDir,
    processes,
    clock: correctClock,
    disk: {
      ...healthyDisk,
      wipe: () => files.wipe(),
      backUp: () => files.backUp(),
      restore: () => files.restore(),
      corrupt: (corruption) => files.corrupt(corruption),
      counters: () => Promise.resolve({ damagedFiles: files.damagedFiles }),
    },
  });
  return { node, processes };
}

/** The runtime of `--cluster processes`. */
export class LocalRuntime implements Runtime {
  readonly kind = 'processes';
  readonly #reaper = new Reaper();
  #nodes = new Map<string, ProcessNode>();
  #relays: Relays | undefined;
  /** The directory with the data of all nodes, for as long as `remove` should delete it. */
  #data: string | undefined;

  async create(context: ClusterContext, program: Program): Promise<Deployment> {
    const { nodes, time, dir } = context;
    const config = { nodes, ports: program.ports };
    const network =
      program.network ?? (this.#relays = await Relays.start(config, (error) => time.fail(error)));
    this.#data = join(dir, 'nodes');
    const local = nodes.map((id) => ({ id, ...createNode(id, context, program, this.#reaper) }));
    this.#nodes = new Map(local.map(({ id, node }) => [id, node]));
    const bypasses = async () => {
      const pids = await Promise.all(
        local.map(async ({ id, processes }) => [id, await processes.pids()] as const),
      );
      return this.#relays?.bypasses(new Map(pids));
    };
    return { nodes: this.#nodes, network, monitor: { bypasses } };
  }

  async remove(): Promise<void> {
    await Promise.all([...this.#nodes.values()].map((node) => node.kill()));
    await this.#relays?.stop();
    if (this.#data !== undefined) await rm(this.#data, { recursive: true, force: true });
  }

  keep(): Promise<KeptCluster> {
    const data = this.#data as string;
    this.#data = undefined;
    return Promise.resolve({
      description: `The nodes were stopped, and their data was kept in ${shortPath(data)}.`,
      remove: () => rm(data, { recursive: true, force: true }),
    });
  }
}
