import { constants } from 'node:os';

/** Signals that stop a command after it has cleaned up. SIGHUP means that the terminal was closed. */
const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

type StopSignal = (typeof stopSignals)[number];

/** Thrown when Ctrl-C, SIGTERM or SIGHUP has ended a run. */
export class InterruptedError extends Error {
  override readonly name = 'InterruptedError';
  readonly signal: StopSignal;

  constructor(signal: StopSignal) {
    super(signal === 'SIGINT' ? 'Interrupted by Ctrl-C.' : `Ended by ${signal}.`);
    this.signal = signal;
  }

  /** 129 for SIGHUP, 130 for SIGINT and 143 for SIGTERM, as in shells. */
  get exitCode(): number {
    return 128 + constants.signals[this.signal];
  }
}

let heard: InterruptedError | undefined;

/** Returns the stop signal that ended the command early, if there was one. It decides the exit code. */
export function interruption(): InterruptedError | undefined {
  return heard;
}

/** Resolves at the first stop signal, which then does not end the process. */
export function interrupted(): Promise<void> {
  return new Promise((resolve) => {
    for (const signal of stopSignals) process.once(signal, () => resolve());
  });
}

/**
 * Calls `action` with a signal that the first stop signal aborts, so that it can clean up and return a partial
 * result. A second SIGINT or SIGTERM ends the program at once.
 */
export async function cutShort<T>(action: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const onSignal = (signal: StopSignal): void => {
    const error = new InterruptedError(signal);
    if (controller.signal.aborted) {
      // A closing terminal sends SIGHUP twice, from the shell and from the kernel. That must not cut healing short.
      if (signal === 'SIGHUP') return;
      process.exit(error.exitCode);
    }
    heard = error;
    process.stderr.write('\nEnding the run and cleaning up; once more to end at once.\n');
    controller.abort(error);
  };
  for (const signal of stopSignals) process.on(signal, onSignal);
  try {
    return await action(controller.signal);
  } finally {
    await signalsArrive();
    for (const signal of stopSignals) process.off(signal, onSignal);
  }
}

/**
 * Calls `action` like `cutShort`, but gives no partial result.
 * @throws InterruptedError after a stop signal, even if `action` ended
 */
export async function interruptible<T>(action: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const result = await cutShort(action);
  if (heard) throw heard;
  return result;
}

/** Waits until signals have been delivered that arrived while this thread was busy. */
async function signalsArrive(): Promise<void> {
  for (let turn = 0; turn < 2; turn++) await new Promise((resolve) => setImmediate(resolve));
}
