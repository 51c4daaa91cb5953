// A failure detector for the Docker engine. An engine that has died or was stopped may leave its connections open, so
// requests could hang forever. While a response is overdue, the engine is pinged to tell a slow one from a dead one.

import type Dockerode from 'dockerode';
import { anySignal } from '../../../base/timeout.js';
import { DockerError } from '../../real/errors.js';

/** The interval between pings while a response is outstanding. */
export const PING_INTERVAL_MS = 2_000;
const PING_TIMEOUT_MS = 10_000;
/** How long a request other than a build or a pull may take, even if pings succeed. */
const REQUEST_TIMEOUT_MS = 120_000;

/** Returns the HTTP status of an error response, or undefined for other errors. */
export function statusOf(error: unknown): number | undefined {
  const { statusCode } = error as { statusCode?: unknown };
  return typeof statusCode === 'number' ? statusCode : undefined;
}

/** Returns the engine's error message on one line, without dockerode's prefix or a final period. */
export function engineMessage(error: unknown): string {
  const { json, message } = error as { json?: { message?: unknown }; message?: unknown };
  const text = String(json?.message ?? message ?? error).trim();
  return text.replace(/\s*\n\s*/g, ' ').replace(/\.$/, '');
}

/** Returns an error's code, or else its message. */
export const codeOf = (error: unknown): string =>
  (error as NodeJS.ErrnoException).code ?? engineMessage(error);

const engineError = (address: string, problem: string): DockerError =>
  new DockerError(
    `The Docker engine at ${address} ${problem}. Restart it if necessary, then run "splitbrain clean".`,
  );

/** Tracks the outstanding responses of an engine, and aborts them if it is gone. */
export class EngineWatch {
  readonly #address: string;
  readonly #ping: (signal: AbortSignal) => Promise<unknown>;
  readonly #outstanding = new Set<AbortController>();
  #pingTimer: NodeJS.Timeout | undefined;
  /** Whether the last ping failed. */
  #isLost = false;

  constructor(address: string, ping: (signal: AbortSignal) => Promise<unknown>) {
    this.#address = address;
    this.#ping = ping;
  }

  /**
   * Registers an outstanding response. `signal` is aborted with a DockerError if it will not arrive, and `settled` must
   * be called in either case.
   */
  expect(timeoutMs = REQUEST_TIMEOUT_MS): { readonly signal: AbortSignal; readonly settled: () => void } {
    const controller = new AbortController();
    const timeOut = (): void =>
      controller.abort(
        engineError(this.#address, `is running, but did not complete a request within ${timeoutMs / 1000} s`),
      );
    const timer = Number.isFinite(timeoutMs) ? setTimeout(timeOut, timeoutMs) : undefined;
    const settled = (): void => {
      clearTimeout(timer);
      this.#outstanding.delete(controller);
      if (this.#outstanding.size > 0) return;
      clearTimeout(this.#pingTimer);
      this.#pingTimer = undefined;
    };
    this.#outstanding.add(controller);
    this.#schedulePing();
    return { signal: controller.signal, settled };
  }

  #schedulePing(): void {
    this.#pingTimer ??= setTimeout(() => void this.#check(), this.#isLost ? 0 : PING_INTERVAL_MS);
  }

  async #check(): Promise<void> {
    // Cleanup after an engine was lost should fail fast.
    const timeoutMs = this.#isLost ? PING_INTERVAL_MS / 2 : PING_TIMEOUT_MS;
    const waiting = [...this.#outstanding];
    const timeout = AbortSignal.timeout(timeoutMs);
    try {
      await this.#ping(timeout);
      this.#isLost = false;
    } catch (error) {
      // An engine that responds with an error is alive.
      this.#isLost = statusOf(error) === undefined;
      const problem = timeout.aborted
        ? `has not responded for ${timeoutMs / 1000} s`
        : `is gone (${codeOf(error)})`;
      if (this.#isLost)
        for (const controller of waiting) controller.abort(engineError(this.#address, problem));
    } finally {
      this.#pingTimer = undefined;
      if (this.#outstanding.size > 0) this.#schedulePing();
    }
  }
}

/** Watches all future requests of a modem. Broken connections and garbled responses also become DockerErrors. */
export function watchModem(modem: Dockerode['modem'], address: string): EngineWatch {
  const dial = modem.dial.bind(modem);
  const ping = (abortSignal: AbortSignal): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const options = { path: '/_ping', method: 'GET', statusCodes: { 200: true }, abortSignal };
      dial(options, (error, result) => (error ? reject(error) : resolve(result)));
      // The modem does not call back if the connection breaks in the middle of a response.
      abortSignal.addEventListener('abort', () => reject(abortSignal.reason as Error));
    });
  const watch = new EngineWatch(address, ping);

  modem.dial = (options, callback = () => {}) => {
    // A build or a pull may take arbitrarily long to send its first byte.
    const { signal, settled } = watch.expect(options.isStream ? Infinity : undefined);
    let isFinished = false;
    const finish: typeof callback = (error, result) => {
      if (isFinished) return;
      isFinished = true;
      settled();
      callback(error, result);
    };
    signal.addEventListener('abort', () => finish(signal.reason as Error, null));
    dial({ ...options, abortSignal: anySignal(options.abortSignal, signal) }, (error, result) => {
      if (error !== null && statusOf(error) === undefined && !options.abortSignal?.aborted) {
        return finish(engineError(address, `closed the connection (${codeOf(error)})`), null);
      }
      // The modem returns a response that is not JSON as a buffer.
      if (options.isStream || !Buffer.isBuffer(result) || result.length === 0) return finish(error, result);
      const start = JSON.stringify(result.toString('utf8', 0, 60));
      const message = `The Docker engine at ${address} sent a response that is not JSON (${start}). Check that DOCKER_HOST points to an engine.`;
      finish(new DockerError(message), null);
    });
  };
  return watch;
}
