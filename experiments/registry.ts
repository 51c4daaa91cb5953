// The built-in experiments, which follow the replication guide in docs/replication. Each file covers a few related
// topics; `vocabulary.ts` has the clusters, anomalies and observations that they share.

import { defineExperiment, type Experiment, type ExperimentDefinition } from 'splitbrain/experiment';
import {
  acknowledgmentExperiments,
  lostDiskExperiments,
  singleLeaderExperiments,
} from './acknowledgments.js';
import { chainExperiments } from './chain-replication.js';
import { changeCaptureExperiments } from './change-capture.js';
import { prefixExperiments } from './consistent-prefix.js';
import { mergingDataExperiments } from './crdts.js';
import { counterAndLogExperiments, secondSystemExperiments } from './failover-effects.js';
import { failureDetectionExperiments, oldLeaderExperiments, promotionExperiments } from './failover.js';
import { addedMemberExperiments, settingUpExperiments } from './follower-setup.js';
import { availabilityExperiments, leaderlessMembershipExperiments, quorumExperiments } from './quorums.js';
import { dataCenterExperiments, localQuorumExperiments } from './regions.js';
import { repairExperiments, sloppyQuorumExperiments } from './repair.js';
import { measuredLagExperiments, replicationLagExperiments } from './replication-lag.js';
import { replicationLogExperiments } from './replication-logs.js';
import { topologyExperiments } from './topologies.js';
import { transactionExperiments } from './transactions.js';
import { orderExperiments, siblingExperiments } from './versions.js';
import { hiddenConflictExperiments, writeConflictExperiments } from './write-conflicts.js';

const topics: Readonly<Record<string, readonly ExperimentDefinition[]>> = {
  'Single leader: acknowledgments, failover, fencing, leases and rejoining': inOrder([
    ...singleLeaderExperiments,
    ...promotionExperiments,
    ...oldLeaderExperiments,
    ...acknowledgmentExperiments,
    ...lostDiskExperiments,
    ...failureDetectionExperiments,
    ...counterAndLogExperiments,
    ...secondSystemExperiments,
  ]),
  'Chain replication: tail reads and reconfiguration': chainExperiments,
  'Setting up followers: snapshots and log compaction': [...settingUpExperiments, ...addedMemberExperiments],
  'Replication logs: statements, rows, pages and change data capture': inOrder([
    ...replicationLogExperiments,
    ...changeCaptureExperiments,
  ]),
  'Replication lag: session guarantees, tokens and sticky replicas': [
    ...replicationLagExperiments,
    ...prefixExperiments,
    ...measuredLagExperiments,
  ],
  'Why replicate: regions, offline devices and read scaling': dataCenterExperiments,
  'Multi-leader: write conflicts': inOrder([...writeConflictExperiments, ...hiddenConflictExperiments]),
  'Multi-leader: topologies': topologyExperiments,
  'Multi-leader: CRDTs and operational transformation': mergingDataExperiments,
  'Transactions: isolation levels': inOrder(transactionExperiments),
  'Leaderless: quorum sizes': quorumExperiments,
  'Leaderless: ordering writes': orderExperiments,
  'Leaderless: availability while a node is down': availabilityExperiments,
  'Leaderless: sloppy quorums and hinted handoff': sloppyQuorumExperiments,
  'Leaderless: read repair and anti-entropy': repairExperiments,
  'Leaderless: membership changes': leaderlessMembershipExperiments,
  'Leaderless: quorums across data centers': localQuorumExperiments,
  'Leaderless: siblings and merging': siblingExperiments,
};

/** Sorts experiments by name, so that variants are adjacent. */
function inOrder(definitions: readonly ExperimentDefinition[]): readonly ExperimentDefinition[] {
  return definitions.toSorted((a, b) => a.id.localeCompare(b.id, 'en', { numeric: true }));
}

/** All built-in experiments, ordered by topic. */
export const experiments: readonly Experiment[] = Object.entries(topics).flatMap(([topic, definitions]) =>
  definitions.map((definition) => defineExperiment({ ...definition, topic })),
);
