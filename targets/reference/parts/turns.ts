/** Lets the changes of each key happen one after the other. */
export class Turns {
  /** For each key that is being changed, the changes that come next. */
  readonly #queues = new Map<string, (() => void)[]>();

  /** Begins a change of a key when the one before has called `finish`. */
  take(key: string, begin: (finish: () => void) => void): void {
    const queue = this.#queues.get(key);
    const turn = (): void =>
      begin(() => {
        const next = this.#queues.get(key)?.shift();
        if (next) next();
        else this.#queues.delete(key);
      });
    if (queue) queue.push(turn);
    else {
      this.#queues.set(key, []);
      turn();
    }
  }
}
