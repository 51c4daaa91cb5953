// Assembles real clusters for tests.

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Cluster } from '../../src/api/cluster.js';
import { dist } from '../../src/base/compiled-file.js';
import { replicaProgram } from '../../src/cluster/program/replica.js';
import { type ServerOptions, serverProgram } from '../../src/cluster/program/server/server-program.js';
import { createRealCluster, type RealClusterOptions } from '../../src/cluster/real/real-cluster.js';
import { type DockerOptions, DockerRuntime } from '../../src/cluster/runtime/docker/docker-runtime.js';
import { LocalRuntime } from '../../src/cluster/runtime/local/local-runtime.js';

type Where = Pick<RealClusterOptions, 'nodes' | 'dir'>;

interface Replicas extends Where {
  readonly target: { readonly module: URL };
  readonly options: Readonly<Record<string, unknown>>;
}

/** A cluster whose containers, volumes and network carry its `runId` in the label `splitbrain.run`. */
export interface DockerCluster extends Cluster {
  readonly runId: string;
}

function inContainers(options: Where & DockerOptions, program: RealClusterOptions['program']): DockerCluster {
  const runtime = new DockerRuntime(options);
  return { ...createRealCluster({ ...options, runtime, program }), runId: runtime.runId };
}

/** Creates a cluster of replicas as local processes. */
export const createProcessesCluster = ({ target, options, ...where }: Replicas): Cluster =>
  createRealCluster({
    ...where,
    runtime: new LocalRuntime(),
    program: replicaProgram(target.module, options),
  });

/** Creates a cluster of replicas in containers. */
export const createDockerCluster = (options: Replicas & DockerOptions): DockerCluster =>
  inContainers(options, replicaProgram(options.target.module, options.options));

/** Creates a cluster of servers as local processes. */
export const createServerCluster = (options: ServerOptions & Where): Cluster =>
  createRealCluster({ ...options, runtime: new LocalRuntime(), program: serverProgram(options) });

/** Creates a cluster of servers in containers. */
export const createServerContainers = (options: ServerOptions & Where & DockerOptions): DockerCluster =>
  inContainers(options, serverProgram(options));

/** Import statements for the parts of a cluster, for a script that plays the controller in a separate process. */
export const CLUSTER_IMPORTS = Object.entries({
  createRealCluster: 'real/real-cluster.js',
  LocalRuntime: 'runtime/local/local-runtime.js',
  DockerRuntime: 'runtime/docker/docker-runtime.js',
  replicaProgram: 'program/replica.js',
  serverProgram: 'program/server/server-program.js',
})
  .map(
    ([name, path]) => `import { ${name} } from '${pathToFileURL(join(dist, 'src', 'cluster', path)).href}';`,
  )
  .join('\n');
