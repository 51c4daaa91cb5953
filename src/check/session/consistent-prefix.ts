import type { Anomaly } from '../../api/anomaly.js';
import type { Findings } from '../../api/checker.js';
import {
  type Explainer,
  type Narrative,
  openingActor,
  readerBetween,
  theActor,
} from '../../api/explainer.js';
import { Graph, stronglyConnected } from '../../base/graph.js';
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

/**
 * Consistent prefix (Terry, "Replicated data consistency explained through baseball", CACM 2013): there is one order of
 * all writes, which respects real time, and every read of several keys returns the state after some prefix of it. The
 * prefix may be old, but has no gap. So no client sees an answer without its question, and no two readers see two
 * writes in opposite orders (long fork).
 *
 *     p1  ├─ write question 1 ─┤  ├─ write answer 1 ─┤
 *     p2                                                ├─ read {question: null, answer: 1} ─┤
 *
 * One snapshot's prefix must end before another's if it misses a write that the other contains. Snapshots that must
 * each end before the other, directly or through further ones, are a contradiction. Only facts that real time proves
 * are used, so a violation is certain, while a complete decision is NP-complete (Biswas and Enea, "On the complexity of
 * checking transactional consistency", OOPSLA 2019).
 *
 * Two snapshots that each contain the write that the other misses are a long fork (Sovran, Power, Aguilera and Li,
 * "Transactional storage for geo-replicated systems", SOSP 2011), and are reported as one. If keys are written only
 * once, this proof does not depend on real time:
 *
 *     p1  ├─────────── write x 1 ───────────┤  p3  ├─ read {x: 1, y: null} ─┤
 *     p2  ├─────────── write y 1 ───────────┤  p4  ├─ read {x: null, y: 1} ─┤
 *
 * A snapshot that contradicts itself counts as one anomaly, and so does each group of snapshots that contradict one
 * another.
 */
export const consistentPrefix = defineReadChecker({
  guarantee: 'consistent-prefix',
  title: 'Consistent prefix',
  meaning: 'Reads of several keys see all writes up to some point, with no gap.',
  summary: 'reads of several keys see the writes up to some point of one order, with no gap',
  what: 'reads of several keys that returned a written value',
  find(registers, { maxAnomalies }): Findings {
    const snapshots = snapshotsOf(registers);
    const checked = snapshots.filter(({ seen, newest }) => seen.size > 1 && newest).length;
    const contradictions = contradictionsAmong(snapshots, maxAnomalies);
    const anomalies = contradictions.cycles.map((cycle) => violation(cycle));
    return { anomalies, count: contradictions.count, checked };
  },
  anomalies: {
    'prefix-violation': {
      headline: (key) => `Consistent prefix violated on ${key}`,
      explain: prefixViolation,
    },
    'long-fork': {
      headline: (key) => `Two readers saw the writes to ${key} in opposite orders`,
      explain: prefixViolation,
    },
  },
});

interface Contradictions {
  /** Cycles of snapshots, each of which must end before the next, and the last before the first. */
  readonly cycles: Snapshot[][];
  readonly count: number;
}

/** @param limit maximum number of cycles returned; all contradictions are counted */
function contradictionsAmong(snapshots: readonly Snapshot[], limit: number): Contradictions {
  const alone = snapshots.filter((snapshot) => precedes(snapshot, snapshot));
  const cycles = alone.slice(0, limit).map((snapshot) => [snapshot]);
  const others = snapshots.filter((snapshot) => !precedes(snapshot, snapshot));
  const graph = orderOf(others);
  const groups = graph ? stronglyConnected(graph) : [];
  for (const group of groups.slice(0, Math.max(0, limit - cycles.length))) {
    cycles.push(shortestCycle(others, group, graph as Graph));
  }
  return { cycles, count: alone.length + groups.length };
}

