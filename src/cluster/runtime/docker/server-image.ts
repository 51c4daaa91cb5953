// Finds or builds the image in which a program runs.

import { relative, resolve, sep } from 'node:path';
import { execa } from 'execa';
import { DockerError } from '../../real/errors.js';
import type { ContainerNeeds } from '../../real/runtime.js';
import type { Engine } from './engine.js';
import {
  buildImage,
  ensureBaseImage,
  ensureHolderImage,
  ensureImage,
  type ImageOptions,
  shortHash,
  withImageLock,
} from './images.js';
import type { NodeSpec } from './node-containers.js';

/** The unprivileged user in the holder's image. */
const DEFAULT_USER = 'splitbrain';
/** A build that takes longer than this is assumed not to be fully cached. */
const CACHED_BUILD_MS = 2_000;

const posixRelative = (from: string, to: string): string => relative(from, to).split(sep).join('/');

/** Archives the working directory, without `.git` and without the directory in which runs are stored. */
async function packWorkDir(cwd: string, runDir: string): Promise<Buffer> {
  const store = [resolve(runDir, '..'), resolve(runDir)]
    .map((dir) => posixRelative(cwd, dir))
    .find((path) => path !== '' && !path.startsWith('..'));
  const excludes = ['.git', ...(store === undefined ? [] : [store])].map((path) => `--exclude=./${path}`);
  const { failed, stdout, shortMessage } = await execa('tar', ['-c', ...excludes, '-C', cwd, '.'], {
    encoding: 'buffer',
    maxBuffer: 4e9,
    reject: false,
  });
  if (failed) throw new DockerError(`Cannot archive the working directory ${cwd}. ${shortMessage}`);
  return Buffer.from(stdout);
}

/** Builds the user's Dockerfile with the working directory as its context, and returns the tag. */
async function buildDockerfile(
  engine: Engine,
  { workDir = '.', dockerfile = '', image, version }: ContainerNeeds,
  context: Buffer,
  { signal, note }: ImageOptions,
): Promise<string> {
  const file = resolve(workDir, dockerfile);
  const path = posixRelative(workDir, file);
  if (path.startsWith('../')) {
    throw new DockerError(
      `The Dockerfile ${file} must be inside its build context, the working directory ${workDir}.`,
    );
  }
  const args = {
    ...(image !== undefined && { BASE: image }),
    ...(version !== undefined && { VERSION: version }),
  };
  const tag = `splitbrain-dockerfile:${shortHash([file, ...Object.values(args)].join(' '))}`;
  const notice = setTimeout(() => note?.(`Building the image of ${dockerfile}…`), CACHED_BUILD_MS);
  try {
    await withImageLock(tag, signal, () =>
      buildImage(engine, { tag, from: file, context, dockerfile: path, args }, signal),
    );
    return tag;
  } finally {
    clearTimeout(notice);
  }
}

/** Returns an image that adds Debian packages to another one, building it if necessary. */
async function withPackages(
  engine: Engine,
  base: string,
  packages: readonly string[],
  options: ImageOptions,
): Promise<string> {
  const { Id, Config } = await engine.getImage(base).inspect();
  const text = [
    `FROM ${base}`,
    'USER root',
    `RUN apt-get update && apt-get install -y --no-install-recommends ${packages.join(' ')} && rm -rf /var/lib/apt/lists/*`,
    `USER ${Config.User || 'root'}`,
    // This label makes the tag change with the base image.
    `LABEL splitbrain=image splitbrain.base=${Id}\n`,
  ].join('\n');
  const from = `${base} and the packages ${packages.join(', ')}, which need an image that has apt-get`;
  const build = { tag: `splitbrain-server:${shortHash(text)}`, from, files: new Map([['Dockerfile', text]]) };
  return ensureImage(engine, build, options);
}

/**
 * Pulls or builds the images of a program's containers as necessary, and archives its working directory.
 * @param runDir the run's directory, which is not archived
 * @throws DockerError if an image is unavailable
 */
export async function prepareImages(
  engine: Engine,
  needs: ContainerNeeds,
  runDir: string,
  options: ImageOptions,
): Promise<Pick<NodeSpec, 'holderImage' | 'image' | 'imageConfig' | 'user' | 'workDir'>> {
  const { workDir, copiesWorkDir, dockerfile, packages = [] } = needs;
  const holderImage = await ensureHolderImage(engine, options);
  if (needs.image !== undefined) await ensureBaseImage(engine, options, needs.image);
  const isArchived = workDir !== undefined && (copiesWorkDir || dockerfile !== undefined);
  const archive = isArchived ? await packWorkDir(workDir, runDir) : undefined;
  const custom =
    archive && dockerfile !== undefined
      ? await buildDockerfile(engine, needs, archive, options)
      : needs.image;
  const base = custom ?? holderImage;
  const image = packages.length > 0 ? await withPackages(engine, base, packages, options) : base;
  const { Id, Config } = await engine.getImage(image).inspect();
  return {
    holderImage,
    // Another run may move the tag of a Dockerfile in the meantime.
    image: dockerfile === undefined ? image : Id,
    imageConfig: Config,
    user: custom === undefined ? DEFAULT_USER : undefined,
    workDir: copiesWorkDir ? archive : undefined,
  };
}
