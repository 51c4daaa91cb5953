import { Refused } from 'splitbrain';

/**
 * Maximum milliseconds until a connection is open. It is less than clients wait for an answer, so that they hear that
 * nothing was begun.
 */
export const OPEN_WITHIN_MS = 500;

/** Opening and closing of a driver's connections. */
export interface Dialling<Driver> {
  /**
   * Opens a connection, within `OPEN_WITHIN_MS`.
   * @param lost to be called when the connection has ended, whatever the reason
   */
  readonly open: (lost: () => void) => Promise<Driver>;
  readonly close: (driver: Driver) => unknown;
}

/** A client's connection to a node, which is opened when it is needed, and again after it was lost. */
export class Connection<Driver> {
  readonly #dialling: Dialling<Driver>;
  #driver: Driver | undefined;
  #opening: Promise<Driver> | undefined;
  #hasEnded = false;

  constructor(dialling: Dialling<Driver>) {
    this.#dialling = dialling;
  }

  /**
   * Returns the driver's connection.
   * @throws Refused if it cannot be opened: nothing has begun then
   */
  async open(): Promise<Driver> {
    if (this.#driver !== undefined) return this.#driver;
    if (this.#hasEnded) throw new Refused('The client was closed');
    this.#opening ??= this.#dial().finally(() => (this.#opening = undefined));
    return this.#opening;
  }

  async #dial(): Promise<Driver> {
    let driver: Driver | undefined;
    let isLost = false;
    const lost = (): void => {
      isLost = true;
      if (this.#driver === driver) this.#driver = undefined;
    };
    try {
      driver = await this.#dialling.open(lost);
    } catch (error) {
      throw new Refused('No connection', { cause: error });
    }
    if (!isLost) this.#driver = driver;
    if (this.#hasEnded) await this.close();
    return driver;
  }

  /** Closes the connection until it is needed again. */
  async close(): Promise<void> {
    const driver = this.#driver;
    this.#driver = undefined;
    if (driver !== undefined) await this.#dialling.close(driver);
  }

  /**
   * Closes the connection for good, even if it is just being opened. An operation whose time was over may still want to open one, which
   * would keep this process alive where a driver never gives up.
   */
  async end(): Promise<void> {
    this.#hasEnded = true;
    await this.close();
  }
}
