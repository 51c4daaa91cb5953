/*
 * Parses histories of partitioned logs into one form. There are two notations:
 *
 *     splitbrain   send M (with a key) → OFFSET         poll → {KEY: {"from": OFFSET, "messages": [[OFFSET, M], …]}}
 *     Jepsen       [:send KEY M] → [:send KEY [OFFSET M]]   [:poll] → [:poll {KEY [[OFFSET M] …]}]
 *
 * Jepsen's are micro-operations of a `send`, `poll` or `txn`. Its polls do not say where they start; consumers.ts
 * derives that from earlier polls and from `assign` and `subscribe`.
 */
import { HistoryError, isList, isMap, type Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import { completionPositionOf, type History, type Operation } from '../../history/operation.js';
import { isLogTransaction, keyOfStep, type Step } from '../../history/steps.js';
import { pollsByOffset } from '../data-types/heuristics.js';

/** The names of all operations in log histories. */
export const logOperations = [
  'send',
  'poll',
  'txn',
  'assign',
  'subscribe',
  'crash',
  'debug-topic-partitions',
];

/** A message and its offset, which is null if the client did not learn it. */
export type LogRecord = readonly [offset: number | null, message: Value];

/** An attempt to append a message to a log. */
export interface Send {
  readonly op: Operation;
  readonly key: string;
  readonly message: Value;
  /** Offset that the system reported; null if there is none. */
  readonly offset: number | null;
}

/** Everything that one operation polled from one log. */
export interface Batch {
  readonly key: string;
  /** First offset that was requested; absent in Jepsen's notation. */
  readonly from?: number;
  readonly records: LogRecord[];
  /** True if the operation's last poll returned nothing from this log. */
  endsEmpty: boolean;
}

/** An operation with its sends, in order, and the results of its polls. */
export interface LogOperation {
  readonly op: Operation;
  readonly sends: readonly Send[];
  readonly batches: readonly Batch[];
  /** True if a poll returned, even with no messages. */
  readonly hasPolled: boolean;
}

/** Returns whether this is a log history. Queues also have operations named `send` and `poll`. */
export const isLogHistory = ({ operations }: History): boolean =>
  pollsByOffset(operations) ||
  operations.some(({ input, output }) => isLogTransaction(input) || isLogTransaction(output));

/** Returns the name of a log, given its key in a micro-operation or an assignment. */
export const logName = (key: Value): string => keyOfStep(['send', key]);

/**
 * Parses the operations of a history, in order of invocation.
 * @throws HistoryError when the result of a send or poll is malformed
 */
export function parseLogHistory({ operations }: History): LogOperation[] {
  const hasListMessages = operations.some(
    ({ output }) =>
      isLogTransaction(output) && output.some(([, , sent = null]) => isRecord(sent) && isList(sent[1])),
  );
  return operations.map((op) => {
    const { f, type, key = '', input, output } = op;
    const isData = f === 'send' || f === 'poll' || f === 'txn';
    if (isData && isLogTransaction(output)) return parseSteps(op, output, false);
    const attempted = op.partialOutput ?? input;
    // Like Jepsen, interpret a pair as [offset message], unless this history is known to send lists.
    if (isData && isLogTransaction(attempted)) return parseSteps(op, attempted, hasListMessages);
    if (f === 'send') {
      if (!isOffset(output)) throw malformed(op, 'an offset', output);
      return { op, sends: [{ op, key, message: input, offset: output }], batches: [], hasPolled: false };
    }
    const hasPolled = f === 'poll' && type === 'ok' && output !== null;
    return { op, sends: [], batches: hasPolled ? parsePoll(op) : [], hasPolled };
  });
}

function parseSteps(op: Operation, steps: readonly Step[], sendsLists: boolean): LogOperation {
  const sends: Send[] = [];
  const batches = new Map<string, Batch>();
  let hasPolled = false;
  for (const step of steps) {
    const [name, , sent = null] = step;
    if (name === 'send') {
      const hasOffset = isRecord(sent) && (!sendsLists || isList(sent[1]));
      const [offset, message] = hasOffset ? sent : [null, sent];
      sends.push({ op, key: keyOfStep(step), message, offset });
      continue;
    }
    const polled = step.at(1) ?? null;
    if (polled === null) continue;
    const expected = '[:poll {KEY [[OFFSET MESSAGE] …]}]';
    if (!isMap(polled)) throw malformed(op, expected, polled);
    hasPolled = true;
    for (const batch of batches.values()) batch.endsEmpty = true;
    for (const [key, records] of Object.entries(polled)) {
      if (!isList(records) || !records.every(isRecord)) throw malformed(op, expected, polled);
      const batch = batches.get(key) ?? { key, records: [], endsEmpty: true };
      batches.set(key, batch);
      for (const record of records) batch.records.push(record);
      batch.endsEmpty = records.length === 0;
    }
  }
  return { op, sends, batches: [...batches.values()], hasPolled };
}

function parsePoll(op: Operation): Batch[] {
  const { output } = op;
  const expected = '{"KEY": {"from": OFFSET, "messages": [[OFFSET, MESSAGE], …]}}';
  if (!isMap(output)) throw malformed(op, expected, output);
  return Object.entries(output).map(([key, polled]) => {
    const { from, messages = null } = isMap(polled) ? polled : {};
    if (typeof from !== 'number' || !isList(messages) || !messages.every(isRecord))
      throw malformed(op, expected, output);
    return { key, from, records: [...messages], endsEmpty: messages.length === 0 };
  });
}

const isOffset = (value: Value | undefined): value is number | null =>
  value === null || Number.isSafeInteger(value);

const isRecord = (value: Value): value is LogRecord =>
  isList(value) && value.length === 2 && isOffset(value[0]);

const malformed = (op: Operation, expected: string, found: Value): HistoryError =>
  new HistoryError(
    completionPositionOf(op),
    `expected the result of this ${op.f} to be ${expected}, but it is ${formatJson(found).slice(0, 200)}.`,
  );
