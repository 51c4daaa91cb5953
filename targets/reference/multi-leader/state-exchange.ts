import { type Body, type Host, RecordLog } from 'splitbrain/replica';
import {
  includesAll,
  joined,
  NOTHING_SEEN,
  sizeOf,
  type VersionVector,
  withWrite,
  type WriteId,
} from '../parts/version-vector.js';
import { Replicator } from './courier.js';
import type { Exchange } from './exchange.js';
import type { HeldWrites, Objects } from './objects/objects.js';
import type { ReplicaOptions } from './options.js';
import { receiversOf } from './topology.js';
import type { Write } from './write.js';

/** The state of a leader: the writes that count, and everything that it has seen. */
interface State {
  readonly held: HeldWrites;
  readonly seen: VersionVector;
}

/**
 * Sends the whole state to the neighbours, which join it with theirs. Messages may get lost, come twice or overtake each
 * other, and a leader that was away for days needs one message (state-based replication; Shapiro and others, "Conflict-free
 * replicated data types", SSS 2011).
 */
export class StateExchange implements Exchange {
  readonly #host: Host;
  readonly #options: ReplicaOptions;
  readonly #objects: Objects;
  readonly #log: RecordLog<State | Write>;
  readonly #replicator: Replicator;
  #seen = NOTHING_SEEN;
  /** Number of other leaders' states that the disk is syncing. */
  #syncing = 0;

  constructor(host: Host, options: ReplicaOptions, objects: Objects) {
    this.#host = host;
    this.#options = options;
    this.#objects = objects;
    this.#log = new RecordLog(host, 'states');
    for (const record of this.#log.recover()) {
      if ('held' in record) this.#join(record);
      else this.#apply(record);
    }
    this.#replicator = new Replicator(host, options.retryMs, (_node, known) =>
      known && includesAll(known, this.#seen)
        ? undefined
        : { type: 'state', held: objects.state(), seen: this.#seen, upTo: sizeOf(this.#seen) },
    );
    this.connect(host.nodes);
  }

  get seen(): VersionVector {
    return this.#seen;
  }

  get lastNumber(): number {
    return this.#seen[this.#host.id] ?? 0;
  }

  connect(members: readonly string[]): void {
    this.#replicator.connect(receiversOf(this.#host, members, this.#options));
  }

  take(write: Write, done: () => void): void {
    this.#log.append(write);
    this.#log.sync(() => {
      this.#apply(write);
      this.#replicator.send();
      done();
    });
  }

  receive(from: string, body: Body): boolean {
    if (body.type === 'state') {
      this.#takeIn(body as unknown as State, () =>
        this.#host.send(from, { type: 'state_ok', upTo: body['upTo'], received: this.#seen }),
      );
      return true;
    }
    if (body.type !== 'state_ok') return false;
    if (this.#replicator.answer(from, body)) this.#replicator.send();
    return true;
  }

  isEverywhere(write: WriteId): boolean {
    return this.#replicator.isEverywhere(write);
  }

  #takeIn({ held, seen }: State, done: () => void): void {
    if (includesAll(this.#seen, seen)) {
      done();
      return;
    }
    // While the disk syncs an earlier state, it is not yet known what this one adds to it, so all of it is kept.
    const news = this.#syncing > 0 ? held : this.#objects.newsIn(held, this.#seen, seen);
    const state = { held: news, seen };
    this.#syncing++;
    this.#log.append(state);
    this.#log.sync(() => {
      this.#syncing--;
      this.#join(state);
      this.#replicator.send();
      done();
    });
  }

  #apply(write: Write): void {
    this.#objects.apply(write);
    this.#seen = withWrite(this.#seen, write);
  }

  #join({ held, seen }: State): void {
    this.#objects.join(held, this.#seen, this.#options.bugs.includes('join-without-context') ? {} : seen);
    this.#seen = joined(this.#seen, seen);
  }
}
