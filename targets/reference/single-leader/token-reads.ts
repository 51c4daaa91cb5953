import type { ErrorBody, Timer } from 'splitbrain/replica';
import { unavailable } from '../parts/replica-context.js';
import type { RaftNode } from './messages.js';
import type { Token } from './token.js';

/** Called when a read can be served, or with the error to return instead. */
type Done = (error?: ErrorBody) => void;

/** Delays reads until the replica has caught up to their session tokens. */
export class TokenReads {
  readonly #node: RaftNode;
  readonly #asOfMs: () => number;
  readonly #waiting = new Set<{ readonly token: Token; readonly timer: Timer; readonly done: Done }>();

  /** @param asOfMs returns the wall-clock time as of which the replica has applied all committed entries */
  constructor(node: RaftNode, asOfMs: () => number) {
    this.#node = node;
    this.#asOfMs = asOfMs;
  }

  wait(token: Token, done: Done): void {
    const { host, options, bugs } = this.#node;
    if (this.#hasReached(token)) {
      done(this.#verify(token));
      return;
    }
    host.probe?.('read waited for its token');
    const timer = host.after(options.waitMs, () => {
      this.#waiting.delete(read);
      if (bugs.has('read-after-token-timeout')) done();
      else done(unavailable(`the replica did not reach the session token within ${options.waitMs} ms`));
    });
    const read = { token, timer, done };
    this.#waiting.add(read);
  }

  /** Releases the reads whose tokens the replica has reached. */
  onProgress(): void {
    if (this.#waiting.size === 0) return;
    for (const read of this.#waiting) {
      if (!this.#hasReached(read.token)) continue;
      this.#waiting.delete(read);
      read.timer.cancel();
      read.done(this.#verify(read.token));
    }
  }

  #hasReached({ positions, wallMs }: Token): boolean {
    const { options, bugs, log, store } = this.#node;
    if (options.reads === 'wall-clock-token') {
      return wallMs === undefined || this.#asOfMs() - options.clockBoundMs >= wallMs;
    }
    const index = bugs.has('token-by-received') ? log.lastIndex : store.applied.at;
    return positions.every((position) => position.at <= index);
  }

  /** Returns an error if an entry that the session observed has been replaced by one from another term. */
  #verify({ positions }: Token): ErrorBody | undefined {
    const { options, log } = this.#node;
    if (options.reads === 'wall-clock-token' || options.reads === 'position-token') return undefined;
    if (positions.every((position) => log.termAt(position.at) === position.term)) return undefined;
    return unavailable('a write that the session observed was rolled back');
  }
}
