import type { Operation } from '../../../src/history/operation.js';
import { effectiveWrites, isPossible, orders, precedes, readsOf } from './orders.js';

/**
 * Returns whether every order of the writes that respects real time, whichever writes of unknown outcome took effect,
 * puts one value before the other. Choices in which one of the values did not take effect are ignored.
 */
function alwaysOlder(first: unknown, second: unknown, writes: readonly Operation[]): boolean {
  for (const effective of effectiveWrites(writes)) {
    for (const order of orders(effective, precedes)) {
      const values = [null, ...order.map(({ input }) => input)] as unknown[];
      const [a, b] = [values.indexOf(first), values.indexOf(second)];
      if (a >= 0 && b >= 0 && a >= b) return false;
    }
  }
  return true;
}

function writesOf(operations: readonly Operation[], key: string | undefined): Operation[] {
  return operations.filter((operation) => operation.f === 'write' && operation.key === key);
}

/** Returns pairs of operations of one session of which the first ended before the second began. */
function sessionPairs(
  operations: readonly Operation[],
  sessionOf: (operation: Operation) => unknown,
): [Operation, Operation][] {
  return operations.flatMap((a) =>
    operations
      .filter((b) => sessionOf(b) === sessionOf(a) && b.key === a.key && precedes(a, b))
      .map((b): [Operation, Operation] => [a, b]),
  );
}

/**
 * Returns whether, for each read and each earlier acknowledged write of its session, there is an order in which the
 * read is not older.
 */
export function keepsReadYourWrites(
  operations: readonly Operation[],
  sessionOf: (operation: Operation) => unknown = ({ process }) => process,
): boolean {
  const reads = readsOf(operations);
  if (!reads.every((read) => isPossible(read, operations))) return false;
  const acknowledged = operations.filter(({ f, type }) => f === 'write' && type === 'ok');
  return sessionPairs([...acknowledged, ...reads], sessionOf).every(
    ([write, read]) =>
      write.f !== 'write' ||
      read.f !== 'read' ||
      !alwaysOlder(read.output, write.input, writesOf(operations, read.key)),
  );
}

/** Returns whether each session and key has a write order in which the session's reads are monotonic. */
export function keepsMonotonicReads(operations: readonly Operation[]): boolean {
  const reads = readsOf(operations);
  if (!reads.every((read) => isPossible(read, operations))) return false;
  return reads.every(({ process, key }) => {
    const seen = reads.filter((read) => read.process === process && read.key === key);
    for (const writes of effectiveWrites(writesOf(operations, key))) {
      for (const order of orders(writes, precedes)) {
        const values: unknown[] = [null, ...order.map(({ input }) => input)];
        const positions = seen.map(({ output }) => values.indexOf(output));
        if (positions.every((position, index) => position >= 0 && position >= (positions[index - 1] ?? 0)))
          return true;
      }
    }
    return false;
  });
}

/** Returns whether reads that overlap no write of their key satisfy the definition of a regular register. */
export function isSafe(operations: readonly Operation[]): boolean {
  const writes = operations.filter(({ f, type }) => f === 'write' && type !== 'fail');
  return isRegular(operations, (read) =>
    writes.every((write) => write.key !== read.key || precedes(write, read) || precedes(read, write)),
  );
}

/** Returns whether each read is legal in some order of all writes and that read that respects real time. */
export function isRegular(
  operations: readonly Operation[],
  matters: (read: Operation) => boolean = () => true,
): boolean {
  return readsOf(operations)
    .filter(matters)
    .every((read) => {
      for (const writes of effectiveWrites(writesOf(operations, read.key))) {
        for (const order of orders([...writes, read], precedes)) {
          const before = order[order.indexOf(read) - 1];
          if ((before ? before.input : null) === read.output) return true;
        }
      }
      return false;
    });
}

/**
 * Returns whether no acknowledged write is newer, in every order, than everything that the final reads of its key
 * returned.
 */
export function losesNoWrite(operations: readonly Operation[]): boolean {
  const finals = readsOf(operations).filter(({ final }) => final);
  return operations
    .filter(({ f, type }) => f === 'write' && type === 'ok')
    .every((write) => {
      const looks = finals.filter(({ key }) => key === write.key);
      return (
        looks.length === 0 ||
        !looks.every((look) => precedes(write, look)) ||
        looks.some(
          (look) =>
            isPossible(look, operations) &&
            !alwaysOlder(look.output, write.input, writesOf(operations, write.key)),
        )
      );
    });
}
