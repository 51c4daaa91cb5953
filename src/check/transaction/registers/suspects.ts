import { cyclesIn } from '../cycles.js';
import {
  Dependencies,
  type Dependency,
  MISSES,
  OVERWRITES,
  PASSES,
  PRECEDES,
  READS,
} from '../dependencies.js';
import type { Order } from '../order-of-transactions.js';
import type { Transactions } from '../transactions.js';
import { sortNodes } from './reachability.js';
import { shortestPath } from './shortest-path.js';
import { type Timeline, timelineOf } from './timeline.js';
import { forUnseenCauses } from './unseen-causes.js';
import { forUnseenPast, forUnseenSources } from './unseen-writes.js';
import { versionsIn } from './versions.js';

/** Levels of isolation that say of each read which writes it must not miss, whatever the order of versions. */
export type PlainLevel = 'read-committed' | 'monotonic-atomic-view' | 'read-atomic' | 'causal';

/**
 * Returns groups of transactions that together violate a level of isolation; none if it holds. Wherever a read misses a write that it
 * must not miss, the version that it returned must be the later one. The level holds if these orders form no circle (Biswas and Enea,
 * "On the complexity of checking transactional consistency", OOPSLA 2019).
 */
export function suspectsIn(
  transactions: Transactions,
  level: PlainLevel,
  order: Order,
): readonly ReadonlySet<number>[] {
  const { by, operations } = transactions;
  const versions = versionsIn(transactions);
  const { read } = versions;
  const graph = new Dependencies(operations.length);
  for (let step = 0; step < read.length; step++) {
    const version = read[step] as number;
    if (version >= 0 && version < read.length)
      graph.add(by[version] as number, by[step] as number, READS, version);
  }
  // Causal consistency always includes the order of sessions.
  if (order === 'session' || level === 'causal') addSessions(graph, timelineOf(transactions));
  if (order === 'time') addTime(graph, timelineOf(transactions));
  const certain = graph.edgeCount;
  const sorted = sortNodes(graph);
  if (sorted.length === graph.size && level !== 'read-committed') {
    const unseen = (writer: number, step: number): void => {
      const version = read[step] as number;
      if (version < read.length) graph.add(writer, by[version] as number, OVERWRITES, step);
      else graph.add(by[step] as number, writer, MISSES, step);
    };
    if (level === 'causal') forUnseenCauses(transactions, versions, graph, sorted, unseen);
    else {
      forUnseenSources(transactions, versions, level === 'monotonic-atomic-view', unseen);
      forUnseenPast(transactions, versions, order, unseen);
    }
  }
  if (sorted.length === graph.size && sortNodes(graph).length === graph.size) return [];
  /** Returns the transactions by which a read should have known of a write. */
  const between = ({ from, to, kind, step }: Dependency): readonly number[] => {
    if (kind !== OVERWRITES && kind !== MISSES) return [];
    const [writer, reader] = kind === MISSES ? [to, from] : [from, by[step] as number];
    if (level !== 'causal') return [reader];
    const path = shortestPath(graph, writer, reader, (edge) => edge < certain) ?? [];
    const seen = path.map((edge) => graph.target(edge)).filter((node) => node < operations.length);
    return [reader, ...withoutSessions([writer, ...seen], transactions)];
  };
  const everyone = Int32Array.from(operations.keys());
  return cyclesIn(graph, everyone, [[0, 0, 0, 0, 0]]).map((cycle) => {
    const all = cycle.map(({ from }) => from);
    const needed = new Set(
      order === 'session' || level === 'causal' ? withoutSessions(all, transactions) : all,
    );
    const others = cycle.filter(({ from, to }) => needed.has(from) && needed.has(to)).flatMap(between);
    return new Set([...needed, ...others]);
  });
}

/** Returns a path without what lies between two transactions of a session: the later one comes after the earlier one anyway. */
function withoutSessions(path: readonly number[], { operations }: Transactions): readonly number[] {
  const processOf = (index: number): number | undefined => operations[path[index] as number]?.process;
  const last = new Map(path.map((_, index) => [processOf(index), index]));
  const kept: number[] = [];
  for (let i = 0; i < path.length; i++) {
    kept.push(path[i] as number);
    const next = last.get(processOf(i)) as number;
    if (next === i || (path[next] as number) < (path[i] as number)) continue;
    kept.push(path[next] as number);
    i = next;
  }
  return kept;
}

// The orders are added here and not by `addOrder`, which takes much longer without the flat arrays of a timeline.

function addSessions(graph: Dependencies, { previous }: Timeline): void {
  for (let one = 0; one < previous.length; one++) {
    if ((previous[one] as number) >= 0) graph.add(previous[one] as number, one, PRECEDES);
  }
}

/** Adds a node for each moment at which a transaction begins after others have ended: they lead to it, and it to the later ones. */
function addTime(graph: Dependencies, { begins, ends, byEnd }: Timeline): void {
  const isMember = new Uint8Array(begins.length);
  for (const one of byEnd) isMember[one] = 1;
  let [ended, moment] = [0, -1];
  for (let one = 0; one < begins.length; one++) {
    if (isMember[one] === 0) continue;
    const isNext = (): boolean => (ends[byEnd[ended] as number] as number) < (begins[one] as number);
    if (isNext()) {
      const next = graph.addNode();
      if (moment >= 0) graph.add(moment, next, PASSES);
      for (; isNext(); ended++) graph.add(byEnd[ended] as number, next, PRECEDES);
      moment = next;
    }
    if (moment >= 0) graph.add(moment, one, PASSES);
  }
}
