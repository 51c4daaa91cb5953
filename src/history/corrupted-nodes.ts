// A node that finds its files corrupted is right to stop, and to stay down until an operator replaces its disk. Whatever it
// does return is checked like any other response, but it does not have to recover.

import { isList, isMap, type Value } from './event.js';
import type { History } from './operation.js';

/** The kinds of faults that damage a data file. Healing does not undo that. */
export const corruptionFaults: readonly string[] = ['bit-flip', 'truncate', 'stale-file'];

/** Returns the nodes whose files these faults corrupt. */
export function nodesCorruptedBy(
  faults: readonly { readonly kind: string; readonly nodes?: Value | undefined }[],
): ReadonlySet<string> {
  const lists = faults.filter(({ kind }) => corruptionFaults.includes(kind)).map(({ nodes = null }) => nodes);
  return new Set(
    lists.flatMap((nodes) => (isList(nodes) ? nodes.filter((node) => typeof node === 'string') : [])),
  );
}

/** Returns the nodes whose files were corrupted during a history. */
export const corruptedNodes = ({ faults }: Pick<History, 'faults'>): ReadonlySet<string> =>
  nodesCorruptedBy(faults.map(({ kind, value }) => ({ kind, nodes: isMap(value) ? value['nodes'] : null })));
