import fc from 'fast-check';
import { expect } from 'vitest';
import { checkOperations, type Model, type TimedOperation } from '../src/index.js';
import { isLinearizable } from './brute-force.js';

/** Whether to run only a sample. It is fixed, because by chance it could have too few histories of one kind. */
const isSample = process.env['RUNS'] === undefined && process.env['SPLITBRAIN_NIGHTLY'] === undefined;
const seed = isSample ? { seed: 1 } : {};

/** Number of random histories in each comparison; `RUNS=100000` for a thorough run. */
export const RUNS = Number(process.env['RUNS'] ?? 3_000);

const outcome = fc.constantFrom(
  'ok' as const,
  'ok' as const,
  'ok' as const,
  'info' as const,
  'fail' as const,
);

/**
 * Generates small concurrent histories, with few values and few times, so that there are many overlaps and
 * contradictions.
 */
export function histories<Input, Output>(
  input: fc.Arbitrary<Input>,
  output: (input: Input) => fc.Arbitrary<Output>,
): fc.Arbitrary<TimedOperation<Input, Output>[]> {
  const operation = input.chain((given) =>
    fc.record({
      input: fc.constant(given),
      output: output(given),
      call: fc.nat({ max: 10 }),
      duration: fc.integer({ min: 1, max: 5 }),
      outcome,
    }),
  );
  return fc
    .array(operation, { maxLength: 6 })
    .map((drafts) => drafts.map(({ duration, ...rest }) => ({ ...rest, return: rest.call + duration })));
}

interface Draft<Input, Output> {
  readonly input: Input;
  readonly client: number;
  readonly idle: number;
  readonly duration: number;
  /** The linearization point, as a fraction of the duration. */
  readonly fraction: number;
  readonly outcome: 'ok' | 'info' | 'fail';
  /** True if an operation of unknown outcome takes effect. */
  readonly happens: boolean;
  /** Its incorrect output, if it has one. */
  readonly wrongOutput: Output | undefined;
}

/** Returns the output and the next state of a reference implementation, or undefined if it rejects the input. */
export type Perform<State, Input, Output> = (
  state: State,
  input: Input,
) => readonly [output: Output, after: State] | undefined;

/**
 * Generates sequential clients of a real object; a few outputs are incorrect.
 * @param options.unknown maximum number of unknown outcomes
 */
export function runs<State, Input, Output>(
  first: State,
  perform: Perform<State, Input, Output>,
  input: fc.Arbitrary<Input>,
  output: (input: Input) => fc.Arbitrary<Output>,
  {
    maxLength = 6,
    lies = true,
    unknown = Infinity,
  }: { maxLength?: number; lies?: boolean; unknown?: number } = {},
): fc.Arbitrary<TimedOperation<Input, Output>[]> {
  const draft: fc.Arbitrary<Draft<Input, Output>> = input.chain((given) =>
    fc.record({
      input: fc.constant(given),
      client: fc.nat({ max: 3 }),
      idle: fc.nat({ max: 2 }),
      duration: fc.nat({ max: 6 }),
      fraction: fc.double({ min: 0, max: 1, noNaN: true }),
      outcome: fc.oneof(
        { weight: 3, arbitrary: fc.constant('ok' as const) },
        { weight: 1, arbitrary: outcome },
      ),
      happens: fc.boolean(),
      wrongOutput: lies ? fc.option(output(given), { freq: 8, nil: undefined }) : fc.constant(undefined),
    }),
  );
  const minLength = lies ? 0 : maxLength;
  return fc.array(draft, { minLength, maxLength }).map((drafts) => play(first, perform, drafts, unknown));
}

