import { type LogAnomaly, logAnomaly, relate } from './log-anomaly.js';
import type { Send } from './log-history.js';
import type { Entry, LogIndex, Message } from './log-index.js';

/** Finds polled messages that should not exist, messages at several offsets, and offsets with several messages. */
export function findWrongContents({ logs }: LogIndex): LogAnomaly[] {
  const anomalies: LogAnomaly[] = [];
  for (const [key, { messages, byOffset }] of logs) {
    for (const message of messages.values()) {
      const invalid = findInvalidPoll(key, message);
      if (invalid) anomalies.push(invalid);
      const { entries, sends } = message;
      if (entries.size <= Math.max(1, sends.length)) continue;
      const all = [...entries.values()];
      const counts = { copies: entries.size, sends: sends.length };
      anomalies.push(conflict('duplicate-message', key, all[0] as Entry, all.at(-1) as Entry, counts));
    }
    for (const [first, second] of byOffset.values())
      if (first && second) anomalies.push(conflict('inconsistent-offsets', key, first, second));
  }
  return anomalies;
}

function findInvalidPoll(key: string, message: Message): LogAnomaly | undefined {
  const { value, sends, failedSend, firstPoll: poll } = message;
  if (!poll) return undefined;
  const facts = { message: value };
  const send = sends[0]?.op;
  if (send && send.index < poll.completedIndex) return undefined;
  if (failedSend && (!send || failedSend.op.index < poll.completedIndex)) {
    const { op } = failedSend;
    return logAnomaly('aborted-message', key, { send: op, poll }, facts, relate(op, poll, 'reads from'));
  }
  if (!send) return logAnomaly('unexpected-message', key, { poll }, facts);
  return logAnomaly('future-message', key, { poll, send }, facts, relate(poll, send, 'real time'));
}

const conflict = (
  kind: 'duplicate-message' | 'inconsistent-offsets',
  key: string,
  first: Entry,
  second: Entry,
  facts: LogAnomaly['facts'] = {},
): LogAnomaly =>
  logAnomaly(
    kind,
    key,
    { source: first.op, otherSource: second.op },
    {
      message: first.message.value,
      offset: first.offset,
      otherMessage: second.message.value,
      otherOffset: second.offset,
      ...facts,
    },
  );

/** Finds transactions that polled a message of their own, which cannot have been committed yet. */
export function findPrecommittedReads(index: LogIndex): LogAnomaly[] {
  return index.operations.flatMap(({ op, sends, batches }) => {
    if (sends.length === 0 || batches.length === 0) return [];
    const polled = new Set(
      batches.flatMap(({ key, records }) => records.map(([, value]) => index.log(key).message(value))),
    );
    const own = sends.find((send) => {
      const message = index.messageOf(send);
      return polled.has(message) && message.sends.every((other) => other.op === op);
    });
    return own ? [logAnomaly('precommitted-read', own.key, { poll: op }, { message: own.message })] : [];
  });
}

/** Finds sends that are at a lower offset than the previous send of the same producer to the same log. */
export function findNonmonotonicSends(index: LogIndex): LogAnomaly[] {
  const anomalies: LogAnomaly[] = [];
  const latest = new Map<string, { readonly send: Send; readonly entry: Entry }>();
  for (const { op, sends } of index.operations) {
    for (const send of sends) {
      const entry = index.entryOf(send);
      if (!entry) continue;
      const producer = `${op.process} ${send.key}`;
      const previous = latest.get(producer);
      latest.set(producer, { send, entry });
      if (!previous || previous.entry.offset <= entry.offset) continue;
      anomalies.push(
        logAnomaly(
          previous.send.op === op ? 'int-nonmonotonic-send' : 'nonmonotonic-send',
          send.key,
          {
            previous: previous.send.op,
            send: op,
            // An offset that was not acknowledged is known from a poll.
            otherSource: previous.send.offset === null ? previous.entry.op : undefined,
            source: send.offset === null ? entry.op : undefined,
          },
          {
            message: send.message,
            offset: entry.offset,
            otherMessage: previous.send.message,
            otherOffset: previous.entry.offset,
          },
          relate(previous.send.op, op, 'session order'),
        ),
      );
    }
  }
  return anomalies;
}
