import type { TimedOperation } from 'porcupine-ts';
import { stream } from '../../src/base/random.js';

/**
 * The parameters of a closed loop, in which each client invokes its next operation shortly after the previous one
 * returns.
 */
export interface LoopShape {
  readonly seed: string;
  readonly operations: number;
  readonly clients: number;
  /** Fraction of operations that take thirty times longer. */
  readonly slow?: number;
}

/** The behavior of clients and of the object that they use. */
export interface LoopActions<Input, Output> {
  /** Returns a client's next input. */
  readonly call: (client: number) => Input;
  /** Applies an operation to the object and returns its output; undefined when it fails. */
  readonly apply: (input: Input, client: number) => Output | undefined;
  /** Decides whether an operation is indeterminate and, if so, whether it takes effect. Returns undefined otherwise. */
  readonly isUnknown?: (input: Input, position: number) => { readonly happens: boolean } | undefined;
}

interface Client<Input, Output> {
  /** Time of the client's next event, as a real number. */
  next: number;
  phase: 'call' | 'effect' | 'return';
  end: number;
  operation: Draft<Input, Output> | undefined;
}

interface Draft<Input, Output> {
  input: Input;
  output: Output | undefined;
  call: number;
  return: number;
  outcome: 'ok' | 'info' | 'fail';
  happens: boolean;
}

const SLOW = 30;

/**
 * The minimum latency and the maximum think time, relative to the mean latency. As in real systems, no operation is
 * much faster than the mean, and some are several times slower.
 */
const MIN_LATENCY = 0.2;
const MAX_THINK_TIME = 0.1;

/**
 * Simulates clients in a closed loop on a real object. Each operation takes effect at one point between its call and its
 * return, so the history is linearizable. Times are distinct integers, and operations are in order of call.
 */
export function closedLoop<Input, Output>(
  { seed, operations, clients, slow = 0 }: LoopShape,
  { call, apply, isUnknown }: LoopActions<Input, Output>,
): TimedOperation<Input, Output>[] {
  const { unit } = stream(seed, 'closed loop');
  const loop: Client<Input, Output>[] = Array.from({ length: clients }, () => ({
    next: unit(),
    phase: 'call',
    end: 0,
    operation: undefined,
  }));
  const history: Draft<Input, Output>[] = [];
  for (let tick = 0; ;) {
    const index = earliest(loop);
    const client = loop[index] as Client<Input, Output>;
    if (client.next === Infinity) break;
    const { operation } = client;
    if (client.phase === 'call') {
      if (history.length === operations) {
        client.next = Infinity;
        continue;
      }
      const input = call(index);
      const unknown = isUnknown?.(input, history.length);
      client.operation = {
        input,
        output: undefined,
        call: tick++,
        return: Infinity,
        outcome: unknown ? 'info' : 'ok',
        happens: unknown?.happens ?? true,
      };
      history.push(client.operation);
      const exponential = -Math.log(1 - unit());
      const baseLatency = MIN_LATENCY + (1 - MIN_LATENCY) * exponential;
      const latency = baseLatency * (unit() < slow ? SLOW : 1);
      client.end = client.next + latency;
      client.next += unit() * latency;
      client.phase = 'effect';
    } else if (client.phase === 'effect') {
      const draft = operation as Draft<Input, Output>;
      if (draft.happens) {
        draft.output = apply(draft.input, index);
        if (draft.output === undefined) draft.outcome = 'fail';
      }
      client.next = client.end;
      client.phase = 'return';
    } else {
      (operation as Draft<Input, Output>).return = tick++;
      client.next += unit() * MAX_THINK_TIME;
      client.phase = 'call';
    }
  }
  return history.map(({ input, output, call: began, return: end, outcome }) => ({
    input,
    output: outcome === 'ok' ? output : undefined,
    call: began,
    return: outcome === 'info' ? undefined : end,
    outcome,
  }));
}

function earliest(loop: readonly { readonly next: number }[]): number {
  let found = 0;
  for (let i = 1; i < loop.length; i++) {
    if ((loop[i] as { next: number }).next < (loop[found] as { next: number }).next) found = i;
  }
  return found;
}
