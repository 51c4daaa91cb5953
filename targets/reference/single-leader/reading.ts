import type { Value } from 'splitbrain';
import type { Body, Host } from 'splitbrain/replica';
import type { Position } from '../parts/position.js';
import type { Answer, Answers } from './answers.js';
import type { Applying } from './applying.js';
import type { SingleLeaderBug } from './bugs.js';
import type { ChainLink } from './chain-link.js';
import type { LeaderWork } from './leader-work.js';
import type { ReplicaOptions } from './options.js';
import { whenReadable } from './reads.js';
import type { ReplicatedLog } from './replicated-log.js';
import { TokenReads, type TokenRefusal } from './token-reads.js';
import { NO_TOKEN, type Seen, seenTogether, type Token } from './token.js';

/** The parts of a node from which reads are answered. */
export interface ReadSources {
  readonly log: ReplicatedLog;
  readonly applying: Applying;
  readonly link: ChainLink;
}

/** Functions that return the node's own state at the moment. */
export interface ReadingState {
  /** The node's work as a leader; undefined if it does not lead. */
  readonly work: () => LeaderWork | undefined;
  /** True if the node leads or is a member; any other node may be behind for ever. */
  readonly serves: () => boolean;
  /** Estimated lag, in milliseconds; infinite if unknown. */
  readonly lagMs: () => number;
  /** Wall-clock time up to which the node has all committed entries. */
  readonly asOfMs: () => number;
}

/**
 * Decides when a node answers a read: at once, when it has what the session saw, when it is sure that it leads, or not
 * at all.
 */
export class Reading {
  readonly #host: Host;
  readonly #options: ReplicaOptions;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  readonly #applying: Applying;
  readonly #link: ChainLink;
  readonly #state: ReadingState;
  readonly #answers: Answers;
  readonly #tokenReads: TokenReads;

  constructor(
    host: Host,
    options: ReplicaOptions,
    bugs: ReadonlySet<SingleLeaderBug>,
    { log, applying, link }: ReadSources,
    state: ReadingState,
    answers: Answers,
  ) {
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#applying = applying;
    this.#link = link;
    this.#state = state;
    this.#answers = answers;
    this.#tokenReads = new TokenReads(host, options, bugs, () => ({
      applied: bugs.has('token-by-received') ? log.last : applying.store.applied,
      termAt: (at) => log.termAt(at),
      asOfMs: state.asOfMs(),
    }));
  }

  /** Called when more entries are visible; answers reads that waited for them. */
  advanced(): void {
    this.#tokenReads.advanced();
  }

  /** Answers a read, now or when it is possible. */
  receive(from: string, request: Body): void {
    const work = this.#state.work();
    const maxLagMs = request['maxLagMs'] as number | undefined;
    const reply = (): void => this.#answers.reply(from, request, this.#answerTo(request));
    if (!this.#state.serves()) this.#answers.refuse(from, request);
    else if (!this.#applying.isSound) {
      const text = 'the log is not replayed yet to where the data that were copied make sense';
      this.#answers.unavailable(from, request, text);
    } else if (maxLagMs !== undefined && this.#state.lagMs() > maxLagMs) {
      this.#host.probe?.('a replica is too far behind for a read');
      const text = `this replica is more than ${maxLagMs} ms behind, or does not know`;
      this.#answers.unavailable(from, request, text);
    } else if (request['local'] === true) {
      this.#tokenReads.wait((request['token'] as Token | undefined) ?? NO_TOKEN, (refusal) => {
        if (refusal === undefined) reply();
        else this.#refuseToken(from, request, refusal);
      });
    } else if (!work && request['tail'] === true && this.#link.mayRead()) reply();
    else if (work && !(request['tail'] === true && work.leadership.tail)) {
      whenReadable(this.#options, this.#bugs, work.leadership, (leads) => {
        if (leads) reply();
        else {
          this.#host.probe?.('a leader cannot answer a read yet, or was replaced');
          this.#answers.refuse(from, request);
        }
      });
    } else this.#answers.refuse(from, request);
  }

  #answerTo(request: Body): Answer {
    if (request.type === 'position') return { type: 'position_ok', position: this.#applying.store.applied };
    if (request.type === 'multi-read') {
      const keys = request['keys'] as string[];
      const values = Object.fromEntries(keys.map((key) => [key, this.#value(key)]));
      return { type: 'multi-read_ok', values, ...this.#seenIn(keys) };
    }
    const key = request['key'] as string;
    const { position, after } = this.#seenIn([key]);
    return { type: 'read_ok', value: this.#value(key), position, after };
  }

  #value(key: string): Value {
    return this.#state.work()?.writes.acknowledged(key) ?? this.#applying.shown.value(key);
  }

  /**
   * Returns the position up to which these rows include the log, and what their writers had seen in other partitions,
   * if that is tracked.
   */
  #seenIn(keys: readonly string[]): { readonly position: Position; readonly after?: Seen } {
    const position = this.#applying.seenIn(keys);
    if (this.#options.dependencies !== 'tracked') return { position };
    const { store } = this.#applying;
    return { position, after: keys.map((key) => store.dependencies(key)).reduce(seenTogether, {}) };
  }

  #refuseToken(to: string, request: Body, refusal: TokenRefusal): void {
    const text =
      refusal === 'lost'
        ? 'what this session saw was taken back: it lost its leader'
        : `this replica is behind what the session saw, and was so for ${this.#options.waitMs} ms`;
    this.#answers.unavailable(to, request, text);
  }
}