function play<State, Input, Output>(
  first: State,
  perform: Perform<State, Input, Output>,
  drafts: readonly Draft<Input, Output>[],
  unknown: number,
): TimedOperation<Input, Output>[] {
  const free = [0, 0, 0, 0];
  let left = unknown;
  const timed = drafts.map((draft) => {
    const call = (free[draft.client] as number) + draft.idle;
    free[draft.client] = call + draft.duration;
    const outcomeKind = draft.outcome === 'info' && left-- <= 0 ? 'fail' : draft.outcome;
    return {
      ...draft,
      outcome: outcomeKind,
      call,
      at: call + draft.fraction * draft.duration,
      modelOutput: undefined as Output | undefined,
    };
  });
  let state = first;
  for (const operation of [...timed].sort((a, b) => a.at - b.at)) {
    const { outcome: outcomeKind, happens, input } = operation;
    if (outcomeKind === 'fail' || (outcomeKind === 'info' && !happens)) continue;
    const done = perform(state, input);
    if (done) [operation.modelOutput, state] = done;
    else operation.outcome = 'fail';
  }
  return timed.map(({ input, call, duration, outcome: outcomeKind, modelOutput, wrongOutput }) => ({
    input,
    call,
    return: call + duration,
    outcome: outcomeKind,
    ...(outcomeKind === 'ok' && { output: wrongOutput ?? (modelOutput as Output) }),
  }));
}

/** Changes the input or output of one completed operation in each history; the result may be legal. */
export function withOneChange<Input, Output>(
  arbitrary: fc.Arbitrary<TimedOperation<Input, Output>[]>,
  input: fc.Arbitrary<Input>,
  output: (input: Input) => fc.Arbitrary<Output>,
): fc.Arbitrary<TimedOperation<Input, Output>[]> {
  return arbitrary.chain((history) => {
    const completed = [...history.keys()].filter((index) => history[index]?.outcome === 'ok');
    if (completed.length === 0) return fc.constant(history);
    return fc.constantFrom(...completed).chain((index) => {
      const operation = history[index] as TimedOperation<Input, Output>;
      return fc
        .oneof(fc.constant(operation.input), input)
        .chain((newInput) =>
          output(newInput).map((result) =>
            history.with(index, { ...operation, input: newInput, output: result }),
          ),
        );
    });
  });
}

/**
 * Returns a model of all parts of an object together. References check it, while the engine checks each partition
 * separately.
 */
export function whole<State, Input, Output>(
  model: Model<State, Input, Output>,
): Model<ReadonlyMap<string, State>, Input, Output> {
  const partOf = (input: Input): string => model.partition?.(input) ?? '';
  return {
    name: `whole ${model.name}`,
    init: () => new Map(),
    step: (states, input, output) =>
      model
        .step(states.get(partOf(input)) ?? model.init(), input, output)
        .map((after) => new Map([...states, [partOf(input), after]])),
  };
}

/** A reference like `isLinearizable`, which returns undefined if it takes too long. */
type Reference = (...given: Parameters<typeof isLinearizable>) => boolean | undefined;

/**
 * Fails unless the engine's verdicts equal those of a reference, by the model's fast method and by the search.
 * Histories that the reference cannot decide are left out.
 * @returns the number of linearizable histories, and of others
 */
export function agrees<State, Input, Output>(
  model: Model<State, Input, Output>,
  arbitrary: fc.Arbitrary<TimedOperation<Input, Output>[]>,
  {
    reference = isLinearizable,
    numRuns = isSample ? RUNS / 3 : RUNS,
  }: { reference?: Reference; numRuns?: number } = {},
): { readonly true: number; readonly false: number } {
  const seen = { true: 0, false: 0 };
  const searched: Model<State, Input, Output> = {
    ...model,
    decide: () => undefined,
    refute: () => undefined,
  };
  const product = whole(model);
  fc.assert(
    fc.property(arbitrary, (history) => {
      const expected = reference(product, history);
      if (expected === undefined) return;
      seen[`${expected}`]++;
      expect(checkOperations(model, history).verdict).toBe(expected);
      expect(checkOperations(searched, history).verdict).toBe(expected);
    }),
    { numRuns, ...seed },
  );
  return seen;
}

/** Fails if a real run is found not to be linearizable. The search may time out, but not often. */
export function accepts<State, Input, Output>(
  model: Model<State, Input, Output>,
  arbitrary: fc.Arbitrary<TimedOperation<Input, Output>[]>,
): void {
  const runs = isSample ? 16 : 40;
  let accepted = 0;
  fc.assert(
    fc.property(arbitrary, (history) => {
      const { verdict } = checkOperations(model, history, { timeoutMs: 500 });
      expect(verdict).not.toBe(false);
      if (verdict === true) accepted++;
    }),
    { numRuns: runs, ...seed },
  );
  expect(accepted).toBeGreaterThan(runs / 2);
}
