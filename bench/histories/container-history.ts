import type { TimedOperation } from 'porcupine-ts';
import { stream } from '../../src/base/random.js';
import { closedLoop, type LoopShape } from './closed-loop.js';

/** Puts a unique value into a queue or a stack, or takes one out. */
export interface ContainerInput {
  readonly f: string;
  readonly value?: number;
}

export type ContainerOperation = TimedOperation<ContainerInput, number | null>;

/** The names of a container's operations, and the end from which it takes values. */
export interface ContainerKind {
  readonly put: string;
  readonly take: string;
  readonly order: 'first in, first out' | 'last in, first out';
}

export const queueKind: ContainerKind = { put: 'enqueue', take: 'dequeue', order: 'first in, first out' };
export const stackKind: ContainerKind = { put: 'push', take: 'pop', order: 'last in, first out' };

/**
 * Returns a linearizable history of a queue or a stack, with as many puts as takes. Taking from an empty one returns
 * `null`.
 */
export function containerHistory(
  shape: LoopShape,
  { put, take, order }: ContainerKind,
): ContainerOperation[] {
  const { unit } = stream(shape.seed, 'container');
  const content: number[] = [];
  let last = 0;
  return closedLoop<ContainerInput, number | null>(shape, {
    call: () => (unit() < 0.5 ? { f: put, value: ++last } : { f: take }),
    apply(input) {
      if (input.value !== undefined) {
        content.push(input.value);
        return null;
      }
      return (order === 'first in, first out' ? content.shift() : content.pop()) ?? null;
    },
  });
}

/**
 * Makes a history non-linearizable by swapping two outputs. It picks the last two values that were inserted and
 * removed without overlap, in FIFO order for a queue or LIFO order for a stack.
 * @throws Error if there are no such values
 */
export function withSwap(
  history: readonly ContainerOperation[],
  { put, order }: ContainerKind,
): ContainerOperation[] {
  const takes = history.filter(({ input, output }) => input.f !== put && typeof output === 'number');
  const putOf = new Map(history.map((operation) => [operation.input.value, operation]));
  for (let i = takes.length - 1; i > takes.length / 2; i--) {
    for (let j = i - 1; j >= Math.max(0, i - 200); j--) {
      const [early, late] = [takes[j], takes[i]] as [ContainerOperation, ContainerOperation];
      if ((early.return as number) >= late.call) continue;
      const [putEarly, putLate] = [putOf.get(early.output as number), putOf.get(late.output as number)];
      if (!putEarly || !putLate) continue;
      const [first, second] = order === 'first in, first out' ? [putEarly, putLate] : [putLate, putEarly];
      if ((first.return as number) >= second.call || (second.return as number) >= early.call) continue;
      return history.map((operation) =>
        operation === early
          ? { ...operation, output: late.output }
          : operation === late
            ? { ...operation, output: early.output }
            : operation,
      );
    }
  }
  throw new Error('This history has no two removals that can be swapped.');
}
