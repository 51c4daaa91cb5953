// Indexes the messages of each log, and derives its version order from the offsets that sends and polls reported.

import type { Scalar } from 'porcupine-ts';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { scalarOf } from '../core/values.js';
import type { LogOperation, Send } from './log-history.js';

/** Evidence that a message is at an offset: a committed send or a poll. */
export interface Entry {
  readonly offset: number;
  readonly message: Message;
  readonly op: Operation;
  /** The first poll to complete among those that returned the message at this offset. */
  firstPoll?: Operation;
}

/** Everything that a history shows about one message of one log. */
export interface Message {
  readonly value: Value;
  /** Its sends that did not fail, in order of invocation. Most workloads send each message once. */
  readonly sends: Send[];
  /** Its first send that failed. */
  failedSend?: Send;
  /** The first poll to complete among those that returned it. */
  firstPoll?: Operation;
  /** One entry for each offset at which it was reported. */
  readonly entries: Map<number, Entry>;
}

/** The contents of one log, as far as the history shows them. */
export class Log {
  readonly messages = new Map<Scalar, Message>();
  /** The entries at each offset. More than one is an anomaly. */
  readonly byOffset = new Map<number, Entry[]>();
  #sorted: readonly Entry[] | undefined;

  /** Returns the message with this value, creating it if necessary. */
  message(value: Value): Message {
    const id = scalarOf(value);
    let message = this.messages.get(id);
    if (!message) this.messages.set(id, (message = { value, sends: [], entries: new Map() }));
    return message;
  }

  /** Records that an operation reported a message at an offset. */
  add(offset: number | null, message: Message, op: Operation): void {
    if (offset === null || message.entries.has(offset)) return;
    const entry = { offset, message, op };
    message.entries.set(offset, entry);
    const others = this.byOffset.get(offset);
    if (others) others.push(entry);
    else this.byOffset.set(offset, [entry]);
  }

  /**
   * The version order: one entry for each offset that holds a message, ascending. It omits aborted and unsent messages,
   * which consumers are right to skip. Read it only after all entries were added.
   */
  get order(): readonly Entry[] {
    return (this.#sorted ??= [...this.byOffset.values()]
      .flatMap((entries) => entries.find(({ message }) => message.sends.length > 0) ?? [])
      .sort((a, b) => a.offset - b.offset));
  }
}

/** The logs of a history, and which operations are known to have committed. */
export class LogIndex {
  readonly logs = new Map<string, Log>();
  readonly operations: readonly LogOperation[];
  /** For each operation that has one, its send that was polled first. */
  readonly #firstPolled = new Map<Operation, Send>();

  constructor(operations: readonly LogOperation[]) {
    this.operations = operations;
    for (const { op, sends } of operations) {
      for (const send of sends) {
        const message = this.messageOf(send);
        if (op.type === 'fail') message.failedSend ??= send;
        else message.sends.push(send);
        if (op.type === 'ok') this.log(send.key).add(send.offset, message, op);
      }
    }
    // Polls count even if their transaction aborted: a consumer must never return uncommitted or invented data.
    for (const { op, batches } of operations) {
      for (const { key, records } of batches) {
        const log = this.log(key);
        for (const [offset, value] of records) {
          const message = log.message(value);
          log.add(offset, message, op);
          message.firstPoll = firstToComplete(op, message.firstPoll);
          const entry = offset === null ? undefined : message.entries.get(offset);
          if (entry) entry.firstPoll = firstToComplete(op, entry.firstPoll);
        }
      }
    }
    for (const { op, sends } of operations) {
      let earliest: Operation | undefined;
      for (const send of sends) {
        const { firstPoll, sends: all } = this.messageOf(send);
        if (!firstPoll || firstPoll === op || all.length !== 1 || all[0] !== send) continue;
        if (earliest && earliest.completedIndex <= firstPoll.completedIndex) continue;
        earliest = firstPoll;
        this.#firstPolled.set(op, send);
      }
      if (op.type !== 'info' || !earliest) continue;
      for (const send of sends) this.log(send.key).add(send.offset, this.messageOf(send), op);
    }
  }

  /** Returns the log with this key, creating it if necessary. */
  log(key: string): Log {
    let log = this.logs.get(key);
    if (!log) this.logs.set(key, (log = new Log()));
    return log;
  }

  /** Returns the message of a send. */
  messageOf({ key, message }: Send): Message {
    return this.log(key).message(message);
  }

  /** Returns the send of an operation that was polled first, which proves that the operation committed. */
  firstPolledSend(op: Operation): Send | undefined {
    return this.#firstPolled.get(op);
  }

  /** Returns whether an operation was acknowledged, or has an unknown outcome and a message that was polled. */
  isCommitted(op: Operation): boolean {
    return op.type === 'ok' || this.#firstPolled.has(op);
  }

  /** Returns the offset of a send as acknowledged or as polled; undefined if it is unknown or ambiguous. */
  entryOf(send: Send): Entry | undefined {
    if (!this.isCommitted(send.op)) return undefined;
    const { entries, sends } = this.messageOf(send);
    if (send.offset !== null) return entries.get(send.offset);
    return entries.size === 1 && sends.length === 1 ? entries.values().next().value : undefined;
  }
}

/** Returns the operation that completed first; `other` in a tie. */
export const firstToComplete = (op: Operation, other: Operation | undefined): Operation =>
  other && other.completedIndex <= op.completedIndex ? other : op;

/** Returns the send that wrote a message at an offset; undefined if there is none or it is ambiguous. */
export function writerOf({ sends }: Message, offset: number | null): Send | undefined {
  return sends.length === 1 ? sends[0] : sends.find((send) => offset !== null && send.offset === offset);
}
