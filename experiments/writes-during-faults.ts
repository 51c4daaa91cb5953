import type { History, Operation } from 'splitbrain';

/**
 * Returns the writes that were invoked and acknowledged during one and the same fault; with `kind`, only during faults of
 * that kind.
 */
export function writesDuringFaults({ operations, faults }: History, kind?: string): readonly Operation[] {
  const windows = kind === undefined ? faults : faults.filter((fault) => fault.kind === kind);
  return operations.filter(
    ({ f, type, invokedAt, completedAt }) =>
      f === 'write' && type === 'ok' && windows.some(({ from, to }) => invokedAt > from && completedAt < to),
  );
}
