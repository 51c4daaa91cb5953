import type { Value } from 'splitbrain';
import { type Body, ErrorCode, type Host, RecordLog, type Replica } from 'splitbrain/replica';
import type { FedChange, Feed } from './change-feed.js';
import type { Row } from './snapshot.js';

/** Pause between two polls of a consumer. */
const POLL_MS = 25;
/** Number of unanswered polls after which a consumer asks another replica. */
const PATIENCE = 4;

/** A consumer's position, and the changes that led to it. They are one record, so that a crash never separates them. */
interface Captured {
  readonly to: Value;
  readonly rows: Readonly<Record<string, Row>>;
  /** Present if the rows are all data, and replace what the consumer had before. */
  readonly isAll?: true;
}

/**
 * Change data capture: an external process that rebuilds the data from the changes that replicas provide. It remembers
 * its position, and continues from there after a crash. It is not a replica: writes do not wait for it, and it has no
 * vote.
 */
export class Consumer implements Replica {
  readonly #host: Host;
  readonly #replicas: readonly string[];
  readonly #captured: RecordLog<Captured>;
  readonly #rows = new Map<string, Row>();
  readonly #keys: string;
  #to: Value = null;
  #poll = 0;
  /**
   * Number of the first poll from the current position. A response to any poll since then is valid, even if the round trip
   * is longer than the pause between polls.
   */
  #firstValidPoll = 1;
  #unanswered = 0;
  #source = 0;

  /** @param keys beginning of the keys whose changes it takes */
  constructor(host: Host, replicas: readonly string[], keys = '') {
    this.#host = host;
    this.#keys = keys;
    this.#replicas = replicas;
    this.#captured = new RecordLog(host, 'captured');
    for (const record of this.#captured.recover()) this.#take(record);
    host.log(`continues after ${JSON.stringify(this.#to)}`);
    this.#askOn();
  }

  receive(from: string, body: Body): void {
    if (body.type === 'changes_ok') {
      const poll = body['poll'] as number;
      if (poll >= this.#firstValidPoll && poll <= this.#poll) this.#hear(body as unknown as Feed);
    } else if (body.type === 'inspect') {
      this.#reply(from, body, { type: 'inspect_ok', registers: Object.fromEntries(this.#rows) });
    } else {
      const [leader] = this.#replicas;
      const text = 'this node only consumes changes';
      const code = ErrorCode.temporarilyUnavailable;
      this.#reply(from, body, { type: 'error', code, text, leader, tail: leader });
    }
  }

  #askOn(): void {
    if (this.#unanswered >= PATIENCE) {
      this.#source++;
      this.#unanswered = 0;
    }
    this.#unanswered++;
    const source = this.#replicas[this.#source % this.#replicas.length] as string;
    this.#host.send(source, { type: 'changes', poll: ++this.#poll, after: this.#to });
    this.#host.after(POLL_MS, () => this.#askOn());
  }

  #hear(feed: Feed): void {
    this.#unanswered = 0;
    if ('rows' in feed) {
      this.#host.probe?.('a consumer begins again from a snapshot');
      this.#host.log(`starts again from a snapshot of ${JSON.stringify(feed.to)}`);
      this.#keep({ to: feed.to, rows: feed.rows, isAll: true });
      return;
    }
    if (feed.changes.length === 0) return;
    const rows: Record<string, Row> = {};
    for (const { position, payload } of feed.changes) {
      if (payload.kind !== 'rows' && payload.kind !== 'no-op' && payload.kind !== 'members') {
        this.#host.log(`cannot use entry ${position.at} (${payload.kind}): a consumer needs a log of rows`);
        return;
      }
      Object.assign(rows, rowsOf({ position, payload }));
    }
    this.#keep({ to: feed.to, rows });
  }

  #keep(captured: Captured): void {
    this.#firstValidPoll = this.#poll + 1;
    this.#take(captured);
    this.#captured.append(captured);
    // Nothing waits for this sync, because changes that a crash loses are requested again.
    this.#captured.sync(() => {});
  }

  #take({ to, rows, isAll }: Captured): void {
    if (isAll) this.#rows.clear();
    for (const [key, row] of Object.entries(rows)) {
      if (!key.startsWith(this.#keys)) continue;
      this.#rows.set(key, row);
      this.#host.record?.({ key, version: row.version, value: row.value, holds: row.value });
    }
    this.#to = to;
  }

  #reply(to: string, request: Body, answer: Body): void {
    if (request.msg_id !== undefined) this.#host.send(to, { ...answer, in_reply_to: request.msg_id });
  }
}

function rowsOf({ position: { term, at }, payload }: FedChange): Record<string, Row> {
  if (payload.kind !== 'rows') return {};
  return Object.fromEntries(
    payload.changes.map(({ key, row: value }) => [key, { value, version: [term, at] }]),
  );
}
