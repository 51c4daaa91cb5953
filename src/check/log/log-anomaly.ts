import type { Reason, Relation } from '../../api/anomaly.js';
import type { FoundAnomaly } from '../../api/checker.js';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import type { logAnomalyWords } from './anomaly-words.js';

/** Name of an anomaly of logs. */
export type LogAnomalyKind = keyof typeof logAnomalyWords;

/** An anomaly of logs. */
export interface LogAnomaly extends FoundAnomaly {
  readonly kind: LogAnomalyKind;
  readonly facts: { readonly [name: string]: Value };
}

/**
 * Creates an anomaly of one log.
 * @param roles the operations that prove it, by role; each role becomes a fact that holds the operation's index
 */
export function logAnomaly(
  kind: LogAnomalyKind,
  key: string,
  roles: { readonly [role: string]: Operation | undefined },
  facts: LogAnomaly['facts'],
  relations: readonly Relation[] = [],
): LogAnomaly {
  const indexes = Object.entries(roles).flatMap(([role, op]) => (op ? [[role, op.index] as const] : []));
  const operations = [...new Set(indexes.map(([, index]) => index))];
  return { kind, key, operations, relations, facts: { ...facts, ...Object.fromEntries(indexes) } };
}

/** Returns the relation between two operations in a list, which is empty unless they are two different ones. */
export const relate = (from: Operation | undefined, to: Operation, reason: Reason): Relation[] =>
  from && from !== to ? [{ from: from.index, to: to.index, reason }] : [];
