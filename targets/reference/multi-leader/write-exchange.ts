import type { Body, Host } from 'splitbrain/replica';
import { includes, type VersionVector, type WriteId } from '../parts/version-vector.js';
import { type Batch, Replicator } from './courier.js';
import { CausalDelivery } from './delivery.js';
import type { Exchange } from './exchange.js';
import type { ReplicaOptions } from './options.js';
import { forwards, leaderOf, receiversOf } from './topology.js';
import { WriteLog } from './write-log.js';
import type { Carried, Write } from './write.js';

/** Maximum number of writes in a message. */
const BATCH = 50;

/** Number of times that a write is sent on before a leader drops it: enough to see that it would never end. */
export const MAX_HOPS = 128;

/** Sends every write to the neighbours, which send it on if the topology has longer paths. */
export class WriteExchange implements Exchange {
  readonly #host: Host;
  readonly #options: ReplicaOptions;
  readonly #log: WriteLog;
  readonly #delivery: CausalDelivery;
  readonly #replicator: Replicator;
  /** For each neighbour, the number of entries of the log that need no more attention. */
  readonly #done = new Map<string, number>();

  /** @param apply called for each write when its turn has come, also during recovery */
  constructor(host: Host, options: ReplicaOptions, apply: (write: Write) => void) {
    this.#host = host;
    this.#options = options;
    const { bugs } = options;
    this.#log = new WriteLog(host, bugs.includes('send-before-fsync'));
    this.#delivery = new CausalDelivery(
      options.delivery === 'causal',
      apply,
      bugs.includes('drop-buffered-writes'),
    );
    for (const { write } of this.#log.entries) {
      if (write.f !== 'remove' || !bugs.includes('forget-removals')) this.#delivery.deliver(write);
    }
    this.#replicator = new Replicator(host, options.retryMs, (node, known) => this.#newsFor(node, known));
    this.connect(host.nodes);
  }

  get seen(): VersionVector {
    return this.#delivery.seen;
  }

  get lastNumber(): number {
    return this.#options.bugs.includes('reset-sequence') ? 0 : (this.#log.received[this.#host.id] ?? 0);
  }

  connect(members: readonly string[]): void {
    this.#done.clear();
    this.#replicator.connect(receiversOf(this.#host, members, this.#options));
  }

  take(write: Write, done: () => void): void {
    this.#log.append({ write, via: [this.#host.id], hops: 0 });
    if (this.#options.bugs.includes('send-before-fsync')) this.#replicator.send();
    if (this.#options.bugs.includes('ack-before-fsync')) {
      this.#delivery.deliver(write);
      this.#log.sync(() => this.#replicator.send());
      done();
      return;
    }
    this.#log.sync(() => {
      this.#delivery.deliver(write);
      this.#replicator.send();
      done();
    });
  }

  receive(from: string, body: Body): boolean {
    if (body.type === 'carry') {
      this.#takeIn(body['writes'] as readonly Carried[], (received) =>
        this.#host.send(from, { type: 'carry_ok', upTo: body['upTo'], received }),
      );
      return true;
    }
    if (body.type !== 'carry_ok') return false;
    const batch = this.#replicator.answer(from, body);
    if (batch) this.#done.set(from, batch.upTo);
    this.#replicator.send();
    return true;
  }

  isEverywhere(write: WriteId): boolean {
    return this.#replicator.isEverywhere(write);
  }

  /** Takes in writes that another leader has sent, and calls back with all that this one has. */
  #takeIn(carried: readonly Carried[], done: (received: VersionVector) => void): void {
    const news = carried.filter(({ write }) => this.#options.tags === 'off' || !this.#log.has(write));
    if (news.length < carried.length) this.#host.probe?.('a write comes again');
    for (const write of news) this.#log.append(this.#arrived(write));
    const { received } = this.#log;
    this.#log.sync(() => {
      for (const { write } of news) {
        if (!this.#delivery.deliver(write)) this.#host.probe?.('a write waits for others');
      }
      this.#replicator.send();
      // With writes=unanimous the answer means that the write is shown here. Without one, the sender tries again.
      const isShown = (): boolean => carried.every(({ write }) => includes(this.seen, write));
      if (this.#options.writes !== 'unanimous' || isShown()) done(received);
    });
  }

  /** Returns a write as this leader sends it on. */
  #arrived({ write, via, hops }: Carried): Carried {
    const passed = hops + 1;
    // Each doubling is told, so that a loop does not fill the log of the node.
    if (passed >= this.#host.nodes.length && Number.isInteger(Math.log2(passed))) {
      this.#host.log(`write ${write.number} of ${write.origin} was sent on ${passed} times`);
    }
    return { write, via: this.#options.tags === 'on' ? [...via, this.#host.id] : via, hops: passed };
  }

  #newsFor(node: string, known: VersionVector | undefined): Batch | undefined {
    const { entries, durable } = this.#log;
    let index = this.#done.get(node) ?? 0;
    if (known && index >= durable) return undefined;
    const writes: Carried[] = [];
    // The first message only asks what the neighbour has.
    for (; known && index < durable && writes.length < BATCH; index++) {
      const entry = entries[index] as Carried;
      if (this.#isFor(node, known, entry)) writes.push(entry);
    }
    if (known && writes.length === 0) {
      this.#done.set(node, index);
      return undefined;
    }
    const sent = this.#options.bugs.includes('newest-only') ? writes.slice(-1) : writes;
    return { type: 'carry', writes: sent, upTo: index };
  }

  #isFor(node: string, known: VersionVector, { write, via, hops }: Carried): boolean {
    const { topology, tags, bugs } = this.#options;
    if (write.origin !== this.#host.id && !forwards(topology) && !this.#isFollower(node)) return false;
    if (hops >= MAX_HOPS || (bugs.includes('one-hop') && via.length > 2)) return false;
    return tags === 'off' || !(via.includes(node) || includes(known, write));
  }

  #isFollower(node: string): boolean {
    const { followers, bugs } = this.#options;
    const { id, nodes } = this.#host;
    return followers > 0 && leaderOf(node, nodes, followers) === id && !bugs.includes('forget-followers');
  }
}
