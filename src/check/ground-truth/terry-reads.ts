import type { Anomaly } from '../../api/anomaly.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { defineReadChecker } from '../register/register-checker.js';
import type { Read, Register, Registers, Version } from '../register/registers.js';
import { trueOrder } from './true-order.js';

/** The reason why nothing can be judged without a simulation. */
export const NO_TRUTH = 'In which order replicas keep versions is known only in a simulation.';

/**
 * Read your writes as defined by Terry and others ("Session guarantees for weakly consistent replicated data", PDIS
 * 1994): a session reads from replicas that have its own acknowledged writes, so by the replicas' own order it reads no
 * older version. If clocks order versions, this differs from real time: another client's write may count as newer than
 * one that began after it.
 *
 *     p1  ├─ write x 1 (version 5) ─┤  ├─ read x: 2 (version 4) ─┤
 */
export const terryReadYourWrites = defineReadChecker({
  guarantee: 'terry-read-your-writes',
  title: 'Read your writes at replicas',
  meaning: 'By the replicas’ own order, a client never reads something older than what it wrote itself.',
  summary: 'by the replicas’ own order a session never reads something older than its own acknowledged write',
  what: 'reads after an own acknowledged write of the key',
  find: (registers, { groundTruth }) => sessions(registers, groundTruth, 'terry-read-your-writes'),
});

/**
 * Monotonic reads as defined by Terry and others (PDIS 1994): by the replicas' own order, a session never reads a
 * version older than one that it has read before.
 *
 *     p1  ├─ read x: 1 (version 5) ─┤  ├─ read x: 2 (version 4) ─┤
 */
export const terryMonotonicReads = defineReadChecker({
  guarantee: 'terry-monotonic-reads',
  title: 'Monotonic reads at replicas',
  meaning: 'By the replicas’ own order, a client never reads something older than what it read before.',
  summary: 'by the replicas’ own order a session never reads something older than what it has read before',
  what: 'reads after a read of the same session had returned a written value of the key',
  find: (registers, { groundTruth }) => sessions(registers, groundTruth, 'terry-monotonic-reads'),
});

/** The newest version of a key that a session knows, and the operation by which it knows it. */
interface Known {
  readonly version: Version;
  readonly rank: number;
  readonly by: Operation;
}

function sessions(
  registers: Registers,
  groundTruth: readonly GroundTruthEvent[] | undefined,
  guarantee: 'terry-read-your-writes' | 'terry-monotonic-reads',
): { anomalies: Anomaly[]; checked: number; why?: string } {
  if (!groundTruth) return { anomalies: [], checked: 0, why: NO_TRUTH };
  const order = trueOrder(registers, groundTruth);
  const anomalies: Anomaly[] = [];
  let checked = 0;
  const known = new Map<Register, Map<number, Known>>();
  const note = (version: Version, by: Operation): void => {
    const rank = order.get(version.register)?.get(version);
    if (!version.write || rank === undefined) return;
    const bySession = known.get(version.register) ?? new Map<number, Known>();
    known.set(version.register, bySession);
    if ((bySession.get(by.process)?.rank ?? -1) < rank) bySession.set(by.process, { version, rank, by });
  };
  const look = ({ operation, register, version }: Read): void => {
    const before = known.get(register)?.get(operation.process);
    const rank = version && order.get(register)?.get(version);
    if (!before || !version || rank === undefined) return;
    checked++;
    if (rank < before.rank) anomalies.push(violation(guarantee, version, operation, before));
  };
  let written = 0;
  const { versions, reads } = registers;
  for (const read of reads) {
    if (guarantee === 'terry-monotonic-reads') {
      look(read);
      if (read.version) note(read.version, read.operation);
      continue;
    }
    for (
      let next = versions[written];
      next && next.invoked < read.operation.index;
      next = versions[++written]
    ) {
      if (next.write?.type === 'ok') note(next, next.write);
    }
    look(read);
  }
  return { anomalies, checked };
}

function violation(
  guarantee: 'terry-read-your-writes' | 'terry-monotonic-reads',
  returned: Version,
  read: Operation,
  { version, by }: Known,
): Anomaly {
  return new Witness()
    .add(returned.write, version.write, by, read)
    .relate(version.write, by, 'wr')
    .relate(by, read, 'session order')
    .relate(returned.write, read, 'wr')
    .relate(read, by, 'rw')
    .anomaly({
      kind: guarantee === 'terry-monotonic-reads' ? 'non-monotonic-read' : 'read-your-writes-violation',
      guarantee,
      register: version.register,
      versionOrder: 'replicas',
      facts: { returned: returned.value, expected: version.value },
    });
}
