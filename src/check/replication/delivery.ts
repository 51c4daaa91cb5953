import { defineChecker } from '../../api/checker.js';
import { dequeuing, draining, enqueuing, findQueueDuplicates, findQueueLosses } from '../collection/queue.js';
import { findLogDuplicates, findLogLosses } from '../log/checkers.js';
import { isLogHistory, logOperations } from '../log/log-history.js';

const queuesAndLogs = {
  operations: [...new Set([...enqueuing, ...dequeuing, ...draining, ...logOperations])],
  dataTypes: ['queue', 'unordered-queue', 'offset-log'],
} as const;

/** Checks queues and logs for lost messages and for messages that were never sent. Duplicates and any order are allowed. */
export const atLeastOnce = defineChecker({
  guarantee: 'at-least-once',
  title: 'At-least-once delivery',
  meaning: 'A queue or log loses no acknowledged message and invents none; it may deliver duplicates.',
  ...queuesAndLogs,
  needsQuiescence: true,
  what: 'acknowledged messages',
  find: (history) => (isLogHistory(history) ? findLogLosses(history) : findQueueLosses(history)),
});

/** Checks queues and logs for duplicates and for messages that were never sent. Loss and any order are allowed. */
export const atMostOnce = defineChecker({
  guarantee: 'at-most-once',
  title: 'At-most-once delivery',
  meaning: 'A queue or log duplicates no message and invents none; it may lose messages.',
  ...queuesAndLogs,
  what: 'delivered messages',
  find: (history) => (isLogHistory(history) ? findLogDuplicates(history) : findQueueDuplicates(history)),
});
