import type { ClusterKind } from './cluster.js';

/** An ability of a cluster that some faults need. */
export type Capability =
  | 'cut' // drop all traffic on a link
  | 'hold' // keep traffic back, and deliver it later
  | 'delay' // slow a link down
  | 'lose' // drop a share of the traffic on a link
  | 'corrupt' // damage traffic on a link
  | 'clock' // set a node's wall clock
  | 'kill' // end a node's process, and start it again
  | 'power' // take a node's power, so that its disk loses what was not synced
  | 'pause' // stop a node's process without ending it
  | 'fill' // let a node's disk run full
  | 'syncs' // let a node's disk be slow to sync, fail to, or only say that it does
  | 'disks' // empty a node's disk, or put an old copy in its place
  | 'machines'; // tamper with data and processors

/** Abilities that a cluster lacks, each with the reason as a clause. */
export type Inabilities = Readonly<Partial<Record<Capability, string>>>;

/** Abilities that each kind of cluster lacks for replicas on `Host`. */
export const inabilities: Readonly<Record<ClusterKind, Inabilities>> = {
  simulation: {},
  processes: {
    corrupt: 'TCP detects damaged packets and sends them again',
    clock: 'local processes share the clock of this machine, which must not be changed',
    power: 'this machine still writes what a killed process had not synced',
    fill: 'the disk is this machine’s own',
    syncs: 'the disk is this machine’s own',
    machines: 'the processor is this machine’s own, and disks are real',
  },
  docker: {
    corrupt: 'TCP detects damaged packets and sends them again',
    machines: 'the processor is this machine’s own, and disks are real',
  },
  // Each target with an existing cluster lists the abilities that its own commands lack.
  existing: {},
};
