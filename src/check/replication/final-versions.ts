import type { Anomaly } from '../../api/anomaly.js';
import type { Guarantee } from '../../api/checker.js';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { impossibleRead } from '../register/register-checker.js';
import { isOlder, type Register, type Registers, type Version } from '../register/registers.js';

/** One operation's view of a key in the final phase. */
export interface FinalObservation {
  readonly operation: Operation;
  readonly value: Value;
  /** The version that was shown; undefined if no write can have produced its value. */
  readonly version: Version | undefined;
}

/**
 * Returns what each replica of a key says it holds of it in the final phase. If it does not know the key, it holds the
 * initial value.
 */
export function inspectedVersions({ inspections }: Registers, register: Register): FinalObservation[] {
  const key = register.key;
  const replicas = inspections.filter(({ elsewhere }) => key === undefined || !elsewhere.has(key));
  return replicas.map(({ operation, values }) => {
    if (key === undefined || !values.has(key)) return { operation, value: null, version: register.initial };
    const value = values.get(key) ?? null;
    const version = register.find(value);
    // It is unknown when a failed write whose value was seen took effect, so it is neither older nor newer than others.
    return { operation, value, version: version?.write?.type === 'fail' ? undefined : version };
  });
}

/** Returns what the final reads of each key returned. */
export function finalReads({ reads }: Registers): Map<Register, FinalObservation[]> {
  const sights = new Map<Register, FinalObservation[]>();
  for (const { operation, register, value, version } of reads) {
    if (!operation.final) continue;
    const known = sights.get(register);
    if (known) known.push({ operation, value, version });
    else sights.set(register, [{ operation, value, version }]);
  }
  return sights;
}

/** Returns the nodes to which clients spoke, but which did not say in the final phase what they hold. */
export function nodesNotInspected({
  nodes,
  inspections,
}: Pick<Registers, 'nodes' | 'inspections'>): string[] {
  const inspected = new Set(inspections.map(({ node }) => node));
  return [...nodes].filter((node) => !inspected.has(node)).sort();
}

/**
 * Returns the acknowledged versions of a key for which no other acknowledged version is certainly newer. One of them
 * should remain.
 */
export function lastCandidates({ versions }: Register): Version[] {
  const acknowledged = versions.filter((version) => version.acknowledged < Infinity);
  const newest = acknowledged.at(-1)?.invoked ?? Infinity;
  return acknowledged.filter((version) => version.acknowledged > newest || version.invoked === newest);
}

/** Returns whether a final read shows an older version than `version`, or a value that no write can have produced. */
export const lacks = (sight: FinalObservation, version: Version): boolean =>
  !sight.version || isOlder(sight.version, version);

/** Returns the anomaly of the first final read whose value no write can have produced, if there is one. */
export function impossibleAmong(
  guarantee: Guarantee,
  register: Register,
  sights: readonly FinalObservation[],
): Anomaly | undefined {
  const sight = sights.find(({ version }) => !version);
  return (
    sight &&
    impossibleRead(guarantee, sight.operation, register, sight.value, register.find(sight.value)?.write)
  );
}
