import { type Experiment, type ExperimentGroup, findNamed } from 'splitbrain';
import { acknowledgementExperiments } from './acknowledgements.js';
import { addedMemberExperiments } from './added-members.js';
import { availabilityExperiments } from './availability.js';
import { chainExperiments } from './chain-replication.js';
import { changeCaptureExperiments } from './change-capture.js';
import { counterAndLogExperiments } from './counters-and-logs.js';
import { dataCenterExperiments } from './data-centres.js';
import { failureDetectionExperiments } from './detecting-failure.js';
import { hiddenConflictExperiments } from './hidden-conflicts.js';
import { leaderlessExperiments } from './leaderless.js';
import { localQuorumExperiments } from './local-quorums.js';
import { lostDiskExperiments } from './lost-disks.js';
import { measuredLagExperiments } from './measured-lag.js';
import { mergingDataExperiments } from './merging-data.js';
import { oldLeaderExperiments } from './old-leaders.js';
import { orderExperiments } from './orders-of-writes.js';
import { prefixExperiments } from './prefixes.js';
import { promotionExperiments } from './promotions.js';
import { quorumExperiments } from './quorums.js';
import { repairExperiments } from './repair.js';
import { replicationLagExperiments } from './replication-lag.js';
import { replicationLogExperiments } from './replication-logs.js';
import { secondSystemExperiments } from './second-systems.js';
import { settingUpExperiments } from './setting-up.js';
import { siblingExperiments } from './siblings.js';
import { singleLeaderExperiments } from './single-leader.js';
import { sloppyQuorumExperiments } from './sloppy-quorums.js';
import { topologyExperiments } from './topologies.js';
import { transactionExperiments } from './transactions.js';
import { writeConflictExperiments } from './write-conflicts.js';

/** All experiments by group. */
export const experimentGroups: readonly ExperimentGroup[] = [
  {
    about: 'One leader: how many copies, who is promoted, fencing, leases, rejoining',
    experiments: inOrder([
      ...singleLeaderExperiments,
      ...promotionExperiments,
      ...oldLeaderExperiments,
      ...acknowledgementExperiments,
      ...lostDiskExperiments,
      ...failureDetectionExperiments,
      ...counterAndLogExperiments,
      ...secondSystemExperiments,
    ]),
  },
  { about: 'Chain replication: reads at its end, and its repair', experiments: chainExperiments },
  {
    about: 'Setting up followers: snapshots and their positions, truncated logs',
    experiments: [...settingUpExperiments, ...addedMemberExperiments],
  },
  {
    about: 'What the log holds: statements, rows, pages; and who else takes changes from it',
    experiments: inOrder([...replicationLogExperiments, ...changeCaptureExperiments]),
  },
  {
    about: 'Reading behind the leader: own writes, going back in time, tokens, sticky replicas',
    experiments: [...replicationLagExperiments, ...prefixExperiments, ...measuredLagExperiments],
  },
  {
    about: 'Copies in other places: data centres, devices that are offline, more readers',
    experiments: dataCenterExperiments,
  },
  {
    about: 'Several leaders: writes that do not know of each other, and what becomes of them',
    experiments: inOrder([...writeConflictExperiments, ...hiddenConflictExperiments]),
  },
  { about: 'Several leaders: the paths on which writes travel', experiments: topologyExperiments },
  { about: 'Several leaders: data that merges by itself', experiments: mergingDataExperiments },
  {
    about: 'Transactions: how far those that run at the same time are kept apart',
    experiments: inOrder(transactionExperiments),
  },
  { about: 'No leader: how many replicas to write to, and how many to ask', experiments: quorumExperiments },
  { about: 'No leader: which of two writes is newer', experiments: orderExperiments },
  { about: 'No leader: which operations go on while a node is down', experiments: availabilityExperiments },
  {
    about: 'No leader: other nodes stand in for those that cannot be reached',
    experiments: sloppyQuorumExperiments,
  },
  { about: 'No leader: replicas that have missed or forgotten something', experiments: repairExperiments },
  { about: 'No leader: nodes added and replaced', experiments: leaderlessExperiments },
  { about: 'No leader: quorums in several data centres', experiments: localQuorumExperiments },
  { about: 'No leader: versions side by side, and who merges them', experiments: siblingExperiments },
];

/** Sorts experiments by name, so that variants stand next to each other. */
function inOrder(rows: readonly Experiment[]): readonly Experiment[] {
  return [...rows].sort((a, b) => a.id.localeCompare(b.id, 'en', { numeric: true }));
}

/** All experiments. */
export const experiments: readonly Experiment[] = experimentGroups.flatMap(({ experiments: rows }) => rows);

/**
 * Returns the experiment of this name.
 * @throws UnknownNameError that lists the experiments there are
 */
export function experimentNamed(id: string): Experiment {
  return findNamed('experiment', experiments, id, (experiment) => experiment.id);
}
