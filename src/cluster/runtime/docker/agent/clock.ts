// Controls the server's wall clock through ../image/skew-clock.c.

import type { ClockSetting } from '../../../../api/cluster.js';
import { type ImageTool, startImageTool } from './image-tool.js';

const NS_PER_MS = 1e6;

/** The wall clock of a server and its descendants. Like a machine's clock, it keeps its skew while the server is down. */
export class SkewedClock {
  readonly #tool: ImageTool;

  private constructor(tool: ImageTool) {
    this.#tool = tool;
  }

  /**
   * Takes control of the clock of every process that the launcher starts from now on.
   * @param program the tool's name in the image, or its absolute path
   */
  static async attach(launcherPid: number, program = 'skew-clock'): Promise<SkewedClock> {
    const failure =
      'The clock of its container cannot be skewed. That needs an x86-64 or arm64 engine that allows ptrace; the node’s log has the reason. Run without the clock fault';
    return new SkewedClock(await startImageTool(program, [String(launcherPid)], failure));
  }

  /** Replaces the skew of all processes, whether they are running, paused or yet to be started. */
  async set({ offsetMs, driftPpm }: ClockSetting): Promise<void> {
    await this.#tool(`set ${BigInt(Math.round(offsetMs * NS_PER_MS))} ${Math.round(driftPpm)}`);
  }

  /**
   * Makes the server's busiest process read its clock, even if it is paused, and returns the error in milliseconds.
   * Returns undefined if the server is down, or stays blocked on its disk for two seconds.
   */
  async read(): Promise<number | undefined> {
    const errorNs = await this.#tool('read');
    return errorNs === '' ? undefined : Number(errorNs) / NS_PER_MS;
  }
}
