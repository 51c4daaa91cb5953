import type { Plan } from '../../src/api/plan.js';
import { compareNames } from '../../src/base/collections.js';
import { showName } from '../../src/base/escape.js';
import { QUORUM_READERS } from '../../src/history/event.js';
import type { History, Operation } from '../../src/history/operation.js';
import type { Lane } from './data.js';

/** The lanes of a timeline, and the lane of each operation. */
export interface Lanes {
  readonly lanes: readonly Lane[];
  /** The index of each operation's lane, by position in the history. */
  readonly laneOf: readonly number[];
}

/** Maximum number of processes that get a lane each if there is no plan that maps them to clients. */
const MAX_ROWS = 64;

/**
 * Gives each client a lane. A client continues as a new process after an operation with an unknown outcome, so a lane
 * can contain several processes.
 */
export function lanesOf({ operations }: History, plan?: Plan): Lanes {
  const clients = plan?.clients.length ?? 0;
  const lanes = new Map<string, Lane & { readonly client: number }>();
  const labels = operations.map(({ process, node, final = false }) => {
    const client = clients > 0 ? process % clients : process;
    const isQuorumRead = process >= QUORUM_READERS;
    const reader = `${isQuorumRead && !final ? 'quorum' : 'final'} ${node === undefined ? process : showName(node)}`;
    const label = final || isQuorumRead ? reader : `client ${client}`;
    if (!lanes.has(label)) lanes.set(label, { label, final: final || isQuorumRead, client });
    return label;
  });
  if (clients === 0 && lanes.size > MAX_ROWS) return packed(operations);
  const sorted = [...lanes.values()].sort(
    (a, b) =>
      Number(a.final) - Number(b.final) || (a.final ? compareNames(a.label, b.label) : a.client - b.client),
  );
  const indexes = new Map(sorted.map(({ label }, index) => [label, index]));
  return {
    lanes: sorted.map(({ label, final }) => ({ label, final })),
    laneOf: labels.map((label) => indexes.get(label) ?? 0),
  };
}

/** Packs the operations into as few lanes as possible (greedy interval partitioning). */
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
