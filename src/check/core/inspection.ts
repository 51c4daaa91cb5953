import { HistoryError, isMap, type Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import { completionPositionOf, INSPECT, type Operation } from '../../history/operation.js';
import type { Fields } from './values.js';

/** The state that a replica reported in the final phase. */
export interface Inspection {
  readonly operation: Operation;
  readonly node: string | undefined;
  /** The values by key. Keys that the replica does not have are absent. */
  readonly values: ReadonlyMap<string, Value>;
  /** The keys for which this node is not a replica. */
  readonly elsewhere: ReadonlySet<string>;
}

/**
 * Returns the successful inspections of the final phase, in invocation order.
 * @throws HistoryError if a result is malformed
 */
export function inspectionsOf(operations: readonly Operation[]): Inspection[] {
  return operations
    .filter(({ f, type, final }) => f === INSPECT && type === 'ok' && final)
    .map(parseInspection);
}

function parseInspection(operation: Operation): Inspection {
  const values = new Map<string, Value>();
  const elsewhere = new Set<string>();
  for (const [key, entry] of Object.entries(outputByKey(operation))) {
    if (isMap(entry) && entry['elsewhere'] === true) elsewhere.add(key);
    else if (isMap(entry) && Object.hasOwn(entry, 'value')) values.set(key, entry['value'] ?? null);
    else {
      throw new HistoryError(
        completionPositionOf(operation),
        `expected the result of this inspect to have {"value": …} for every key, but ${formatJson(key)} has ${formatJson(entry)}.`,
      );
    }
  }
  return { operation, node: operation.node, values, elsewhere };
}

/**
 * Returns the result of a multi-key operation.
 * @throws HistoryError if it is not an object
 */
export function outputByKey(operation: Operation): Fields {
  const { f, output } = operation;
  if (isMap(output)) return output;
  throw new HistoryError(
    completionPositionOf(operation),
    `expected the result of this ${f} to be an object with an entry for every key, but it is ${formatJson(output)}.`,
  );
}
