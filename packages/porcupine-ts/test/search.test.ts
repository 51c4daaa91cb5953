import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  checkOperations,
  counter,
  type Model,
  queue,
  register,
  type RegisterInput,
  type RegisterOutput,
  type TimedOperation,
  UNKNOWN,
} from '../src/index.js';
import { breadthFirst } from '../src/search/search.js';
import { Successors } from '../src/search/successors.js';
import { Transitions } from '../src/search/transitions.js';

type Input = RegisterInput<number>;
type Output = RegisterOutput<number>;
type Operation = TimedOperation<Input, Output>;

const VALUES = 4;
const model: Model<number, Input, Output> = {
  ...register<number>(0),
  decide: () => undefined,
  refute: () => undefined,
};
const unlimited = { maxBytes: 2 ** 30, shouldStop: () => false };

interface Draft {
  readonly input: Input;
  readonly client: number;
  readonly idle: number;
  readonly duration: number;
  /** The linearization point, as a fraction of the duration. */
  readonly fraction: number;
  readonly outcomeKind: 'ok' | 'info' | 'never';
  /** Its incorrect output, if it has one. */
  readonly wrongOutput: number | undefined;
}

/** Generates sequential clients of a real register; some outputs are incorrect. */
function histories(maxLength: number): fc.Arbitrary<Operation[]> {
  const value = fc.nat({ max: VALUES - 1 });
  const draft: fc.Arbitrary<Draft> = fc.record({
    input: fc.oneof(
      fc.constant<Input>({ f: 'read' }),
      fc.record({ f: fc.constant('write' as const), value }),
      fc.record({ f: fc.constant('cas' as const), expected: value, value }),
    ),
    client: fc.nat({ max: 4 }),
    idle: fc.nat({ max: 3 }),
    duration: fc.integer({ min: 1, max: 8 }),
    fraction: fc.double({ min: 0, max: 1, noNaN: true }),
    outcomeKind: fc.oneof(
      { weight: 8, arbitrary: fc.constant('ok' as const) },
      { weight: 1, arbitrary: fc.constantFrom('info' as const, 'never' as const) },
    ),
    wrongOutput: fc.option(value, { freq: 12, nil: undefined }),
  });
  return fc.array(draft, { maxLength }).map(perform);
}

function perform(drafts: readonly Draft[]): Operation[] {
  const free = [0, 0, 0, 0, 0];
  const timed = drafts.map((draft) => {
    const call = (free[draft.client] as number) + draft.idle;
    free[draft.client] = call + draft.duration;
    return { ...draft, call, at: call + draft.fraction * draft.duration, output: null as Output };
  });
  let state = 0;
  for (const operation of [...timed].sort((a, b) => a.at - b.at)) {
    const { input, wrongOutput, outcomeKind } = operation;
    const hit = input.f === 'cas' && state === input.expected;
    if (input.f === 'read') operation.output = wrongOutput ?? state;
    if (input.f === 'cas') operation.output = wrongOutput === undefined ? hit : wrongOutput > 1;
    if (outcomeKind !== 'never' && (input.f === 'write' || hit)) state = (input as { value: number }).value;
  }
  return timed.map(({ input, output, call, duration, outcomeKind }) =>
    outcomeKind === 'ok'
      ? { input, output, call, return: call + duration, outcome: 'ok' }
      : { input, call, outcome: 'info' },
  );
}

/** Fails unless the register allows this sequence of operations, and it respects real time. */
function expectOrder(order: readonly Operation[]): void {
  let state = model.init();
  for (const [index, { input, output, outcome, call }] of order.entries()) {
    const next = model.step(state, input, outcome === 'ok' ? (output as Output) : UNKNOWN);
    expect(next).toHaveLength(1);
    state = next[0] as number;
    for (const later of order.slice(index + 1)) {
      expect(later.outcome === 'ok' ? later.return : Infinity).toBeGreaterThanOrEqual(call);
    }
  }
}

