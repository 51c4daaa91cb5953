import type { Plan } from '../../src/api/plan.js';
import { compareNames } from '../../src/base/collections.js';
import { actorOf } from '../../src/history/describe.js';
import { QUORUM_READERS } from '../../src/history/event.js';
import type { History, Operation } from '../../src/history/operation.js';

/** A row of the timeline, whose operations never overlap. */
export interface Lane {
  readonly label: string;
  /** True for the rows of the final phase, which belong to no client. */
  readonly final: boolean;
}

/** The rows of the timeline, and the row of each operation. */
export interface Lanes {
  readonly lanes: readonly Lane[];
  /** Number of each operation's row, by position in the history. */
  readonly laneOf: readonly number[];
}

/** Maximum number of processes with rows of their own, where no plan says which client they belong to. */
const MAX_ROWS = 64;

/**
 * Gives every client a row. After an operation of unknown outcome a client continues with a new process, so a row may
 * hold several processes.
 */
export function lanesOf({ operations }: History, plan?: Plan): Lanes {
  const clients = plan?.clients.length ?? 0;
  const rowOf = (operation: Operation): string => {
    if (operation.process >= QUORUM_READERS) return actorOf(operation).replace(' reader', '');
    if (operation.final) return `final ${actorOf(operation).replace(/^(final reader|replica) /, '')}`;
    return `client ${clients > 0 ? operation.process % clients : operation.process}`;
  };
  const rows = new Map<string, { final: boolean; first: number }>();
  const names = operations.map((operation) => {
    const name = rowOf(operation);
    if (!rows.has(name)) {
      const first = clients > 0 ? operation.process % clients : operation.process;
      rows.set(name, { final: operation.final === true || operation.process >= QUORUM_READERS, first });
    }
    return name;
  });
  if (clients === 0 && rows.size > MAX_ROWS) return packed(operations);
  const sorted = [...rows].sort(
    ([a, one], [b, other]) =>
      Number(one.final) - Number(other.final) || (one.final ? compareNames(a, b) : one.first - other.first),
  );
  const numbers = new Map(sorted.map(([name], index) => [name, index]));
  return {
    lanes: sorted.map(([label, { final }]) => ({ label, final })),
    laneOf: names.map((name) => numbers.get(name) ?? 0),
  };
}

/** Puts the operations into as few rows as possible without overlap. */
function packed(operations: readonly Operation[]): Lanes {
  const freeFrom: number[] = [];
  const laneOf = operations.map(({ invokedAt, endedAt }) => {
    let lane = freeFrom.findIndex((free) => free <= invokedAt);
    if (lane === -1) lane = freeFrom.length;
    freeFrom[lane] = endedAt;
    return lane;
  });
  return { lanes: freeFrom.map((_, index) => ({ label: `row ${index + 1}`, final: false })), laneOf };
}
