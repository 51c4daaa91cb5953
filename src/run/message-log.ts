import { readFileSync, statSync } from 'node:fs';
import type { Plan } from '../api/plan.js';
import { LineWriter } from '../base/files.js';
import { latenciesOf } from '../check/collection/latencies.js';
import type { Carried } from '../cluster/maelstrom/message-network.js';
import { isClient } from '../cluster/maelstrom/node-message.js';
import type { TracedMessage } from '../cluster/simulation/message-trace.js';
import { type HistoryEvent, NEMESIS, type Value } from '../history/event.js';
import { formatJson } from '../history/json.js';
import type { Operation } from '../history/operation.js';
import { clientOf } from './controller/session.js';
import type { TracedMoments } from './record.js';

/** Maximum length of a message in the file. Of longer ones only type and ids are written. */
const LONGEST_KEPT = 2_000;

/** Writes each message that the harness carried, and its fate, as a line of `messages.jsonl`. */
export class MessageFile {
  readonly #path: string;
  #writer: LineWriter | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  add({ message: { from, to, line, body }, sentAt, arrivedAt, lost }: Carried): void {
    const { type, msg_id, in_reply_to } = body;
    const kept =
      line.length <= LONGEST_KEPT ? undefined : formatJson({ body: { type, msg_id, in_reply_to } });
    const fate = JSON.stringify({ from, to, sentNs: sentAt, arrivedNs: arrivedAt, lost });
    // The message is copied as it was sent.
    this.#writer ??= new LineWriter(this.#path, { batch: true });
    this.#writer.appendLine(`${fate.slice(0, -1)},"message":${kept ?? line.trim()}}`);
  }

  close(): void {
    this.#writer?.close();
  }
}

/** Numbers of messages: all, those between nodes or nodes and services, and those between clients and nodes. */
export type MessageCounts = {
  readonly all: number;
  readonly servers: number;
  readonly clients: number;
};

/** Figures of a run in which the harness carried the messages. */
export type Figures = {
  /** Share of the operations that succeeded, in [0, 1]. */
  readonly availability: number;
  /** Latencies of successful operations, in milliseconds: `p50`, `p95`, `p99` and `max`. */
  readonly latencyMs: Value;
  readonly messages: MessageCounts;
  /** The same figures for each kind of operation. */
  readonly messagesPerOperation: MessageCounts;
};

/** Counts the messages and operations of a run. */
export class FigureCount {
  readonly #invokedAt = new Map<HistoryEvent['process'], number>();
  readonly #latencies: number[] = [];
  #operations = 0;
  #servers = 0;
  #clients = 0;

  happened({ process, type, time }: HistoryEvent): void {
    if (process === NEMESIS) return;
    if (type === 'invoke') {
      this.#operations++;
      this.#invokedAt.set(process, time);
    } else if (type === 'ok') this.#latencies.push(time - (this.#invokedAt.get(process) ?? time));
  }

  carried({ message: { from, to } }: Carried): void {
    if (isClient(from) || isClient(to)) this.#clients++;
    else this.#servers++;
  }

