import type { ClientSession, PlannedOperation } from 'splitbrain';
import type { Body } from 'splitbrain/replica';
import type { SingleLeaderOptions } from './options.js';
import { joined, NO_TOKEN, type Seen, type Token } from './token.js';

/** The node at which a read is carried out. */
export type Route =
  | { readonly at: 'leader' | 'tail' }
  /**
   * This node, which need not lead, as soon as it has what a token demands. The token is the session's own, or the
   * leader is asked for one first, because other devices of the same user may have written.
   */
  | { readonly at: string; readonly token?: 'own' | 'ask-leader' }
  /** The first of these nodes that says that it is not too far behind. */
  | { readonly at: string; readonly orElse: readonly string[]; readonly maxLagMs: number };

/**
 * Decides where a session reads, by what the session has written and seen. Each policy is a remedy against reads under
 * replication lag.
 */
export class ReadingPolicy {
  readonly #session: ClientSession;
  readonly #options: SingleLeaderOptions;
  readonly #written = new Set<string>();
  #wroteAtMs = -Infinity;
  /** Tokens by partition. */
  readonly #tokens = new Map<number, Token>();
  /** Number of times that a sticky session has moved on to the next node. */
  #moved = 0;

  constructor(session: ClientSession) {
    this.#session = session;
    this.#options = session.options as SingleLeaderOptions;
  }

  /** Returns where to read these keys. */
  route({ node }: PlannedOperation, keys: readonly string[]): Route {
    const { nodes, process, nowMs } = this.#session;
    switch (this.#options.reads) {
      case 'leader':
      case 'tail':
        return { at: this.#options.reads };
      case 'any':
        return { at: node };
      case 'own-writes-at-leader':
        return keys.some((key) => this.#written.has(key)) ? { at: 'leader' } : { at: node };
      case 'leader-after-write':
        return nowMs() - this.#wroteAtMs < this.#options.leaderForMs ? { at: 'leader' } : { at: node };
      case 'token':
      case 'position-token':
      case 'wall-clock-token':
        return { at: node, token: 'own' };
      case 'central-token':
        return { at: node, token: 'ask-leader' };
      case 'fresh': {
        const place = nodes.indexOf(node);
        const orElse = [...nodes.slice(place + 1), ...nodes.slice(0, Math.max(0, place))];
        return { at: node, orElse, maxLagMs: this.#options.maxLagMs };
      }
      case 'sticky':
        return { at: nodes[(process + this.#moved) % nodes.length] as string };
    }
  }

  /** Returns a request to write, which says whether it waits for enough copies. */
  asWrite(request: Body): Body {
    const { options, process } = this.#session;
    return options['synchronousCommit'] === 'even-sessions' && process % 2 === 1
      ? { ...request, waits: false }
      : request;
  }

  /** Returns what a replica of a partition must have before the session reads there. */
  token(partition: number): Token {
    return this.#tokens.get(partition) ?? NO_TOKEN;
  }

  /** Returns what the session has seen in all partitions except one. */
  seenBeside(partition: number): Seen {
    const others = [...this.#tokens].filter(([other]) => other !== partition);
    return Object.fromEntries(others.map(([other, { positions }]) => [other, positions]));
  }

  /** Records a write that was acknowledged or may have taken effect. */
  wrote(key: string | undefined, partition: number, token: Token): void {
    if (key !== undefined) this.#written.add(key);
    this.#wroteAtMs = this.#session.nowMs();
    this.#tokens.set(partition, joined(this.token(partition), token));
  }

  /**
   * Records an answered read. If tokens demand it, the replica had everything that the session had seen before.
   * @param after what the writers of the rows had seen, if that is tracked
   */
  hasRead(partition: number, { positions }: Token, after?: Seen): void {
    const before = this.token(partition);
    // Reads of several partitions run at the same time, so the session may have seen something newer since it sent this
    // one.
    const covers = before.positions.every(({ at }) => at <= (positions[0]?.at ?? 0));
    const { wallMs } = before;
    const newest = wallMs === undefined ? { positions } : { positions, wallMs };
    this.#tokens.set(partition, covers ? newest : joined(before, { positions }));
    if (!after) return;
    for (const [other, seen] of Object.entries(after)) {
      this.#tokens.set(Number(other), joined(this.token(Number(other)), { positions: seen }));
    }
  }

  /** Records that the node at which the session reads did not answer. */
  unanswered(): void {
    this.#moved++;
  }
}
