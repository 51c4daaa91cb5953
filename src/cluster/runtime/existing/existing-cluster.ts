// Tests a cluster that is already running, such as a staging environment. The user's commands inject the faults.
//
// Invariants:
// - Every fault is undone, even if its command failed. If the controller dies first, `undo.sh` in the run's directory
//   heals the cluster, and the next run warns about it.
// - A run touches only keys that are unique to it, so it never sees the data of other runs.
// - Runs from this machine against the same addresses do not overlap.
//
// Reading order: this file, command-faults.ts, injected-faults.ts, fault-journal.ts.

import { createHash, randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { OpenClient } from '../../../api/client-functions.js';
import type { Completion } from '../../../api/client.js';
import { CLIENTS, type Cluster, type Link } from '../../../api/cluster.js';
import type { ExistingDefinition, ExistingNode } from '../../../api/existing.js';
import type { ServerDefinition } from '../../../api/server.js';
import { formatAddress, parseAddress } from '../../../base/address.js';
import type { Value } from '../../../history/event.js';
import { serverProgram } from '../../program/server/server-program.js';
import { ExistingClusterError } from '../../real/errors.js';
import { acquireFileLock } from '../../real/owner.js';
import { connectionError } from '../../real/probes.js';
import { createRealCluster } from '../../real/real-cluster.js';
import type { ClusterContext, Deployment, Program, Runtime } from '../../real/runtime.js';
import { CommandFaults } from './command-faults.js';
import { FaultJournal } from './fault-journal.js';
import { formatCommand, InjectedFaults, type NodeCommand, runCommand } from './injected-faults.js';

interface ExistingClusterOptions {
  readonly definition: ExistingDefinition;
  readonly client: OpenClient;
  readonly nodes: readonly string[];
  /** All keys that the run uses. */
  readonly keys: readonly string[];
  readonly options: Readonly<Record<string, Value>>;
  /** The run's directory. The output of commands goes to the nodes' logs. */
  readonly dir: string;
  /** The working directory of the commands, unless the definition sets one. */
  readonly cwd: string;
}

/** Gives a run's keys a random suffix in requests, and removes it from results. */
class KeyNamespace {
  /** Also serves as the key of operations that have none. */
  readonly #suffix = randomBytes(4).toString('hex');
  readonly #qualified: ReadonlyMap<string, string>;
  readonly #plain: ReadonlyMap<string, string>;

  constructor(keys: readonly string[]) {
    this.#qualified = new Map(keys.map((key) => [key, `${key}-${this.#suffix}`]));
    this.#plain = new Map([...this.#qualified].map(([key, qualified]) => [qualified, key]));
  }

  qualify(key: string | undefined, value: Value): { readonly key: string; readonly value: Value } {
    return {
      key: key === undefined ? this.#suffix : `${key}-${this.#suffix}`,
      value: rename(value, this.#qualified),
    };
  }

  /** Restores the plain keys in a result. A dump of a node's state also loses the keys of other runs. */
  unqualify(f: string, value: Value): Value {
    const isDump = f === 'inspect' && typeof value === 'object' && value !== null && !Array.isArray(value);
    const ours = isDump
      ? Object.fromEntries(Object.entries(value).filter(([key]) => this.#plain.has(key)))
      : value;
    return rename(ours, this.#plain);
  }
}

function rename(value: Value, names: ReadonlyMap<string, string>): Value {
  if (typeof value === 'string') return names.get(value) ?? value;
  if (Array.isArray(value)) return value.map((item: Value) => rename(item, names));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [names.get(key) ?? key, rename(item, names)]),
  );
}

function resolveNode(node: string, { addresses }: ExistingDefinition): ExistingNode {
  const address = addresses[node];
  if (address !== undefined) return { node, ...parseAddress(address) };
  throw new ExistingClusterError(
    `The plan uses node ${node}, which no longer has an address. Available nodes: ${Object.keys(addresses).join(', ')}.`,
  );
}

/** Writes a script that undoes the faults in effect and, if that succeeds, deletes their journal. */
function writeUndoScript(
  file: string,
  cwd: string,
  journalFile: string,
  undos: readonly NodeCommand[],
): void {
  if (undos.length === 0) return rmSync(file, { force: true });
  const lines = [
    formatCommand(['cd', cwd]),
    'failed=',
    ...undos.map(({ command }) => `${formatCommand(command)} || failed=1`),
    `test -z "$failed" && ${formatCommand(['rm', '-f', journalFile])}`,
  ];
  writeFileSync(file, `${lines.join('\n')}\n`);
}

/** The machines of an existing cluster. Their processes are not monitored, so crashes go unnoticed. */
class ExistingRuntime implements Runtime {
  readonly kind = 'existing';
  readonly #definition: ExistingDefinition;
  readonly #cwd: string;
  #faults: CommandFaults | undefined;
  #injected: InjectedFaults | undefined;
  #unlock: (() => void) | undefined;

  constructor(definition: ExistingDefinition, cwd: string) {
    this.#definition = definition;
    this.#cwd = definition.cwd ?? cwd;
  }

  async create(context: ClusterContext, _program: Program, signal: AbortSignal): Promise<Deployment> {
    const definition = this.#definition;
    const { commands = {}, verify = {}, commandTimeoutMs = 10_000, startTimeoutMs = 30_000 } = definition;
    const { nodes, dir, time } = context;
    const nodeOf = (node: string): ExistingNode => resolveNode(node, definition);
    const identity = createHash('sha256').update(Object.values(definition.addresses).sort().join(' '));
    this.#unlock = await acquireFileLock(`splitbrain-${identity.digest('hex').slice(0, 16)}`, signal);
    const journal = new FaultJournal(definition);
    // Warn first, because a node that an earlier run left killed makes the check below fail.
    for (const warning of journal.warnings(this.#cwd)) process.stderr.write(`${warning}\n`);
    mkdirSync(join(dir, 'logs'), { recursive: true });
    await requireReachable(nodes.map(nodeOf));
    const run = (command: NodeCommand): Promise<void> =>
      runCommand(command, context.log(command.node), this.#cwd, commandTimeoutMs);
    const injected = (this.#injected = new InjectedFaults(run, (undos) => {
      journal.record(undos);
      writeUndoScript(join(dir, 'undo.sh'), this.#cwd, journal.file, undos);
    }));
    const faults = (this.#faults = new CommandFaults({
      nodes,
      nodeOf,
      commands,
      verify,
      run,
      startTimeoutMs,
      time,
      injected,
    }));
    process.on('exit', this.#printInstructions);
    return {
      nodes: new Map(nodes.map((node) => [node, faults.node(node)])),
      network: {
        addresses: (node) => ({ main: { host: nodeOf(node).host, port: nodeOf(node).port } }),
        change: (links, change) => faults.changeLinks(links, change),
      },
      monitor: { confirm: (...subject) => faults.confirm(...subject) },
    };
  }

  /** Returns whether a link to or from the clients is partitioned. */
  isBlocked(...link: Link): boolean {
    return this.#faults?.isBlocked(...link) ?? false;
  }

  async remove(): Promise<void> {
    const errors = (await this.#faults?.stop()) ?? [];
    this.#faults = undefined;
    process.off('exit', this.#printInstructions);
    this.#unlock?.();
    this.#unlock = undefined;
    if (errors.length === 0) return;
    const lines = [...errors.map(({ message }) => message), this.#injected?.instructions()];
    throw new ExistingClusterError(lines.filter((line) => line !== undefined).join('\n'));
  }

  /** Handles an exit without `remove`. */
  readonly #printInstructions = (): void => {
    const instructions = this.#injected?.instructions();
    if (instructions !== undefined) process.stderr.write(`${instructions}\n`);
  };
}

async function requireReachable(nodes: readonly ExistingNode[]): Promise<void> {
  const errors = await Promise.all(nodes.map((node) => connectionError(node)));
  const unreachable = nodes.flatMap((node, index) =>
    errors[index] === undefined
      ? []
      : [`Node ${node.node} is not reachable at ${formatAddress(node)}: ${errors[index]}.`],
  );
  if (unreachable.length === 0) return;
  throw new ExistingClusterError(
    `${unreachable.join('\n')}\nsplitbrain does not start the nodes of an existing cluster. Start them, or correct their addresses in existing({ addresses }).`,
  );
}

/** Creates a cluster whose nodes are already running. To its clients, they are servers like any others. */
export function createExistingCluster(options: ExistingClusterOptions): Cluster {
  const { definition, nodes, dir, cwd } = options;
  const { leader } = definition;
  const runtime = new ExistingRuntime(definition, cwd);
  const server: ServerDefinition = {
    ...(leader && { leader: ({ id }, call) => leader(resolveNode(id, definition), call) }),
  };
  const program = serverProgram({ ...options, definition: server, bugs: [] });
  const cluster = createRealCluster({ nodes, dir, runtime, program });
  const keys = new KeyNamespace(options.keys);
  return {
    ...cluster,
    request(client, node, { key, value = null, ...body }, timeoutMs, done) {
      const deadline = performance.now() + timeoutMs;
      const timeOut = (): void =>
        void cluster.after(deadline - performance.now(), () => done({ kind: 'timeout' }));
      if (runtime.isBlocked(CLIENTS, node)) return timeOut();
      const qualified = keys.qualify(key as string | undefined, value as Value);
      cluster.request(client, node, { ...body, ...qualified }, timeoutMs, (result) => {
        if (result.kind !== 'reply') return done(result);
        const completion = result.body['completion'] as Completion;
        // A redirect may have led to a node from which clients are partitioned.
        const { node: last = node } = completion;
        if (runtime.isBlocked(last, CLIENTS) || (last !== node && runtime.isBlocked(CLIENTS, last)))
          return timeOut();
        const plain = { ...completion, value: keys.unqualify(body.type, completion.value) };
        done({ kind: 'reply', body: { ...result.body, completion: plain } });
      });
    },
  };
}
