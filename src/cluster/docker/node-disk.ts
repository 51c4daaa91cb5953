import type { DiskFailure } from '../../api/cluster.js';
import type { AgentChannel } from './agent-channel.js';
import type { NodeLog } from './node-log.js';

/** Milliseconds after a disk was mended in which a server may still end because it had failed. Some write long reports first. */
const BLAMED_FOR_MS = 5_000;

/** Notes about each failure in a node's log. */
const failureNotes: Readonly<Record<DiskFailure, string>> = {
  full: 'disk full',
  error: 'disk fails to sync',
  lying: 'disk only says that it syncs',
};

/** Notes about each change in a node's log. */
const changeNotes = { wipe: 'disk wiped', copy: 'disk copied', 'put-back': 'old disk put back' } as const;

/** The disk of a node in a container, with its faults. */
export class NodeDisk {
  readonly #agent: Pick<AgentChannel, 'ask'>;
  readonly #log: NodeLog;
  readonly #isFaulty: boolean;
  readonly #canBeFull: boolean;
  #failure: DiskFailure | undefined;
  /** Number of times that the disk began to fail. */
  #failures = 0;
  /** Time at which a failure ended that a server may have noticed, by `performance.now()`. */
  #healedAt = -Infinity;

  /**
   * @param isFaulty true if the disk can have all faults
   * @param canBeFull true if the disk can at least run full
   */
  constructor(agent: Pick<AgentChannel, 'ask'>, log: NodeLog, isFaulty: boolean, canBeFull: boolean) {
    this.#agent = agent;
    this.#log = log;
    this.#isFaulty = isFaulty;
    this.#canBeFull = canBeFull;
  }

  /** True if the disk fails in a way that may end a server. */
  get endsServers(): boolean {
    return this.#failure !== undefined && this.#failure !== 'lying';
  }

  /** True if a server that ends now may do so because the disk failed until lately. */
  get endedServers(): boolean {
    return performance.now() < this.#healedAt + BLAMED_FOR_MS;
  }

  /**
   * Lets the disk fail from now on.
   * @throws Error if it is that of this machine
   */
  async fail(how: DiskFailure): Promise<void> {
    if (!this.#isFaulty && !(this.#canBeFull && how === 'full')) {
      throw new Error(
        "Nodes write to the disk of this machine, which must not fail. A fault that needs others says so: needs: ['syncs'].",
      );
    }
    this.#failure = how;
    this.#failures++;
    await this.#agent.ask({ do: 'fail-disk', how });
    this.#log.note(failureNotes[how]);
  }

  /** Mends the disk. Resolves with false if it had not failed, or fails again. */
  async heal(): Promise<boolean> {
    if (!this.#failure) return false;
    const failures = this.#failures;
    await this.#agent.ask({ do: 'mend-disk' });
    // The next fault may have begun meanwhile.
    if (failures !== this.#failures) return false;
    if (this.endsServers) this.#healedAt = performance.now();
    this.#failure = undefined;
    this.#log.note('disk works again');
    return true;
  }

  /** Lets each sync take so many milliseconds more. */
  async slow(syncMs: number): Promise<void> {
    await this.#agent.ask({ do: 'slow-disk', syncMs });
    this.#log.note(syncMs > 0 ? `syncs take ${syncMs} ms more` : 'syncs are as fast as before');
  }

  /** Takes back what a server that has ended had not synced, if the disk can do that. */
  async losePower(): Promise<void> {
    if (!this.#isFaulty) return;
    const writes = await this.#agent.ask({ do: 'lose-unsynced' });
    this.#log.note(`lost power, and ${writes} writes that were not synced`);
  }

  /** Makes all writes durable. */
  async settle(): Promise<void> {
    if (this.#isFaulty) await this.#agent.ask({ do: 'settle' });
  }

  /** Empties the data of a server that is down, copies them, or replaces them by the last copy. */
  async change(how: keyof typeof changeNotes): Promise<void> {
    await this.#agent.ask({ do: how });
    this.#log.note(changeNotes[how]);
  }
}
