// The containers, volumes and networks of runs: their labels, and their removal.

import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { DockerError } from '../../real/errors.js';
import { ownerState, parseOwner, thisOwner } from '../../real/owner.js';
import { engineMessage, statusOf } from './engine-watch.js';
import { type Engine, openEngine } from './engine.js';

/** The label of everything that splitbrain creates. */
const LABEL = 'splitbrain';
const RUN_LABEL = 'splitbrain.run';
/** The label of a run with `--keep`. */
const KEEP_LABEL = 'splitbrain.keep';
/** The label with the controller's `Owner`, as JSON. */
export const OWNER_LABEL = 'splitbrain.owner';
/** The label with a container's node name. */
export const NODE_LABEL = 'splitbrain.node';
/** The label that says whether a container is a node's `holder` or its `server`. */
export const ROLE_LABEL = 'splitbrain.role';

/** How long a removal may take. Another run may be sweeping the same resource. */
const REMOVAL_TIMEOUT_MS = 15_000;
const RETRY_MS = 50;

type Labels = Readonly<Record<string, string>>;

/** Returns the labels of everything that belongs to a run. */
export function runLabels(runId: string, mayKeep = false): Labels {
  const owner = JSON.stringify(thisOwner());
  return {
    [LABEL]: 'run',
    [RUN_LABEL]: runId,
    [OWNER_LABEL]: owner,
    ...(mayKeep && { [KEEP_LABEL]: 'true' }),
  };
}

/** How clients reach nodes: at the containers' addresses, or at ports that are published on 127.0.0.1. */
export type Reach = 'container-address' | 'published-port';

/** The network of one run. */
export interface RunNetwork {
  readonly name: string;
  readonly reach: Reach;
}

/**
 * Creates a bridge network for a run. It is internal, with no route to the outside, unless ports have to be published.
 * Either way, the nodes' packet filters confine them to the cluster.
 */
export async function createRunNetwork(
  engine: Engine,
  runId: string,
  labels: Labels,
  reach?: Reach,
): Promise<RunNetwork> {
  const name = `splitbrain-${runId}`;
  const bridge = `sb-${runId}`;
  try {
    const network = await engine.createNetwork({
      Name: name,
      Driver: 'bridge',
      Internal: reach !== 'published-port',
      EnableIPv6: false,
      Options: { 'com.docker.network.bridge.name': bridge },
      Labels: { ...labels },
    });
    // With Docker Desktop the bridge is in a virtual machine, and with rootless Docker in another network namespace.
    if (reach || existsSync(`/sys/class/net/${bridge}`)) return { name, reach: reach ?? 'container-address' };
    await network.remove();
    return await createRunNetwork(engine, runId, labels, 'published-port');
  } catch (error) {
    if (!/address pool/.test(engineMessage(error)) || statusOf(error) === undefined) throw error;
    throw new DockerError(
      `The Docker engine has run out of network addresses (${engineMessage(error)}). Remove unused networks with "splitbrain clean" or "docker network prune".`,
    );
  }
}

/** Retries a removal while the engine responds that the resource is in use (403, 409) or has just changed (500). */
async function removeWithRetries(what: string, remove: () => Promise<unknown>): Promise<void> {
  const deadline = performance.now() + REMOVAL_TIMEOUT_MS;
  for (;;) {
    try {
      await remove();
      return;
    } catch (error) {
      if (statusOf(error) === 404) return;
      if (![403, 409, 500].includes(statusOf(error) ?? 0)) throw error;
      if (performance.now() > deadline) {
        throw new DockerError(
          `The Docker engine did not remove ${what} within ${REMOVAL_TIMEOUT_MS / 1000} s (${engineMessage(error)}). Try again with "splitbrain clean", or restart the engine.`,
        );
      }
    }
    await sleep(RETRY_MS);
  }
}

/** How many containers, volumes and networks were removed. */
interface Removed {
  readonly containers: number;
  readonly volumes: number;
  readonly networks: number;
}

type Filter = (resource: { readonly Labels?: Labels | null | undefined }) => boolean;

/** Removes everything that has a label (`name` or `name=value`) and matches a filter. Containers may be in any state. */
async function removeLabeled(engine: Engine, label: string, filter: Filter): Promise<Removed> {
  const removeContainer = ({ Id }: { readonly Id: string }): Promise<void> =>
    removeWithRetries(`container ${Id.slice(0, 12)}`, () =>
      engine.getContainer(Id).remove({ force: true, v: true }),
    );
  const isServer: Filter = ({ Labels }) => Labels?.[ROLE_LABEL] === 'server';
  try {
    const filters = JSON.stringify({ label: [label] });
    const containers = (await engine.listContainers({ all: true, filters })).filter(filter);
    await Promise.all(containers.filter(isServer).map(removeContainer));
    // If containers leave a network concurrently, Docker before 28 can miscount them and then never remove it.
    for (const container of containers) if (!isServer(container)) await removeContainer(container);
    const volumes = ((await engine.listVolumes({ filters })).Volumes ?? []).filter(filter);
    const networks = (await engine.listNetworks({ filters })).filter(filter);
    await Promise.all([
      ...volumes.map(({ Name }) =>
        removeWithRetries(`volume ${Name}`, () => engine.getVolume(Name).remove()),
      ),
      ...networks.map(({ Id, Name }) =>
        removeWithRetries(`network ${Name}`, () => engine.getNetwork(Id).remove()),
      ),
    ]);
    return { containers: containers.length, volumes: volumes.length, networks: networks.length };
  } catch (error) {
    if (error instanceof DockerError) throw error;
    throw new DockerError(
      `The Docker engine failed to clean up (${engineMessage(error)}). Try again with "splitbrain clean".`,
    );
  }
}

/** Removes a run's containers, volumes and network. */
export const removeRun = (engine: Engine, runId: string): Promise<Removed> =>
  removeLabeled(engine, `${RUN_LABEL}=${runId}`, () => true);

/** Which runs to sweep, besides those whose controller is known to be dead and that were not run with `--keep`. */
interface SweepOptions {
  /** Also those that were kept. */
  readonly kept?: boolean;
  /** Every run, even an active one. */
  readonly all?: boolean;
}

/** Removes what earlier runs have left behind. */
export function sweep(engine: Engine, { kept = false, all = false }: SweepOptions = {}): Promise<Removed> {
  return removeLabeled(engine, LABEL, ({ Labels }) => {
    const owner = parseOwner(Labels?.[OWNER_LABEL]);
    const isAbandoned = owner !== undefined && ownerState(owner) === 'dead';
    return all || (isAbandoned && (kept || Labels?.[KEEP_LABEL] === undefined));
  });
}

/**
 * Connects to the engine and sweeps it.
 * @throws DockerError if the engine is unavailable or the removal fails
 */
export async function sweepLeftovers(options: SweepOptions = {}): Promise<Removed> {
  return sweep(await openEngine(), options);
}
