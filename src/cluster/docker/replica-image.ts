import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shippedFolder } from '../../base/compiled-file.js';
import { BASE_IMAGE, ensureBaseImage, type EnsureImageOptions } from './base-image.js';
import { buildImage, contextOf, withImageLock } from './build-image.js';
import type { Engine } from './engine.js';
import { hasImage } from './has-image.js';

const folder = shippedFolder('src/cluster/docker/image');
const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
const dockerfile = read('Dockerfile');

/** Contents of the files that the replicas' Dockerfile copies, by name. */
const files: ReadonlyMap<string, string> = new Map(
  ['wrong-clock.c', 'faulty-disk.c', 'late-packets.c'].map((name) => [name, read(name)]),
);

/** Returns the context for the replicas' Dockerfile, or for one that was made from it. */
export const replicaContext = (text: string): Promise<Buffer> => contextOf(text, files);

/** Returns the replicas' Dockerfile on another base image. */
export const replicaDockerfileOn = (base: string): string =>
  dockerfile.replace(new RegExp(`^FROM ${BASE_IMAGE}$`, 'm'), () => `FROM ${base}\nUSER root`);

/** Returns the image's tag, which changes with the Dockerfile and what it copies. */
export function replicaImageTag(): string {
  const hash = createHash('sha256').update([dockerfile, ...files.values()].join(''));
  return `splitbrain-replica:${hash.digest('hex').slice(0, 12)}`;
}

/**
 * Builds the image for replicas unless the engine has it.
 * @returns the image's tag
 * @throws DockerError if its base can be neither found nor pulled, or if the build fails
 */
export async function ensureReplicaImage(engine: Engine, options: EnsureImageOptions = {}): Promise<string> {
  const tag = replicaImageTag();
  if (await hasImage(engine, tag)) return tag;
  await withImageLock(tag, options.signal, async () => {
    if (await hasImage(engine, tag)) return;
    await ensureBaseImage(engine, options);
    options.note?.(`Building the image ${tag}, once; it takes about half a minute…`);
    const context = await replicaContext(dockerfile);
    await buildImage(engine, { tag, from: BASE_IMAGE, context }, options.signal);
  });
  return tag;
}
