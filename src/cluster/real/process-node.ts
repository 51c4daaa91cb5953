// The supervisor of a node whose processes we start, locally or in a container. It waits for the node to become ready,
// and decides whether an exit was caused by a fault, by the machine, or by a bug in the target.

import { setTimeout as sleep } from 'node:timers/promises';
import type { CrashPoint, DiskFailure, PowerFailure } from '../../api/cluster.js';
import type { ProcessState } from '../../api/monitor.js';
import { anySignal, withTimeout } from '../../base/timeout.js';
import { DockerError } from './errors.js';
import type { NodeLog } from './node-log.js';
import { type Processes, SHUTDOWN_TIMEOUT_MS } from './process-control.js';
import type { Clock, ClusterContext, Disk, Exit, NodeControl, Program } from './runtime.js';

/** For how long after healing a disk an exit is still blamed on it. Some servers write long crash reports first. */
const BLAME_MS = 5_000;

const failureNotes: Readonly<Record<DiskFailure, string>> = {
  full: 'disk full',
  error: 'fsync fails',
  lying: 'fsync is silently ignored',
};

/** What a runtime provides to one node. */
export interface Machine {
  /** The data directory, as the node sees it. */
  readonly dataDir: string;
  readonly processes: Processes;
  readonly disk: Disk;
  readonly clock: Clock;
  /** Returns an error if the machine is to blame for an exit that no fault explains. */
  readonly diagnose?: (exit: Exit) => Error | undefined;
}

/** The notifications that a machine sends to its node. */
export interface MachineEvents {
  /** Called when all processes have exited and their output has been logged. */
  onExit(exit: Exit): void;
  /** Called when the power has failed at a crash point, before the resulting `onExit`. */
  onCrashPoint(): void;
}

/** A node from one start to the following exit. */
class Incarnation {
  pid: number | undefined;
  listening: Promise<void> = Promise.resolve();
  isReady = false;
  /** Whether a fault has killed the node or is shutting it down. */
  isKilled = false;
  /** Whether its disk has returned errors at some point, which explains a failure to start. */
  hasMetFailingDisk = false;
  exit: Exit | undefined;
  readonly exited = new AbortController();
  /** Aborted when a fault kills or pauses the node, which ends the wait for it to become ready. */
  interrupted = new AbortController();

  markKilled(): void {
    this.isKilled = true;
    this.interrupted.abort();
  }
}

/** A node that runs a program on a machine. */
export class ProcessNode implements NodeControl, MachineEvents {
  readonly dataDir: string;
  readonly disk: Disk;
  readonly clock: Clock;
  downSince: number | undefined = -Infinity;
  isDamaged = false;
  readonly #id: string;
  readonly #context: ClusterContext;
  readonly #program: Program;
  readonly #machine: Machine;
  readonly #log: NodeLog;
  #current: Incarnation | undefined;
  /** Whether the node has ever been ready. */
  #hasStarted = false;
  #diskFailure: DiskFailure | undefined;
  #diskFailureCount = 0;
  /** When the last disk failure that a server could notice was healed, by `performance.now()`. */
  #diskHealedAt = -Infinity;
  /** Whether the node exited because its disk is failing. */
  #awaitsDisk = false;
  /** How often it has done so. */
  #diskExits = 0;
  #onCrashPoint: (() => void) | undefined;

  constructor(id: string, context: ClusterContext, program: Program, machine: Machine) {
    this.#id = id;
    this.#context = context;
    this.#program = program;
    this.#machine = machine;
    this.#log = context.log(id);
    this.dataDir = machine.dataDir;
    this.clock = machine.clock;
    this.disk = this.#supervisedDisk(machine.disk);
  }

