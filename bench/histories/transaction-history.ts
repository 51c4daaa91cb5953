import { stream } from '../../src/base/random.js';
import type { Value } from '../../src/history/event.js';
import type { History, Operation } from '../../src/history/operation.js';

/** The clients of a store of registers. Each invokes its next transaction soon after the last one has returned. */
export interface TransactionShape {
  readonly seed: string;
  readonly transactions: number;
  readonly clients: number;
  readonly registers: number;
  /** Smallest and largest number of steps of a transaction. Half of the steps are reads. */
  readonly steps: readonly [least: number, most: number];
  /**
   * Moments at which a transaction sees and changes the store:
   * - `serial`: one
   * - `snapshot`: one for all reads, and a later one for all writes, unless somebody has written the same in between
   * - `prefix`: one for all reads, and a later one for all writes
   * - `committed`: one for each read, and one for all writes
   * - `causal`: one, at one of three replicas; the others get what it wrote later, after all that it had seen
   */
  readonly isolation: 'serial' | 'snapshot' | 'prefix' | 'committed' | 'causal';
}

type Step = [name: 'r' | 'w', register: number, value: number | null];

const REPLICAS = 3;

/** Mean time until another replica has a transaction. Transactions take 1 on average. */
const LAG = 5;

/** Returns a history of transactions on registers whose initial value is 0. */
export function transactionHistory(shape: TransactionShape): History {
  const { seed, transactions, clients, registers, steps, isolation } = shape;
  const { unit } = stream(seed, 'transactions');
  const replicas = Array.from(
    { length: isolation === 'causal' ? REPLICAS : 1 },
    () => new Replica(registers),
  );
  const operations: Operation[] = [];
  let [tick, written, commits] = [0, 0, 0];

  /** Runs one transaction after the other, and yields the time of its next event before each. */
  function* run(process: number): Generator<number, void> {
    const replica = replicas[process % replicas.length] as Replica;
    for (let now = unit(); ; now += 0.1 * unit()) {
      yield now;
      if (operations.length === transactions) return;
      const [least, most] = steps;
      const output = Array.from({ length: least + Math.floor((most - least + 1) * unit()) }, (): Step => {
        const register = Math.floor(registers * unit());
        return unit() < 0.5 ? ['r', register, null] : ['w', register, ++written];
      });
      const index = tick++;
      const input = output.map((step) => [...step]);
      const place = operations.push(transactionOf(process, input, output, 'info', index, Infinity)) - 1;
      const end = now + 0.2 - 0.8 * Math.log(1 - unit());
      const isOneByOne = isolation === 'committed';
      const moments = Array.from(
        { length: isOneByOne ? output.length : 1 },
        () => now + (end - now) * unit(),
      );
      moments.sort((a, b) => a - b);
      const own = new Map<number, number | null>();
      for (const [index, step] of output.entries()) {
        const moment = moments[index];
        if (moment !== undefined) yield (now = moment);
        replica.receive(now);
        const [name, register, value] = step;
        if (name === 'w') own.set(register, value);
        else step[2] = own.get(register) ?? (replica.values[register] as number);
      }
      const seen = commits;
      if (isolation !== 'serial' && isolation !== 'causal') yield (now += (end - now) * unit());
      const isLost =
        isolation === 'snapshot' && [...own.keys()].some((one) => (replica.stamps[one] as number) > seen);
      if (!isLost) {
        const change = {
          writes: own,
          stamp: ++commits,
          at: now,
          after: replica.received.slice(),
          by: process % REPLICAS,
        };
        for (const one of replicas) {
          one.expect({ ...change, at: one === replica ? now : now - LAG * Math.log(1 - unit()) });
        }
        replica.receive(now);
      }
      yield (now = end);
      operations[place] = transactionOf(process, input, output, isLost ? 'fail' : 'ok', index, tick++);
    }
  }

  const running = Array.from({ length: clients }, (_, process) => {
    const events = run(process);
    return { events, next: events.next().value ?? Infinity };
  });
  for (;;) {
    const first = running.reduce((one, other) => (other.next < one.next ? other : one));
    if (first.next === Infinity) break;
    first.next = first.events.next().value ?? Infinity;
  }
  const initialValues = new Map(Array.from({ length: shape.registers }, (_, register) => [`${register}`, 0]));
  return { operations, faults: [], endedAt: tick, events: tick, initialValues };
}

/**
 * Returns a transaction. All are made here, field by field, as those of a file are: objects that are spread get a shape of their own
 * each, and whoever reads them takes thirty times as long.
 */
const transactionOf = (
  process: number,
  input: Value,
  output: Value,
  type: Operation['type'],
  index: number,
  completedIndex: number,
): Operation => ({
  index,
  process,
  f: 'txn',
  input,
  output,
  type,
  completedIndex,
  invokedAt: index,
  completedAt: completedIndex,
  endedAt: completedIndex,
});

/** The writes of a transaction, on their way to a replica. */
interface Change {
  readonly writes: ReadonlyMap<number, number | null>;
  readonly stamp: number;
  readonly at: number;
  readonly by: number;
  /** Number of transactions of each replica that must be there before. */
  readonly after: readonly number[];
}

class Replica {
  readonly values: Int32Array;
  /** For each register the number of the transaction that wrote it last. */
  readonly stamps: Int32Array;
  /** Number of transactions of each replica that are here. */
  readonly received = Array.from({ length: REPLICAS }, () => 0);
  /** For each replica its transactions that are not here, the next one last. */
  readonly #coming = Array.from({ length: REPLICAS }, (): Change[] => []);

  constructor(registers: number) {
    this.values = new Int32Array(registers);
    this.stamps = new Int32Array(registers);
  }

  expect(change: Change): void {
    this.#coming[change.by]?.unshift(change);
  }

  /** Applies all that has come by now, in an order in which nothing is there before what it depends on. */
  receive(now: number): void {
    const isReady = (change: Change | undefined): change is Change =>
      change !== undefined &&
      change.at <= now &&
      change.after.every((count, one) => (this.received[one] as number) >= count);
    for (
      let ready = this.#coming.find((some) => isReady(some.at(-1)));
      ready;
      ready = this.#coming.find((some) => isReady(some.at(-1)))
    ) {
      const { writes, stamp, by } = ready.pop() as Change;
      (this.received[by] as number)++;
      for (const [register, value] of writes) {
        if ((this.stamps[register] as number) > stamp) continue;
        this.stamps[register] = stamp;
        this.values[register] = value ?? 0;
      }
    }
  }
}