/**
 * Returns a graph whose paths say which snapshot must end before which. Its nodes are the snapshots and the links of
 * chains. A chain holds snapshots in the order of one key's versions, or of their newest versions. One edge into a
 * chain stands for edges to all snapshots from there on, so the graph stays as small as the history.
 */
function orderOf(snapshots: readonly Snapshot[]): Graph | undefined {
  const chains = new Map<unknown, Link[]>();
  const link = (chain: unknown, snapshot: number, position: number): void => {
    const links = chains.get(chain);
    if (links) links.push({ snapshot, position });
    else chains.set(chain, [{ snapshot, position }]);
  };
  for (const [index, { seen, newest }] of snapshots.entries()) {
    if (newest) link('time', index, newest.invoked);
    for (const [register, version] of seen) if (version.write) link(register, index, version.invoked);
  }
  if (chains.size === 0) return undefined;

  const size = [...chains.values()].reduce((sum, links) => sum + links.length, snapshots.length);
  const graph = new Graph(size);
  let start = snapshots.length;
  const starts = new Map<unknown, number>();
  for (const [chain, links] of chains) {
    links.sort((a, b) => a.position - b.position);
    starts.set(chain, start);
    for (const [index, { snapshot }] of links.entries()) {
      graph.addEdge(start + index, snapshot);
      if (index + 1 < links.length) graph.addEdge(start + index, start + index + 1);
    }
    start += links.length;
  }
  const enter = (from: number, chain: unknown, after: number): void => {
    const links = chains.get(chain) ?? [];
    const at = firstAfter(links, after);
    if (at < links.length) graph.addEdge(from, (starts.get(chain) as number) + at);
  };
  for (const [index, { seen, firstMissed }] of snapshots.entries()) {
    if (firstMissed) enter(index, 'time', firstMissed.firstSeen);
    for (const [register, version] of seen) enter(index, register, version.firstSeen);
  }
  return graph;
}

/** A snapshot's position in a chain. */
interface Link {
  readonly snapshot: number;
  readonly position: number;
}

