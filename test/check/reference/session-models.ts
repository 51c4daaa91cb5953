import type { Operation } from '../../../src/history/operation.js';
import { isPossible, orders, readsOf } from './orders.js';

/** The operations that session-based models use: writes that took effect, and single-key reads. */
interface Sessions {
  readonly writes: readonly Operation[];
  readonly reads: readonly Operation[];
  readonly sourceOf: (read: Operation) => Operation | undefined;
  /** Session order. The reads of one operation have no order among themselves. */
  readonly before: (a: Operation, b: Operation) => boolean;
  /** Session order and reads-from, transitively closed. */
  readonly causes: (a: Operation, b: Operation) => boolean;
}

/**
 * Returns the sessions of a history; undefined if a read returned a value that no write can have produced, because
 * every model is then violated.
 */
function sessionsOf(operations: readonly Operation[]): Sessions | undefined {
  const reads = readsOf(operations);
  return reads.every((read) => isPossible(read, operations)) ? among(operations, reads) : undefined;
}

function among(operations: readonly Operation[], reads: readonly Operation[]): Sessions {
  const sees = (read: Operation, write: Operation): boolean =>
    write.f === 'write' && read.key === write.key && read.output === write.input;
  const sourceOf = (read: Operation): Operation | undefined =>
    operations.find((write) => write.type !== 'fail' && sees(read, write));
  const writes = operations.filter(
    (write) =>
      write.f === 'write' &&
      (write.type === 'ok' || (write.type === 'info' && reads.some((read) => sees(read, write)))),
  );
  const all = [...writes, ...reads];
  const before = (a: Operation, b: Operation): boolean => a.process === b.process && a.index < b.index;
  const direct = all.map((a) => all.map((b) => before(a, b) || (readsFrom(a, b) && a !== b)));
  function readsFrom(a: Operation, b: Operation): boolean {
    return b.f === 'read' && sourceOf(b) === a;
  }
  for (let k = 0; k < all.length; k++) {
    for (let i = 0; i < all.length; i++) {
      for (let j = 0; j < all.length; j++) {
        if (direct[i]?.[k] && direct[k]?.[j]) (direct[i] as boolean[])[j] = true;
      }
    }
  }
  const causes = (a: Operation, b: Operation): boolean => direct[all.indexOf(a)]?.[all.indexOf(b)] ?? false;
  return { writes, reads, sourceOf, before, causes };
}

const last = (writes: readonly Operation[], read: Operation): Operation | undefined =>
  writes.filter(({ key }) => key === read.key).at(-1);

/**
 * Returns whether a history is causally consistent: each read is legal in some order of the writes in its causal
 * past.
 */
export function isCausallyConsistent(operations: readonly Operation[]): boolean {
  const sessions = sessionsOf(operations);
  if (!sessions) return false;
  const { writes, reads, sourceOf, causes } = sessions;
  if ([...writes, ...reads].some((op) => causes(op, op))) return false;
  return reads.every((read) => {
    const past = writes.filter((write) => causes(write, read));
    for (const order of orders(past, causes)) if (last(order, read) === sourceOf(read)) return true;
    return false;
  });
}

/**
 * Returns whether a history is causally convergent: in one causal order of all writes, each read is legal given the
 * writes in its past.
 */
export function isCausallyConvergent(operations: readonly Operation[]): boolean {
  const sessions = sessionsOf(operations);
  if (!sessions) return false;
  const { writes, reads, sourceOf, causes } = sessions;
  if ([...writes, ...reads].some((op) => causes(op, op))) return false;
  for (const order of orders(writes, causes)) {
    const isRight = (read: Operation): boolean =>
      last(
        order.filter((write) => causes(write, read)),
        read,
      ) === sourceOf(read);
    if (reads.every(isRight)) return true;
  }
  return false;
}

/**
 * Returns whether a history satisfies causal memory: each session has a legal order of its reads and the writes in
 * its causal past.
 */
