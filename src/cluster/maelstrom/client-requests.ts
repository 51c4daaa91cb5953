import type { RequestResult } from '../../api/cluster.js';
import type { Body } from '../../api/message.js';
import type { RealTime } from '../real-time.js';

interface Pending {
  readonly client: string;
  readonly node: string;
  isDelivered: boolean;
  readonly callOff: () => void;
  readonly done: (result: RequestResult) => void;
}

/** The clients' pending requests, by message id. */
export class ClientRequests {
  readonly #time: RealTime;
  readonly #pending = new Map<number, Pending>();

  constructor(time: RealTime) {
    this.#time = time;
  }

  /** Waits for the answer to a request. `done` is called exactly once, at the latest after `timeoutMs`. */
  wait(
    id: number,
    client: string,
    node: string,
    timeoutMs: number,
    done: (result: RequestResult) => void,
  ): void {
    const callOff = this.#time.after(timeoutMs, () => this.#settle(id, { kind: 'timeout' }));
    this.#pending.set(id, { client, node, isDelivered: false, callOff, done });
  }

  /** Records that a request has arrived at its node. If no process was there to receive it, the request is refused. */
  arrived(id: number, isDelivered: boolean): void {
    const request = this.#pending.get(id);
    if (request && isDelivered) request.isDelivered = true;
    else this.#settle(id, { kind: 'refused' });
  }

  /** Ends a request with its answer. A late or duplicate answer is ignored. */
  answered(client: string, id: number, body: () => Body): void {
    if (this.#pending.get(id)?.client === client) this.#settle(id, { kind: 'reply', body: body() });
  }

  /** Resets the requests that a node received before it ended, because they will never be answered. */
  breakAll(node: string): void {
    for (const [id, request] of [...this.#pending]) {
      if (request.node === node && request.isDelivered) this.#settle(id, { kind: 'reset' });
    }
  }

  #settle(id: number, result: RequestResult): void {
    const request = this.#pending.get(id);
    if (!request) return;
    this.#pending.delete(id);
    request.callOff();
    request.done(result);
  }
}
