/**
 * Requests that await a result, by ID. Each is settled at most once, so late and duplicate responses are ignored.
 * `Request` is whatever else the owner needs to remember about one.
 */
export class PendingRequests<Result, Request = undefined> {
  readonly #pending = new Map<
    number,
    { readonly request: Request; readonly done: (result: Result) => void }
  >();

  get size(): number {
    return this.#pending.size;
  }

  /** The pending requests, oldest first. */
  get requests(): Request[] {
    return [...this.#pending.values()].map(({ request }) => request);
  }

  add(id: number, request: Request, done: (result: Result) => void): void {
    this.#pending.set(id, { request, done });
  }

  get(id: number): Request | undefined {
    return this.#pending.get(id)?.request;
  }

  settle(id: number, result: Result): void {
    const entry = this.#pending.get(id);
    this.#pending.delete(id);
    entry?.done(result);
  }

  /** Settles the requests that are pending now and that match the filter. */
  settleAll(result: Result, filter: (request: Request) => boolean = () => true): void {
    for (const [id, { request }] of [...this.#pending]) if (filter(request)) this.settle(id, result);
  }
}
