import type { Value } from 'splitbrain';
import {
  type Body,
  ErrorCode,
  type Host,
  inReplyTo,
  RecordLog,
  type Replica,
  type StartReplica,
  type Step,
} from 'splitbrain/replica';
import { Gather } from '../parts/gather.js';
import type { Commit } from './commit.js';
import { Coordinator } from './coordinator.js';
import { Copies } from './copies.js';
import { Journal } from './journal.js';
import { Merging } from './merging.js';
import type { ReplicaOptions } from './options.js';
import { type Answer, Partition } from './partition.js';
import { leadersAmong } from './placement.js';
import { procedureOf } from './procedures.js';
import { pulled, Puller } from './puller.js';
import type { Transaction } from './transaction.js';

/** Time, in milliseconds, after which a leader asks about transactions that have not ended. */
const ASK_AGAIN_MS = 100;

/** Starts a node of the store. */
export const start: StartReplica = (host, options) => new Node(host, options as unknown as ReplicaOptions);

/** A node: it coordinates transactions, leads a partition, or follows its leaders, as the options say. */
class Node implements Replica {
  readonly #host: Host;
  readonly #options: ReplicaOptions;
  readonly #gather: Gather;
  readonly #coordinator: Coordinator;
  readonly #partition: Partition;
  readonly #merging: Merging;
  readonly #copies: Copies | undefined;
  /** For each other leader the puller of its commits; none if only some nodes lead. */
  readonly #pullers = new Map<string, Puller>();
  /** True once the number of this life is durable, so that no later one has it. */
  #isReady = false;

  constructor(host: Host, options: ReplicaOptions) {
    this.#host = host;
    this.#options = options;
    const life = this.#begin();
    const journal = new Journal(host);
    this.#gather = new Gather(host, life);
    this.#coordinator = new Coordinator(host, options, journal, this.#gather, life);
    this.#partition = new Partition(host, options, journal);
    this.#merging = new Merging(host, journal, this.#partition.table);
    for (const record of journal.recovered) {
      this.#coordinator.recover(record);
      this.#partition.recover(record);
      this.#merging.recover(record);
    }
    // How transactions of earlier lives have ended is known: those without a decision were given up.
    for (const { id, coordinator } of this.#partition.open) {
      host.probe?.('a transaction that was ready to commit outlives a crash');
      if (options.bugs.includes('forget-prepared')) this.#end(id, undefined);
      else if (coordinator === host.id) this.#end(id, this.#coordinator.commitOf(id));
    }
    if (options.leaders === 'all') this.#followOthers();
    else this.#copies = new Copies(host, options, this.#gather);
    if (leadersAmong(host.nodes, options).includes(host.id)) this.#askAboutOpen();
  }

  receive(from: string, body: Body): void {
    switch (body.type) {
      case 'answer':
      case 'position_ok':
        this.#gather.answer(from, body);
        break;
      case 'step':
      case 'prepare':
        this.#takePart(from, body);
        break;
      case 'end':
        this.#end(body['id'] as string, body['at'] as number | undefined);
        break;
      case 'ask-end':
        this.#coordinator.tell(from, body['id'] as string);
        break;
      case 'pull':
        this.#host.send(from, pulled(this.#partition.commits, body['after'] as number));
        break;
      case 'pulled':
        if (this.#copies) this.#copies.receive(from, body);
        else this.#pullers.get(from)?.receive(body);
        break;
      case 'position':
        this.#reply(from, body, { type: 'position_ok', position: this.#partition.position });
        break;
      case 'inspect':
        this.#reply(from, body, { type: 'inspect_ok', value: this.#state() });
        break;
      default:
        if (body.in_reply_to === undefined) this.#serve(from, body);
    }
  }

  /** Carries out a coordinator's request in the partition of this node. */
  #takePart(from: string, body: Body): void {
    const transaction = body['transaction'] as Transaction;
    const reply = (answer: Answer): void =>
      this.#host.send(from, { type: 'answer', answer, in_reply_to: body.msg_id });
    if (body.type === 'prepare') this.#partition.prepare(transaction, body['steps'] as number, reply);
    else this.#partition.step(transaction, body['number'] as number, body['step'] as Step, reply);
  }

  #reply(to: string, request: Body, answer: Body): void {
    this.#host.send(to, inReplyTo(request, answer));
  }

  /** Runs the transaction of a client. */
  #serve(from: string, body: Body): void {
    const reply = (answer: Body): void => this.#reply(from, body, answer);
    const { type, value = null } = body;
    const procedure = procedureOf(type, value as Value);
    if (!procedure) {
      const known = 'txn, selection, shift, transfer, multi-read, inspect';
      reply({
        type: 'error',
        code: ErrorCode.notSupported,
        text: `unknown request ${type}; known: ${known}`,
      });
    } else if (!this.#isReady) {
      reply({ type: 'error', code: ErrorCode.temporarilyUnavailable, text: 'the node is starting' });
    } else if (body['at'] === 'follower' && this.#copies) this.#copies.run(procedure, reply);
    else this.#coordinator.run(procedure, reply);
  }

  /** Ends a transaction in the partition of this node. */
  #end(id: string, at: number | undefined): void {
    // Commits of other leaders have come since the decision, and have later numbers.
    const isLate = at !== undefined && this.#options.leaders === 'all';
    this.#partition.end(id, isLate ? this.#coordinator.nextCommit() : at);
  }

  /** Returns what the node holds of each key. */
  #state(): Value {
    const values = this.#copies?.values ?? this.#partition.table.values();
    return Object.fromEntries(values.map(([key, value]) => [key, { value }]));
  }

  /** Returns the number of this life, which is different from all others, and makes it durable. */
  #begin(): number {
    const lives = new RecordLog<number>(this.#host, 'lives');
    const life = (lives.recover().at(-1) ?? 0) + 1;
    lives.append(life);
    lives.sync(() => {
      this.#isReady = true;
    });
    return life;
  }

  /** Asks how transactions have ended of which nothing was heard for a while, again and again. */
  #askAboutOpen(before: ReadonlySet<string> = new Set()): void {
    for (const { id, coordinator } of this.#partition.open) {
      if (before.has(id)) this.#host.send(coordinator, { type: 'ask-end', id });
    }
    const open = new Set(this.#partition.open.map(({ id }) => id));
    this.#host.after(ASK_AGAIN_MS, () => this.#askAboutOpen(open));
  }

  #followOthers(): void {
    for (const leader of this.#host.nodes) {
      if (leader === this.#host.id) continue;
      const position = this.#merging.positionOf(leader);
      const take = (commit: Commit): void =>
        this.#merging.take(leader, commit, this.#coordinator.nextCommit(commit.at));
      this.#pullers.set(leader, new Puller(this.#host, leader, this.#options.pullMs, position, take));
    }
  }
}
