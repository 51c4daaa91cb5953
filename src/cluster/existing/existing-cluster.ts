import { createHash, randomBytes } from 'node:crypto';
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { OpenClient } from '../../api/client-functions.js';
import type { Completion } from '../../api/client.js';
import { CLIENTS, type Cluster } from '../../api/cluster.js';
import type { ExistingDefinition, ExistingNode } from '../../api/existing.js';
import { formatAddress, parseAddress } from '../../base/address.js';
import type { Value } from '../../history/event.js';
import { withFileLock } from '../docker/file-lock.js';
import { logFileOf } from '../log-file.js';
import { logNote } from '../log-note.js';
import { OPERATIONS_BEGIN, RealTime } from '../real-time.js';
import { ServerClients } from '../servers/server-clients.js';
import { whyNoConnection } from '../tcp/connection.js';
import { measureRoundTrip } from '../tcp/measure-round-trip.js';
import { CommandFaults } from './command-faults.js';
import { ExistingClusterError } from './existing-error.js';
import { FaultJournal } from './fault-journal.js';
import { InjectedFaults, type NodeCommand } from './injected-faults.js';
import { OwnKeys } from './own-keys.js';
import { runCommand, typed } from './run-command.js';

const COMMAND_TIMEOUT_MS = 10_000;
const START_TIMEOUT_MS = 30_000;

/** Options of an existing cluster. */
export interface ExistingClusterOptions {
  readonly definition: ExistingDefinition;
  readonly client: OpenClient;
  readonly nodes: readonly string[];
  readonly keys: readonly string[];
  readonly options: Readonly<Record<string, Value>>;
  /** Folder of the run. The output of commands is written to `logs/<node>.log`. */
  readonly dir: string;
  /** Working directory of the commands if the definition has none. */
  readonly cwd: string;
}

/**
 * Creates a cluster whose nodes run already. They are neither started nor stopped, and the user's own commands inject
 * faults.
 */
