import type { DiskFailure } from '../../../api/cluster.js';
import { ImageTool } from './image-tool.js';

/** A folder with the faults of a disk. It also loses what was not synced when its machine loses power. */
export class FaultyDisk {
  readonly #tool: ImageTool;

  private constructor(tool: ImageTool) {
    this.#tool = tool;
  }

  /**
   * Mounts such a folder.
   * @param backing folder that holds its files
   * @throws Error if the container may not mount anything
   */
  static async mount(backing: string, folder: string): Promise<FaultyDisk> {
    const lacks = 'Disks with faults could not be mounted: the container needs /dev/fuse and SYS_ADMIN.';
    return new FaultyDisk(await ImageTool.start('faulty-disk', [backing, folder], lacks));
  }

  /** Takes back all writes that were not synced, and returns their number. No process may use the folder. */
  async losePower(): Promise<number> {
    return Number(await this.#tool.ask('lose'));
  }

  /** Makes all writes durable, and returns their number. */
  async settle(): Promise<number> {
    return Number(await this.#tool.ask('settle'));
  }

  /** Takes back what was written to files whose last sync failed. Call it before a program opens them again. */
  async reopen(): Promise<void> {
    await this.#tool.ask('reopen');
  }

  /** Lets the disk fail from now on; undefined mends it. */
  async fail(how: DiskFailure | undefined): Promise<void> {
    await this.#tool.ask(how ?? 'sound');
  }

  /** Lets each sync take so many milliseconds more. */
  async slow(syncMs: number): Promise<void> {
    await this.#tool.ask(`slow ${Math.round(syncMs)}`);
  }
}
