import fc from 'fast-check';
import type { TimedOperation } from '../src/index.js';

type Operation<Input> = TimedOperation<Input, number | null>;

interface Draft {
  readonly isPut: boolean;
  readonly client: number;
  readonly idle: number;
  readonly duration: number;
  /** The linearization point, as a fraction of the duration. */
  readonly fraction: number;
  readonly outcomeKind: 'ok' | 'info' | 'never';
  /** An incorrect output for a take: the value of the nth put, or null for 0. */
  readonly wrongOutput: number | undefined;
}

/** A kind of container: its inputs, and a reference implementation of a take. */
export interface ContainerKind<Input> {
  readonly put: (value: number) => Input;
  readonly take: Input;
  readonly takeFrom: (content: number[]) => number | undefined;
}

/**
 * Generates clients that put unique values into a real container and take them out; some outputs are incorrect.
 * @param known number of known outcomes for each unknown one
 */
export function containerHistories<Input>(
  kind: ContainerKind<Input>,
  maxLength: number,
  known = 12,
): fc.Arbitrary<Operation<Input>[]> {
  const draft: fc.Arbitrary<Draft> = fc.record({
    isPut: fc.boolean(),
    client: fc.nat({ max: 3 }),
    idle: fc.nat({ max: 2 }),
    duration: fc.nat({ max: 7 }),
    fraction: fc.double({ min: 0, max: 1, noNaN: true }),
    outcomeKind: fc.oneof(
      { weight: known, arbitrary: fc.constant('ok' as const) },
      { weight: 1, arbitrary: fc.constantFrom('info' as const, 'never' as const) },
    ),
    wrongOutput: fc.option(fc.nat({ max: maxLength >> 1 }), { freq: 6, nil: undefined }),
  });
  return fc.array(draft, { maxLength }).map((drafts) => perform(kind, drafts));
}

function perform<Input>(kind: ContainerKind<Input>, drafts: readonly Draft[]): Operation<Input>[] {
  const free = [0, 0, 0, 0];
  let puts = 0;
  const timed = drafts.map((draft) => {
    const call = (free[draft.client] as number) + draft.idle;
    free[draft.client] = call + draft.duration;
    const value = draft.isPut ? ++puts : 0;
    return {
      ...draft,
      call,
      value,
      at: call + draft.fraction * draft.duration,
      output: null as number | null,
    };
  });
  const content: number[] = [];
  for (const operation of [...timed].sort((a, b) => a.at - b.at)) {
    if (operation.outcomeKind === 'never') continue;
    if (operation.isPut) content.push(operation.value);
    else operation.output = kind.takeFrom(content) ?? null;
  }
  return timed.map(({ isPut, value, output, wrongOutput, call, duration, outcomeKind }) => {
    const input = isPut ? kind.put(value) : kind.take;
    if (outcomeKind !== 'ok') return { input, call, outcome: 'info' };
    const returned = isPut || wrongOutput === undefined ? output : wrongOutput || null;
    return { input, output: returned, call, return: call + duration, outcome: 'ok' };
  });
}

/**
 * Returns a long linearizable history of four clients that repeatedly fill a container and empty it.
 * @param rounds number of rounds, of a hundred values each
 */
export function longHistory<Input>(kind: ContainerKind<Input>, rounds: number): Operation<Input>[] {
  const history: Operation<Input>[] = [];
  const content: number[] = [];
  let time = 0;
  for (let round = 0; round < rounds; round++) {
    for (let step = 0; step < 200; step++) {
      const isPut = step < 100 ? step % 10 !== 9 : step % 10 === 9;
      const value = round * 200 + step + 1;
      if (isPut) content.push(value);
      const output = isPut ? null : (kind.takeFrom(content) ?? null);
      history.push({
        input: isPut ? kind.put(value) : kind.take,
        output,
        call: time - 7,
        return: time + 7,
        outcome: 'ok',
      });
      time += 4;
    }
  }
  return history;
}
