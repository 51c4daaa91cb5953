// Faults that change a node's files directly. The container agent also uses this file, so it must not import packages.

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { FileCorruption } from '../../api/cluster.js';
import { corruptFile } from './corrupt-file.js';

/** Empties a directory without removing it, because it may be a mount point. */
async function empty(directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  for (const name of await readdir(directory)) await rm(join(directory, name), { recursive: true });
}

async function countFiles(directory: string): Promise<number> {
  if (!existsSync(directory)) return 0;
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  return entries.filter((entry) => entry.isFile()).length;
}

/** Replaces the contents of a directory. Unlike `fs.cp`, this preserves owners and tolerates sockets. */
async function copy(source: string, target: string): Promise<void> {
  await empty(target);
  await promisify(execFile)('cp', ['-pPR', `${source}/.`, target]).catch((error: NodeJS.ErrnoException) => {
    // A running server may delete a file during the copy, so only a missing `cp` is an error.
    if (error.code === 'ENOENT') throw error;
  });
}

/** A node's data directory and its backup. Every method except `backUp` needs the node to be down. */
export class DataDirectory {
  /** The number of files that were deleted, corrupted or replaced so far. */
  damagedFiles = 0;
  readonly #path: string;
  readonly #backup: string;
  #seed: string | undefined;

  /** @param backup a directory outside of `path` */
  constructor(path: string, backup: string) {
    this.#path = path;
    this.#backup = backup;
  }

  /** Copies the current contents to a directory outside of this one. `wipe` then restores them. */
  async saveSeed(seed: string): Promise<void> {
    await copy(this.#path, seed);
    this.#seed = seed;
  }

  async wipe(): Promise<void> {
    this.damagedFiles += await countFiles(this.#path);
    await (this.#seed === undefined ? empty(this.#path) : copy(this.#seed, this.#path));
  }

  /** Replaces the backup. */
  backUp(): Promise<void> {
    return copy(this.#path, this.#backup);
  }

  /** @throws Error if there is no backup */
  async restore(): Promise<void> {
    if (!existsSync(this.#backup)) throw new Error('The disk has no backup.');
    this.damagedFiles += await countFiles(this.#path);
    await copy(this.#backup, this.#path);
  }

  /** Damages one file, unless none is suitable, and returns a description for the node's log. */
  async corrupt(corruption: FileCorruption): Promise<string> {
    const description = await corruptFile(this.#path, this.#backup, corruption);
    if (description === undefined) return 'found no data file to corrupt';
    this.damagedFiles++;
    return `corrupted ${description}`;
  }
}
