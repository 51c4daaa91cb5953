import { isServer } from '../api/server.js';
import type { Target } from '../api/target.js';
import { MIN_MEMORY_MB } from '../cluster/docker/memory-limit.js';
import { SettingsError } from './settings-error.js';
import type { RunSettings } from './settings.js';

type ContainerSettings = Pick<RunSettings, 'cluster' | 'containerMemoryMb' | 'image' | 'targetVersion'>;

/**
 * Checks the settings that are about containers: their memory, image and version.
 * @throws SettingsError if one does not fit the target or the cluster
 */
export function requireContainers(settings: ContainerSettings, target: Target): void {
  requireMemory(settings);
  requireContained(settings, target);
  requireVersion(settings, target);
}

/** @throws SettingsError if containers would have too little memory */
function requireMemory({ containerMemoryMb: given = MIN_MEMORY_MB }: ContainerSettings): void {
  if (given >= MIN_MEMORY_MB) return;
  throw new SettingsError(
    `A container needs at least ${MIN_MEMORY_MB} MB of memory, but --container-memory is ${given}.`,
  );
}

/** @throws SettingsError if an image was chosen for nodes that are no servers in containers */
function requireContained({ cluster, image }: ContainerSettings, { name, nodes }: Target): void {
  if (image === undefined || (cluster === 'docker' && isServer(nodes))) return;
  throw new SettingsError(
    isServer(nodes)
      ? `An image is for containers, and the cluster is ${cluster}. Leave out --image, or use --cluster docker.`
      : `The nodes of ${name} are splitbrain’s own, which need no image. Leave out --image, or choose a database: splitbrain list targets.`,
  );
}

/** @throws SettingsError if a version was chosen that the target does not offer */
function requireVersion({ targetVersion, cluster }: ContainerSettings, { name, nodes }: Target): void {
  const versions = (cluster === 'docker' && isServer(nodes) && nodes.definition.versions) || [];
  if (targetVersion === undefined || versions.includes(targetVersion)) return;
  throw new SettingsError(
    versions.length > 0
      ? `The target ${name} has no version ${targetVersion}. There are: ${versions.join(', ')}.`
      : `The target ${name} offers no choice of versions on the ${cluster} cluster. Leave out --version${isServer(nodes) ? ', or name an --image that has another one' : ''}.`,
  );
}
