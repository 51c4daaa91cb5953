import { deltaDebug } from 'porcupine-ts';
import type { Anomaly } from '../../api/anomaly.js';
import type { Findings } from '../../api/checker.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { Operation } from '../../history/operation.js';
import type { RegisterCheckerDefinition } from '../register/register-checker.js';
import { buildRegisters, type Registers } from '../register/registers.js';

/** Maximum number of checks of fewer operations for one anomaly; its witness never grows by one. */
const MAX_CHECKS = 2_000;

/** Findings of a search that may have reduced its anomalies to few operations itself. */
export interface CausalFindings extends Findings {
  readonly areSmallest?: boolean;
}

/**
 * Reduces every anomaly of a search to operations that show it by themselves, none of which can be left out. This is
 * necessary because a causal path that is short in the whole history may still have detours.
 */
export function withSmallestWitnesses(find: Find): RegisterCheckerDefinition['find'] {
  return (registers, settings) => {
    const { areSmallest, ...findings } = find(registers, settings);
    if (areSmallest || !findings.anomalies.some(hasDetours)) return findings;
    const operations = operationsByIndex(registers, findings.anomalies);
    const told = new Map<string, Anomaly>();
    const kinds = new Set<string>();
    for (const anomaly of findings.anomalies) {
      if (told.size >= settings.maxAnomalies && kinds.has(anomaly.kind)) continue;
      kinds.add(anomaly.kind);
      const given = anomaly.operations.map((index) => operations.get(index) as Operation);
      const smallest = hasDetours(anomaly) ? smallestOf(anomaly, given, find) : anomaly;
      const name = `${smallest.kind} ${[...smallest.operations].sort((a, b) => a - b).join()}`;
      if (!told.has(name)) told.set(name, smallest);
    }
    return { ...findings, anomalies: [...told.values()], count: findings.count ?? findings.anomalies.length };
  };
}

type Find = (...asked: Parameters<RegisterCheckerDefinition['find']>) => CausalFindings;

const hasDetours = ({ operations }: Anomaly): boolean => operations.length > 2;

function smallestOf(anomaly: Anomaly, given: readonly Operation[], find: Find): Anomaly {
  const among = (operations: readonly Operation[]): Anomaly | undefined => {
    const { anomalies } = find(buildRegisters(byThemselves(operations)), {
      minEvidence: 1,
      maxAnomalies: 20,
    });
    const same = anomalies.filter(({ kind }) => kind === anomaly.kind);
    return same.sort((a, b) => a.operations.length - b.operations.length)[0];
  };
  let checks = 0;
  const few = deltaDebug(
    [...given].sort((a, b) => a.index - b.index),
    [],
    (rest) => checks++ < MAX_CHECKS && among(rest) !== undefined,
    () => checks >= MAX_CHECKS,
  );
  return among(few) ?? anomaly;
}

/**
 * Returns operations as a history of their own. Reads whose write is missing are left out, because their values would
 * seem to come from nowhere.
 */
export function byThemselves(operations: readonly Operation[]): Operation[] {
  const written = new Set<string>();
  const name = (key: string | undefined, value: Value): string => formatJson([key, value]);
  for (const { f, key, input } of operations) if (f === 'write') written.add(name(key, input));
  const isKnown = (key: string | undefined, value: Value): boolean =>
    value === null || written.has(name(key, value));
  return operations.flatMap((operation): Operation[] => {
    const { f, key, output } = operation;
    if (f === 'read') return isKnown(key, output) ? [operation] : [];
    if (f !== 'multi-read') return [operation];
    const known = Object.entries(output as Record<string, Value>).filter(([one, value]) =>
      isKnown(one, value),
    );
    return known.length > 0 ? [{ ...operation, output: Object.fromEntries(known) }] : [];
  });
}

function operationsByIndex(
  { versions, reads }: Registers,
  anomalies: readonly Anomaly[],
): Map<number, Operation> {
  const wanted = new Set(anomalies.flatMap(({ operations }) => operations));
  const found = new Map<number, Operation>();
  const note = (operation: Operation | undefined): void => {
    if (operation && wanted.has(operation.index)) found.set(operation.index, operation);
  };
  for (const { write } of versions) note(write);
  for (const { operation, write } of reads) {
    note(operation);
    note(write);
  }
  return found;
}
