import { objectHistory } from '../../../bench/histories/object-history.js';
import type { Guarantee } from '../../../src/api/checker.js';

import type { Value } from '../../../src/history/event.js';
import type { History, Operation } from '../../../src/history/operation.js';

/** An anomaly to plant in the second half of a history. */
export interface ObjectPlanting {
  readonly guarantee: Guarantee;
  /**
   * Changes operations in place; they are renumbered afterward. May return long-running operations, each with the
   * number of others that it overlaps.
   */
  readonly corrupt: (
    operations: Operation[],
    middle: number,
  ) => ReadonlyMap<Operation, number> | undefined | void;
}

/** Returns a correct history of the object to which a guarantee applies. */
export const lawfulObject = (guarantee: Guarantee, operations: number): History =>
  objectHistory(guarantee, operations) as History;

/** Returns the same history with a planted anomaly. */
export function plantedObject({ guarantee, corrupt }: ObjectPlanting, count: number): History {
  const history = lawfulObject(guarantee, count);
  const operations = [...history.operations];
  const lasting = corrupt(operations, Math.floor(count / 2)) ?? new Map<Operation, number>();
  const numbered = operations.map((operation, index): Operation => ({
    ...operation,
    index: 2 * index,
    completedIndex: 2 * (index + (lasting.get(operation) ?? 0)) + 1,
    invokedAt: 2000 * index,
    completedAt: 2000 * index + 1000,
    endedAt: 2000 * index + 1000,
  }));
  return { ...history, operations: numbered, endedAt: 2000 * numbered.length, events: 2 * numbered.length };
}

/** Returns the first operation with this name at or after an index. */
function find(operations: readonly Operation[], from: number, f: string): number {
  return operations.findIndex((operation, index) => index >= from && operation.f === f);
}

/** Changes the result of the first operation with this name at or after an index. */
function alterOutput(
  operations: Operation[],
  from: number,
  f: string,
  change: (output: Value) => Value,
  fits: (operation: Operation) => boolean = () => true,
): void {
  const index = operations.findIndex(
    (operation, position) => position >= from && operation.f === f && fits(operation),
  );
  const operation = operations[index] as Operation;
  operations[index] = { ...operation, output: change(operation.output) };
}

function alterFinalOutput(operations: Operation[], change: (sum: number) => number): void {
  alterOutput(
    operations,
    0,
    'read',
    (sum) => change(sum as number),
    ({ final }) => final === true,
  );
}

/** Inserts an operation that succeeded. */
export function insert(
  operations: Operation[],
  index: number,
  f: string,
  input: Value,
  output: Value,
  process = 99,
): void {
  operations.splice(index, 0, { ...(operations[index] as Operation), process, f, input, output });
}

const list = (value: Value): Value[] => [...(value as readonly Value[])];
const balances = (value: Value) => value as { readonly [account: string]: number };

