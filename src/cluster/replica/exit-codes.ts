/** The exit codes of a replica server, from BSD's sysexits.h. A graceful shutdown exits with 0. */
export const serverExit = {
  /** The address is in use, or does not belong to this machine. */
  addressInUse: 69,
  /** The replica threw an error, whose stack trace is in the log. */
  crash: 70,
  /** The machine failed, for example because its disk is full. The replica is not to blame. */
  machine: 71,
  /** The configuration or its module is invalid. */
  badConfig: 78,
} as const;

/** Extracts the error message from the log of a server that exited with `serverExit.crash`. */
export function crashReason(log: string): string {
  return [...log.matchAll(/\bcrash: (.+)/g)].at(-1)?.[1] ?? 'see its log';
}

const machineErrorCodes: ReadonlySet<string | undefined> = new Set([
  'ENOSPC',
  'EDQUOT',
  'EFBIG',
  'EIO',
  'EMFILE',
  'ENFILE',
  'ENOMEM',
]);

/**
 * Returns whether the machine is to blame for an error: a full or broken disk, or no memory or file descriptors left.
 */
export function isMachineError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && machineErrorCodes.has((error as NodeJS.ErrnoException).code);
}
