/**
 * Exit codes of a replica server that ends by itself, after BSD's sysexits. A server that was told to end exits with 0.
 */
export const serverExit = {
  /** The server's address is in use, or does not belong to this machine. */
  addressInUse: 69,
  /** The replica threw an error; its stack is in the log. */
  crash: 70,
  /** The machine failed, for example because its disk is full. This is no fault of the replica. */
  machine: 71,
  /** The configuration, or the module that it names, is wrong. */
  badConfig: 78,
} as const;

/**
 * Returns the reason why a server ended with `serverExit.crash`: the first line of the error, from the end of the
 * server's log.
 */
export function crashReason(log: string): string {
  const found = [...log.matchAll(/\bcrash: (.+)/g)].at(-1)?.[1];
  return found ?? 'its log says why';
}
