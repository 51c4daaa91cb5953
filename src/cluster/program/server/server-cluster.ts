// Runs servers as local processes.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from '../../../api/cluster.js';
import type { ServerContext } from '../../../api/server.js';
import { withTimeout } from '../../../base/timeout.js';
import { NodeStartError } from '../../real/errors.js';
import { nodeAddressOf } from '../../real/server-clients.js';
import { createLocalCluster, DATA, type NodeEnvironment } from '../../runtime/local/local-cluster.js';
import type { LocalProgram } from '../../runtime/local/local-node.js';
import { type ServerClusterOptions, Servers } from './servers.js';

const quote = (arg: string): string => (/^[^\s"']+$/.test(arg) ? arg : JSON.stringify(arg));

/** Returns a hint if a program's name looks like a whole command line. */
function hintFor(program: string): string {
  const words = program.split(/\s+/).filter(Boolean);
  if (words.length < 2) return '';
  return ` (Pass the program and each argument separately: [${words.map((word) => `'${word}'`).join(', ')}, …])`;
}

/** Creates a cluster of servers that run as local processes. */
export function createServerCluster(options: ServerClusterOptions): Cluster {
  const servers = new Servers(options);
  const { cwd, ports, startTimeoutMs } = servers;
  const environments = new Map<string, NodeEnvironment>();

  function contextOf(id: string): ServerContext {
    const { addresses, dir } = environments.get(id) as NodeEnvironment;
    const nodes = [...addresses].map(([node, itsPorts]) => nodeAddressOf(node, itsPorts));
    return servers.context(id, nodes, join(dir, DATA));
  }

  function programOf(environment: NodeEnvironment): LocalProgram {
    const { id, supervisor } = environment;
    environments.set(id, environment);
    return {
      command() {
        const context = contextOf(id);
        mkdirSync(context.dir, { recursive: true });
        const { argv, env } = servers.command(context);
        return { argv, cwd, env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] };
      },
      stopSignal: options.definition.stopSignal ?? 'SIGTERM',
      startTimeoutMs,
      untilReady(_pid, listening, signal) {
        const poll = (polling: AbortSignal) =>
          listening.then(() => servers.untilReady(contextOf(id), polling));
        return withTimeout(startTimeoutMs, `it was not ready within ${startTimeoutMs} ms`, poll, signal);
      },
      startError(reason, { wasSpawned }, argv) {
        const hint = wasSpawned ? '' : hintFor(argv[0] ?? '');
        const command = `Command (in ${cwd}): ${argv.map(quote).join(' ')}`;
        const message = `Node ${id} did not start: ${reason}${hint}.\n${command}\n${supervisor.log(id).tail()}`;
        // Only its output can reveal why an arbitrary program failed.
        return new NodeStartError(message, /EADDRINUSE|address already in use/i.test(message));
      },
      onExit({ description }, isUnexpected) {
        if (isUnexpected) supervisor.reportCrash(id, `it ${description}`);
      },
    };
  }

  const local = createLocalCluster({ nodes: options.nodes, ports, dir: options.dir, programOf });
  const start = (signal?: AbortSignal): Promise<void> =>
    servers.install().then(() => local.cluster.start(signal));
  return servers.withClients({ ...local, cluster: { ...local.cluster, start }, contextOf });
}
