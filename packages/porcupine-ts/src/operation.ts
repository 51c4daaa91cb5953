/** Represents the output of an operation of unknown outcome. */
export const UNKNOWN: unique symbol = Symbol('unknown outcome');

/** The output of an operation, or `UNKNOWN`. */
export type Outcome<Output> = Output | typeof UNKNOWN;

/**
 * An operation of a concurrent history. It precedes another if it returned before the other was called; equal times
 * count as concurrent.
 *
 * - `ok`: it returned `output`.
 * - `info`: the outcome is unknown; it may take effect at any time after its call, or never. `output` and `return`
 *   are ignored.
 * - `fail`: it certainly had no effect, and is left out.
 */
export interface TimedOperation<Input, Output> {
  readonly input: Input;
  readonly output?: Output | undefined;
  /** Time of the call, in any unit that all operations share. */
  readonly call: number;
  readonly return?: number | undefined;
  readonly outcome: 'ok' | 'info' | 'fail';
}

/** Returns the output of an operation, or `UNKNOWN`. */
export const answerOf = <Input, Output>({
  outcome,
  output,
}: TimedOperation<Input, Output>): Outcome<Output> => (outcome === 'ok' ? (output as Output) : UNKNOWN);

/**
 * An event of a concurrent history, as an alternative to operations with times: its position in the sequence is its
 * time.
 */
export type HistoryStep<Input, Output> =
  | { readonly kind: 'call'; readonly id: number; readonly input: Input }
  | { readonly kind: 'return'; readonly id: number; readonly output: Output }
  | { readonly kind: 'fail'; readonly id: number };

/**
 * Converts a sequence of calls and returns to operations; a call without a return becomes `info`.
 * @throws Error when an id is called twice or returns without a call
 */
export function operationsOf<Input, Output>(
  steps: readonly HistoryStep<Input, Output>[],
): TimedOperation<Input, Output>[] {
  const operations: TimedOperation<Input, Output>[] = [];
  const position = new Map<number, number>();
  for (const [time, step] of steps.entries()) {
    const index = position.get(step.id);
    if (step.kind === 'call') {
      if (index !== undefined) throw new Error(`Step ${time}: operation ${step.id} is called twice.`);
      position.set(step.id, operations.length);
      operations.push({ input: step.input, call: time, outcome: 'info' });
      continue;
    }
    const open = index === undefined ? undefined : operations[index];
    if (index === undefined || open?.outcome !== 'info') {
      throw new Error(`Step ${time}: operation ${step.id} ends, but is not under way.`);
    }
    const { input, call } = open;
    operations[index] =
      step.kind === 'fail'
        ? { input, call, return: time, outcome: 'fail' }
        : { input, call, output: step.output, return: time, outcome: 'ok' };
  }
  return operations;
}
