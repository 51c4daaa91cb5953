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
import { CLIENTS, type Cluster, unknownNodeError } from '../../../api/cluster.js';
import type { ExistingDefinition, ExistingNode } from '../../../api/existing.js';
import { parseAddress } from '../../../base/address.js';
import type { Value } from '../../../history/event.js';
import { ExistingClusterError } from '../../real/errors.js';
import { acquireFileLock } from '../../real/owner.js';
import { connectionError, measureRoundTrip } from '../../real/probes.js';
import { nodeAddressOf, ServerClients } from '../../real/server-clients.js';
import { Supervisor } from '../../real/supervisor.js';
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

/** Creates a cluster whose nodes are already running. Their processes are not monitored, so crashes go unnoticed. */
export function createExistingCluster(request: ExistingClusterOptions): Cluster {
  const { definition, client, nodes, options, dir } = request;
  const { commands = {}, commandTimeoutMs = 10_000, startTimeoutMs = 30_000, cwd = request.cwd } = definition;
  const supervisor = new Supervisor<never>(nodes, dir);
  const { time } = supervisor;
  const keys = new KeyNamespace(request.keys);
  const nodeOf = (node: string): ExistingNode => {
    if (!nodes.includes(node)) throw unknownNodeError(node, nodes);
    return resolveNode(node, definition);
  };
  const addresses = nodes.map(nodeOf).map(({ node, ...main }) => nodeAddressOf(node, { main }));

  const journal = new FaultJournal(definition);
  const injected = new InjectedFaults(
    (command) => runCommand(command, supervisor.log(command.node), cwd, commandTimeoutMs),
    (undos) => {
      journal.record(undos);
      writeUndoScript(join(dir, 'undo.sh'), cwd, journal.file, undos);
    },
  );
  const faults = new CommandFaults({ nodes, nodeOf, commands, startTimeoutMs, time, injected });
  const downSince = (node: string): number | undefined => faults.downSince.get(node);
  const clients = new ServerClients({
    open: client,
    time,
    options,
    addresses: () => addresses,
    downSince,
    leader: definition.leader && ((node, call) => definition.leader?.(nodeOf(node), call)),
  });
  let stopping: Promise<void> | undefined;
  let unlock: (() => void) | undefined;

  /** Handles an exit without `stop`. */
  const printInstructions = (): void => {
    const instructions = injected.instructions();
    if (instructions !== undefined) process.stderr.write(`${instructions}\n`);
  };

  async function start(signal?: AbortSignal): Promise<void> {
    const identity = Object.values(definition.addresses).sort().join(' ');
    unlock = await acquireFileLock(
      `splitbrain-${createHash('sha256').update(identity).digest('hex').slice(0, 16)}`,
      signal,
    );
    // Warn first, because a node that an earlier run left killed makes the check below fail.
    for (const warning of journal.warnings(cwd)) process.stderr.write(`${warning}\n`);
    mkdirSync(join(dir, 'logs'), { recursive: true });
    const errors = await Promise.all(addresses.map((address) => connectionError(address)));
    signal?.throwIfAborted();
    const unreachable = addresses.flatMap(({ id, address }, index) =>
      errors[index] === undefined ? [] : [`Node ${id} is not reachable at ${address}: ${errors[index]}.`],
    );
    if (unreachable.length > 0) {
      throw new ExistingClusterError(
        `${unreachable.join('\n')}\nsplitbrain does not start the nodes of an existing cluster. Start them, or correct their addresses in existing({ addresses }).`,
      );
    }
    process.on('exit', printInstructions);
  }

  async function teardown(): Promise<void> {
    clients.close();
    const errors = await faults.stop();
    process.off('exit', printInstructions);
    unlock?.();
    if (errors.length === 0) return;
    const lines = [...errors.map(({ message }) => message), injected.instructions()];
    throw new ExistingClusterError(lines.filter((line) => line !== undefined).join('\n'));
  }

  return {
    ...supervisor.cluster,
    kind: 'existing',
    faults: faults.port,
    start,
    stop: () => (stopping ??= supervisor.stop(teardown)),
    watchLeader: clients.watchLeader,
    roundTripMs: () => measureRoundTrip(addresses, connectionError),
    request(_client, node, { key, value = null, ...body }, timeoutMs, done) {
      const deadline = performance.now() + timeoutMs;
      const timeOut = (): void =>
        void time.after(deadline - performance.now(), () => done({ kind: 'timeout' }));
      if (faults.isBlocked(CLIENTS, node)) return timeOut();
      const qualified = keys.qualify(key as string | undefined, value as Value);
      clients.request(node, { ...body, ...qualified }, timeoutMs, (result) => {
        if (faults.isBlocked(node, CLIENTS)) return timeOut();
        if (result.kind !== 'reply') return done(result);
        const completion = result.body['completion'] as Completion;
        const plain = { ...completion, value: keys.unqualify(body.type, completion.value) };
        done({ kind: 'reply', body: { ...result.body, completion: plain } });
      });
    },
  };
}
