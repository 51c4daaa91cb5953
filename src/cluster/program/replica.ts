// Runs replicas, each in a replica server (../replica) that gives it a `Host` on real sockets and files.

import { setTimeout as sleep } from 'node:timers/promises';
import { CLIENTS } from '../../api/cluster.js';
import { type Address, formatAddress } from '../../base/address.js';
import { compiledFile, serverFile } from '../../base/compiled-file.js';
import { MachineFailedError, NodeStartError } from '../real/errors.js';
import { measureRoundTrip, pingServer } from '../real/probes.js';
import type { ClusterContext, Program, Startup } from '../real/runtime.js';
import { TcpClients } from '../real/tcp-clients.js';
import { crashReason, serverExit } from '../replica/exit-codes.js';

/** The name of a replica server's only port. */
const PORT = 'server';
/** A replica's disk is small, so that it can be filled quickly. */
const DISK_MB = 64;
/** How long a replica may take to load and recover on a busy machine. */
const START_TIMEOUT_MS = 60_000;
const POLL_MS = 20;

/** Pings a node until its new process responds, which means that it has recovered. */
async function untilRecovered(
  id: string,
  address: Address,
  { pid, signal, explain }: Startup,
): Promise<void> {
  for (;;) {
    try {
      const pong = await pingServer(address, signal);
      if (pong.pong === id && pong.pid === pid) return;
      explain(
        `A different server responded at ${formatAddress(address)} (${pong.pong}, process ${pong.pid}).`,
      );
    } catch (error) {
      explain(`It did not respond at ${formatAddress(address)}: ${(error as Error).message}`);
    }
    await sleep(POLL_MS, undefined, { signal });
  }
}

/**
 * Returns the program of a target's replicas.
 * @param module the module that exports `start`
 * @param options the replicas' options, including `bugs`
 */
export const replicaProgram =
  (module: URL, options: Readonly<Record<string, unknown>>) =>
  (context: ClusterContext): Program => {
    const addressOf = (node: string, viewer?: string): Address =>
      context.network().addresses(node, viewer)[PORT] as Address;
    const tailOf = (node: string): string => context.log(node).tail();
    return {
      ports: [{ name: PORT }],
      get container() {
        return { modules: [serverFile(), compiledFile(module)], diskMb: DISK_MB };
      },
      startTimeoutMs: START_TIMEOUT_MS,
      command(id) {
        const config = {
          id,
          nodes: Object.fromEntries(context.nodes.map((node) => [node, formatAddress(addressOf(node, id))])),
          module: context.pathOf(compiledFile(module)),
          options,
          dataDir: context.node(id).dataDir,
        };
        const argv = [process.execPath, context.pathOf(serverFile()), JSON.stringify(config)];
        return { argv, env: { NODE_OPTIONS: '' } };
      },
      async untilReady(id, startup) {
        await startup.listening;
        await untilRecovered(id, addressOf(id), startup);
      },
      startError(id, reason, { code }) {
        if (code === serverExit.machine) return new MachineFailedError(id, tailOf(id));
        const message = `Node ${id} did not start: ${reason}.\n${tailOf(id)}`;
        return new NodeStartError(message, code === serverExit.addressInUse);
      },
      diagnose(id, { code }) {
        if (code === serverExit.machine) return new MachineFailedError(id, tailOf(id));
        return code === serverExit.crash ? crashReason(tailOf(id)) : undefined;
      },
      complete(cluster) {
        const clientAddressOf = (node: string): Address => addressOf(node, CLIENTS);
        const clients = new TcpClients(clientAddressOf);
        context.stopped.addEventListener('abort', () => clients.close());
        return {
          ...cluster,
          roundTripMs: () => measureRoundTrip(context.nodes.map(clientAddressOf), pingServer),
          request: (client, node, body, timeoutMs, done) =>
            clients.request(client, node, body, timeoutMs, context.time.guard(done)),
        };
      },
    };
  };
