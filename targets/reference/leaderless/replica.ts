import {
  type Body,
  ErrorCode,
  type Host,
  inReplyTo,
  RecordLog,
  type Replica,
  type StartReplica,
} from 'splitbrain/replica';
import { Gather } from '../parts/gather.js';
import { answerOf, type Outcome } from './answers.js';
import { AntiEntropy } from './anti-entropy.js';
import { type Cell, isRegister, valueOf } from './cell.js';
import { type Change, changeNames } from './changes.js';
import { Changing } from './changing.js';
import { Coordinator } from './coordinator.js';
import { Hints } from './hints.js';
import { Members } from './members.js';
import type { ReplicaOptions } from './options.js';
import { Quorums } from './quorums.js';
import { serveRequest } from './serve-request.js';
import { Storage } from './storage.js';
import { Tombstones } from './tombstones.js';

/** Starts a replica of the leaderless store, which is also a coordinator for its clients. */
export const start: StartReplica = (host, given) =>
  new LeaderlessReplica(host, given as unknown as ReplicaOptions);

class LeaderlessReplica implements Replica {
  readonly #host: Host;
  readonly #storage: Storage;
  readonly #gather: Gather;
  readonly #coordinator: Coordinator;
  readonly #changing: Changing;
  readonly #hints: Hints | undefined;
  readonly #antiEntropy: AntiEntropy;
  readonly #members: Members;
  readonly #quorums: Quorums;
  readonly acceptsCorrupted: boolean;
  /** For a planted bug: true if it does not want to know what others have seen. */
  readonly #joinsBlindly: boolean;
  /** True once the number of this life is durable. */
  #isReady = false;

  constructor(host: Host, options: ReplicaOptions) {
    const bugs = new Set(options.bugs);
    this.#host = host;
    this.acceptsCorrupted = bugs.has('skip-checksum');
    this.#joinsBlindly = bugs.has('join-without-context');
    const tombstones = new Tombstones(host, options.tombstoneMs, (key, cell) =>
      this.#storage.forget(key, cell),
    );
    this.#storage = new Storage(host, bugs, tombstones);
    this.#members = new Members(host, options, bugs, this.#storage, (epoch) => this.#gather.beginAnew(epoch));
    const { membership } = this.#members;
    const life = this.#begin();
    this.#gather = new Gather(host, life);
    this.#quorums = new Quorums(
      options,
      () => membership.members,
      host.id,
      bugs.has('inconsistent-ring') ? host.id : '',
    );
    const epoch = (): number => membership.epoch;
    this.#hints =
      options.handoff === 'none'
        ? undefined
        : new Hints(host, options, bugs, this.#storage, this.#gather, this.#quorums, epoch);
    let writes = 0;
    this.#coordinator = new Coordinator({
      options,
      bugs,
      quorums: this.#quorums,
      gather: this.#gather,
      epoch,
      isReady: () => this.#isReady,
      nextTag: () => (bugs.has('reuse-writer') ? host.id : `${host.id}.${life}.${++writes}`),
      wallMs: () => host.clock.wall(),
      probe: (name) => host.probe?.(name),
      ...(options.handoff === 'hints' && { keepFor: this.#keepFor.bind(this) }),
    });
    this.#changing = new Changing(host.id, options, bugs, this.#storage, this.#coordinator);
    this.#antiEntropy = new AntiEntropy(
      host,
      options,
      bugs,
      this.#storage,
      this.#quorums,
      () => membership.members,
    );
  }

  /** Returns the number of this life, which is different from all others, and makes it durable. */
  #begin(): number {
    const lives = new RecordLog<number>(this.#host, 'boots');
    const life = (lives.recover().at(-1) ?? 0) + 1;
    lives.append(life);
    lives.sync(() => {
      this.#isReady = true;
    });
    return life;
  }

  #keepFor(nodes: readonly string[], key: string, cell: Cell): void {
    this.#storage.store(key, cell, () => {
      for (const node of nodes) this.#hints?.keep(key, node, () => {});
    });
  }

  receive(from: string, body: Body): void {
    switch (body.type) {
      case 'query': {
        if (!this.#members.mayAnswer(from, body)) break;
        const { key, epoch, for: owner, msg_id } = body;
        const cell = this.#storage.get(key as string);
        // Most messages are these answers and those to `store`, so they are complete from the start.
        if (msg_id !== undefined)
          this.#host.send(from, { type: 'query_ok', cell, epoch, for: owner, in_reply_to: msg_id });
        break;
      }
      case 'store':
        this.#store(from, body);
        break;
      case 'query_ok':
      case 'store_ok':
        this.#gather.answer(from, body);
        break;
      case 'inspect':
        this.#reply(from, body, { type: 'inspect_ok', value: this.#inspected() });
        break;
      default:
        if (changeNames.includes(body.type)) this.#change(from, body);
        else if (!serveRequest(this.#coordinator, body, (answer) => this.#reply(from, body, answer))) {
          this.#receiveOther(from, body);
        }
    }
  }

  #store(from: string, body: Body): void {
    const {
      key,
      cell: given,
      for: owner,
      isBlind,
    } = body as unknown as {
      readonly key: string;
      readonly cell: Cell;
      readonly for?: string;
      readonly isBlind?: true;
    };
    if (!this.#members.mayStore(from, body)) return;
    const cell = this.#joinsBlindly && !isRegister(given) ? { ...given, seen: {} } : given;
    const stored = (): void => {
      // A new member that has copied this node's data in the meantime does not have this write.
      if (!this.#members.mayStore(from, body)) return;
      const { epoch, msg_id } = body;
      if (msg_id !== undefined)
        this.#host.send(from, { type: 'store_ok', epoch, for: owner, in_reply_to: msg_id });
    };
    this.#storage.store(
      key,
      cell,
      () => {
        if (owner === undefined || !this.#hints) stored();
        else this.#hints.keep(key, owner, stored);
      },
      isBlind,
    );
  }

  #change(from: string, body: Body): void {
    const key = body['key'] as string;
    const change = { ...body, f: body.type } as unknown as Change;
    if (!this.#quorums.placementOf(key).homes.includes(this.#host.id)) {
      this.#answer(from, body, { ok: false, why: 'elsewhere' }, () => ({ type: '' }));
      return;
    }
    this.#changing.change(key, change, (outcome) =>
      this.#answer(from, body, outcome, ({ id }) => ({ type: `${body.type}_ok`, id })),
    );
  }

  #receiveOther(from: string, body: Body): void {
    if (this.#antiEntropy.receive(from, body)) return;
    if (this.#members.receive(from, body, (answer) => this.#reply(from, body, answer))) return;
    this.#reply(from, body, {
      type: 'error',
      code: ErrorCode.notSupported,
      text: `unknown request ${body.type}; known: read, write, multi-read, open, ${changeNames.join(', ')}, inspect, members`,
    });
  }

  /** Returns what this replica holds of each key. */
  #inspected(): Readonly<Record<string, unknown>> {
    return Object.fromEntries(
      [...this.#storage.cells].map(([key, cell]) => [
        key,
        isRegister(cell) ? cell : { value: valueOf(cell) },
      ]),
    );
  }

  /**
   * @param answer must be made for this call: it is completed in place, because copying each answer would be
   *   expensive
   */
  #reply(to: string, request: Body, answer: Body): void {
    if (request.msg_id !== undefined) this.#host.send(to, inReplyTo(request, answer));
  }

  #answer<T>(to: string, request: Body, outcome: Outcome<T>, inWords: (result: T) => Body): void {
    this.#reply(to, request, answerOf(outcome, inWords));
  }
}