/** Anomalies of objects other than registers. */
export const objectPlantings = {
  'two-holders': {
    guarantee: 'mutual-exclusion',
    corrupt(operations, middle) {
      const position = find(operations, middle, 'acquire') + 1;
      const { output } = operations[position - 1] as Operation;
      insert(operations, position, 'acquire', null, (output as number) + 0.5);
      insert(operations, position + 1, 'release', null, null);
    },
  },
  'token-not-growing': {
    guarantee: 'fencing',
    corrupt: (operations, middle) =>
      alterOutput(operations, middle, 'acquire', (token) => (token as number) - 1),
  },
  'stale-token-accepted': {
    guarantee: 'fencing',
    corrupt(operations, middle) {
      const index = find(operations, middle, 'fenced-write');
      operations[index] = { ...(operations[index] as Operation), input: 1, output: 1 };
    },
  },
  'counter-out-of-bounds': {
    guarantee: 'counter-bounds',
    corrupt: (operations, middle) => alterOutput(operations, middle, 'read', (sum) => (sum as number) - 1),
  },
  'lost-increment': {
    guarantee: 'counter-total',
    corrupt: (operations) => alterFinalOutput(operations, (sum) => sum - 1),
  },
  'surplus-increment': {
    guarantee: 'counter-total',
    corrupt: (operations) => alterFinalOutput(operations, (sum) => sum + 1),
  },
  'wrong-total': {
    guarantee: 'bank-totals',
    corrupt: (operations, middle) =>
      alterOutput(operations, middle, 'read', (all) => ({
        ...balances(all),
        a0: (balances(all)['a0'] ?? 0) - 1,
      })),
  },
  'negative-balance': {
    guarantee: 'bank-totals',
    corrupt: (operations, middle) =>
      alterOutput(operations, middle, 'read', (all) => {
        const { a0 = 0, a1 = 0 } = balances(all);
        return { ...balances(all), a0: -1, a1: a1 + a0 + 1 };
      }),
  },
  'lost-element': {
    guarantee: 'set-full',
    corrupt: (operations, middle) => insert(operations, middle, 'add', 'lost', 'lost'),
  },
  'duplicate-element': {
    guarantee: 'set-full',
    corrupt: (operations, middle) =>
      alterOutput(operations, middle, 'read', (shown) => [...list(shown), list(shown)[0] ?? null]),
  },
  'unexpected-element': {
    guarantee: 'set-full',
    corrupt: (operations, middle) =>
      alterOutput(operations, middle, 'read', (shown) => [...list(shown), 'ghost']),
  },
  'stale-element': {
    guarantee: 'set-recency',
    corrupt(operations, middle) {
      const first = find(operations, middle, 'read');
      for (let i = first + 1; i < operations.length; i++) {
        if (operations[i]?.f === 'read')
          alterOutput(operations, i, 'read', (shown) => [...list(shown), 'late']);
      }
      insert(operations, first, 'add', 'late', 'late');
    },
  },
  'resurrected-element': {
    guarantee: 'no-resurrection',
    corrupt(operations, middle) {
      const { input } = operations[find(operations, middle, 'remove')] as Operation;
      alterOutput(operations, middle + 10, 'read', (shown) => [...list(shown), input]);
    },
  },
  'diverged-log': {
    guarantee: 'log-prefix',
    corrupt: (operations, middle) =>
      alterOutput(
        operations,
        middle,
        'read',
        (shown) => ['other', ...list(shown).slice(1)],
        ({ output }) => list(output).length > 1 && list(output).length < 10,
      ),
  },
  'lost-item': {
    guarantee: 'total-queue',
    corrupt: (operations, middle) => insert(operations, middle, 'enqueue', 'lost', 'lost'),
  },
  'duplicate-item': {
    guarantee: 'total-queue',
    corrupt: (operations, middle) =>
      alterOutput(
        operations,
        middle,
        'dequeue',
        () => 0,
        ({ output }) => output === null,
      ),
  },
  'unexpected-item': {
    guarantee: 'total-queue',
    corrupt: (operations, middle) =>
      alterOutput(
        operations,
        middle,
        'dequeue',
        () => 'ghost',
        ({ output }) => output === null,
      ),
  },
  'duplicate-id': {
    guarantee: 'unique-ids',
    corrupt: (operations, middle) => alterOutput(operations, middle, 'generate', () => 7),
  },
  'foreign-row': {
    guarantee: 'own-row',
    corrupt: (operations, middle) =>
      alterOutput(operations, middle, 'look-up', (found) => ({ ...balances(found), row: 0 })),
  },
  'returned-record': {
    guarantee: 'record-total',
    corrupt: (operations) =>
      alterOutput(
        operations,
        0,
        'read',
        () => 7,
        ({ output }) => output === null,
      ),
  },
  'missing-record': {
    guarantee: 'record-total',
    corrupt: (operations) =>
      alterOutput(
        operations,
        0,
        'read',
        () => null,
        ({ output }) => output !== null,
      ),
  },
  'double-booking': {
    guarantee: 'no-double-booking',
    corrupt(operations, middle) {
      const { input } = operations[middle] as Operation;
      insert(operations, middle, 'book', input, input);
    },
  },
  'uninformed-overwrite': {
    guarantee: 'informed-overwrites',
    corrupt: (operations, middle) => insert(operations, middle, 'save', 'unseen', 'unseen'),
  },
  'broken-word': {
    guarantee: 'intention-preservation',
    corrupt(operations, middle) {
      const typed = { text: 'lost ', at: 0 };
      insert(operations, middle, 'type', typed, typed.text);
    },
  },
  'unexpected-word': {
    guarantee: 'intention-preservation',
    corrupt(operations) {
      const isFinal = ({ final }: Operation): boolean => final === true;
      alterOutput(operations, 0, 'read', (shown) => `${shown as string} garbage`, isFinal);
    },
  },
  'returned-word': {
    guarantee: 'intention-preservation',
    corrupt(operations, middle) {
      const { output } = operations[find(operations, middle, 'erase')] as Operation;
      alterOutput(
        operations,
        0,
        'read',
        (shown) => `${shown as string} ${output as string}`,
        ({ final }) => final === true,
      );
    },
  },
  'missing-element': {
    guarantee: 'eventual-visibility',
    corrupt: (operations, middle) => insert(operations, middle, 'add', 'lost', 'lost'),
  },
  'wrong-sum': {
    guarantee: 'eventual-visibility',
    corrupt(operations) {
      const counted = operations.map((operation) =>
        operation.final
          ? { ...operation, output: operations.length - 3 }
          : { ...operation, f: 'add', input: 1, output: 1 },
      );
      operations.splice(0, operations.length, ...counted);
    },
  },
  'wrong-echo': {
    guarantee: 'echo',
    corrupt: (operations, middle) => alterOutput(operations, middle, 'echo', () => 'something else'),
  },
} satisfies Record<string, ObjectPlanting>;
