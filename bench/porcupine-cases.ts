import { counter, keyed, type Model, queue, register, stack, type TimedOperation } from 'porcupine-ts';
import {
  containerHistory,
  type ContainerKind,
  queueKind,
  stackKind,
  withSwap,
} from './histories/container-history.js';
import {
  registerHistory,
  type RegisterOperation,
  type RegisterShape,
  withoutKeys,
  withStaleRead,
} from './histories/register-history.js';

/** A history to check, and the expected results. */
export interface Case {
  readonly name: string;
  readonly verdict: boolean;
  /** The goal for checking an in-memory history after warming up, in milliseconds. */
  readonly goalMs: number;
  /** Maximum peak memory in mebibytes of the process during its first check. */
  readonly goalMb: number;
  readonly model: Model<unknown, unknown, unknown>;
  readonly make: () => TimedOperation<unknown, unknown>[];
}

const half = { reads: 0.5, writes: 0.5 };
const withCas = { reads: 0.4, writes: 0.2 };
const someCas = { reads: 0.4, writes: 0.3 };
const fewValues = { ...someCas, values: 5 };

function registerCases(
  name: string,
  goals: readonly number[],
  shape: Omit<RegisterShape, 'seed'>,
  goalMb = Infinity,
): Case[] {
  const isKeyed = (shape.keys ?? 1) > 1;
  const model = (isKeyed ? keyed(register(null)) : register(null)) as Model<unknown, unknown, unknown>;
  const history = (): RegisterOperation[] => registerHistory({ seed: name, ...shape });
  const plain = (operations: RegisterOperation[]) => (isKeyed ? operations : withoutKeys(operations));
  const [goal, goalStale] = goals as [number, number | undefined];
  const valid: Case = { name, verdict: true, goalMs: goal, goalMb, model, make: () => plain(history()) };
  if (goalStale === undefined) return [valid];
  const stale = { name: `${name} stale`, verdict: false, goalMs: goalStale };
  return [valid, { ...valid, ...stale, make: () => plain(withStaleRead(history())) }];
}

function containerCases(name: string, goalMs: number, operations: number, kind: ContainerKind): Case[] {
  const model = (kind === queueKind ? queue() : stack()) as Model<unknown, unknown, unknown>;
  const history = () => containerHistory({ seed: name, operations, clients: 10 }, kind);
  const valid: Case = { name, verdict: true, goalMs, goalMb: Infinity, model, make: history };
  return [valid, { ...valid, name: `${name} swap`, verdict: false, make: () => withSwap(history(), kind) }];
}

/**
 * Returns concurrent additions to one key, and a read of a sum that is within bounds but would require adding 1
 * twice.
 */
function impossibleSum(key: string, adds: number): TimedOperation<unknown, unknown>[] {
  const time = { call: 0, return: 10, outcome: 'ok' } as const;
  return [
    ...Array.from({ length: adds }, (_, index) => ({
      input: { key, input: { f: 'add', amount: 3 ** index } },
      output: null,
      ...time,
    })),
    { input: { key, input: { f: 'read' } }, output: 2, ...time },
  ];
}

/** Ten keys: three intractable, one that is quickly found non-linearizable, and six linearizable. */
const tenKeys: Case = {
  name: 'ten-keys-three-hard',
  verdict: false,
  goalMs: 50,
  goalMb: Infinity,
  model: keyed(counter),
  make: () => [
    ...['a', 'b', 'c'].flatMap((key) => impossibleSum(key, 24)),
    ...impossibleSum('d', 11),
    ...['e', 'f', 'g', 'h', 'i', 'j'].flatMap((key) => impossibleSum(key, 11).slice(0, -1)),
  ],
};

/** The cases, one for each requirement on the checker. */
export const cases: readonly Case[] = [
  ...registerCases('reg-c10-n1000', [3, 3], { ...half, clients: 10, operations: 1_000 }),
  ...registerCases('reg-c10-n10000', [15, 15], { ...half, clients: 10, operations: 10_000 }),
  ...registerCases('reg-c20-n1000', [3, 3], { ...half, clients: 20, operations: 1_000 }),
  ...registerCases('reg-c40-n1000', [3, 3], { ...half, clients: 40, operations: 1_000 }),
  ...registerCases('reg-c20-n100000', [150, 150], { ...half, clients: 20, operations: 100_000 }, 200),
  ...registerCases('reg-c20-n1000000', [1_500], { ...half, clients: 20, operations: 1_000_000 }, 1_024),
  ...registerCases('regt-c20-n10000', [30, 30], { ...half, clients: 20, operations: 10_000, slow: 0.02 }),
  ...registerCases('cas-c10-n10000', [20, 20], { ...withCas, clients: 10, operations: 10_000 }),
  ...registerCases('cas-c20-n1000', [5, 5], { ...withCas, clients: 20, operations: 1_000 }),
  ...registerCases('cas-c20-n10000', [40, 40], { ...withCas, clients: 20, operations: 10_000 }),
  ...registerCases('cas-c40-n1000', [20, 20], { ...withCas, clients: 40, operations: 1_000 }),
  ...registerCases('rmw-c20-n10000', [20, 20], { reads: 0.4, writes: 0, clients: 20, operations: 10_000 }),
  ...registerCases('kv-k10-c20-n10000', [10, 10], { ...someCas, keys: 10, clients: 20, operations: 10_000 }),
  ...registerCases('kv-k100-c20-n100000', [60, 60], {
    ...someCas,
    keys: 100,
    clients: 20,
    operations: 100_000,
  }),
  ...registerCases('kv-k1000-c20-n1000000', [800], {
    ...someCas,
    keys: 1_000,
    clients: 20,
    operations: 1_000_000,
  }),
  ...registerCases('info-c10-n1000-i8', [10, 10], { ...half, clients: 10, operations: 1_000, unknown: 8 }),
  ...registerCases('info-c10-n1000-i20', [10, 10], { ...half, clients: 10, operations: 1_000, unknown: 20 }),
  ...registerCases('info-c10-n10000-i50', [100, 100], {
    ...half,
    clients: 10,
    operations: 10_000,
    unknown: 50,
  }),
  ...registerCases('jep-c10-n500', [5, 10], { ...fewValues, clients: 10, operations: 500 }),
  ...registerCases('jep-c15-n500', [20, 100], { ...fewValues, clients: 15, operations: 500 }),
  ...registerCases('jep-c10-n5000', [30, 100], { ...fewValues, clients: 10, operations: 5_000 }),
  ...registerCases('jep-c5-n300-i10', [5, 100], { ...fewValues, clients: 5, operations: 300, unknown: 10 }),
  ...registerCases('jep-c5-n300-i24', [2], { ...fewValues, clients: 5, operations: 300, unknown: 24 }),
  ...registerCases('few-c5-n70-i6', [2], { ...fewValues, clients: 5, operations: 70, unknown: 6 }),
  ...registerCases('few-c5-n90-i18', [2], { ...fewValues, clients: 5, operations: 90, unknown: 18 }),
  tenKeys,
  ...registerCases('jep-c30-n500', [200], { ...fewValues, clients: 30, operations: 500 }),
  ...containerCases('queue-c10-n1000', 5, 1_000, queueKind),
  ...containerCases('queue-c10-n10000', 30, 10_000, queueKind),
  ...containerCases('stack-c10-n1000', 50, 1_000, stackKind),
];
