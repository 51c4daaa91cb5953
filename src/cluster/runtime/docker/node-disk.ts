import type { DiskFailure } from '../../../api/cluster.js';
import type { NodeLog } from '../../real/node-log.js';
import type { AgentChannel } from './agent-channel.js';

/** For how long after healing a server's exit is still blamed on the disk. Some write long crash reports first. */
const BLAME_MS = 5_000;

const failureNotes: Readonly<Record<DiskFailure, string>> = {
  full: 'disk full',
  error: 'fsync fails',
  lying: 'fsync is silently ignored',
};
const operationNotes = {
  wipeDisk: 'disk wiped',
  backUpDisk: 'disk backed up',
  restoreDisk: 'disk restored',
} as const;

/** The disk faults of one container, as the controller sees them. */
export class NodeDisk {
  readonly #agent: AgentChannel;
  readonly #log: NodeLog;
  readonly #isFaulty: boolean;
  readonly #canBeFull: boolean;
  #failure: DiskFailure | undefined;
  #failureCount = 0;
  /** When the last failure that a server could notice was healed, by `performance.now()`. */
  #healedAt = -Infinity;

  /**
   * @param isFaulty whether the disk supports all faults
   * @param canBeFull whether it can at least be filled
   */
  constructor(agent: AgentChannel, log: NodeLog, isFaulty: boolean, canBeFull: boolean) {
    this.#agent = agent;
    this.#log = log;
    this.#isFaulty = isFaulty;
    this.#canBeFull = canBeFull;
  }

  /** Whether the disk is returning errors, which may make a server exit. */
  get isFailing(): boolean {
    return this.#failure !== undefined && this.#failure !== 'lying';
  }

  /** Whether the disk was returning errors so recently that they may explain an exit now. */
  get hasFailedRecently(): boolean {
    return performance.now() < this.#healedAt + BLAME_MS;
  }

  async fail(failure: DiskFailure): Promise<void> {
    if (!this.#isFaulty && !(this.#canBeFull && failure === 'full')) {
      throw new Error(
        "The nodes write to this machine's disk, which cannot be made to fail. Declare needs: ['fsync'] in the fault.",
      );
    }
    this.#failure = failure;
    this.#failureCount++;
    await this.#agent.call('failDisk', failure);
    this.#log.note(failureNotes[failure]);
  }

  /** Heals the disk. Returns false if it was not failing, or if another fault has started in the meantime. */
  async heal(): Promise<boolean> {
    if (!this.#failure) return false;
    const failureCount = this.#failureCount;
    await this.#agent.call('healDisk');
    if (failureCount !== this.#failureCount) return false;
    if (this.isFailing) this.#healedAt = performance.now();
    this.#failure = undefined;
    this.#log.note('disk healed');
    return true;
  }

  async slow(syncMs: number): Promise<void> {
    await this.#agent.call('slowDisk', syncMs);
    this.#log.note(syncMs > 0 ? `fsync delayed by ${syncMs} ms` : 'fsync no longer delayed');
  }

  /** Discards the writes that were not fsynced, if the disk supports that. The server must be down. */
  async losePower(): Promise<void> {
    if (this.#isFaulty)
      this.#log.note(`power loss discarded ${await this.#agent.call('losePower')} unsynced writes`);
  }

  /** Makes all writes durable. */
  async flush(): Promise<void> {
    if (this.#isFaulty) await this.#agent.call('flushDisk');
  }

  /** Wipes, backs up or restores the disk. */
  async apply(operation: keyof typeof operationNotes): Promise<void> {
    await this.#agent.call(operation);
    this.#log.note(operationNotes[operation]);
  }
}
