// What clients saw during a fault. A response from a node that should be down or paused refutes the fault. Requests that
// go unserved are the only evidence for a fault that the cluster cannot measure.

import type { Completion } from '../../api/client.js';
import type { RequestResult } from '../../api/cluster.js';
import { isError } from '../../api/message.js';
import type { ActiveFaults } from './active-faults.js';

/** A signal takes a moment to arrive after the command that sends it has exited. */
const GRACE_MS = 50;

/** Unserved requests are attributed to a fault if chance would produce as many less often than this. */
const SIGNIFICANCE = 0.001;

/** A client's request. */
interface Exchange {
  /** The node that it was last sent to. */
  node: string;
  readonly sentAtMs: number;
  /** Undefined while the request is pending. */
  isServed?: boolean;
  /** Whether there is a response that certainly came from `node`. */
  isAnswered?: boolean;
  /** Whether it overlapped only one fault, and the system had recovered from the previous ones. */
  isUndisturbed: boolean;
}

interface Counts {
  sent: number;
  unserved: number;
}

/** The requests that were in progress during some interval, as they stood at its end. */
export class Sample {
  readonly #exchanges: readonly Readonly<Exchange>[];
  readonly #fromMs: number;
  readonly #toMs: number;
  readonly #baselines: ReadonlyMap<string, Counts>;

  constructor(exchanges: readonly Exchange[], fromMs: number, toMs: number, baselines: Map<string, Counts>) {
    // An earlier request may have been served before the fault took effect.
    this.#exchanges = exchanges
      .filter(({ sentAtMs, isServed }) => sentAtMs >= fromMs || !isServed)
      .map((exchange) => ({ ...exchange }));
    this.#fromMs = fromMs;
    this.#toMs = toMs;
    this.#baselines = baselines;
  }

  /** Returns the number of requests that a node answered. */
  answeredBy(node: string): number {
    return this.#exchanges.filter(
      (sent) => sent.node === node && sent.isAnswered && sent.sentAtMs >= this.#fromMs + GRACE_MS,
    ).length;
  }

  /** Returns the number of requests to a node if it served none of them, and otherwise 0. */
  silenceOf(node: string, timeoutMs: number): number {
    const { sent, unserved } = this.#count(this.#exchanges, node, timeoutMs);
    return unserved === sent ? unserved : 0;
  }

  /**
   * Returns the number of requests that a node left unserved, if no other fault can explain them and they are
   * significantly more than without faults. Otherwise returns 0.
   */
  outageOf(node: string, timeoutMs: number): number {
    const undisturbed = this.#exchanges.filter(({ isUndisturbed }) => isUndisturbed);
    const counts = this.#count(undisturbed, node, timeoutMs);
    return isSignificant(counts, this.#baselines.get(node)) ? counts.unserved : 0;
  }

  /** A request that is still pending counts as unserved after `timeoutMs`, and not at all before. */
  #count(exchanges: readonly Readonly<Exchange>[], node: string, timeoutMs: number): Counts {
    const decided = exchanges.filter(
      (sent) =>
        sent.node === node &&
        (sent.isServed !== undefined || this.#toMs - Math.max(this.#fromMs, sent.sentAtMs) >= timeoutMs),
    );
    return { sent: decided.length, unserved: decided.filter(({ isServed }) => !isServed).length };
  }
}

/** Applies the Chernoff bound for a binomial distribution. The normal rate comes from Laplace's rule of succession. */
function isSignificant({ sent, unserved }: Counts, baseline: Counts = { sent: 0, unserved: 0 }): boolean {
  const normal = (baseline.unserved + 1) / (baseline.sent + 2);
  if (unserved <= sent * normal) return false;
  const term = (count: number, rate: number): number => count && count * Math.log(count / sent / rate);
  return term(unserved, normal) + term(sent - unserved, 1 - normal) > -Math.log(SIGNIFICANCE);
}

/** Collects the outcomes of client requests. */
export class Responses {
  readonly #nowMs: () => number;
  readonly #active: ActiveFaults;
  readonly #pending = new Set<Exchange>();
  readonly #open = new Set<Exchange[]>();
  /** For each node, the requests that overlapped no fault. */
  readonly #baselines = new Map<string, Counts>();
  /** Whether a request has been served since the last fault healed. */
  #hasRecovered = true;

  constructor(nowMs: () => number, active: ActiveFaults) {
    this.#nowMs = nowMs;
    this.#active = active;
  }

  /** Notes a request. Returns the function to call with its result. */
  sent(node: string): (result: RequestResult) => void {
    const { epoch, size: faults } = this.#active;
    const isUndisturbed = faults === 1 && this.#hasRecovered;
    const exchange: Exchange = { node, sentAtMs: this.#nowMs(), isUndisturbed };
    this.#pending.add(exchange);
    for (const exchanges of this.#open) exchanges.push(exchange);
    return (result) => {
      this.#pending.delete(exchange);
      Object.assign(exchange, interpret(node, result));
      if (epoch !== this.#active.epoch) return;
      this.#hasRecovered ||= exchange.isServed === true;
      if (faults > 0 || !this.#hasRecovered) return;
      const { sent = 0, unserved = 0 } = this.#baselines.get(exchange.node) ?? {};
      this.#baselines.set(exchange.node, { sent: sent + 1, unserved: unserved + Number(!exchange.isServed) });
    };
  }

  /** Notes that a fault has started, which may be why the pending requests will fail. */
  faultStarted(): void {
    for (const exchange of this.#pending) exchange.isUndisturbed = false;
  }

  /** Notes that a fault has healed, from which the system has yet to recover. */
  faultEnded(): void {
    this.#hasRecovered = false;
  }

  /** Starts collecting requests. The first call of the returned function stops that; all calls return the same sample. */
  collect(): () => Sample {
    // By the time that a slow command returns, every client may be waiting already.
    const exchanges = [...this.#pending];
    const fromMs = this.#nowMs();
    let sample: Sample | undefined;
    this.#open.add(exchanges);
    return () => {
      this.#open.delete(exchanges);
      return (sample ??= new Sample(exchanges, fromMs, this.#nowMs(), this.#baselines));
    };
  }
}

function interpret(node: string, result: RequestResult): Pick<Exchange, 'node' | 'isServed' | 'isAnswered'> {
  if (result.kind !== 'reply') return { node, isServed: false };
  const { body } = result;
  if (body.type !== 'completed') return { node, isServed: !isError(body), isAnswered: true };
  // This is the outcome of a client function, which fails in the same way whether or not the node has responded.
  const completion = body['completion'] as Completion;
  const isServed = completion.type === 'ok';
  return { node: completion.node ?? node, isServed, isAnswered: isServed && !body['mayBeRouted'] };
}
