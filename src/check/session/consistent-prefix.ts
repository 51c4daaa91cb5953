// Consistent prefix (Terry, "Replicated data consistency explained through baseball", CACM 2013): there is one order of
// all writes that respects real time, and every multi-key read returns a snapshot of some prefix of it.
//
//     p1  ├─ write question 1 ─┤  ├─ write answer 1 ─┤
//     p2                                                ├─ read {question: null, answer: 1} ─┤
//
// A snapshot precedes another if it misses a write that the other contains. Each snapshot that precedes itself is one
// anomaly, and so is each strongly connected component of this relation. The check uses only what real time proves, so it
// is sound but not complete; the full problem is NP-complete (Biswas and Enea, "On the complexity of checking
// transactional consistency", OOPSLA 2019).
//
// Two snapshots that each contain the write that the other misses are a long fork (Sovran, Power, Aguilera and Li,
// "Transactional storage for geo-replicated systems", SOSP 2011):
//
//     p1  ├─────────── write x 1 ───────────┤  p3  ├─ read {x: 1, y: null} ─┤
//     p2  ├─────────── write y 1 ───────────┤  p4  ├─ read {x: null, y: 1} ─┤

import type { Anomaly } from '../../api/anomaly.js';
import { actorName, capitalizedActor, type Explainer, type Narrative } from '../../api/explainer.js';
import { firstIndex } from '../../base/binary-search.js';
import { groupBy } from '../../base/collections.js';
import { Graph, shortestPath, stronglyConnected } from '../../base/graph.js';
import { enumerate, say, type Sentence, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { defineReadChecker } from '../register/register-checker.js';
import {
  buildRegisters,
  type Register,
  type Registers,
  tookEffectBefore,
  type Version,
} from '../register/registers.js';

declare module '../../api/anomaly.js' {
  interface AnomalyFacts {
    'prefix-violation': { snapshots: number };
    'long-fork': { snapshots: number };
  }
}

/** Checks that multi-key reads return consistent snapshots. */
export const consistentPrefix = defineReadChecker({
  guarantee: 'consistent-prefix',
  meaning: 'A multi-key read sees a prefix of one order of all writes, with no gaps.',
  what: 'multi-key reads that returned a written value',
  find(registers, { maxAnomalies }) {
    const snapshots = snapshotsOf(registers);
    const checked = snapshots.filter(({ seen, newest }) => seen.size > 1 && newest).length;
    const { cycles, count } = findCycles(snapshots, maxAnomalies);
    return { anomalies: cycles.map(anomalyOf), count, checked };
  },
  anomalies: {
    'prefix-violation': { headline: (key) => `Consistent-prefix violation on ${key}`, explain },
    'long-fork': { headline: (key) => `Long fork on ${key}`, explain },
  },
});

/** A multi-key read. */
interface Snapshot {
  readonly operation: Operation;
  /** The version of each register, omitting impossible values. */
  readonly seen: ReadonlyMap<Register, Version>;
  /** The version invoked last among those seen, unless all are initial. */
  readonly newest: Version | undefined;
  /** The first version to take effect among those that are newer than the ones seen. */
  readonly firstMissed: Version | undefined;
}

function snapshotsOf({ reads }: Registers): Snapshot[] {
  const multiReads = reads.filter(({ operation, version }) => operation.f === 'multi-read' && version);
  return Array.from(
    groupBy(multiReads, ({ operation }) => operation),
    ([operation, parts]) => {
      const seen = new Map(parts.map(({ register, version }) => [register, version as Version]));
      let newest: Version | undefined;
      let firstMissed: Version | undefined;
      for (const [register, version] of seen) {
        if (version.write && version.invoked > (newest?.invoked ?? -Infinity)) newest = version;
        const missed = register.firstSeenAfter(version.firstSeen);
        if (missed && missed.firstSeen < (firstMissed?.firstSeen ?? Infinity)) firstMissed = missed;
      }
      return { operation, seen, newest, firstMissed };
    },
  );
}

/** Returns whether `a` misses a write that `b`'s prefix must contain. */
function precedes(a: Snapshot, b: Snapshot): boolean {
  if (a.firstMissed && b.newest && tookEffectBefore(a.firstMissed, b.newest)) return true;
  return advancedRegister(a, b) !== undefined;
}

/** Returns a register of which `b` saw a newer version than `a`. */
function advancedRegister(a: Snapshot, b: Snapshot): Register | undefined {
  if (a === b) return undefined;
  for (const [register, version] of a.seen) {
    const later = b.seen.get(register);
    if (later && tookEffectBefore(version, later)) return register;
  }
  return undefined;
}

/** Counts the anomalies, and returns a cycle for up to `limit` of them. */
function findCycles(snapshots: readonly Snapshot[], limit: number): { cycles: Snapshot[][]; count: number } {
  const loops = snapshots.filter((snapshot) => precedes(snapshot, snapshot));
  const others = snapshots.filter((snapshot) => !precedes(snapshot, snapshot));
  const graph = precedenceGraph(others);
  const components = stronglyConnected(graph);
  const cycles = loops.slice(0, limit).map((snapshot) => [snapshot]);
  for (const component of components.slice(0, limit - cycles.length)) {
    cycles.push(shortCycle(others, component, graph));
  }
  return { cycles, count: loops.length + components.length };
}

/**
 * Returns a graph of linear size whose paths between snapshots are the `precedes` relation. The first nodes are the
 * snapshots. The others form chains that list snapshots by their version of one register, or by their newest version, so
 * that one edge into a chain replaces edges to all snapshots from there on.
 */
function precedenceGraph(snapshots: readonly Snapshot[]): Graph {
  const links: { chain: Register | 'newest'; snapshot: number; invoked: number }[] = [];
  for (const [snapshot, { seen, newest }] of snapshots.entries()) {
    if (newest) links.push({ chain: 'newest', snapshot, invoked: newest.invoked });
    for (const [chain, { write, invoked }] of seen) if (write) links.push({ chain, snapshot, invoked });
  }

  const graph = new Graph(snapshots.length + links.length);
  const chains = groupBy(links, ({ chain }) => chain);
  const starts = new Map<Register | 'newest', number>();
  let node = snapshots.length;
  for (const [chain, members] of chains) {
    starts.set(chain, node);
    for (const [index, { snapshot }] of members.sort((a, b) => a.invoked - b.invoked).entries()) {
      graph.addEdge(node, snapshot);
      if (index + 1 < members.length) graph.addEdge(node, node + 1);
      node++;
    }
  }

  const enter = (from: number, chain: Register | 'newest', after: number): void => {
    const members = chains.get(chain) ?? [];
    const offset = firstIndex(members, ({ invoked }) => invoked > after);
    if (offset < members.length) graph.addEdge(from, (starts.get(chain) as number) + offset);
  };
  for (const [index, { seen, firstMissed }] of snapshots.entries()) {
    if (firstMissed) enter(index, 'newest', firstMissed.firstSeen);
    for (const [register, version] of seen) enter(index, register, version.firstSeen);
  }
  return graph;
}

/** The number of snapshots per component that are searched for a cycle shorter than the first one found. */
const MAX_SEARCHED = 60;

function shortCycle(snapshots: readonly Snapshot[], component: readonly number[], graph: Graph): Snapshot[] {
  const members = component.filter((node) => node < snapshots.length).sort((a, b) => a - b);
  const start = members[0] as number;
  const inComponent = new Set(component);
  const path =
    shortestPath(graph, start, start, { follows: (edge) => inComponent.has(graph.target(edge)) }) ?? [];
  const nodes = new Set([...members.slice(0, MAX_SEARCHED), ...path.map(({ from }) => from)]);
  const candidates = [...nodes].flatMap((node) => snapshots[node] ?? []);
  let best: Snapshot[] | undefined;
  for (const candidate of candidates) {
    best = shortestCycleThrough(candidate, candidates, best?.length ?? Infinity) ?? best;
    if (best?.length === 2) break;
  }
  return best as Snapshot[];
}

/** Searches the implicit graph of `precedes` for a cycle shorter than `limit`. */
function shortestCycleThrough(
  start: Snapshot,
  nodes: readonly Snapshot[],
  limit: number,
): Snapshot[] | undefined {
  const paths = new Map([[start, [start]]]);
  for (const [node, path] of paths) {
    if (path.length >= limit) return undefined;
    if (path.length > 1 && precedes(node, start)) return path;
    for (const next of nodes) if (!paths.has(next) && precedes(node, next)) paths.set(next, [...path, next]);
  }
  return undefined;
}

function witnessOf(cycle: readonly Snapshot[]): Witness {
  const witness = new Witness();
  for (const [index, a] of cycle.entries()) {
    const b = cycle[(index + 1) % cycle.length] as Snapshot;
    const register = advancedRegister(a, b);
    const missed = (register ? b.seen.get(register) : a.firstMissed) as Version;
    const contained = register ? missed : (b.newest as Version);
    const seen = a.seen.get(missed.register) as Version;
    witness.older(seen, missed).relate(seen.write, a.operation, 'wr').relate(a.operation, missed.write, 'rw');
    if (!register) witness.older(missed, contained);
    witness.relate(contained.write, b.operation, 'wr');
  }
  return witness.add(...cycle.map(({ operation }) => operation));
}

/** Removes operations one at a time for as long as the rest still contain a cycle. */
function minimize(witness: Witness): Witness {
  const { operations } = witness;
  for (const removed of operations) {
    const rest = operations.filter((operation) => operation !== removed).sort((a, b) => a.index - b.index);
    const [cycle] = findCycles(snapshotsOf(buildRegisters(rest)), 1).cycles;
    if (cycle) return minimize(witnessOf(cycle));
  }
  return witness;
}

function anomalyOf(cycle: readonly Snapshot[]): Anomaly {
  const witness = minimize(witnessOf(cycle));
  const { operations, relations } = witness;
  const readers = operations.filter(({ f }) => f === 'multi-read').map(({ index }) => index);
  const isReadByOther = (write: number, reader: number): boolean =>
    relations.some(
      ({ from, to, reason }) => reason === 'wr' && from === write && to !== reader && readers.includes(to),
    );
  const isLongFork =
    readers.length === 2 &&
    relations.every(({ from, to, reason }) => reason !== 'rw' || isReadByOther(to, from));
  return witness.anomaly({
    kind: isLongFork ? 'long-fork' : 'prefix-violation',
    versionOrder: 'real time',
    facts: { snapshots: readers.length },
  });
}

function explain(explainer: Explainer): Narrative | undefined {
  const reads = explainer.operations.filter(({ f }) => f === 'multi-read');
  const missedBy = (read: Operation | undefined): Operation[] =>
    explainer.edges('rw').flatMap(({ from, to }) => (from === read ? [to] : []));
  if (reads.length === 0 || reads.some((read) => missedBy(read).length === 0)) return undefined;

  const list = (writes: readonly Operation[]): Sentence =>
    enumerate(writes.map((write) => explainer.written(write)));
  const observations = reads.flatMap((read, index) => {
    const missed = missedBy(read);
    const contained = explainer.edges('wr').flatMap(({ from, to }) => (to === read ? [from] : []));
    // Prefer the writes that the previous read in the cycle missed.
    const links = contained.filter((write) => missedBy(reads.at(index - 1)).includes(write));
    const saw =
      links.length > 0
        ? links
        : contained.filter(({ key }) => !missed.some((gap) => gap.key === key)).slice(-1);
    const verb = saw.length > 0 ? say`saw ${list(saw)} but not` : say`did not see`;
    return say`${capitalizedActor(read)} ${verb} ${list(missed)} in one read at ${explainer.time(read.invokedAt)}. `;
  });
  const conclusion =
    reads.length === 1
      ? say`The missing write came first. ${strong('The read is not a snapshot of any point in time.')}`
      : say`Each read misses a write that the ${reads.length === 2 ? 'other' : 'next'} one saw. ${strong('No single write order explains them all.')}`;
  return { sentence: say`${observations}${conclusion}`, order: explainWriteOrder(explainer) };
}

function explainWriteOrder(explainer: Explainer): Sentence {
  const clauses = explainer.edges('real time').flatMap(({ from, to }, index) => {
    const event =
      from.f === 'write'
        ? say`${explainer.written(from)} was acknowledged at`
        : say`${actorName(from)} had ${explainer.describe(from)} by`;
    return say`${index > 0 ? '; ' : ''}${event} ${explainer.time(from.completedAt)}, before the write of ${explainer.written(to)} began at ${explainer.time(to.invokedAt)}`;
  });
  return clauses.length === 0
    ? say`This assumes only that every write is newer than the initial value.`
    : say`Real time orders the writes: ${clauses}.`;
}
