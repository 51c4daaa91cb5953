// Finds anomalies in the contents of a log: invalid, duplicate and reordered messages, and inconsistent offsets.

import { firstIndex } from '../../base/binary-search.js';
import type { Operation } from '../../history/operation.js';
import { type LogAnomaly, logAnomaly, type LogAnomalyKind, type LogFacts, relate } from './anomalies.js';
import type { Send } from './log-history.js';
import { type Entry, firstToComplete, type LogIndex, type Message, writerOf } from './log-index.js';

/** Finds polled messages that should not exist, messages at several offsets, and offsets with several messages. */
export function findWrongContents({ logs }: LogIndex): LogAnomaly[] {
  const anomalies: LogAnomaly[] = [];
  for (const [key, { messages, byOffset }] of logs) {
    for (const message of messages.values()) {
      for (const find of [findInvalidPoll, findDuplicate, findSharedOffset]) {
        const anomaly = find(key, message);
        if (anomaly) anomalies.push(anomaly);
      }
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
    return logAnomaly('aborted-message', key, { send: op, poll }, facts, relate(op, poll, 'wr'));
  }
  if (!send) return logAnomaly('unexpected-message', key, { poll }, facts);
  return logAnomaly('future-message', key, { poll, send }, facts, relate(poll, send, 'real time'));
}

/** Finds a message that appeared at more offsets than it had been sent by then. */
function findDuplicate(key: string, { entries, sends }: Message): LogAnomaly | undefined {
  if (entries.size < 2) return undefined;
  const all = [...entries.values()];
  if (all.length > sends.length) {
    const counts = { copies: all.length, sends: sends.length };
    return conflict('duplicate-message', key, all[0] as Entry, all.at(-1) as Entry, counts);
  }
  const shown = all
    .map((entry) => ({ ...entry, op: firstToComplete(entry.op, entry.firstPoll) }))
    .sort((a, b) => a.op.completedIndex - b.op.completedIndex);
  for (const [earlier, entry] of shown.entries()) {
    const started = firstIndex(sends, ({ op }) => op.index > entry.op.completedIndex);
    if (earlier > 0 && started <= earlier)
      return conflict('duplicate-message', key, shown[0] as Entry, entry, {
        copies: earlier + 1,
        sends: started,
      });
  }
  return undefined;
}

/** Finds two acknowledged sends of equal messages that got the same offset. */
function findSharedOffset(key: string, { entries, sends }: Message): LogAnomaly | undefined {
  if (sends.length < 2) return undefined;
  const taken = new Set<Entry>();
  for (const { op, offset } of sends) {
    const entry = op.type === 'ok' && offset !== null ? entries.get(offset) : undefined;
    if (!entry) continue;
    if (taken.has(entry)) return conflict('inconsistent-offsets', key, entry, { ...entry, op });
    taken.add(entry);
  }
  return undefined;
}

/** Returns the facts that describe two entries. */
const pairFacts = (first: Entry, second: Entry): LogFacts => ({
  message: first.message.value,
  offset: first.offset,
  otherMessage: second.message.value,
  otherOffset: second.offset,
});

function conflict(kind: LogAnomalyKind, key: string, first: Entry, second: Entry, facts = {}): LogAnomaly {
  const roles = { source: first.op, otherSource: second.op };
  return logAnomaly(kind, key, roles, { ...pairFacts(first, second), ...facts });
}

/** Finds transactions that polled one of their own messages before committing. */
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

/**
 * Finds messages that were stored below an offset that had already been polled. That consumer will never receive
 * them.
 */
export function findInsertedMessages(index: LogIndex): LogAnomaly[] {
  const anomalies: LogAnomaly[] = [];
  for (const [key, { order }] of index.logs) {
    /** Of the entries at higher offsets, the one that was polled first. */
    let higher: { readonly entry: Entry; readonly poll: Operation } | undefined;
    for (const entry of order.toReversed()) {
      const { message, offset, firstPoll } = entry;
      const send = writerOf(message, offset);
      // Duplicates and future messages are reported separately.
      if (!send || index.entryOf(send) !== entry) continue;
      if (firstPoll && firstPoll.completedIndex < send.op.index) continue;
      if (higher && higher.poll.completedIndex < send.op.index) {
        const roles = { poll: higher.poll, send: send.op, source: entry.op };
        const facts = pairFacts(entry, higher.entry);
        anomalies.push(
          logAnomaly('inserted-message', key, roles, facts, relate(higher.poll, send.op, 'real time')),
        );
      }
      if (firstPoll && firstPoll.completedIndex < (higher?.poll.completedIndex ?? Infinity))
        higher = { entry, poll: firstPoll };
    }
  }
  return anomalies;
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
      const kind = previous.send.op === op ? 'int-nonmonotonic-send' : 'nonmonotonic-send';
      const roles = {
        previous: previous.send.op,
        send: op,
        // An offset that was not acknowledged is known from a poll.
        otherSource: previous.send.offset === null ? previous.entry.op : undefined,
        source: send.offset === null ? entry.op : undefined,
      };
      const relations = relate(previous.send.op, op, 'session order');
      anomalies.push(logAnomaly(kind, send.key, roles, pairFacts(entry, previous.entry), relations));
    }
  }
  return anomalies;
}
