/*
 * Finds dependency cycles between committed transactions (Adya, "Weak Consistency", 1999; Kingsbury and Alvaro, "Elle",
 * VLDB 2020). T1 –ww→ T2 if a message of T2 directly follows one of T1 in a log; T1 –wr→ T2 if T2 polled a message of T1;
 * T1 –rt→ T2 if T1 completed before T2 was invoked. Polls may lag, so there are no anti-dependencies.
 *
 * Real time takes a linear number of edges: each completion is a node that points to the next completion and to the
 * transactions invoked before that one. Each strongly connected component yields one cycle, by breadth-first search.
 */
import type { Relation } from '../../api/anomaly.js';
import { firstIndex } from '../../base/binary-search.js';
import { Graph, type Hop, shortestPath, stronglyConnected } from '../../base/graph.js';
import type { Operation } from '../../history/operation.js';
import type { CycleEdge, DependencyType, LogAnomaly } from './anomalies.js';
import { type LogIndex, writerOf } from './log-index.js';

const REAL_TIME: CycleEdge = { type: 'rt' };

/**
 * Finds cycles in the graph with these types of edges. If they include wr, each cycle has such an edge and is a G1c;
 * otherwise it is a G0.
 */
export function findCycles(index: LogIndex, types: readonly DependencyType[]): LogAnomaly[] {
  const txns = index.operations.flatMap(({ op }) => (index.isCommitted(op) ? [op] : []));
  const { graph, edges } = buildGraph(index, txns, types);
  const required = types.includes('wr') ? 'wr' : 'ww';
  return stronglyConnected(graph).flatMap((component): LogAnomaly[] => {
    const cycle = cycleIn(graph, new Set(component), (edge) => edges[edge]?.type === required);
    // Nodes beyond the transactions represent points in time.
    const steps = cycle.flatMap(({ from, edge }) => {
      const txn = txns[from];
      return txn ? [{ index: txn.index, edge: edges[edge] as CycleEdge }] : [];
    });
    if (steps.length === 0) return [];
    const operations = steps.map((step) => step.index);
    const relations = steps.map(({ index: from, edge: { type } }, position): Relation => {
      const to = operations[(position + 1) % steps.length] as number;
      return { from, to, reason: type === 'rt' ? 'real time' : type };
    });
    const kind = required === 'wr' ? 'log-g1c' : 'log-g0';
    return [{ kind, operations, relations, facts: { edges: steps.map(({ edge }) => edge) } }];
  });
}

function buildGraph(
  index: LogIndex,
  txns: readonly Operation[],
  types: readonly DependencyType[],
): { graph: Graph; edges: readonly CycleEdge[] } {
  const nodes = new Map(txns.map((op, node) => [op, node]));
  const graph = new Graph(txns.length);
  const edges: CycleEdge[] = [];
  const add = (from: number | undefined, to: number | undefined, edge: CycleEdge): void => {
    if (from === undefined || to === undefined || from === to) return;
    graph.addEdge(from, to);
    edges.push(edge);
  };
  for (const [key, { order }] of types.includes('ww') ? index.logs : []) {
    const sends = order.flatMap(({ message, offset }) => {
      const send = writerOf(message, offset);
      // The second copy of a duplicate says nothing about the order of transactions.
      return send && index.entryOf(send)?.offset === offset ? [send] : [];
    });
    for (const [position, { op, message }] of sends.entries()) {
      const next = sends[position + 1];
      if (next) add(nodes.get(op), nodes.get(next.op), { type: 'ww', key, message, next: next.message });
    }
  }
  for (const { op, batches } of types.includes('wr') ? index.operations : []) {
    for (const { key, records } of batches) {
      for (const [offset, message] of records) {
        const writer = writerOf(index.log(key).message(message), offset)?.op;
        // A message that was polled before it was sent is reported separately.
        if (writer && writer.index < op.completedIndex)
          add(nodes.get(writer), nodes.get(op), { type: 'wr', key, message });
      }
    }
  }
  if (types.includes('rt')) {
    const completed = txns
      .filter(({ type }) => type === 'ok')
      .sort((a, b) => a.completedIndex - b.completedIndex);
    for (const [position, op] of completed.entries()) {
      const time = graph.addNode();
      add(nodes.get(op), time, REAL_TIME);
      if (position > 0) add(time - 1, time, REAL_TIME);
    }
    for (const [node, op] of txns.entries()) {
      const before = firstIndex(completed, ({ completedIndex }) => completedIndex > op.index);
      if (before > 0) add(txns.length + before - 1, node, REAL_TIME);
    }
  }
  return { graph, edges };
}

/** Returns a shortest cycle through the first edge of a component that satisfies a predicate; empty if none does. */
function cycleIn(graph: Graph, component: ReadonlySet<number>, isWanted: (edge: number) => boolean): Hop[] {
  const follows = (edge: number): boolean => component.has(graph.target(edge));
  for (const from of component) {
    for (let edge = graph.firstEdge(from); edge >= 0; edge = graph.nextEdge(edge)) {
      if (follows(edge) && isWanted(edge))
        return [{ from, edge }, ...(shortestPath(graph, graph.target(edge), from, { follows }) ?? [])];
    }
  }
  return [];
}