  async start(signal?: AbortSignal): Promise<void> {
    if (this.#current) return;
    const command = this.#program.command(this.#id);
    const current = (this.#current = new Incarnation());
    const { interrupted } = current;
    current.hasMetFailingDisk = this.#isDiskFailing;
    this.#awaitsDisk = false;
    this.downSince = undefined;
    // Timestamps in the log are aligned with the last `started`. A program that exchanges messages writes none.
    this.#log.note(command.attach ? 'launched' : 'started');
    current.pid = await this.#machine.processes.start(command);
    if (current.exit === undefined && !current.isKilled) {
      current.listening = this.#context.network().up?.(this.#id, current.exited.signal) ?? current.listening;
      // The error is reported to whoever awaits the promise.
      current.listening.catch(() => {});
    }
    await this.#untilReady(current, interrupted.signal, signal);
  }

  async kill(): Promise<void> {
    this.#current?.markKilled();
    this.#awaitsDisk = false;
    await Promise.all([this.#context.network().down?.(this.#id), this.#machine.processes.kill()]);
  }

  async shutDown(): Promise<void> {
    const current = this.#current;
    if (current) {
      current.markKilled();
      this.#log.note('shutting down');
      await this.#machine.processes.shutDown();
      await sleep(SHUTDOWN_TIMEOUT_MS, undefined, { signal: current.exited.signal }).catch(() => {});
    }
    await this.kill();
  }

  async pause(): Promise<void> {
    const current = this.#current;
    if (!(await this.#machine.processes.pause())) return;
    current?.interrupted.abort();
    this.#log.note('paused');
  }

  /** Resumes the node. If it was paused during startup, waits until it is ready. */
  async resume(): Promise<void> {
    const current = this.#current;
    if (!(await this.#machine.processes.resume())) return;
    this.#log.note('resumed');
    if (!current || current.isReady || current.isKilled || !current.interrupted.signal.aborted) return;
    current.interrupted = new AbortController();
    await this.#untilReady(current, current.interrupted.signal);
  }

  state(): Promise<ProcessState> {
    return this.#machine.processes.state();
  }

  onCrashPoint(): void {
    this.#current?.markKilled();
    this.#log.note('power lost at a crash point');
    this.#onCrashPoint?.();
  }

  onExit(exit: Exit): void {
    const current = this.#current;
    if (!current) return;
    this.#current = undefined;
    this.downSince = performance.now();
    this.#log.note(exit.description);
    current.exit = exit;
    current.exited.abort(new Error(`it ${exit.description}`));
    void this.#context.network().down?.(this.#id);
    this.#program.onExit?.(this.#id, current.isKilled);
    if (!current.isKilled && !this.#context.stopped.aborted) this.#explainExit(exit, current);
  }

  #explainExit(exit: Exit, { isReady: wasReady, hasMetFailingDisk }: Incarnation): void {
    const { time } = this.#context;
    const reportCrash = (reason: string): void => this.#context.reportCrash(this.#id, reason);
    const machineError = this.#machine.diagnose?.(exit);
    if (machineError) return time.fail(machineError);
    this.#awaitsDisk = this.#isDiskFailing;
    if (this.#awaitsDisk) return void this.#diskExits++;
    if (hasMetFailingDisk && !wasReady) return;
    if (this.isDamaged) return this.#log.note('stays down, because its files are damaged');
    if (wasReady && performance.now() < this.#diskHealedAt + BLAME_MS)
      return void this.start().catch((error: Error) => reportCrash(error.message));
    const diagnosis = this.#program.diagnose(this.#id, exit, wasReady);
    if (typeof diagnosis === 'string') reportCrash(diagnosis);
    else if (diagnosis) time.fail(diagnosis);
  }

  async #untilReady(current: Incarnation, interrupted: AbortSignal, signal?: AbortSignal): Promise<void> {
    const { startTimeoutMs } = this.#program;
    let problem: string | undefined;
    const explain = (text: string): void => void (problem = text);
    const ended = anySignal(signal, interrupted, current.exited.signal, this.#context.stopped);
    const timeout = `it was not ready within ${startTimeoutMs} ms`;
    // This goes on after a timeout, for as long as the node is left running.
    const becomeReady = async (): Promise<void> => {
      const { pid, listening } = current;
      await this.#program.untilReady(this.#id, { pid, listening, signal: ended, explain });
      current.isReady = this.#hasStarted = true;
    };
    try {
      await withTimeout(startTimeoutMs, timeout, becomeReady, ended);
    } catch (error) {
      signal?.throwIfAborted();
      if (interrupted.aborted || this.#context.stopped.aborted) return;
      // The target is not to blame for a failure of the engine or of a proxy.
      if (error instanceof DockerError || (error as NodeJS.ErrnoException).code === 'EADDRINUSE') throw error;
      const { message } = error as Error;
      if (message === timeout) problem ??= await this.#context.network().listenAdvice?.(this.#id);
      const details = message === timeout && problem !== undefined ? `. ${problem.replace(/\.$/, '')}` : '';
      await this.#failStart(current, message + details);
    }
  }

  /** Handles a start that has failed for a reason, and throws its error unless a disk fault explains it. */
  async #failStart(current: Incarnation, reason: string): Promise<void> {
    // A restart may be waiting for a peer that another fault has cut off, so it gets to continue.
    if (current.exit === undefined && (!this.#hasStarted || current.hasMetFailingDisk)) await this.kill();
    const exit = current.exit ?? { wasSpawned: true, code: null, description: 'is still starting' };
    const machineError = current.isKilled ? undefined : this.#machine.diagnose?.(exit);
    if (machineError) throw machineError;
    this.#awaitsDisk = this.#isDiskFailing;
    if (this.#awaitsDisk || this.isDamaged) return;
    if (!current.hasMetFailingDisk) throw this.#program.startError(this.#id, reason, exit);
    await this.start();
  }

  /** Whether the disk is returning errors, which may make a server exit. */
  get #isDiskFailing(): boolean {
    return this.#diskFailure !== undefined && this.#diskFailure !== 'lying';
  }

  /** Wraps the machine's disk, in order to log its faults and to know which exits they explain. */
  #supervisedDisk(disk: Disk): Disk {
    const noting = (note: string, step: Promise<void>): Promise<void> =>
      step.then(() => this.#log.note(note));
    return {
      fail: (failure) => {
        this.#diskFailure = failure;
        this.#diskFailureCount++;
        if (this.#current) this.#current.hasMetFailingDisk ||= this.#isDiskFailing;
        return noting(failureNotes[failure], disk.fail(failure));
      },
      heal: () => this.#healDisk(),
      slow: (ms) => noting(ms > 0 ? `fsync delayed by ${ms} ms` : 'fsync no longer delayed', disk.slow(ms)),
      losePower: (failure) => this.#losePower(failure),
      setCrashPoint: (point: CrashPoint, failure: PowerFailure, onReached) => {
        this.#onCrashPoint = onReached;
        return disk.setCrashPoint(point, failure);
      },
      flush: () => disk.flush(),
      wipe: async () => {
        await noting('disk wiped', disk.wipe());
        this.isDamaged = false;
      },
      backUp: () => noting('disk backed up', disk.backUp()),
      restore: () => noting('disk restored', disk.restore()),
      corrupt: async (corruption) => {
        const damagedFiles = async (): Promise<number> => (await disk.counters())?.damagedFiles ?? 0;
        const before = await damagedFiles();
        const description = await disk.corrupt(corruption);
        this.isDamaged ||= (await damagedFiles()) > before;
        this.#log.note(description);
        return description;
      },
      // A disk that is really full counts nothing, but each exit that it causes shows at least one failed call.
      counters: async () => ({ failedCalls: this.#diskExits, ...(await disk.counters()) }),
    };
  }

  async #losePower(failure: PowerFailure | undefined): Promise<void> {
    const { disk } = this.#machine;
    this.#onCrashPoint = undefined;
    this.#current?.markKilled();
    // The disk goes first, because a process cannot die while it waits for an fsync.
    await disk.losePower(failure);
    await this.kill();
    this.#log.note('power lost');
  }

  /** Heals the disk, and restarts the node if the failure made it exit. */
  async #healDisk(): Promise<void> {
    if (!this.#diskFailure) return;
    const failureCount = this.#diskFailureCount;
    const hasFailedAgain = (): boolean => failureCount !== this.#diskFailureCount;
    // This reports an exit that is already under way, while the disk still explains it.
    await this.state();
    if (!hasFailedAgain()) await this.#machine.disk.heal();
    if (hasFailedAgain()) return;
    if (this.#isDiskFailing) this.#diskHealedAt = performance.now();
    this.#diskFailure = undefined;
    this.#log.note('disk healed');
    if (this.#awaitsDisk) await this.start();
  }
}
