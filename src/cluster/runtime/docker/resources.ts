// The containers and networks of runs: their labels, and their removal.

import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { DockerError } from '../../real/errors.js';
import { ownerState, parseOwner, thisOwner } from '../../real/owner.js';
import { engineMessage, statusOf } from './engine-watch.js';
import { type Engine, openEngine } from './engine.js';

/** The label of everything that splitbrain creates. */
const LABEL = 'splitbrain';
const RUN_LABEL = 'splitbrain.run';
/** The label with the controller's `Owner`, as JSON. */
export const OWNER_LABEL = 'splitbrain.owner';
/** The label with a container's node name. */
export const NODE_LABEL = 'splitbrain.node';

/** How long a removal may take. The engine may be auto-removing the same container. */
const REMOVAL_TIMEOUT_MS = 15_000;
const RETRY_MS = 50;

/** Returns the labels of a run's containers and network. */
export function runLabels(runId: string): Record<string, string> {
  return { [LABEL]: 'run', [RUN_LABEL]: runId, [OWNER_LABEL]: JSON.stringify(thisOwner()) };
}

/** How clients reach nodes: at the containers' addresses, or at ports that are published on 127.0.0.1. */
export type Reach = 'container-address' | 'published-port';

/** The network of one run. */
export interface RunNetwork {
  readonly name: string;
  readonly reach: Reach;
}

/** Creates a bridge network for a run. */
export async function createRunNetwork(engine: Engine, runId: string, reach?: Reach): Promise<RunNetwork> {
  const name = `splitbrain-${runId}`;
  try {
    const { id } = await engine.createNetwork({
      Name: name,
      Driver: 'bridge',
      EnableIPv6: false,
      Labels: runLabels(runId),
    });
    // With Docker Desktop the bridge is in a virtual machine, and with rootless Docker in another network namespace.
    const isBridgeLocal = existsSync(`/sys/class/net/br-${id.slice(0, 12)}`);
    return { name, reach: reach ?? (isBridgeLocal ? 'container-address' : 'published-port') };
  } catch (error) {
    if (!/address pool/.test(engineMessage(error)) || statusOf(error) === undefined) throw error;
    throw new DockerError(
      `The Docker engine has run out of network addresses (${engineMessage(error)}). Remove unused networks with "splitbrain clean" or "docker network prune".`,
    );
  }
}

/** Retries a removal while the engine responds with one of these statuses. */
async function removeWithRetries(
  what: string,
  retryable: readonly number[],
  remove: () => Promise<unknown>,
): Promise<void> {
  const deadline = performance.now() + REMOVAL_TIMEOUT_MS;
  while (performance.now() <= deadline) {
    try {
      await remove();
      return;
    } catch (error) {
      if (statusOf(error) === 404) return;
      if (!retryable.includes(statusOf(error) ?? 0)) throw error;
    }
    await sleep(RETRY_MS);
  }
  throw new DockerError(
    `The Docker engine did not remove ${what} within ${REMOVAL_TIMEOUT_MS / 1000} s. Try again with "splitbrain clean".`,
  );
}

// 409 means that it is already being removed, and 500 that it has just exited.
const removeContainer = (engine: Engine, id: string): Promise<void> =>
  removeWithRetries(`container ${id.slice(0, 12)}`, [409, 500], () =>
    engine.getContainer(id).remove({ force: true, v: true }),
  );

// A network cannot be removed while its containers are still being removed.
const removeNetwork = (engine: Engine, id: string): Promise<void> =>
  removeWithRetries(`network ${id.slice(0, 12)}`, [403, 409, 500], () => engine.getNetwork(id).remove());

/** How many containers and networks were removed. */
interface Removed {
  readonly containers: number;
  readonly networks: number;
}

type Filter = (resource: { readonly Labels?: Readonly<Record<string, string>> | undefined }) => boolean;

/** Removes the containers, in any state, and the networks that have a label (`name` or `name=value`) and match a filter. */
async function removeLabeled(engine: Engine, label: string, filter: Filter): Promise<Removed> {
  try {
    const filters = JSON.stringify({ label: [label] });
    const containers = (await engine.listContainers({ all: true, filters })).filter(filter);
    await Promise.all(containers.map(({ Id }) => removeContainer(engine, Id)));
    const networks = (await engine.listNetworks({ filters })).filter(filter);
    await Promise.all(networks.map(({ Id }) => removeNetwork(engine, Id)));
    return { containers: containers.length, networks: networks.length };
  } catch (error) {
    if (error instanceof DockerError) throw error;
    throw new DockerError(
      `The Docker engine failed to clean up (${engineMessage(error)}). Try again with "splitbrain clean".`,
    );
  }
}

/** Removes a run's containers and network. */
export const removeRun = (engine: Engine, runId: string): Promise<Removed> =>
  removeLabeled(engine, `${RUN_LABEL}=${runId}`, () => true);

/** Removes the containers and networks of controllers that are known to be dead, or with `all`, those of every run. */
export function sweep(engine: Engine, all = false): Promise<Removed> {
  return removeLabeled(engine, LABEL, ({ Labels }) => {
    const owner = parseOwner(Labels?.[OWNER_LABEL]);
    return all || (owner !== undefined && ownerState(owner) === 'dead');
  });
}

/**
 * Connects to the engine and sweeps it.
 * @throws DockerError if the engine is unavailable or the removal fails
 */
export async function sweepLeftovers({ all }: { readonly all?: boolean } = {}): Promise<Removed> {
  return sweep(await openEngine(), all);
}
