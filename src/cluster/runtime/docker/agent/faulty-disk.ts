// The agent's side of the FUSE file system. ../image/faulty-disk.c describes the crash model and the commands.

import type { CrashPoint, DiskFailure, PowerFailure } from '../../../../api/cluster.js';
import type { DiskCounters } from '../../../../api/monitor.js';
import { type ImageTool, startImageTool } from './image-tool.js';

/** Options for `FaultyDisk.mount`. */
export interface MountOptions {
  /** The process whose descendants are the server, and in whose mount namespace the disk is mounted. */
  readonly launcherPid: number;
  /** The data directory in the server's container. */
  readonly path: string;
  /** Called when the power fails at a crash point, before the exit of the server can be observed. */
  readonly onCrashPoint: () => void;
}

/** A file system over the server's data directory that can fail, lie, and lose what was not fsynced. */
export class FaultyDisk {
  readonly #send: ImageTool;

  private constructor(send: ImageTool) {
    this.#send = send;
  }

  /** Mounts the file system over the data directory, whose contents count as durable. */
  static async mount({ launcherPid, path, onCrashPoint }: MountOptions): Promise<FaultyDisk> {
    const failure =
      'The faulty disk has stopped, for the reason in the node’s log. Its container needs /dev/fuse and SYS_ADMIN.';
    return new FaultyDisk(
      await startImageTool('faulty-disk', [String(launcherPid), path], failure, onCrashPoint),
    );
  }

  /** Makes the disk fail until `heal`. */
  async fail(failure: DiskFailure): Promise<void> {
    await this.#send(failure);
  }

  async heal(): Promise<void> {
    await this.#send('heal');
  }

  /** Adds latency to every fsync. 0 removes it. */
  async slow(syncMs: number): Promise<void> {
    await this.#send(`slow ${Math.round(syncMs)}`);
  }

  /** Makes everything durable. Must be called before the backing directory is changed directly. */
  async flush(): Promise<void> {
    await this.#send('flush');
  }

  /**
   * Kills the server, rolls back what it had not fsynced, and cancels the crash point. The server may be down already.
   * Until `powerOn`, every access through the mount fails.
   */
  async losePower({ unsynced, seed }: PowerFailure = { unsynced: 'lost', seed: 0 }): Promise<void> {
    await this.#send(`power-off ${unsynced} ${seed}`);
  }

  /** Makes the power fail by itself at a crash point, which replaces any previous one. */
  async setCrashPoint({ call, nth }: CrashPoint, { unsynced, seed }: PowerFailure): Promise<void> {
    await this.#send(`crash-point ${unsynced} ${seed} ${call} ${nth}`);
  }

  /**
   * Restores power, drops the kernel's caches, and rolls back the files whose last fsync failed. Must be called before
   * every start of the server, and never while it runs, because open files become unusable.
   */
  async powerOn(): Promise<void> {
    await this.#send('power-on');
  }

  /** Returns all counters except `damagedFiles`. */
  async counters(): Promise<Partial<DiskCounters>> {
    return JSON.parse(await this.#send('counters')) as Partial<DiskCounters>;
  }
}
