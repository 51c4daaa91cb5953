// Which faults work on which clusters. `splitbrain list faults` and docs/faults.md show this matrix, and the conformance
// suite (test/cluster/conformance) tests each of its cells.

import { type ClusterKind, clusterKinds, type ForeignNodes } from '../api/cluster.js';
import type { Fault } from '../api/fault.js';
import { maelstromNodes } from '../cluster/program/maelstrom/definition.js';
import { NO_ADMIN_COMMANDS, unsupportedReason } from './supported-faults.js';

/** The kinds of cluster, and Maelstrom nodes, which are local processes with a network of their own. */
export const matrixColumns = [...clusterKinds, 'maelstrom'] as const;

/** One of `matrixColumns`. */
export type MatrixColumn = (typeof matrixColumns)[number];

/** Whether a fault works on a cluster. */
export interface Support {
  readonly isSupported: boolean;
  /** The reason why it does not, or the condition under which it does, as a clause. */
  readonly note?: string;
}

/** Returns whether a fault works in a column of the matrix. */
export function supportOf(fault: Fault, column: MatrixColumn): Support {
  const [cluster, nodes]: [ClusterKind, ForeignNodes?] =
    column === 'maelstrom' ? ['processes', maelstromNodes] : [column];
  const reason = unsupportedReason(fault, cluster, nodes ? { nodes } : {});
  if (reason !== undefined) return { isSupported: false, note: reason };
  if (fault.adminCommand !== undefined) {
    return column === 'existing' || column === 'maelstrom'
      ? { isSupported: false, note: NO_ADMIN_COMMANDS }
      : { isSupported: true, note: 'the target must implement the admin command' };
  }
  return column === 'existing' && fault.needs.length > 0
    ? { isSupported: true, note: 'only if you supply commands for it in existing()' }
    : { isSupported: true };
}

/** Returns the text of the matrix: a row of headings, a row for each fault, and the footnotes that cells refer to. */
export function faultMatrix(faults: readonly Fault[]): { rows: string[][]; footnotes: string[] } {
  const notes: string[] = [];
  const cellOf = ({ isSupported, note }: Support): string => {
    const answer = isSupported ? 'yes' : 'no';
    if (note === undefined) return answer;
    if (!notes.includes(note)) notes.push(note);
    return `${answer} (${notes.indexOf(note) + 1})`;
  };
  const rows = faults.map((fault) => [
    fault.kind,
    ...matrixColumns.map((column) => cellOf(supportOf(fault, column))),
  ]);
  return {
    rows: [['fault', ...matrixColumns], ...rows],
    footnotes: notes.map((note, index) => `${index + 1}. ${note}`),
  };
}
