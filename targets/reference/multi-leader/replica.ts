import {
  type Body,
  ErrorCode,
  type Host,
  inReplyTo,
  isError,
  type Replica,
  type StartReplica,
} from 'splitbrain/replica';
import { Turns } from '../parts/turns.js';
import { nameOf, withWrite } from '../parts/version-vector.js';
import { Agreement } from './agreement.js';
import type { Exchange } from './exchange.js';
import { Members } from './members.js';
import type { ConflictRule } from './objects/conflict-rules.js';
import { kindsByChange } from './objects/kinds.js';
import { isRefusal, type ObjectKind, refusal } from './objects/object-kind.js';
import { Objects } from './objects/objects.js';
import type { ReplicaOptions } from './options.js';
import { Stamps } from './stamps.js';
import { StateExchange } from './state-exchange.js';
import { leaderOf } from './topology.js';
import { WriteExchange } from './write-exchange.js';
import type { Write } from './write.js';

/** Starts a leader, which takes writes from its clients and exchanges them with the other leaders. */
export const start: StartReplica = (host, options) => startWith(host, options);

/** Starts a leader with a project's own rule for conflicts of registers. */
export const startWith = (
  host: Host,
  options: Readonly<Record<string, unknown>>,
  rule?: ConflictRule,
): Replica => new Leader(host, options as unknown as ReplicaOptions, rule);

/** An answer to a client. It must be made for this client alone, because it is completed in place. */
interface Answer extends Body {
  in_reply_to?: number | undefined;
}

type Reply = (answer: Answer) => void;

class Leader implements Replica {
  readonly #host: Host;
  readonly #options: ReplicaOptions;
  readonly #kinds: ReadonlyMap<string, ObjectKind>;
  readonly #objects: Objects;
  readonly #stamps: Stamps;
  readonly #exchange: Exchange;
  readonly #agreement: Agreement;
  readonly #members: Members;
  /** False while it recovers what its disk holds. */
  #isReady = false;
  /** Number of its last write. */
  #number: number;
  /** Writes of which all leaders must say that they have them, with what happens then. */
  readonly #spreading = new Map<Write, () => void>();
  /** Each change of a key begins from what the last one left. */
  readonly #turns = new Turns();

