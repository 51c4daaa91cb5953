import { type History, observationOf, type Operation, type Rule } from 'splitbrain';

type Step = readonly [name: string, group: string, row: unknown];

/** An inserted row, and what its transaction had selected by the same condition. */
interface Insertion {
  readonly operation: Operation;
  /** The condition that it fulfils. */
  readonly group: string;
  readonly row: unknown;
  readonly selected: readonly unknown[];
}

/** Returns the rows that were inserted by transactions which had looked for such rows, and never deleted. */
function insertionsIn({ operations }: History): readonly Insertion[] {
  const done = operations.filter(({ f, type }) => f === 'txn' && type !== 'fail');
  const steps = ({ type, input, output }: Operation) =>
    (type === 'ok' ? output : input) as unknown as readonly Step[];
  const deleted = new Set(done.flatMap(steps).flatMap(([name, , row]) => (name === 'remove' ? [row] : [])));
  return done
    .filter(({ type }) => type === 'ok')
    .flatMap((operation) => {
      const all = steps(operation);
      return all.flatMap(([name, group, row]) => {
        const selection = all.find(([other, of]) => other === 'r' && of === group);
        if (name !== 'add' || !selection || deleted.has(row)) return [];
        return [{ operation, group, row, selected: selection[2] as readonly unknown[] }];
      });
    });
}

/** Two bookings of one room, each by a client who has found it free: each has missed the other one's row, a phantom. */
export const phantom = observationOf(
  'two transactions look for rows and insert some, and neither has seen those of the other',
  (history) => {
    const all = insertionsIn(history);
    for (const one of all) {
      const other = all.find(
        ({ group, row, selected }) =>
          group === one.group &&
          row !== one.row &&
          !selected.includes(one.row) &&
          !one.selected.includes(row),
      );
      if (other) return [one.operation, other.operation];
    }
    return [];
  },
);

/** The rule that this never happens. */
export const noPhantom: Rule = { ...phantom, checked: (history) => insertionsIn(history).length };