  /** Returns the figures; undefined if no message was carried. */
  get figures(): Figures | undefined {
    const messages = { all: this.#servers + this.#clients, servers: this.#servers, clients: this.#clients };
    const operations = this.#operations;
    if (messages.all === 0 || operations === 0) return undefined;
    const each = (count: number): number => Number((count / operations).toFixed(2));
    return {
      availability: Number((this.#latencies.length / operations).toFixed(5)),
      latencyMs: latenciesOf(this.#latencies),
      messages,
      messagesPerOperation: {
        all: each(messages.all),
        servers: each(messages.servers),
        clients: each(messages.clients),
      },
    };
  }
}

/** The needed fields of a line in `messages.jsonl`. */
interface Line {
  readonly from: string;
  readonly to: string;
  readonly sentNs: number;
  readonly arrivedNs?: number;
  readonly lost?: NonNullable<TracedMessage['lost']>;
  readonly message: {
    readonly body?: { readonly type?: unknown; readonly in_reply_to?: unknown; readonly msg_id?: unknown };
  };
}

/** Maximum difference between the clocks of controller and cluster, which do not start at the same moment. */
const CLOCKS_APART_NS = 5e6;

/** Maximum number of messages about one value that are shown for each link. Repetitions say nothing new. */
const MAX_ON_LINK = 3;

/**
 * Returns the messages that belong to some operations: requests, answers, and, for changes, messages between nodes that
 * contain the value. The value identifies them, because the meaning of messages between nodes is unknown.
 * @param file `messages.jsonl` of the run
 */
export function loggedMessages(
  file: string,
  { operations }: TracedMoments,
  plan: Plan,
): readonly TracedMessage[] {
  const lines = readLines(file);
  return operations
    .flatMap((operation) => [...exchangeOf(operation, lines, plan), ...spreadOf(operation, lines, plan)])
    .sort((a, b) => a.sentAt - b.sentAt);
}

/** Maximum size of a file in which messages are looked for. A larger one takes too long. */
const MAX_BYTES = 200e6;

function readLines(file: string): readonly (readonly [line: Line, text: string])[] {
  if (statSync(file).size > MAX_BYTES) return [];
  return readFileSync(file, 'utf8')
    .split('\n')
    .flatMap((text) => {
      try {
        return text === '' ? [] : [[JSON.parse(text) as Line, text] as const];
      } catch {
        // The last line of an interrupted run is incomplete.
        return [];
      }
    });
}

type Lines = ReturnType<typeof readLines>;

const traced = (
  { from, to, sentNs, arrivedNs, lost, message }: Line,
  kind: TracedMessage['kind'],
  { index }: Operation,
): TracedMessage => ({
  kind,
  from,
  to,
  type: typeof message.body?.type === 'string' ? message.body.type : 'message',
  sentAt: sentNs,
  ...(arrivedNs !== undefined && { arrivedAt: arrivedNs }),
  ...(lost !== undefined && { lost }),
  operation: index,
  brought: [],
});

/** Returns the requests of an operation's client while the operation ran, and their answers. */
function exchangeOf(operation: Operation, lines: Lines, plan: Plan): readonly TracedMessage[] {
  const client = clientOf(operation.process, plan);
  const asked = new Set<unknown>();
  return lines.flatMap(([line]) => {
    const { from, to, sentNs, message } = line;
    const isNow = sentNs > operation.invokedAt - CLOCKS_APART_NS && sentNs < operation.endedAt;
    if (from === client && isNow) {
      asked.add(message.body?.msg_id);
      return [traced(line, 'request', operation)];
    }
    return to === client && asked.has(message.body?.in_reply_to) ? [traced(line, 'reply', operation)] : [];
  });
}

/** Returns messages between nodes that contain the value of a change: on each link up to the first that arrived, and a few more. */
function spreadOf(operation: Operation, lines: Lines, { nodes }: Plan): readonly TracedMessage[] {
  const { input: value, invokedAt } = operation;
  if (typeof value !== 'number' || !Number.isSafeInteger(value)) return [];
  // The number must stand alone, and not be a message id.
  const mentions = new RegExp(`(?<!"(?:id|msg_id|in_reply_to)":\\s*)(?<![\\w.-])${value}(?![\\w.])`);
  const onLink = new Map<string, number>();
  return lines.flatMap(([line, text]) => {
    const { from, to, sentNs, lost } = line;
    if (sentNs < invokedAt || !nodes.includes(from) || !nodes.includes(to) || from === to) return [];
    const link = `${from} ${to}`;
    const shown = onLink.get(link) ?? 0;
    if (shown >= MAX_ON_LINK || !mentions.test(text.slice(text.indexOf('"message":')))) return [];
    onLink.set(link, lost === undefined ? MAX_ON_LINK : shown + 1);
    return [traced(line, 'message', operation)];
  });
}