  constructor(host: Host, options: ReplicaOptions, rule: ConflictRule | undefined) {
    this.#host = host;
    this.#options = options;
    const bugs = new Set(options.bugs);
    this.#stamps = new Stamps(host.clock, options.clock === 'hybrid');
    this.#kinds = kindsByChange({ node: host.id, nodes: host.nodes, options, bugs }, rule);
    this.#objects = new Objects(this.#kinds, (write) => this.#applied(write));
    this.#exchange =
      options.exchange === 'states'
        ? new StateExchange(host, options, this.#objects)
        : new WriteExchange(host, options, (write) => this.#objects.apply(write));
    this.#number = this.#exchange.lastNumber;
    const before = { origin: host.id, number: this.#number };
    this.#agreement = new Agreement(
      host,
      () => this.#exchange.isEverywhere(before),
      bugs.has('single-approval') ? 1 : host.nodes.length - 1,
    );
    this.#members = new Members(host, (members) => this.#exchange.connect(members));
    this.#isReady = true;
  }

  receive(from: string, body: Body): void {
    if (this.#exchange.receive(from, body)) {
      this.#finishSpreading();
      return;
    }
    const reply = (answer: Answer): void => {
      if (body.msg_id !== undefined) this.#host.send(from, inReplyTo(body, answer));
    };
    if (body.type === 'members' && this.#options.writes === 'unanimous') {
      const why = 'with writes=unanimous every leader must have each write, so none can be left out';
      reply(refusal(ErrorCode.notSupported, why));
      return;
    }
    if (this.#members.receive(from, body, reply) || this.#agreement.receive(from, body)) return;
    if (!this.#kinds.has(body.type)) this.#answer(body, reply);
    else this.#turns.take(body['key'] as string, (finish) => this.#change(body, reply, finish));
  }

  /** Answers a request that changes nothing. */
  #answer(body: Body, reply: Reply): void {
    const key = body['key'] as string;
    const type = `${body.type}_ok`;
    const ok = (value: unknown): void => reply({ type, value });
    switch (body.type) {
      case 'read':
        ok(this.#objects.value(key));
        break;
      case 'multi-read':
        ok(
          Object.fromEntries(
            Object.keys(body['value'] as object).map((one) => [one, this.#objects.value(one)]),
          ),
        );
        break;
      case 'multi-write':
        this.#writeAll(Object.entries(body['value'] as Readonly<Record<string, unknown>>), 0, reply);
        break;
      case 'open':
        reply({ type, value: this.#objects.versions(key), seen: this.#objects.held(key).map(nameOf) });
        break;
      case 'look-up': {
        const rows = (this.#objects.value(key) ?? {}) as Readonly<Record<string, unknown>>;
        ok({ id: body['id'], row: rows[String(body['id'])] ?? null });
        break;
      }
      case 'inspect':
        ok(this.#objects.all());
        break;
      default:
        reply(
          refusal(
            ErrorCode.notSupported,
            `unknown request ${body.type}; known: read, multi-read, open, look-up, inspect, ${[...this.#kinds.keys()].join(', ')}`,
          ),
        );
    }
  }

  /** Carries out a client's change, after asking all other leaders if the options say so. */
  #change(body: Body, answered: Reply, finish: () => void): void {
    const reply = (answer: Body): void => {
      answered(answer);
      finish();
    };
    if (this.#options.writes !== 'unanimous') {
      this.#write(body, reply, (_write, answer) => reply(answer));
      return;
    }
    const key = body['key'] as string;
    this.#agreement.ask(key, (consent) => {
      if (consent === 'busy') reply(refusal(ErrorCode.txnConflict, 'another leader is writing it'));
      else if (consent === 'silent') {
        reply(refusal(ErrorCode.temporarilyUnavailable, 'not all leaders can be asked'));
      } else {
        const refused = (answer: Body): void => {
          this.#agreement.finish(key);
          reply(answer);
        };
        this.#write(body, refused, (write, answer) => {
          this.#spreading.set(write, () => {
            this.#agreement.finish(key);
            reply(answer);
          });
          this.#finishSpreading();
        });
      }
    });
  }

  /** Writes several records, one after the other. Each is a write of its own, and so is each conflict. */
  #writeAll(records: readonly (readonly [key: string, value: unknown])[], from: number, reply: Reply): void {
    const record = records[from];
    if (!record) {
      reply({ type: 'multi-write_ok' });
      return;
    }
    const [key, value] = record;
    const next = (answer: Body): void => {
      if (!isError(answer)) this.#writeAll(records, from + 1, reply);
      else if (from === 0) reply(answer);
      // Those before it are written, so it has not failed either.
      else reply(refusal(ErrorCode.timeout, `only ${from} of ${records.length} records were written`));
    };
    this.#turns.take(key, (finish) => this.#change({ type: 'write', key, value }, next, finish));
  }

  /** Makes a write of a client's request. */
  #write(body: Body, refused: Reply, done: (write: Write, answer: Body) => void): void {
    const { type: f, key, value = null, seen, base } = body;
    const held = this.#objects.held(key as string);
    const isStale =
      f === 'save' && !held.every((write) => (seen as readonly string[]).includes(nameOf(write)));
    if (isStale && this.#options.staleSaves === 'rejected') {
      refused(refusal(ErrorCode.preconditionFailed, 'somebody else has saved it meanwhile'));
      return;
    }
    const prepared = this.#kinds.get(f)?.prepare?.(held, f, value) ?? { value };
    if (isRefusal(prepared)) {
      refused(prepared);
      return;
    }
    const origin = this.#host.id;
    const after = withWrite(this.#exchange.seen, { origin, number: this.#number });
    const write: Write = {
      origin,
      number: ++this.#number,
      key: key as string,
      f,
      value: prepared.value,
      stamp: this.#stamps.next(),
      after,
      ...(f === 'save' && { replaces: seen as readonly string[] }),
      ...(this.#options.conflicts.startsWith('three-way') && { base }),
    };
    const answer: Body = {
      type: `${f}_ok`,
      ...('answer' in prepared && { value: prepared.answer }),
      ...(f === 'save' && { seen: [nameOf(write)] }),
    };
    this.#exchange.take(write, () => done(write, answer));
  }

  /** Runs a trigger: it counts the rows of a table in an object of its own. */
  #count(table: string): void {
    // Rows from the disk were counted when they came.
    if (!this.#isReady) return;
    // A follower's own writes reach nobody; it gets the count from its leader.
    const { id, nodes } = this.#host;
    if (leaderOf(id, nodes, this.#options.followers) !== id) return;
    const key = `${table}/count`;
    const ignored = (): void => {};
    this.#turns.take(key, (finish) => this.#write({ type: 'increment', key }, ignored, finish));
  }

  #finishSpreading(): void {
    for (const [write, done] of this.#spreading) {
      if (!this.#exchange.isEverywhere(write)) continue;
      this.#spreading.delete(write);
      done();
    }
  }

  #applied({ f, key, value, stamp, origin, number }: Write): void {
    if (!this.#options.bugs.includes('ignore-remote-clocks')) this.#stamps.see(stamp);
    const { conflicts, triggers } = this.#options;
    if (f === 'insert' && triggers !== 'none' && (triggers === 'everywhere' || origin === this.#host.id)) {
      this.#count(key);
    }
    if (f !== 'write' && f !== 'save') return;
    if (conflicts !== 'last-write-wins' && conflicts !== 'last-arrival') {
      const { length } = this.#objects.held(key);
      if (length > 1) this.#host.log(`conflict of ${key}: ${length} writes that did not know of each other`);
    } else if (f === 'write') {
      this.#host.record?.({
        key,
        version: [stamp, origin, number],
        value,
        holds: this.#objects.value(key),
      });
    }
  }
}
