import type { Body, Host } from 'splitbrain/replica';
import type { Commit } from './commit.js';

/** Maximum number of commits in a message. */
const MAX_COMMITS = 100;

/** Fetches the commits of a leader again and again, in their order and each once. */
export class Puller {
  readonly #host: Host;
  readonly #leader: string;
  readonly #pullMs: number;
  readonly #take: (commit: Commit) => void;
  #position: number;

  /**
   * @param position number of commits that are there already
   * @param take takes over the next commit
   */
  constructor(host: Host, leader: string, pullMs: number, position: number, take: (commit: Commit) => void) {
    this.#host = host;
    this.#leader = leader;
    this.#pullMs = pullMs;
    this.#position = position;
    this.#take = take;
    this.#pullLater();
  }

  /** Number of commits that were taken over. */
  get position(): number {
    return this.#position;
  }

  /** Takes over the commits in a leader's answer. */
  receive(body: Body): void {
    const after = body['after'] as number;
    const commits = body['commits'] as readonly Commit[];
    if (after > this.#position) return;
    const isNews = after + commits.length > this.#position;
    while (this.#position < after + commits.length) this.#take(commits[this.#position++ - after] as Commit);
    // A full batch means a backlog. Without this, the time to catch up would grow with the backlog times pullMs.
    if (isNews && commits.length === MAX_COMMITS) this.#request();
  }

  #request(): void {
    this.#host.send(this.#leader, { type: 'pull', after: this.#position });
  }

  #pullLater(): void {
    this.#host.after(2 * this.#pullMs * this.#host.random(), this.#pull);
  }

  readonly #pull = (): void => {
    this.#request();
    this.#pullLater();
  };
}

/** Returns the answer of a leader to a request for its commits after a position. */
export const pulled = (commits: readonly Commit[], after: number): Body => ({
  type: 'pulled',
  after,
  commits: commits.slice(after, after + MAX_COMMITS),
});
