import type { Value } from 'splitbrain';
import { type Body, ErrorCode, interned } from 'splitbrain/replica';
import { errorResponse, type Reply } from '../parts/replica-context.js';
import { captureRow, lastCaptureId } from './change-capture.js';
import type { Leader } from './leader.js';
import type { Change, Dependencies, Entry, Statement } from './log.js';
import type { RaftNode } from './messages.js';
import { commands, encode, environmentOf, replay } from './statements.js';
import { Overlay } from './store.js';

/** A client's write request. */
export interface WriteRequest extends Body, Statement {
  readonly type: keyof typeof commands;
  /** True if the write waits only for the leader's fsync. */
  readonly isAsync?: boolean;
  readonly after?: Dependencies;
}

/** A write that has not been acknowledged yet. */
interface PendingWrite {
  readonly index: number;
  readonly type: string;
  readonly result: Value;
  readonly reply: Reply;
}

const responseTypes = new Map(Object.keys(commands).map((type) => [type, interned(`${type}_ok`)]));

/** Executes, logs and acknowledges the client writes of one term. */
export class Writes {
  /** The changes of entries that are not committed yet, by index. Executing a statement again could give other results. */
  readonly executed = new Map<number, readonly Change[]>();
  readonly #node: RaftNode;
  readonly #leader: Leader;
  /** The rows after all entries in the log. */
  readonly #rows: Overlay;
  /** The changes that were acknowledged before their commit, with `leaderVisibility=acknowledged`. */
  readonly #acknowledged = new Map<string, { readonly row: Value; readonly index: number }>();
  #pending: PendingWrite[] = [];
  #lastCaptureId = 0;

  constructor(node: RaftNode, leader: Leader) {
    const { host, options, log, store } = node;
    this.#node = node;
    this.#leader = leader;
    this.#rows = new Overlay(store);
    for (const entry of log.slice(store.applied.at + 1, Infinity)) {
      const changes = replay(entry.payload, this.#rows, () => environmentOf(host, entry.term));
      this.#track(entry, changes);
    }
    if (options.capture !== 'log') this.#lastCaptureId = lastCaptureId(this.#rows);
  }

  /** Executes a write. With trigger-based capture, its transaction takes an id now and commits after a delay. */
  receive(request: WriteRequest, reply: Reply): void {
    const { host, options } = this.#node;
    if (options.capture === 'log') {
      this.#execute(request, reply);
      return;
    }
    const captureId = ++this.#lastCaptureId;
    host.after(host.random() * options.transactionMs, () => {
      if (this.#leader.isStopped) this.#replyIndefinite(reply);
      else this.#execute(request, reply, captureId);
    });
  }

  /** Returns the value of a write that has been acknowledged but not committed, if reads should see it. */
  acknowledgedValue(key: string): Value | undefined {
    return this.#acknowledged.get(key)?.row;
  }

  /** Acknowledges the writes up to a committed index, which the store has already applied. */
  onCommit(commitIndex: number): void {
    for (const index of this.executed.keys()) if (index <= commitIndex) this.executed.delete(index);
    this.#rows.discardUpTo(commitIndex);
    for (const [key, { index }] of this.#acknowledged)
      if (index <= commitIndex) this.#acknowledged.delete(key);
    this.#acknowledgeWhere(({ index }) => index <= commitIndex);
  }

  /** Fails all pending writes as indefinite, because the next leader may still commit them. */
  stop(): void {
    for (const { reply } of this.#pending.splice(0)) this.#replyIndefinite(reply);
  }

  #execute({ type, key, value, isAsync, after }: WriteRequest, reply: Reply, captureId?: number): void {
    const { host, options, bugs, log, store } = this.#node;
    const { term } = this.#leader;
    const statement = { type, key, value };
    const rows = bugs.has('execute-on-applied') ? new Overlay(store) : this.#rows;
    const environment = environmentOf(host, term);
    const effect = (commands[type] as (typeof commands)[string])(statement, rows, environment);
    let { changes } = effect;
    if (type === 'release' && bugs.has('forget-token')) changes = changes.map(() => ({ key, row: null }));
    if (captureId !== undefined) changes = [...changes, captureRow(captureId, changes)];

    const index = log.lastIndex + 1;
    const payload = encode(this.#node, { statement, environment, changes, rows });
    const keepsDependencies = after && !bugs.has('drop-dependencies');
    const entry = keepsDependencies ? { term, at: index, payload, after } : { term, at: index, payload };
    log.append(entry);
    this.#track(entry, changes);

    const write = { index, type, result: effect.result, reply };
    const leaksId = bugs.has('id-before-replication') && type.startsWith('insert');
    if (leaksId || bugs.has('ack-before-replication')) this.#acknowledge(write);
    else this.#pending.push(write);
    this.#leader.replicate();
    if (isAsync) log.sync(() => this.#acknowledgeUncommitted(write));
    if (options.degradeMs > 0) {
      host.after(options.degradeMs, () => {
        if (log.durableIndex >= index) this.#degrade(write);
        else log.sync(() => this.#degrade(write));
      });
    }
  }

  #track(entry: Entry, changes: readonly Change[]): void {
    this.executed.set(entry.at, changes);
    this.#rows.add(entry, changes);
  }

  #acknowledgeUncommitted(write: PendingWrite): void {
    const { index } = write;
    if (this.#node.options.leaderVisibility === 'acknowledged' && this.#pending.includes(write)) {
      for (const { key, row } of this.executed.get(index) ?? []) this.#acknowledged.set(key, { row, index });
    }
    this.#acknowledgeWhere((pending) => pending === write);
  }

  #acknowledgeWhere(isReady: (write: PendingWrite) => boolean): void {
    const ready = this.#pending.filter(isReady);
    this.#pending = this.#pending.filter((write) => !isReady(write));
    for (const write of ready) this.#acknowledge(write);
  }

  #acknowledge({ index, type, result, reply }: PendingWrite): void {
    const { host, bugs } = this.#node;
    const position = { term: this.#leader.term, at: bugs.has('token-before-write') ? index - 1 : index };
    reply({ type: responseTypes.get(type) as string, value: result, position, wallMs: host.clock.wall() });
  }

  #replyIndefinite(reply: Reply): void {
    const { host, bugs } = this.#node;
    host.probe?.('leader deposed with a write pending');
    const code = bugs.has('fail-when-deposed') ? ErrorCode.abort : ErrorCode.timeout;
    reply(errorResponse(code, 'leadership lost; the write may still take effect'));
  }

  /** Commits a write without waiting any longer for replication. */
  #degrade(write: PendingWrite): void {
    const { host, options } = this.#node;
    if (!this.#pending.includes(write)) return;
    host.probe?.('write acknowledged without replication');
    host.log(`entry ${write.index} not replicated within ${options.degradeMs} ms; acknowledging it anyway`);
    this.#leader.commit(write.index);
  }
}
