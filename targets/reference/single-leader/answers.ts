import { type Body, ErrorCode, type Host, inReplyTo } from 'splitbrain/replica';
import type { Position } from '../parts/position.js';
import type { SingleLeaderOptions } from './options.js';

/** An answer to a client. It must be made for this client alone, because it is completed in place. */
export interface Answer extends Body {
  /** Position of the log that is included in the rows that were read. */
  position?: Position;
}

/** Other nodes that a client can ask, as far as this node knows. */
export interface KnownNodes {
  /** The leader. */
  readonly leader: string | undefined;
  /** In a chain, the tail, which answers reads in the leader's place. */
  readonly tail: string | undefined;
}

/** Sends a node's answers to requests. */
export class Answers {
  readonly #host: Host;
  readonly #options: SingleLeaderOptions;
  readonly #known: () => KnownNodes;

  constructor(host: Host, options: SingleLeaderOptions, known: () => KnownNodes) {
    this.#host = host;
    this.#options = options;
    this.#known = known;
  }

  /** Answers a request if its sender expects an answer. */
  reply(to: string, request: Body, answer: Answer): void {
    if (request.msg_id !== undefined) this.#host.send(to, inReplyTo(request, answer));
  }

  /** Answers that the request had no effect, because this node cannot carry it out now. */
  unavailable(to: string, request: Body, text: string): void {
    this.reply(to, request, { type: 'error', code: ErrorCode.temporarilyUnavailable, text });
  }

  /** Answers that the request had no effect, and that the leader must be asked. */
  refuse(to: string, request: Body): void {
    const { leader, tail = leader } = this.#known();
    const text = leader === undefined ? 'nobody is known to lead' : `${leader} leads`;
    if (leader === undefined || this.#options.followers !== 'redirect') this.unavailable(to, request, text);
    else
      this.reply(to, request, { type: 'error', code: ErrorCode.temporarilyUnavailable, text, leader, tail });
  }
}
