import { closeSync, cpSync, existsSync, mkdirSync, openSync, readdirSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { DiskFailure } from '../../../../api/cluster.js';
import { type ImageTool, startImageTool } from './image-tool.js';

/** Empties a directory without removing it, because it may be a mount point. */
function empty(directory: string): void {
  mkdirSync(directory, { recursive: true });
  for (const name of readdirSync(directory)) rmSync(join(directory, name), { recursive: true });
}

/** Grows a file until its file system is full. */
function fill(file: string): void {
  const chunk = Buffer.alloc(1 << 20);
  const descriptor = openSync(file, 'a');
  try {
    for (;;) writeSync(descriptor, chunk);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  } finally {
    closeSync(descriptor);
  }
}

/** The server's data directory: a plain one, or a FUSE mount of `faulty-disk.c`. `AgentMethods` documents the faults. */
export class ContainerDisk {
  readonly #data: string;
  /** The file that fills a plain disk. */
  readonly #ballast: string;
  /** The backup is outside the disk, which may be full. */
  readonly #backup: string;
  #fuse: ImageTool | undefined;

  private constructor(dir: string) {
    this.#data = join(dir, 'disk', 'data');
    this.#ballast = join(dir, 'disk', 'ballast');
    this.#backup = join(dir, 'backup');
  }

  /** Creates the data directory under the agent's directory. */
  static async create(dir: string, isFaulty: boolean): Promise<ContainerDisk> {
    const disk = new ContainerDisk(dir);
    mkdirSync(disk.#data, { recursive: true });
    if (!isFaulty) return disk;
    const backing = join(dir, 'disk', 'backing');
    mkdirSync(backing);
    const failure = 'Cannot mount a faulty disk: the container needs /dev/fuse and SYS_ADMIN.';
    disk.#fuse = await startImageTool('faulty-disk', [backing, disk.#data], failure);
    return disk;
  }

  async fail(failure: DiskFailure): Promise<void> {
    if (this.#fuse) await this.#fuse(failure);
    else if (failure === 'full') fill(this.#ballast);
    else throw new Error('This disk can only be filled.');
  }

  async heal(): Promise<void> {
    await this.#fuse?.('sound');
    rmSync(this.#ballast, { force: true });
  }

  async slow(syncMs: number): Promise<void> {
    await this.#fuse?.(`slow ${Math.round(syncMs)}`);
  }

  async losePower(): Promise<number> {
    return Number((await this.#fuse?.('lose')) ?? 0);
  }

  async flush(): Promise<void> {
    await this.#fuse?.('settle');
  }

  /** Rolls back the writes to files whose last fsync failed. Must be called before a new server opens them. */
  async reopen(): Promise<void> {
    await this.#fuse?.('reopen');
  }

  wipe(): void {
    empty(this.#data);
  }

  backUp(): void {
    empty(this.#backup);
    cpSync(this.#data, this.#backup, { recursive: true });
  }

  restore(): void {
    if (!existsSync(this.#backup)) throw new Error('The disk has no backup.');
    empty(this.#data);
    cpSync(this.#backup, this.#data, { recursive: true });
  }
}