export function isCausalMemory(operations: readonly Operation[]): boolean {
  const sessions = sessionsOf(operations);
  if (!sessions) return false;
  const { writes, reads, causes } = sessions;
  if ([...writes, ...reads].some((op) => causes(op, op))) return false;
  return [...new Set(reads.map(({ process }) => process))].every((process) => {
    const own = reads.filter((read) => read.process === process);
    const known = writes.filter((write) => own.some((read) => causes(write, read)));
    for (const order of orders([...known, ...own], causes)) if (isRightOrder(sessions, order)) return true;
    return false;
  });
}

/** Returns whether each read of an order returns the last write of its key before it. */
function isRightOrder({ sourceOf }: Sessions, order: readonly Operation[]): boolean {
  return order.every(
    (op, index) =>
      op.f === 'write' ||
      last(
        order.slice(0, index).filter(({ f }) => f === 'write'),
        op,
      ) === sourceOf(op),
  );
}

/**
 * Returns whether a history satisfies PRAM: in one order of all writes that respects session order, each read is
 * legal given the writes that its session must have seen. Those are its own, the ones it read, and the earlier writes
 * of their sessions.
 */
export function isPram(operations: readonly Operation[]): boolean {
  const sessions = sessionsOf(operations);
  if (!sessions) return false;
  const { writes, reads, sourceOf, before } = sessions;
  const mustSee = (read: Operation): Operation[] => {
    const seen = [read, ...reads.filter((op) => before(op, read))].flatMap((op) => sourceOf(op) ?? []);
    return writes.filter(
      (write) => before(write, read) || seen.some((op) => op === write || before(write, op)),
    );
  };
  for (const order of orders(writes, before)) {
    const isRight = (read: Operation): boolean => {
      const visible = mustSee(read);
      return (
        last(
          order.filter((write) => visible.includes(write)),
          read,
        ) === sourceOf(read)
      );
    };
    if (reads.every(isRight)) return true;
  }
  return false;
}

/** Returns whether a history is sequentially consistent: some legal order of all operations respects session order. */
export function isSequentiallyConsistent(operations: readonly Operation[]): boolean {
  const sessions = sessionsOf(operations);
  if (!sessions) return false;
  const { writes, reads, before } = sessions;
  for (const order of orders([...writes, ...reads], before)) if (isRightOrder(sessions, order)) return true;
  return false;
}

/**
 * Checks monotonic writes and writes follow reads as clients can observe them. Once a client has read a write, it
 * reads no version causally older than what that write's session had `done` before. Values that were never written
 * are ignored.
 */
function seesWhatCameBefore(
  operations: readonly Operation[],
  done: (sessions: Sessions, write: Operation) => readonly Operation[],
): boolean {
  const sessions = among(
    operations,
    readsOf(operations).filter((read) => isPossible(read, operations)),
  );
  const { reads, sourceOf, before, causes } = sessions;
  if ([...sessions.writes, ...reads].some((op) => causes(op, op))) return true;
  return reads.every((read) => {
    const seen = [read, ...reads.filter((op) => before(op, read))]
      .flatMap((op) => sourceOf(op) ?? [])
      .filter(({ process }) => process !== read.process);
    const required = seen.flatMap((write) => done(sessions, write)).filter(({ key }) => key === read.key);
    const source = sourceOf(read);
    return required.every((op) => source !== undefined && !(source !== op && causes(source, op)));
  });
}

export const keepsMonotonicWrites = (operations: readonly Operation[]): boolean =>
  seesWhatCameBefore(operations, ({ writes, before }, write) => writes.filter((op) => before(op, write)));

export const keepsWritesFollowReads = (operations: readonly Operation[]): boolean =>
  seesWhatCameBefore(operations, ({ reads, sourceOf, before }, write) =>
    reads.filter((read) => before(read, write)).flatMap((read) => sourceOf(read) ?? []),
  );