function firstAfter(links: readonly Link[], position: number): number {
  let low = 0;
  let high = links.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((links[middle] as Link).position > position) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Returns the anomaly of a cycle, with as few operations as possible. */
function violation(cycle: readonly Snapshot[]): Anomaly {
  let witness = witnessOf(cycle);
  // Readers of the same values can replace each other as proof of which is newer, so readers are left out one at a
  // time.
  for (let shrunk = true; shrunk;) {
    shrunk = false;
    for (const operation of witness.operations) {
      const smaller = contradictionIn(witness.operations.filter((other) => other !== operation));
      if (!smaller) continue;
      witness = smaller;
      shrunk = true;
      break;
    }
  }
  const snapshots = witness.operations.filter(({ f }) => f === 'multi-read');
  return witness.anomaly({
    kind: isLongFork(snapshots, witness) ? 'long-fork' : 'prefix-violation',
    guarantee: 'consistent-prefix',
    versionOrder: 'real time',
    facts: { snapshots: snapshots.length },
  });
}

/** Returns whether there are two reads, each of which contains exactly the write that the other misses. */
function isLongFork(snapshots: readonly Operation[], { relations }: Witness): boolean {
  const [one, other] = snapshots;
  if (!one || !other || snapshots.length > 2) return false;
  const hasWhatMisses = (reader: Operation, misser: Operation): boolean =>
    relations
      .filter(({ from, reason }) => from === misser.index && reason === 'rw')
      .every(({ to: missed }) =>
        relations.some(({ from, to, reason }) => from === missed && to === reader.index && reason === 'wr'),
      );
  return hasWhatMisses(one, other) && hasWhatMisses(other, one);
}

/** Returns the contradiction among these operations alone, if there is one. */
function contradictionIn(operations: readonly Operation[]): Witness | undefined {
  const sorted = [...operations].sort((a, b) => a.index - b.index);
  const registers: Registers = buildRegisters(sorted);
  const [cycle] = contradictionsAmong(snapshotsOf(registers), 1).cycles;
  return cycle && witnessOf(cycle);
}

function witnessOf(cycle: readonly Snapshot[]): Witness {
  const witness = new Witness();
  for (const [index, snapshot] of cycle.entries()) {
    tie(witness, snapshot, cycle[(index + 1) % cycle.length] as Snapshot);
  }
  return witness.add(...cycle.map(({ operation }) => operation));
}

/** The facts that a read of several keys proves about the order of writes. */
export interface Snapshot {
  readonly operation: Operation;
  /** Version of each register; values that no write can have produced are left out. */
  readonly seen: ReadonlyMap<Register, Version>;
  /** The version with the last-invoked write, of those that were read; undefined if all were initial. */
  readonly newest: Version | undefined;
  /**
   * The version that had certainly taken effect first, of those that are certainly newer than the ones read, and so
   * were missed.
   */
  readonly firstMissed: Version | undefined;
}

/** Returns the reads of several keys, in order of invocation. */
export function snapshotsOf({ reads }: Registers): Snapshot[] {
  const seenBy = new Map<Operation, Map<Register, Version>>();
  for (const { operation, register, version } of reads) {
    if (operation.f !== 'multi-read' || !version) continue;
    const seen = seenBy.get(operation);
    if (seen) seen.set(register, version);
    else seenBy.set(operation, new Map([[register, version]]));
  }
  return [...seenBy].map(([operation, seen]) => {
    let newest: Version | undefined;
    let firstMissed: Version | undefined;
    for (const [register, version] of seen) {
      if (version.write && version.invoked > (newest?.invoked ?? -Infinity)) newest = version;
      const missed = register.firstSeenAfter(version.firstSeen);
      if (missed && missed.firstSeen < (firstMissed?.firstSeen ?? Infinity)) firstMissed = missed;
    }
    return { operation, seen, newest, firstMissed };
  });
}

/** Returns whether `a` misses a write that `b` contains, so that its prefix must end before that of `b`. */
export function precedes(a: Snapshot, b: Snapshot): boolean {
  return fromMissedToSeen(a, b) || keyThatAdvanced(a, b) !== undefined;
}

/** Returns whether a write that `a` missed had taken effect before a write that `b` saw was invoked. */
function fromMissedToSeen({ firstMissed }: Snapshot, { newest }: Snapshot): boolean {
  return firstMissed !== undefined && newest !== undefined && tookEffectBefore(firstMissed, newest);
}

/** Returns a key of which `b` saw a version that is certainly newer than the one that `a` saw. */
function keyThatAdvanced(a: Snapshot, b: Snapshot): Register | undefined {
  if (a === b) return undefined;
  for (const [register, version] of a.seen) {
    const other = b.seen.get(register);
    if (other && tookEffectBefore(version, other)) return register;
  }
  return undefined;
}

/** Adds to a witness why `a` must end before `b`. */
export function tie(witness: Witness, a: Snapshot, b: Snapshot): void {
  const key = keyThatAdvanced(a, b);
  if (key) {
    const newer = b.seen.get(key) as Version;
    miss(witness, a, a.seen.get(key) as Version, newer);
    witness.relate(newer.write, b.operation, 'wr');
    return;
  }
  const missed = a.firstMissed as Version;
  const newest = b.newest as Version;
  miss(witness, a, a.seen.get(missed.register) as Version, missed);
  witness.older(missed, newest).relate(newest.write, b.operation, 'wr');
}

/** Adds why a snapshot that contains one version cannot contain another, newer one. */
function miss(witness: Witness, { operation }: Snapshot, seen: Version, missed: Version): void {
  witness.older(seen, missed).relate(seen.write, operation, 'wr').relate(operation, missed.write, 'rw');
}

/** Maximum number of snapshots in a group that are searched for a cycle shorter than the first one found. */
const SEARCHED = 60;

/**
 * Returns a short cycle among snapshots that are strongly connected.
 * @param group nodes of `graph` that are strongly connected; those below `snapshots.length` are snapshots
 */
export function shortestCycle(
  snapshots: readonly Snapshot[],
  group: readonly number[],
  graph: Graph,
): Snapshot[] {
  const members = group.filter((node) => node < snapshots.length).sort((a, b) => a - b);
  const within = new Set([
    ...members.slice(0, SEARCHED),
    ...cycleThrough(members[0] as number, group, graph),
  ]);
  const nodes = [...within]
    .filter((node) => node < snapshots.length)
    .map((node) => snapshots[node] as Snapshot);
  let best: Snapshot[] | undefined;
  for (const start of nodes) {
    const cycle = shortestThrough(start, nodes, best?.length ?? Infinity);
    if (cycle) best = cycle;
    if (best?.length === 2) break;
  }
  return best as Snapshot[];
}

/** Returns the nodes of a cycle through `start`, found breadth first along the edges within the group. */
function cycleThrough(start: number, group: readonly number[], graph: Graph): number[] {
  const members = new Set(group);
  const cameFrom = new Map<number, number>();
  const queue = [start];
  for (let node = queue[0], at = 0; node !== undefined; node = queue[++at]) {
    for (let edge = graph.firstEdge(node); edge >= 0; edge = graph.nextEdge(edge)) {
      const to = graph.target(edge);
      if (!members.has(to) || cameFrom.has(to)) continue;
      cameFrom.set(to, node);
      if (to === start) return pathBack(start, cameFrom);
      queue.push(to);
    }
  }
  return [start];
}

function pathBack(start: number, cameFrom: ReadonlyMap<number, number>): number[] {
  const path = [start];
  for (let node = cameFrom.get(start); node !== undefined && node !== start; node = cameFrom.get(node)) {
    path.unshift(node);
  }
  return path;
}

/** Returns the shortest cycle through `start` by `precedes`, if it is shorter than `limit`. */
function shortestThrough(start: Snapshot, nodes: readonly Snapshot[], limit: number): Snapshot[] | undefined {
  const paths = new Map<Snapshot, readonly Snapshot[]>([[start, [start]]]);
  for (const [node, path] of paths) {
    if (path.length >= limit) return undefined;
    if (path.length > 1 && precedes(node, start)) return [...path];
    for (const next of nodes) if (!paths.has(next) && precedes(node, next)) paths.set(next, [...path, next]);
  }
  return undefined;
}

/** No order of all writes explains some reads of several keys. */
export function prefixViolation(explainer: Explainer): Narrative | undefined {
  const snapshots = explainer.operations.filter(({ f }) => f === 'multi-read');
  const snapshotsRead = snapshots.map((snapshot) => contentsOf(explainer, snapshot));
  const [first] = snapshotsRead;
  if (!first || snapshotsRead.some(({ missed }) => missed.length === 0)) return undefined;
  const order = orderOfWrites(explainer, snapshotsRead);
  return {
    sentence: snapshotsRead.length === 1 ? alone(explainer, first) : together(explainer, snapshotsRead),
    ...(order && { order }),
  };
}

/** A read of several keys: the writes that it returned, and those that it missed. */
interface SnapshotContents {
  readonly snapshot: Operation;
  readonly contained: readonly Operation[];
  readonly missed: readonly Operation[];
}

function contentsOf(explainer: Explainer, snapshot: Operation): SnapshotContents {
  const writes = (indexes: readonly number[]): Operation[] =>
    indexes.flatMap((index) => explainer.operation(index) ?? []);
  const missed = writes(
    explainer
      .relations('rw')
      .filter(({ from }) => from === snapshot.index)
      .map(({ to }) => to),
  );
  const contained = writes(
    explainer
      .relations('wr')
      .filter(({ to }) => to === snapshot.index)
      .map(({ from }) => from),
  );
  return { snapshot, missed, contained };
}

function alone(explainer: Explainer, { snapshot, missed, contained }: SnapshotContents): Sentence {
  const gap = missed[0] as Operation;
  // The value of the missed key was read too, but the sentence is about the other keys.
  const newest = contained.filter(({ key }) => key !== gap.key).at(-1);
  const saw = newest ? say`it saw ${written(explainer, newest)}, but ` : '';
  return say`At ${explainer.at(snapshot.invokedAt)} ${theActor(snapshot)} read several keys at once: ${saw}not ${written(explainer, gap)}, although that came first. ${strong('What it saw has a gap: it never was the state at any one time.')}`;
}

function together(explainer: Explainer, snapshotsRead: readonly SnapshotContents[]): Sentence {
  const lines = snapshotsRead.map(({ snapshot, missed, contained }, index) => {
    const missedBefore =
      snapshotsRead[(index + snapshotsRead.length - 1) % snapshotsRead.length]?.missed ?? [];
    const shown = contained.filter((write) => missedBefore.includes(write));
    const saw =
      shown.length > 0
        ? shown
        : contained.filter(({ key }) => !missed.some((gap) => gap.key === key)).slice(-1);
    const has = saw.length > 0 ? say`saw ${each(explainer, saw)} but ` : '';
    return say`${openingActor(snapshot)} ${has}not ${each(explainer, missed)}. `;
  });
  const circle =
    snapshotsRead.length === 2
      ? say`Each of the two misses something that the other one has: ${strong('no one order of all writes leads through both.')}`
      : say`Each of them misses something that the next one has: ${strong('no one order of all writes leads through all of them.')}`;
  return say`${lines.flat()}${circle}`;
}

function each(explainer: Explainer, writes: readonly Operation[]): Sentence {
  return enumerate(writes.map((write) => written(explainer, write)));
}

function written(explainer: Explainer, write: Operation): Sentence {
  return say`${explainer.pair(write.input, write, write.key)}`;
}

/** Says how it is known that the missed write came before the one that was read. */
function orderOfWrites(
  explainer: Explainer,
  snapshotsRead: readonly SnapshotContents[],
): Sentence | undefined {
  const steps = explainer.relations('real time').flatMap(({ from, to }) => {
    const [ended, began] = [explainer.operation(from), explainer.operation(to)];
    return ended && began ? [{ ended, began }] : [];
  });
  const missed = new Set(snapshotsRead.flatMap((sight) => sight.missed));
  const own = snapshotsRead.flatMap(({ missed: gaps, contained }) =>
    gaps.flatMap((gap) => contained.filter(({ key }) => key === gap.key).map((older) => ({ older, gap }))),
  );
  const clauses: Sentence[] = [];
  for (const { ended, began } of steps) {
    if (ended.f === 'write') {
      clauses.push(
        say`${explainer.pair(ended.input, ended, ended.key)} was acknowledged at ${explainer.at(ended.completedAt)}, before the write of ${explainer.pair(began.input, began, began.key)} began at ${explainer.at(began.invokedAt)}`,
      );
    } else {
      const shown = [...missed, ...own.map(({ older }) => older)].find(
        (write) => readerBetween(explainer, write, began) === ended,
      );
      const what = shown ? explainer.pair(shown.input, shown, shown.key) : explainer.what(ended);
      clauses.push(
        say`${theActor(ended)} had read ${what} by ${explainer.at(ended.completedAt)}, before the write of ${explainer.pair(began.input, began, began.key)} began at ${explainer.at(began.invokedAt)}`,
      );
    }
  }
  if (clauses.length === 0) {
    return say`No order of versions is assumed beyond that every write is newer than a key's initial value.`;
  }
  return say`The order of writes comes from real time: ${clauses.flatMap((clause, index) => say`${index > 0 ? '; ' : ''}${clause}`)}.`;
}
