import { connect, type Socket } from 'node:net';
import type { Address } from '../../base/address.js';
import type { LinkCondition } from './link-condition.js';
import { OneWay } from './one-way.js';
import { Transmission } from './transmission.js';

/** The server to which a connection is relayed, and the links that it uses. */
export interface Route {
  readonly target: Address;
  /** Link to the target, and the link back. */
  readonly there: LinkCondition;
  readonly back: LinkCondition;
}

/** An accepted connection, and the connection to the server that is opened for it when the links allow it. */
export class RelayedConnection {
  readonly #route: Route;
  readonly #near: Socket;
  #far: Socket | undefined;
  readonly #opening: Transmission;
  #ways: readonly OneWay[] = [];

  /**
   * @param near accepted connection, not read yet
   * @param closed called when both connections are closed
   */
  constructor(near: Socket, route: Route, closed: () => void) {
    this.#near = near;
    this.#route = route;
    const { there, back } = route;
    this.#opening = new Transmission([there, back], {
      arrived: () => this.#dial(closed),
      givenUp: () => near.resetAndDestroy(),
    });
    near.on('error', () => {});
    near.once('close', () => {
      this.#opening.stop();
      if (!this.#far || this.#far.destroyed) closed();
    });
    if (there.isSound && back.isSound) this.#dial(closed);
    else this.#opening.send(there.drawDelayMs() + back.drawDelayMs());
  }

  /** Closes both connections at once. */
  end(): void {
    this.#opening.stop();
    for (const way of this.#ways) way.stop();
    this.#near.destroy();
    this.#far?.destroy();
  }

  #dial(closed: () => void): void {
    const near = this.#near;
    const { target, there, back } = this.#route;
    const far = connect({ ...target, allowHalfOpen: true, noDelay: true });
    this.#far = far;
    far.on('error', () => {});
    far.once('close', () => {
      // Nobody listens at the target any more. Only a reset can tell that to the near side.
      if (this.#ways.length === 0) near.resetAndDestroy();
      if (near.destroyed) closed();
    });
    far.once('connect', () => {
      this.#ways = [new OneWay(near, far, there), new OneWay(far, near, back)];
      near.resume();
    });
  }
}
