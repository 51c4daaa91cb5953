// Defines checkers of registers, and builds the anomalies that several of them share.

import type { Anomaly, AnomalyKind, FactsOf } from '../../api/anomaly.js';
import {
  type Checker,
  type CheckerDefinition,
  type CheckSettings,
  defineChecker,
  type Findings,
  type Parameters,
  type ValuesOf,
} from '../../api/checker.js';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { isOlder, type Read, type Registers, registersOf, type Version } from './registers.js';

declare module '../../api/anomaly.js' {
  interface AnomalyFacts {
    'thin-air-read': { returned: Value };
    'failed-write-visible': { returned: Value };
    'read-from-the-future': { returned: Value };
    /** `staleForMs` is a lower bound on how long the value had been overwritten when the read began. */
    'stale-read': MissedVersionFacts & { staleForMs: number };
  }
}

/** The value that a read returned, and the newer one that it missed. */
export type MissedVersionFacts = { returned: Value; expected: Value };

/** The operations on registers. `inspect` returns the local state of a replica. */
export const registerOperations = ['read', 'write', 'multi-read', 'inspect'] as const;

/** The definition of a checker that searches the register index instead of the raw history. */
export interface RegisterCheckerDefinition<
  Kind extends AnomalyKind = AnomalyKind,
  Params extends Parameters = Parameters,
> extends Omit<CheckerDefinition<Kind, Params>, 'find' | 'operations' | 'dataTypes'> {
  readonly find: (registers: Registers, settings: CheckSettings & ValuesOf<Params>) => Findings;
}

/** Defines a checker of registers. */
export function defineRegisterChecker<
  Kind extends AnomalyKind = never,
  Params extends Parameters = Parameters,
>(definition: RegisterCheckerDefinition<Kind, Params>): Checker {
  return defineChecker<Kind, Params>({
    ...definition,
    operations: registerOperations,
    dataTypes: ['register'],
    find: (history, settings) => definition.find(registersOf(history), settings),
  });
}

/** Defines a guarantee that restricts which versions reads may return. Impossible reads violate it automatically. */
export function defineReadChecker<Kind extends AnomalyKind = never, Params extends Parameters = Parameters>(
  definition: RegisterCheckerDefinition<Kind, Params>,
): Checker {
  return defineRegisterChecker<Kind, Params>({
    ...definition,
    find(registers, settings) {
      const { anomalies, count = anomalies.length, ...findings } = definition.find(registers, settings);
      const impossible = impossibleReads(registers.reads);
      return { ...findings, anomalies: anomalies.concat(impossible), count: count + impossible.length };
    },
  });
}

/** Returns the anomaly of a read whose value was never written, or whose write failed or began after the read ended. */
export function impossibleRead({ operation: read, register, value }: Omit<Read, 'version'>): Anomaly {
  const write = register.find(value)?.write;
  const fields = { register, facts: { returned: value } };
  const witness = new Witness();
  if (!write) return witness.add(read).anomaly({ kind: 'thin-air-read', ...fields });
  if (write.type === 'fail') witness.add(write, read);
  else witness.add(read, write).relate(read, write, 'real time');
  const kind = write.type === 'fail' ? 'failed-write-visible' : 'read-from-the-future';
  return witness.relate(write, read, 'wr').anomaly({ kind, ...fields });
}

/** Returns an anomaly for each read that returned no valid version. */
export const impossibleReads = (reads: readonly Read[]): Anomaly[] =>
  reads.filter(({ version }) => !version).map(impossibleRead);

/** A read that returned a version even though it should have seen a newer one. */
export interface MissedVersion {
  readonly read: Operation;
  readonly returned: Version;
  readonly newer: Version;
  /** An earlier read of the newer version, if that is why `read` should have seen it. Otherwise its write is. */
  readonly observer?: Operation | undefined;
}

/**
 * Returns the anomaly of a missed version: a cycle with one anti-dependency.
 * @param order why the newer version's write or observer precedes the read
 */
export function missedVersion<const Kind extends AnomalyKind>(
  kind: Kind,
  { read, returned, newer, observer }: MissedVersion,
  order: 'real time' | 'session order',
  facts: FactsOf<Kind>,
): Anomaly {
  return new Witness()
    .older(returned, newer)
    .add(observer, read)
    .relate(newer.write, observer, 'wr')
    .relate(observer ?? newer.write, read, order)
    .relate(returned.write, read, 'wr')
    .relate(read, observer ?? newer.write, 'rw')
    .anomaly({ kind, register: returned.register, versionOrder: 'real time', facts });
}

/** Returns the two values of a missed version. */
export const valuesOf = ({ returned, newer }: MissedVersion): MissedVersionFacts => ({
  returned: returned.value,
  expected: newer.value,
});

/** Returns the anomalies of the `max` stale reads with the smallest proofs, earliest first. */
export function smallestStaleReads(stale: readonly MissedVersion[], max: number): Anomaly[] {
  const proofSize = ({ returned, newer }: MissedVersion): number => {
    if (!returned.write) return 2;
    return isOlder(returned, newer) ? 3 : 4;
  };
  return stale
    .map((miss) => ({ miss, size: proofSize(miss), index: miss.read.index }))
    .sort((a, b) => a.size - b.size || a.index - b.index)
    .slice(0, max)
    .map(({ miss }) => {
      const staleForMs = (miss.read.invokedAt - (miss.newer.write as Operation).completedAt) / 1e6;
      return missedVersion('stale-read', miss, 'real time', { ...valuesOf(miss), staleForMs });
    });
}
