const codes: ReadonlySet<string | undefined> = new Set([
  'ENOSPC',
  'EDQUOT',
  'EFBIG',
  'EIO',
  'EMFILE',
  'ENFILE',
  'ENOMEM',
]);

/**
 * Returns whether an error was caused by the machine and not by a program on it: its disk is full or broken, or memory
 * or file descriptors have run out.
 */
export function isMachineError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && codes.has((error as NodeJS.ErrnoException).code);
}
