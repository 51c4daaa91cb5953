import type { Socket } from 'node:net';
import type { LinkCondition } from './link-condition.js';
import { Transmission } from './transmission.js';

/**
 * Maximum number of bytes under way. Beyond it the source is not read, so that its sender must wait, as when TCP's
 * buffers are full.
 */
const MAX_HELD = 1024 * 1024;

/** Data under way: bytes, or the end of the stream, by a normal close or a reset. */
interface Item {
  readonly what: Buffer | 'end' | 'reset';
  readonly dueMs: number;
}

/** One direction of a relayed connection. All bytes arrive in order, after the link's latency. */
export class OneWay {
  readonly #source: Socket;
  readonly #sink: Socket;
  readonly #link: LinkCondition;
  readonly #transmission: Transmission;
  #items: Item[] = [];
  #held = 0;
  #lastDueMs = 0;
  #stopped = false;

  constructor(source: Socket, sink: Socket, link: LinkCondition) {
    this.#source = source;
    this.#sink = sink;
    this.#link = link;
    this.#transmission = new Transmission([link], {
      arrived: () => this.#deliverDue(),
      givenUp: () => this.#giveUp(),
    });
    source.on('data', (chunk: Buffer) => this.#send(chunk));
    source.on('end', () => this.#send('end'));
    source.on('close', () => {
      // A connection that both sides have closed normally needs no reset.
      if (!source.readableEnded || !sink.readableEnded) this.#send('reset');
    });
    sink.on('drain', () => this.#readOn());
  }

  /** Drops the data under way. */
  stop(): void {
    this.#stopped = true;
    this.#transmission.stop();
  }

  #send(what: Item['what']): void {
    if (this.#stopped) return;
    if (this.#items.length === 0 && this.#link.isSound) {
      this.#deliver(what);
    } else {
      this.#lastDueMs = Math.max(this.#lastDueMs, performance.now() + this.#link.drawDelayMs());
      this.#items.push({ what, dueMs: this.#lastDueMs });
      if (typeof what !== 'string') this.#held += what.length;
      this.#sendNext();
    }
    if (this.#held > MAX_HELD || this.#sink.writableNeedDrain) this.#source.pause();
  }

  #sendNext(): void {
    const next = this.#items[0];
    if (next) this.#transmission.send(Math.max(0, next.dueMs - performance.now()));
  }

  #deliverDue(): void {
    // A timer may fire a fraction of a millisecond early.
    const now = performance.now() + 1;
    const due = this.#items.filter(({ dueMs }) => dueMs <= now);
    this.#items.splice(0, due.length);
    for (const { what } of due) {
      if (typeof what !== 'string') this.#held -= what.length;
      this.#deliver(what);
    }
    this.#readOn();
    this.#sendNext();
  }

  #deliver(what: Item['what']): void {
    if (this.#sink.destroyed) return;
    if (what === 'end') this.#sink.end();
    else if (what === 'reset') this.#sink.resetAndDestroy();
    else this.#sink.write(what);
  }

  #readOn(): void {
    if (this.#held <= MAX_HELD && !this.#sink.writableNeedDrain) this.#source.resume();
  }

  /** Resets the sender's side of the connection. The receiver learns of it when it can be reached again. */
  #giveUp(): void {
    if (this.#source.destroyed) return;
    // The data under way are lost. When the source closes below, a reset is queued for the receiver.
    this.#items = [];
    this.#held = 0;
    this.#source.resetAndDestroy();
  }
}
