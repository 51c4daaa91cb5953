import { stream } from '../../src/base/random.js';
import type { Value } from '../../src/history/event.js';
import type { History, Operation } from '../../src/history/operation.js';

/** The parameters of a closed-loop history of transactions on registers. */
export interface TransactionShape {
  readonly seed: string;
  readonly transactions: number;
  readonly clients: number;
  readonly registers: number;
  /** Smallest and largest number of steps of a transaction. Half of the steps are reads. */
  readonly steps: readonly [min: number, max: number];
  /**
   * When a transaction reads and writes the store:
   * - `serial`: at a single point
   * - `snapshot`: reads at one point and writes at a later one; the first committer wins
   * - `prefix`: reads at one point and writes at a later one
   * - `committed`: each read at its own point, and all writes at one
   * - `causal`: at a single point on one of three replicas, with causal delivery to the others
   */
  readonly isolation: 'serial' | 'snapshot' | 'prefix' | 'committed' | 'causal';
}

type Step = [name: 'r' | 'w', register: number, value: number | null];

const REPLICAS = 3;

/** The mean replication lag, relative to the mean duration of a transaction. */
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

  /** Runs one client's transactions in sequence, yielding the time of each event before it occurs. */
  function* run(process: number): Generator<number, void> {
    const replica = replicas[process % replicas.length] as Replica;
    for (let now = unit(); ; now += 0.1 * unit()) {
      yield now;
      if (operations.length === transactions) return;
      const [min, max] = steps;
      const output = Array.from({ length: min + Math.floor((max - min + 1) * unit()) }, (): Step => {
        const register = Math.floor(registers * unit());
        return unit() < 0.5 ? ['r', register, null] : ['w', register, ++written];
      });
      const index = tick++;
      const input = output.map((step) => [...step]);
      const slot = operations.push(transactionOf(process, input, output, 'info', index, Infinity)) - 1;
      const end = now + 0.2 - 0.8 * Math.log(1 - unit());
      const readsSeparately = isolation === 'committed';
      const moments = Array.from(
        { length: readsSeparately ? output.length : 1 },
        () => now + (end - now) * unit(),
      );
      moments.sort((a, b) => a - b);
      const writeSet = new Map<number, number | null>();
      for (const [index, step] of output.entries()) {
        const moment = moments[index];
        if (moment !== undefined) yield (now = moment);
        replica.receive(now);
        const [name, register, value] = step;
        if (name === 'w') writeSet.set(register, value);
        else step[2] = writeSet.get(register) ?? (replica.values[register] as number);
      }
      const seen = commits;
      if (isolation !== 'serial' && isolation !== 'causal') yield (now += (end - now) * unit());
      const isAborted =
        isolation === 'snapshot' &&
        [...writeSet.keys()].some((register) => (replica.stamps[register] as number) > seen);
      if (!isAborted) {
        const change = {
          writes: writeSet,
          stamp: ++commits,
          at: now,
          after: replica.received.slice(),
          by: process % REPLICAS,
        };
        for (const peer of replicas) {
          peer.expect({ ...change, at: peer === replica ? now : now - LAG * Math.log(1 - unit()) });
        }
        replica.receive(now);
      }
      yield (now = end);
      operations[slot] = transactionOf(process, input, output, isAborted ? 'fail' : 'ok', index, tick++);
    }
  }

  const running = Array.from({ length: clients }, (_, process) => {
    const events = run(process);
    return { events, next: events.next().value ?? Infinity };
  });
  for (;;) {
    const first = running.reduce((earliest, client) => (client.next < earliest.next ? client : earliest));
    if (first.next === Infinity) break;
    first.next = first.events.next().value ?? Infinity;
  }
  const initialValues = new Map(Array.from({ length: shape.registers }, (_, register) => [`${register}`, 0]));
  return { operations, faults: [], endedAt: tick, events: tick, initialValues };
}

/**
 * Creates a transaction field by field, as the importers do. Objects created by spreading each get their own hidden
 * class, which makes reading them thirty times slower.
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

/** The writes of a transaction, in flight to a replica. */
interface Change {
  readonly writes: ReadonlyMap<number, number | null>;
  readonly stamp: number;
  readonly at: number;
  readonly by: number;
  /** The version vector of its dependencies. */
  readonly after: readonly number[];
}

class Replica {
  readonly values: Int32Array;
  /** The last transaction that wrote each register. */
  readonly stamps: Int32Array;
  /** The number of transactions applied from each replica. */
  readonly received = Array.from({ length: REPLICAS }, () => 0);
  /** The pending transactions from each replica, newest first. */
  readonly #pending = Array.from({ length: REPLICAS }, (): Change[] => []);

  constructor(registers: number) {
    this.values = new Int32Array(registers);
    this.stamps = new Int32Array(registers);
  }

  expect(change: Change): void {
    this.#pending[change.by]?.unshift(change);
  }

  /** Applies the changes that have arrived by `now`, in causal order. */
  receive(now: number): void {
    const isReady = (change: Change | undefined): change is Change =>
      change !== undefined &&
      change.at <= now &&
      change.after.every((count, origin) => (this.received[origin] as number) >= count);
    for (
      let ready = this.#pending.find((queue) => isReady(queue.at(-1)));
      ready;
      ready = this.#pending.find((queue) => isReady(queue.at(-1)))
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
