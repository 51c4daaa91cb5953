// Checkers for partitioned logs that are read by offset, such as Kafka. They follow `jepsen.tests.kafka` (Kingsbury,
// "Jepsen: Redpanda 21.10.1", 2022). Sends and polls reveal the version order of each log. Polls may lag
// indefinitely, so a message counts as lost only if some poll provably should have returned it.
//
// Reading order: `log-history.ts` parses the history, and `log-index.ts` derives the version orders. `contents.ts`,
// `consumers.ts`, `losses.ts` and `cycles.ts` each find one family of anomalies, which `anomalies.ts` explains.

import { defineChecker, type Findings } from '../../api/checker.js';
import { memoize } from '../../base/memoize.js';
import { showKey, showValue } from '../../history/describe.js';
import type { History } from '../../history/operation.js';
import { isLogTransaction } from '../../history/steps.js';
import { logAnomalies, type LogAnomaly, type LogAnomalyKind } from './anomalies.js';
import { followConsumers } from './consumers.js';
import {
  findInsertedMessages,
  findNonmonotonicSends,
  findPrecommittedReads,
  findWrongContents,
} from './contents.js';
import { findCycles } from './cycles.js';
import { logOperations, parseLogHistory, type Send } from './log-history.js';
import { LogIndex } from './log-index.js';
import { findLosses } from './losses.js';

/** Returns whether any operation has several micro-operations. */
const hasTransactions = ({ operations }: History): boolean =>
  operations.some(({ input }) => isLogTransaction(input) && input.length > 1);

/** The analysis that all log guarantees share. */
const analyze = memoize((history: History) => {
  const index = new LogIndex(parseLogHistory(history));
  const consumption = followConsumers(index);
  const { anomalies: losses, delivered, undecided } = findLosses(index, consumption);
  const anomalies = [
    ...losses,
    ...findWrongContents(index),
    ...consumption.anomalies,
    ...findNonmonotonicSends(index),
    ...findInsertedMessages(index),
    ...findPrecommittedReads(index),
    ...(hasTransactions(history) ? findCycles(index, ['wr', 'rt']) : []),
  ];
  const polled = index.operations
    .flatMap(({ batches }) => batches)
    .reduce((sum, { records }) => sum + records.length, 0);
  const { unexplainedJumps: jumps, withoutOffsets } = consumption;
  const unordered = withoutOffsets && {
    why: `A poll of process ${withoutOffsets.process} returned a message without an offset, so duplicates and order cannot be checked. Record offsets, or check only at-least-once.`,
  };
  return { index, anomalies, polled, delivered, undecided, jumps, unordered };
});

/** Explains why losses cannot be ruled out, if any message is unaccounted for. */
function explainUndecided(sends: readonly Send[]): { why?: string } {
  const [first] = sends;
  if (!first) return {};
  const count = sends.length === 1 ? '1 committed message was' : `${sends.length} committed messages were`;
  return {
    why: `${count} never polled, such as ${showValue(first.message, 32)} in log ${showKey(first.key)}, and no final poll reached the end of that log. End the history by polling every log until it returns nothing, and mark those polls as final (:final? true, or "final": true).`,
  };
}

/** Explains why poll order cannot be verified, if a subscriber jumped without a recorded rebalance. */
function explainJumps([jump]: readonly LogAnomaly[]): { why?: string } {
  if (!jump) return {};
  const direction = jump.kind === 'poll-skip' ? 'skipped' : 'went back to';
  return {
    why: `A subscriber ${direction} message ${showValue(jump.facts.message ?? null, 32)} in log ${showKey(jump.key ?? '')}. Only a rebalance allows that, and the history records none there. Record rebalances in :rebalance-log, or check only at-least-once.`,
  };
}

/** Messages that were delivered without a matching send violate both delivery guarantees. */
const NOT_SENT: readonly LogAnomalyKind[] = ['unexpected-message', 'future-message', 'aborted-message'];

const isLoss = ({ kind }: LogAnomaly): boolean => kind === 'lost-message' || kind === 'unseen-message';

const isDuplicate = ({ kind, facts }: LogAnomaly): boolean =>
  kind === 'duplicate-message' || facts.isRepeated === true;

/** Finds the violations of at-least-once delivery in a log history. */
export function findLogLosses(history: History): Findings<LogAnomaly> {
  const { anomalies, delivered, undecided } = analyze(history);
  return {
    anomalies: anomalies.filter((anomaly) => isLoss(anomaly) || NOT_SENT.includes(anomaly.kind)),
    checked: delivered + anomalies.filter(isLoss).length,
    ...explainUndecided(undecided.filter(({ op }) => op.type === 'ok')),
  };
}

/** Finds the violations of at-most-once delivery in a log history. */
export function findLogDuplicates(history: History): Findings<LogAnomaly> {
  const { anomalies, polled, jumps, unordered } = analyze(history);
  return {
    anomalies: anomalies.filter((anomaly) => isDuplicate(anomaly) || NOT_SENT.includes(anomaly.kind)),
    checked: polled,
    ...unordered,
    ...explainJumps(jumps.filter(isDuplicate)),
  };
}

/** Checks a log history for the anomalies that `jepsen.tests.kafka` rejects, as listed in docs/logs.md. */
export const offsetLog = defineChecker({
  guarantee: 'offset-log',
  title: 'Offset log',
  meaning:
    'Every committed message is in its log exactly once, and consumers poll the log in order without skips.',
  operations: logOperations,
  dataTypes: ['offset-log'],
  needsQuiescence: true,
  implies: ['at-least-once', 'at-most-once'],
  what: 'polled or missing messages',
  find(history) {
    const { anomalies, polled, undecided, jumps, unordered } = analyze(history);
    const checked = polled + anomalies.filter(isLoss).length;
    return { anomalies, checked, ...unordered, ...explainJumps(jumps), ...explainUndecided(undecided) };
  },
  anomalies: logAnomalies,
});

/**
 * Checks that transactions on logs have no cycles of ww and wr dependencies, like Jepsen with `:ww-deps`. It is separate
 * from `offset-log` because Kafka interleaves the messages of concurrent transactions by design.
 */
export const logIsolation = defineChecker({
  guarantee: 'log-isolation',
  title: 'Log isolation',
  meaning: 'Transactions on logs have no write cycles (G0) and no circular information flow (G1c).',
  operations: logOperations,
  dataTypes: ['offset-log'],
  appliesTo: hasTransactions,
  what: 'committed transactions with several operations',
  find(history) {
    const { index, undecided } = analyze(history);
    const transactions = index.operations.filter(
      ({ op, sends, batches }) =>
        sends.length > 0 && sends.length + batches.length > 1 && index.isCommitted(op),
    );
    return {
      anomalies: [...findCycles(index, ['ww']), ...findCycles(index, ['ww', 'wr'])],
      checked: transactions.length,
      // The dependencies of a message that was never polled are not fully known.
      ...explainUndecided(undecided),
    };
  },
});
