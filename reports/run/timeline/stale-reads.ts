import { groupBy } from '../../../src/base/collections.js';
import { formatJson } from '../../../src/history/format-json.js';
import type { Operation } from '../../../src/history/operation.js';
import type { PagePoints } from './columns.js';
import { thinned } from './thinned.js';

/**
 * Returns every read of a register whose value had definitely been overwritten by an acknowledged write when the read
 * began, and for how long. Keys to which a value was written twice are left out. `of` is the read's position.
 */
export function staleReads(operations: readonly Operation[]): PagePoints {
  const ofKey = groupBy(
    operations.map((operation, position) => ({ operation, position })),
    ({ operation }) => operation.key,
  );
  const points = [...ofKey].flatMap(([key, all]) => {
    if (key === undefined || !all.every(({ operation: { f } }) => f === 'read' || f === 'write')) return [];
    const writes = all.filter(({ operation: { f, type } }) => f === 'write' && type !== 'fail');
    const overwritten = overwrittenAt(writes.map(({ operation }) => operation));
    if (!overwritten) return [];
    return all.flatMap(({ operation: { f, type, output, invokedAt, final }, position }) => {
      if (f !== 'read' || type !== 'ok' || final) return [];
      const since = overwritten.get(formatJson(output));
      return since !== undefined && since < invokedAt
        ? [[invokedAt, invokedAt - since, position] as const]
        : [];
    });
  });
  return thinned(points.sort(([a], [b]) => a - b));
}

/**
 * Returns for each value the time from which something newer had definitely been written; undefined when a value was
 * written twice.
 */
function overwrittenAt(writes: readonly Operation[]): ReadonlyMap<string, number> | undefined {
  const sorted = [...writes].sort((a, b) => a.invokedAt - b.invokedAt);
  const doneFrom: number[] = [];
  for (let i = sorted.length - 1, least = Infinity; i >= 0; i--) {
    doneFrom[i] = least = Math.min(least, (sorted[i] as Operation).completedAt);
  }
  const times = new Map<string, number>([['null', doneFrom[0] ?? Infinity]]);
  for (const { input, completedAt } of sorted) {
    const name = formatJson(input);
    if (times.has(name)) return undefined;
    let [low, high] = [0, sorted.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((sorted[middle] as Operation).invokedAt <= completedAt) low = middle + 1;
      else high = middle;
    }
    times.set(name, doneFrom[low] ?? Infinity);
  }
  return times;
}