export function createExistingCluster(request: ExistingClusterOptions): Cluster {
  const { definition, client, nodes, options, dir } = request;
  const { commands = {}, commandTimeoutMs = COMMAND_TIMEOUT_MS, cwd = request.cwd } = definition;
  const { startTimeoutMs = START_TIMEOUT_MS } = definition;
  const time = new RealTime();
  const keys = new OwnKeys(request.keys, randomBytes(4).toString('hex'));
  const regions = new Map(nodes.map((node) => [node, placeOf(node, definition)]));
  const at = (node: string): ExistingNode => {
    const place = regions.get(node);
    if (place) return place;
    throw new Error(`There is no node ${node}. Nodes: ${nodes.join(', ')}.`);
  };
  const logOf = (node: string): string => logFileOf(dir, node);
  const note = (node: string, what: string): void =>
    appendFileSync(logOf(node), logNote(what, time.now() / 1e6));

  const journal = new FaultJournal(definition);
  /**
   * Records the open faults in the journal, and the commands that heal them in `undo.sh`, for the case that splitbrain is
   * killed or its machine goes down. The script clears the journal if all commands succeed.
   */
  const keepUndoing = (undoing: readonly NodeCommand[]): void => {
    journal.record(undoing);
    const script = [
      typed(['cd', cwd]),
      'failed=',
      ...undoing.map(({ command }) => `${typed(command)} || failed=1`),
      `test -z "$failed" && ${typed(['rm', '-f', journal.file])}`,
    ];
    const file = join(dir, 'undo.sh');
    if (undoing.length === 0) rmSync(file, { force: true });
    else writeFileSync(file, `${script.join('\n')}\n`);
  };
  const injected = new InjectedFaults(({ name, node, command }) => {
    note(node, name);
    return runCommand(command, { cwd, logFile: logOf(node), timeoutMs: commandTimeoutMs });
  }, keepUndoing);
  const faults = new CommandFaults({ nodes, at, commands, startTimeoutMs, time, injected });
  let stopping: Promise<void> | undefined;
  let unlock = (): void => {};

  const addresses = nodes.map((id) => {
    const { host, port } = at(id);
    return { id, host, port, ports: { main: port }, address: formatAddress({ host, port }) };
  });
  const clients = new ServerClients({
    open: client,
    time,
    goneSince: (node) => faults.goneSince(node),
    placeOf(node, process) {
      const { id: _, ...own } = addresses.find(({ id }) => id === node) as (typeof addresses)[number];
      return { ...own, url: `http://${own.address}`, node, nodes: addresses, process, options };
    },
  });

  /** Prints the commands that heal the cluster if the program ends without `stop`. */
  const lastWords = (): void => {
    const words = injected.remaining();
    if (words !== undefined) process.stderr.write(`${words}\n`);
  };

  /** Waits for other runs on the same nodes, because each run would see the other's faults. */
  const lock = (signal?: AbortSignal): Promise<void> =>
    new Promise((locked, failed) => {
      const all = Object.values(definition.addresses).sort().join(' ');
      const name = `splitbrain-${createHash('sha256').update(all).digest('hex').slice(0, 16)}`;
      withFileLock(name, signal, () => {
        locked();
        return new Promise<void>((resolve) => (unlock = resolve));
      }).catch(failed);
    });

  return {
    kind: 'existing',
    nodes,
    faults: faults.port,
    async start(signal) {
      await lock(signal);
      // This comes first, because a node that was left killed makes the start fail.
      for (const warning of journal.warnings(cwd)) process.stderr.write(`${warning}\n`);
      mkdirSync(join(dir, 'logs'), { recursive: true });
      const whys = await Promise.all(
        addresses.map(async ({ id, address, ...place }) => {
          const why = await whyNoConnection(place);
          return why === undefined ? [] : [`Node ${id} does not answer at ${address}: ${why}.`];
        }),
      );
      signal?.throwIfAborted();
      if (whys.flat().length > 0) {
        throw new ExistingClusterError(
          `${whys.flat().join('\n')}\nNodes that are there already are not started by splitbrain: start them, or correct their addresses in existing({ addresses }).`,
        );
      }
      process.on('exit', lastWords);
    },
    roundTripMs: () => measureRoundTrip(addresses, whyNoConnection),
    now: () => time.now(),
    after: (delayMs, action) => time.after(delayMs, action),
    request(_, node, { type, key, value = null, ...body }, timeoutMs, done) {
      const deadline = performance.now() + timeoutMs;
      const beSilent = (): void => {
        time.after(Math.max(0, deadline - performance.now()), () => done({ kind: 'timeout' }));
      };
      if (faults.isCut(CLIENTS, node)) {
        beSilent();
        return;
      }
      const given = keys.given(key as string | undefined, value as Value);
      clients.request(node, { ...body, type, ...given }, timeoutMs, (result) => {
        if (faults.isCut(node, CLIENTS)) beSilent();
        else if (result.kind !== 'reply') done(result);
        else {
          const completion = result.body['completion'] as Completion;
          const plain = { ...completion, value: keys.result(type, completion.value) };
          done({ kind: 'reply', body: { ...result.body, completion: plain } });
        }
      });
    },
    run(main, runOptions) {
      for (const node of nodes) note(node, OPERATIONS_BEGIN);
      return time.run(main, runOptions);
    },
    // The nodes' processes are not watched, so crashes are not noticed.
    onCrash: () => {},
    stop() {
      stopping ??= (async () => {
        time.close();
        clients.close();
        const failures = await faults.stop();
        process.off('exit', lastWords);
        unlock();
        if (failures.length === 0) return;
        const words = [...failures.map(({ message }) => message), injected.remaining()];
        throw new ExistingClusterError(words.filter((word) => word !== undefined).join('\n'));
      })();
      return stopping;
    },
  };
}

function placeOf(node: string, { addresses }: ExistingDefinition): ExistingNode {
  const address = addresses[node];
  if (address !== undefined) return { node, ...parseAddress(address) };
  throw new ExistingClusterError(
    `The plan has the node ${node}, which has no address any more. There are: ${Object.keys(addresses).join(', ')}.`,
  );
}