describe('the search', () => {
  test('has the same verdict with and without its reductions, and returns a linearization', () => {
    const plain: typeof model = {
      name: 'plain',
      init: () => model.init(),
      step: (...of) => model.step(...of),
    };
    const seen = new Set<unknown>();
    fc.assert(
      fc.property(histories(30), (history) => {
        const { verdict, partitions } = checkOperations(model, history);
        expect(checkOperations(plain, history).verdict).toBe(verdict);
        seen.add(verdict);
        const order = partitions[0]?.linearization ?? [];
        expectOrder(order);
        if (verdict === true) {
          const returned = (partitions[0]?.operations ?? []).filter(({ outcome }) => outcome === 'ok');
          for (const operation of returned) expect(order).toContain(operation);
        }
      }),
      { numRuns: 1_000 },
    );
    expect(seen).toEqual(new Set([true, false]));
  });

  test('has the same verdict breadth-first', () => {
    fc.assert(
      fc.property(histories(30), (history) => {
        const transitions = new Transitions(model);
        const operations = history.map(
          ({ input, output, call, outcome, return: end }) =>
            ({
              call,
              return: outcome === 'ok' ? (end as number) : Infinity,
              step: transitions.operation(input, outcome === 'ok' ? (output as Output) : UNKNOWN),
              role: input.f === 'read' ? 'reader' : input.f === 'write' ? 'overwriter' : 'updater',
            }) as const,
        );
        const found = breadthFirst(new Successors(operations, transitions), unlimited);
        expect(found.verdict).toBe(checkOperations(model, history).verdict);
      }),
      { numRuns: 1_000 },
    );
  });

  test('needs no more configurations for many identical operations with an unknown outcome', () => {
    const unknown = Array.from({ length: 3_000 }, (_, index): Operation => ({
      input: { f: 'write', value: index % VALUES },
      call: index,
      outcome: 'info',
    }));
    const reads = Array.from({ length: 3_000 }, (_, index): Operation => ({
      input: { f: 'read' },
      output: (index * 7) % VALUES,
      call: index * 2,
      return: index * 2 + 1,
      outcome: 'ok',
    }));
    const [partition] = checkOperations(model, [...unknown, ...reads]).partitions;
    expect(partition?.verdict).toBe(true);
    expect(partition?.configurations).toBeLessThan(20_000);
  });

  test('needs few configurations for unobserved concurrent writes', () => {
    const write = (value: number): Operation => ({
      input: { f: 'write', value },
      output: null,
      call: 0,
      return: 100 + value,
      outcome: 'ok',
    });
    const read: Operation = { input: { f: 'read' }, output: 99, call: 0, return: 200, outcome: 'ok' };
    const history = [...Array.from({ length: 40 }, (_, index) => write(index)), read];
    const [partition] = checkOperations(model, history).partitions;
    expect(partition?.verdict).toBe(false);
    expect(partition?.configurations).toBeLessThan(2_000);
  });
});

describe('search limits', () => {
  /** Twenty concurrent additions of different amounts, and a sum that none of their million subsets has. */
  const additions = [
    ...Array.from({ length: 20 }, (_, index) => ({
      input: { f: 'add' as const, amount: 3 ** index },
      output: null,
      call: 0,
      return: 10 + index,
      outcome: 'ok' as const,
    })),
    { input: { f: 'read' as const }, output: 2, call: 0, return: 10, outcome: 'ok' as const },
  ];

  test('a timeout promptly yields an unknown verdict', () => {
    const startedAt = performance.now();
    const { verdict, partitions } = checkOperations(counter, additions, { timeoutMs: 100 });
    expect(verdict).toBe('unknown');
    expect(partitions[0]?.stuckAt).toBeDefined();
    expect(performance.now() - startedAt).toBeLessThan(20_000);
  });

  test('the memory limit leads to a breadth-first search, and then to an unknown verdict', () => {
    const { partitions } = checkOperations(counter, additions, { maxMemoryMb: 1 });
    expect(partitions[0]).toMatchObject({ verdict: 'unknown', method: 'breadth-first' });
    expect(partitions[0]?.configurations).toBeLessThan(100_000);
  });

  test('breadth-first search succeeds within a memory limit that depth-first search exceeds', () => {
    const clock: typeof counter = {
      ...counter,
      refute: () => undefined,
      step: (...of) => counter.step(...of).map((sum) => Number(sum) % 12),
    };
    const rounds = Array.from({ length: 2_000 }, (_, round) =>
      [0, 1, 2].map((client) => ({
        input: { f: 'add' as const, amount: client + 1 },
        output: null,
        call: round * 10,
        return: round * 10 + 5 + client,
        outcome: 'ok' as const,
      })),
    ).flat();
    const last = {
      input: { f: 'read' as const },
      output: -1,
      call: 30_000,
      return: 30_001,
      outcome: 'ok' as const,
    };
    const [partition] = checkOperations(clock, [...rounds, last], { maxMemoryMb: 0.5 }).partitions;
    expect(partition).toMatchObject({ verdict: false, method: 'breadth-first', stuckAt: last });
  });

  test('the memory limit applies to large states', () => {
    const enqueues = Array.from({ length: 14 }, (_, index) => ({
      input: { f: 'enqueue' as const, value: 'x'.repeat(1_000) + index },
      output: null,
      call: 0,
      return: 10,
      outcome: 'ok' as const,
    }));
    const dequeue = {
      input: { f: 'dequeue' as const },
      output: 'y',
      call: 0,
      return: 10,
      outcome: 'ok' as const,
    };
    const model = { ...queue<string>(), decide: () => undefined, refute: () => undefined };
    const { verdict, partitions } = checkOperations(model, [...enqueues, dequeue], { maxMemoryMb: 20 });
    expect(verdict).toBe('unknown');
    expect(partitions[0]?.configurations).toBeLessThan(20_000);
  });

  test('the memory limit applies to the layers of fully concurrent histories', () => {
    const writes = Array.from({ length: 20_000 }, (_, index) => ({
      input: { f: 'write' as const, value: index },
      output: null,
      call: index,
      return: 20_000 + index,
      outcome: 'ok' as const,
    }));
    expect(checkOperations(model, writes, { maxMemoryMb: 500 }).verdict).toBe('unknown');
  });
});
