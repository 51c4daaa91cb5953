/** Serializes the updates of each key, so that every read-modify-write sees the result of the previous one. */
export class KeyedMutex {
  /** The tasks that are waiting for each locked key. */
  readonly #queues = new Map<string, (() => void)[]>();

  /** Runs a task once the previous task for the key has called `unlock`. */
  lock(key: string, task: (unlock: () => void) => void): void {
    const run = (): void => task(() => this.#unlock(key));
    const queue = this.#queues.get(key);
    if (queue) queue.push(run);
    else {
      this.#queues.set(key, []);
      run();
    }
  }

  #unlock(key: string): void {
    const next = this.#queues.get(key)?.shift();
    if (next) next();
    else this.#queues.delete(key);
  }
}
