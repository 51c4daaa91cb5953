// Damage to a single data file: a flipped bit, a truncation, or an older version of the file.
//
// A replicated system has intact copies elsewhere, so it should either repair the damage or stop the damaged node. Many
// instead lose data or spread the damage (Ganesan et al., "Redundancy Does Not Imply Fault Tolerance", FAST 2017). Damage
// does not heal, so all of these faults stay within one minority for the whole run, as in Jepsen's corrupt-file nemesis.

import fc from 'fast-check';
import { z } from 'zod';
import type { FaultPort, FileCorruption } from '../api/cluster.js';
import { describeNodes } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import {
  andThen,
  anySeed,
  healedBy,
  nodeList,
  type NodesFields,
  required,
  seedField,
} from './building-blocks.js';

type CorruptionFields = NodesFields & {
  /** Selects the file and the position in it. */
  readonly seed?: number | undefined;
};

const corruption = {
  needs: ['kill', 'diskImage'],
  mayBreak: {
    guarantees: ['liveness', 'write-quorum'],
    because: 'a node with a corrupted file may stay down, or lack some writes',
  },
  fields: z.object({ nodes: nodeList, seed: seedField.optional() }),
  draw: (minority) =>
    fc.record({ nodes: fc.shuffledSubarray([...minority], { minLength: 1 }), seed: anySeed }),
} satisfies Partial<Fault<CorruptionFields>>;

/** Kills nodes and damages one file on each. */
function killAndCorrupt(
  port: FaultPort,
  { nodes, seed = 0 }: CorruptionFields,
  damage: FileCorruption['damage'],
): void | Promise<void> {
  const disks = required(port, 'disks');
  // Replicas often have identical files, which the same seed would damage in the same place.
  const corrupt = (node: string, index: number) =>
    disks.corrupt?.(node, { damage, seed: (seed + index) >>> 0 });
  return nodes.reduce(
    (step, node, index) => andThen(step, () => corrupt(node, index)),
    port.kill(nodes, 'kept'),
  );
}

/** Flips one bit in a data file of each affected node. */
export const bitFlip: Fault<CorruptionFields> = {
  kind: 'bit-flip',
  summary: 'kills a minority of nodes, flips a bit in a data file and restarts them',
  ...corruption,
  describe: describeNodes('bit flipped on the disk of'),
  inject: (port, fields) =>
    healedBy(killAndCorrupt(port, fields, 'bit-flip'), () => port.restart(fields.nodes)),
};

/** Removes the end of a data file of each affected node. */
export const truncate: Fault<CorruptionFields> = {
  kind: 'truncate',
  summary: 'kills a minority of nodes, truncates a data file and restarts them',
  ...corruption,
  describe: describeNodes('data file truncated on'),
  inject: (port, fields) =>
    healedBy(killAndCorrupt(port, fields, 'truncate'), () => port.restart(fields.nodes)),
};

/** Backs up disks when the fault starts. When it ends, the nodes restart with one file from those backups. */
export const staleFile: Fault<CorruptionFields> = {
  kind: 'stale-file',
  summary: 'restarts a minority of nodes with an older version of a data file',
  ...corruption,
  describe: describeNodes('stale data file restored on'),
  inject: (port, fields) =>
    healedBy(required(port, 'disks').copy(fields.nodes), () =>
      andThen(killAndCorrupt(port, fields, 'stale'), () => port.restart(fields.nodes)),
    ),
};
