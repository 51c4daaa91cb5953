import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/format-json.js';
import type { Operation } from '../../history/operation.js';
import { HistoryError } from '../../history/pair.js';
import { completionPositionOf } from '../../history/source-place.js';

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
