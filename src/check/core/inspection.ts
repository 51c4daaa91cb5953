import { completionPositionOf, HistoryError, type Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import { INSPECT, type Operation } from '../../history/operation.js';

/** A replica's answer about its own state in the final phase. */
export interface Inspection {
  readonly operation: Operation;
  readonly node: string | undefined;
  /** Values by key; keys that the replica does not know are absent. */
  readonly values: ReadonlyMap<string, Value>;
  /** Keys that other nodes have and this one need not have. */
  readonly elsewhere: ReadonlySet<string>;
}

/**
 * Returns the acknowledged inspections of the final phase, in order of invocation.
 * @throws HistoryError when a result does not have the required form
 */
export function inspectionsOf(operations: readonly Operation[]): Inspection[] {
  return operations
    .filter(({ f, type, final }) => f === INSPECT && type === 'ok' && final)
    .map((operation) => ({ operation, node: operation.node, ...stateIn(operation) }));
}

function stateIn(operation: Operation): Pick<Inspection, 'values' | 'elsewhere'> {
  const values = new Map<string, Value>();
  const elsewhere = new Set<string>();
  for (const [key, entry] of Object.entries(fieldsOf(operation))) {
    if (isElsewhere(entry)) {
      elsewhere.add(key);
      continue;
    }
    if (typeof entry !== 'object' || entry === null || !Object.hasOwn(entry, 'value')) {
      throw new HistoryError(
        completionPositionOf(operation),
        `expected the result of this inspect to give {"value": …} for every key, but for ${formatJson(key)} it gives ${formatJson(entry)}.`,
      );
    }
    values.set(key, (entry as { readonly value: Value }).value);
  }
  return { values, elsewhere };
}

/** Returns whether a node says of a key that it is no replica of it. */
const isElsewhere = (entry: Value | undefined): boolean =>
  typeof entry === 'object' &&
  entry !== null &&
  Object.hasOwn(entry, 'elsewhere') &&
  (entry as { readonly elsewhere: Value }).elsewhere === true;

/**
 * Returns the result of an operation that answers a value for every key.
 * @throws HistoryError when it is not an object
 */
export function fieldsOf(operation: Operation): { readonly [key: string]: Value } {
  const { f, output } = operation;
  if (typeof output !== 'object' || output === null || Array.isArray(output)) {
    throw new HistoryError(
      completionPositionOf(operation),
      `expected the result of this ${f} to be an object with an entry for every key, but it is ${formatJson(output)}.`,
    );
  }
  return output as { readonly [key: string]: Value };
}
