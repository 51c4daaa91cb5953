import { createHash } from 'node:crypto';
import { relative, resolve, sep } from 'node:path';
import type { ServerDefinition } from '../../api/server.js';
import { ensureBaseImage, type EnsureImageOptions } from '../docker/base-image.js';
import { buildImage, withImageLock } from '../docker/build-image.js';
import { DockerError } from '../docker/docker-error.js';
import type { Engine } from '../docker/engine.js';
import { hasImage } from '../docker/has-image.js';
import { ensureReplicaImage, replicaContext, replicaDockerfileOn } from '../docker/replica-image.js';

/** Folder in a container for the files of the working folder. */
export const WORK_FOLDER = '/splitbrain/work';

/** The working folder, with its files as a tar. */
export interface WorkFiles {
  readonly cwd: string;
  readonly tar: Buffer;
}

/** Milliseconds within which a build ends whose steps are all cached. */
const CACHED_WITHIN_MS = 2_000;

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 12);

/**
 * Builds the user's own Dockerfile, with the working folder as its context. The engine caches unchanged steps.
 */
async function buildOwn(
  engine: Engine,
  {
    dockerfile,
    cwd,
    tar,
    args,
  }: WorkFiles & { readonly dockerfile: string; readonly args: Readonly<Record<string, string>> },
  { signal, note }: EnsureImageOptions,
): Promise<string> {
  const file = resolve(cwd, dockerfile);
  const path = relative(cwd, file).split(sep).join('/');
  if (path.startsWith('../')) {
    throw new DockerError(
      `The Dockerfile ${file} must lie in the working folder ${cwd}, which it may copy from.`,
    );
  }
  const tag = `splitbrain-dockerfile:${hashOf([file, ...Object.values(args)].join(' '))}`;
  // Only the engine knows whether all steps are cached, so the user is told when it takes long.
  const notice = setTimeout(() => note?.(`Building the image of ${dockerfile}…`), CACHED_WITHIN_MS);
  const build = { tag, from: file, context: tar, dockerfile: path, args };
  await withImageLock(tag, signal, () => buildImage(engine, build, signal)).finally(() =>
    clearTimeout(notice),
  );
  return tag;
}

/**
 * Builds the image for a target's servers unless the engine has it. It has the tools of the replicas' image, and the
 * packages that the target names.
 * @param definition with the image that the user has `given`, if any, instead of the target's own
 * @returns the image's tag
 * @throws DockerError if a build fails
 */
export async function ensureServerImage(
  engine: Engine,
  {
    given,
    version,
    image,
    dockerfile,
    packages = [],
  }: Pick<ServerDefinition, 'image' | 'dockerfile' | 'packages'> & {
    readonly given?: string | undefined;
    readonly version?: string | undefined;
  },
  files: WorkFiles,
  options: EnsureImageOptions,
): Promise<string> {
  const { signal, note } = options;
  const tools = await ensureReplicaImage(engine, options);
  let own = given ?? image;
  if (own !== undefined) await ensureBaseImage(engine, options, own);
  // On the replicas' image nothing has to be installed twice.
  const args = { BASE: own ?? tools, ...(version !== undefined && { VERSION: version }) };
  if (dockerfile !== undefined) own = await buildOwn(engine, { ...files, dockerfile, args }, options);
  const base = own ?? tools;
  const { Id, RootFS } = await engine.getImage(base).inspect();
  const { RootFS: withTools } = await engine.getImage(tools).inspect();
  const hasTools = withTools.Layers?.every((layer, index) => layer === RootFS.Layers?.[index]) ?? false;
  const text = [
    hasTools ? `FROM ${base}\nUSER root` : replicaDockerfileOn(base),
    // The label changes the tag when the base image changes.
    `LABEL splitbrain=image splitbrain.base=${Id}`,
    ...(packages.length === 0
      ? []
      : [
          `RUN apt-get update && apt-get install -y --no-install-recommends ${packages.join(' ')} && rm -rf /var/lib/apt/lists/*`,
        ]),
    `WORKDIR ${WORK_FOLDER}`,
    '',
  ].join('\n');
  const tag = `splitbrain-server:${hashOf(text)}`;
  await withImageLock(tag, signal, async () => {
    if (await hasImage(engine, tag)) return;
    note?.(`Building the image ${tag}, once…`);
    const from =
      own === undefined
        ? `the packages ${packages.join(', ')}`
        : `${own}, which must be based on Debian 12 or newer, as Node.js and nftables are installed in it`;
    await buildImage(engine, { tag, from, context: await replicaContext(text) }, signal);
  });
  return tag;
}
