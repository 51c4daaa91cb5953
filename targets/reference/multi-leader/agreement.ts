import type { Body, Host } from 'splitbrain/replica';

/** Time, in milliseconds, after which a leader gives up waiting for the others' consent. */
const PATIENCE_MS = 400;
/** Time after which it asks again those that have not answered. */
const AGAIN_MS = 60;

/** A question to all other leaders. */
interface Question {
  readonly key: string;
  readonly waiting: Set<string>;
  readonly done: (outcome: Consent) => void;
}

/** Answer of all leaders together. `busy`: one of them writes the same key. `silent`: one has not answered. */
export type Consent = 'given' | 'busy' | 'silent';

/**
 * Detects conflicts before they happen: a leader writes a key only if no other leader is writing it, and they all say so.
 * It depends on every one of them for each write, which is what several leaders were to avoid.
 */
export class Agreement {
  readonly #host: Host;
  readonly #hasSpread: () => boolean;
  /** Keys that this leader is writing, from its question until all others have the write. */
  readonly #writing = new Set<string>();
  readonly #questions = new Map<string, Question>();
  #asked = 0;
  readonly #needed: number;

  /**
   * @param hasSpread returns whether all other leaders have what this one wrote before it started
   * @param needed number of leaders that must agree: all others, except for a planted bug
   */
  constructor(host: Host, hasSpread: () => boolean, needed: number) {
    this.#needed = needed;
    this.#host = host;
    this.#hasSpread = hasSpread;
  }

  /** Asks all other leaders whether this one may write a key. Once it may, `finish` ends the writing. */
  ask(key: string, done: (consent: Consent) => void): void {
    if (this.#writing.has(key)) {
      done('busy');
      return;
    }
    this.#writing.add(key);
    const number = `${this.#host.clock.monotonic()} ${++this.#asked}`;
    const waiting = new Set(this.#host.nodes.filter((node) => node !== this.#host.id));
    const giveUp = this.#host.after(PATIENCE_MS, () => this.#end(number, 'silent'));
    let repeat = { cancel() {} };
    const attempt = (): void => {
      for (const node of waiting) this.#host.send(node, { type: 'may-write', key, number });
      repeat = this.#host.after(AGAIN_MS, attempt);
    };
    const ended = (consent: Consent): void => {
      giveUp.cancel();
      repeat.cancel();
      if (consent !== 'given') this.finish(key);
      done(consent);
    };
    this.#questions.set(number, { key, waiting, done: ended });
    if (waiting.size === 0) this.#end(number, 'given');
    else attempt();
  }

  /** Lets other leaders write a key again. */
  finish(key: string): void {
    this.#writing.delete(key);
  }

  /** Handles a message of another leader; returns false if it is about something else. */
  receive(from: string, { type, key, number, may }: Body): boolean {
    if (type === 'may-write') {
      const isFree = !this.#writing.has(key as string) && this.#hasSpread();
      this.#host.send(from, { type: 'may-write_ok', number, may: isFree });
      return true;
    }
    if (type !== 'may-write_ok') return false;
    const question = this.#questions.get(number as string);
    const others = this.#host.nodes.length - 1;
    if (may !== true) this.#end(number as string, 'busy');
    else if (question?.waiting.delete(from) && question.waiting.size <= others - this.#needed) {
      this.#end(number as string, 'given');
    }
    return true;
  }

  #end(number: string, consent: Consent): void {
    const question = this.#questions.get(number);
    this.#questions.delete(number);
    question?.done(consent);
  }
}
