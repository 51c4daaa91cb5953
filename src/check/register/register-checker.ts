import type { Anomaly, AnomalyKind } from '../../api/anomaly.js';
import {
  type CheckerDefinition,
  type CheckSettings,
  defineChecker,
  type Checker,
  type Findings,
  type Guarantee,
  type Parameters,
  type ValuesOf,
} from '../../api/checker.js';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { isOlder, type Register, type Registers, registersOf, type Version } from './registers.js';

/** Names of the operations on registers. `inspect` asks a replica for its own state. */
export const registerOperations = ['read', 'write', 'multi-read', 'inspect'] as const;

/** A checker of registers, which are extracted from a history once for all such checkers. */
export interface RegisterCheckerDefinition<
  Kind extends AnomalyKind = AnomalyKind,
  Known extends Parameters = Parameters,
> extends Omit<CheckerDefinition<Kind, Known>, 'find' | 'operations' | 'about'> {
  readonly find: (registers: Registers, settings: CheckSettings & ValuesOf<Known>) => Findings;
}

/** Makes a checker of registers. */
export function defineRegisterChecker<
  Kind extends AnomalyKind = never,
  Known extends Parameters = Record<never, never>,
>({ find, ...draft }: RegisterCheckerDefinition<Kind, Known>): Checker {
  return defineChecker<Kind, Known>({
    ...draft,
    operations: registerOperations,
    dataTypes: ['register'],
    find: (history, settings) => find(registersOf(history), settings),
  });
}

/**
 * Makes a checker for a guarantee that restricts which version a read may return. A read whose value no write can
 * have produced returns no version at all, so it violates the guarantee too. `find` only has to examine the others.
 */
export function defineReadChecker<
  Kind extends AnomalyKind = never,
  Known extends Parameters = Record<never, never>,
>({ find, ...draft }: RegisterCheckerDefinition<Kind, Known>): Checker {
  return defineRegisterChecker<Kind, Known>({
    ...draft,
    find(registers, settings) {
      const found = find(registers, settings);
      const impossible = registers.reads
        .filter(({ version }) => !version)
        .map(({ operation, register, value, write }) =>
          impossibleRead(draft.guarantee, operation, register, value, write),
        );
      return {
        ...found,
        anomalies: found.anomalies.concat(impossible),
        count: (found.count ?? found.anomalies.length) + impossible.length,
      };
    },
  });
}

/**
 * Returns the anomaly of a read value that cannot have been there: no client wrote it, its write certainly failed, or
 * its write was invoked only after the read had ended.
 * @param write the write of this value, if there is one
 */
export function impossibleRead(
  guarantee: Guarantee,
  read: Operation,
  register: Register,
  value: Value,
  write: Operation | undefined,
): Anomaly {
  const facts = { returned: value };
  if (!write) return new Witness().add(read).anomaly({ kind: 'thin-air-read', guarantee, register, facts });
  if (write.type === 'fail') {
    return new Witness()
      .add(write, read)
      .relate(write, read, 'wr')
      .anomaly({ kind: 'failed-write-visible', guarantee, register, facts });
  }
  return new Witness()
    .add(read, write)
    .relate(read, write, 'real time')
    .relate(write, read, 'wr')
    .anomaly({ kind: 'read-from-the-future', guarantee, register, facts });
}

const NS_PER_MS = 1e6;

/**
 * Returns the anomaly of a read that returned a version although the write of a newer one had been acknowledged before
 * the read began. The fact `staleForMs` is the minimum time for which the version had been overwritten by then.
 */
function staleRead(guarantee: Guarantee, read: Operation, returned: Version, overwrite: Version): Anomaly {
  const staleForNs = read.invokedAt - (overwrite.write?.completedAt ?? read.invokedAt);
  return new Witness()
    .older(returned, overwrite)
    .add(read)
    .relate(overwrite.write, read, 'real time')
    .relate(returned.write, read, 'wr')
    .relate(read, overwrite.write, 'rw')
    .anomaly({
      kind: 'stale-read',
      guarantee,
      register: returned.register,
      versionOrder: 'real time',
      facts: { returned: returned.value, expected: overwrite.value, staleForMs: staleForNs / NS_PER_MS },
    });
}

/** A read that returned a version although the write of a newer one had been acknowledged. */
export interface StaleRead {
  readonly read: Operation;
  readonly returned: Version;
  readonly overwrite: Version;
}

/** Returns the number of operations that prove a stale read; see `Witness.older`. */
const sizeOf = ({ returned, overwrite }: StaleRead): number =>
  !returned.write ? 2 : isOlder(returned, overwrite) ? 3 : 4;

/** Counts stale reads, and returns the anomalies of those that a verdict keeps: the smallest, and of these the first. */
export function smallestStaleReads(
  guarantee: Guarantee,
  found: readonly StaleRead[],
  maxAnomalies: number,
): Required<Pick<Findings, 'anomalies' | 'count'>> {
  const anomalies = found
    .map((one) => ({ one, size: sizeOf(one), index: one.read.index }))
    .sort((a, b) => a.size - b.size || a.index - b.index)
    .slice(0, maxAnomalies)
    .map(({ one }) => staleRead(guarantee, one.read, one.returned, one.overwrite));
  return { anomalies, count: found.length };
}
