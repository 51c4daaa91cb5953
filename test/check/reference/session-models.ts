import type { Operation } from '../../../src/history/operation.js';
import { isPossible, orders, readsOf } from './orders.js';

/**
 * The operations of clients, as models of session order use them: writes that took effect, and reads of one key each.
 */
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
 * Returns whether a history is causally consistent: for each read, some order of the writes in its causal past makes it
 * right.
 */
export function isCausallyConsistent(operations: readonly Operation[]): boolean {
  const sessions = sessionsOf(operations);
  if (!sessions) return false;
  const { writes, reads, sourceOf, causes } = sessions;
  if ([...writes, ...reads].some((one) => causes(one, one))) return false;
  return reads.every((read) => {
    const past = writes.filter((write) => causes(write, read));
    for (const order of orders(past, causes)) if (last(order, read) === sourceOf(read)) return true;
    return false;
  });
}

/**
 * Returns whether a history is causally convergent: in one order of all writes, in which causes come first, each read
 * is right among the writes in its past.
 */
export function isCausallyConvergent(operations: readonly Operation[]): boolean {
  const sessions = sessionsOf(operations);
  if (!sessions) return false;
  const { writes, reads, sourceOf, causes } = sessions;
  if ([...writes, ...reads].some((one) => causes(one, one))) return false;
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
 * Returns whether a history has causal memory: for each session, some order of all writes in its causal past, and of
 * its reads, makes these right.
 */
export function isCausalMemory(operations: readonly Operation[]): boolean {
  const sessions = sessionsOf(operations);
  if (!sessions) return false;
  const { writes, reads, causes } = sessions;
  if ([...writes, ...reads].some((one) => causes(one, one))) return false;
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
    (one, index) =>
      one.f === 'write' ||
      last(
        order.slice(0, index).filter(({ f }) => f === 'write'),
        one,
      ) === sourceOf(one),
  );
}

/**
 * Returns whether a history satisfies PRAM: one order of all writes, which keeps each session's own, makes each read
 * right among the writes that its session must have seen. These are its own, those that it read, and the earlier writes
 * of their sessions.
 */
export function isPram(operations: readonly Operation[]): boolean {
  const sessions = sessionsOf(operations);
  if (!sessions) return false;
  const { writes, reads, sourceOf, before } = sessions;
  const mustSee = (read: Operation): Operation[] => {
    const seen = [read, ...reads.filter((one) => before(one, read))].flatMap((one) => sourceOf(one) ?? []);
    return writes.filter(
      (write) => before(write, read) || seen.some((one) => one === write || before(write, one)),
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

/**
 * Returns whether a history is sequentially consistent: one order of all operations, which keeps each session's own,
 * makes every read right.
 */
export function isSequentiallyConsistent(operations: readonly Operation[]): boolean {
  const sessions = sessionsOf(operations);
  if (!sessions) return false;
  const { writes, reads, before } = sessions;
  for (const order of orders([...writes, ...reads], before)) if (isRightOrder(sessions, order)) return true;
  return false;
}

/**
 * Checks monotonic writes and writes follow reads, as far as clients can observe them: a client that has read a write,
 * then or before, reads no version that is causally older than what the write's session had `done` before it. Values
 * that were never written are ignored.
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
  if ([...sessions.writes, ...reads].some((one) => causes(one, one))) return true;
  return reads.every((read) => {
    const seen = [read, ...reads.filter((one) => before(one, read))]
      .flatMap((one) => sourceOf(one) ?? [])
      .filter(({ process }) => process !== read.process);
    const required = seen.flatMap((write) => done(sessions, write)).filter(({ key }) => key === read.key);
    const source = sourceOf(read);
    return required.every((one) => source !== undefined && !(source !== one && causes(source, one)));
  });
}

export const keepsMonotonicWrites = (operations: readonly Operation[]): boolean =>
  seesWhatCameBefore(operations, ({ writes, before }, write) => writes.filter((one) => before(one, write)));

export const keepsWritesFollowReads = (operations: readonly Operation[]): boolean =>
  seesWhatCameBefore(operations, ({ reads, sourceOf, before }, write) =>
    reads.filter((read) => before(read, write)).flatMap((read) => sourceOf(read) ?? []),
  );
