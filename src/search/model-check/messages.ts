import type { Body, Message } from '../../api/message.js';
import { freezeDeep } from '../../cluster/simulation/freeze-deep.js';

/** Messages by number. Two messages with the same text, sender and receiver have the same number. */
export class Messages {
  readonly #numbers = new Map<string, number>();
  readonly #all: Message[] = [];
  /** Numbers of the same messages once their sender has crashed. */
  readonly #orphans = new Map<number, number>();
  /** Numbers of the same messages while their sender runs. */
  readonly #originals: number[] = [];

  /** Returns the number of a message, which is kept as it would be received. */
  number(src: string, dest: string, body: Body): number {
    const json = JSON.stringify(body);
    const text = `${src} ${dest} ${json}`;
    let number = this.#numbers.get(text);
    if (number === undefined) {
      number = this.#all.length;
      this.#numbers.set(text, number);
      this.#all.push({ src, dest, body: freezeDeep(JSON.parse(json) as Body) });
      this.#originals.push(number);
    }
    return number;
  }

  /** Returns the number that a message has once its sender has crashed. */
  orphan(number: number): number {
    const original = this.original(number);
    let orphan = this.#orphans.get(original);
    if (orphan === undefined) {
      orphan = this.#all.length;
      this.#orphans.set(original, orphan);
      this.#all.push(this.get(original));
      this.#originals.push(original);
    }
    return orphan;
  }

  /** Returns the number that a message had before its sender crashed. */
  original(number: number): number {
    return this.#originals[number] as number;
  }

  /** Returns whether the sender of a message has crashed since. */
  isOrphan(number: number): boolean {
    return this.#originals[number] !== number;
  }

  get(number: number): Message {
    return this.#all[number] as Message;
  }
}
