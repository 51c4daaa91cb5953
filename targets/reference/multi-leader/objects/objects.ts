import { includes, type VersionVector } from '../../parts/version-vector.js';
import type { Write } from '../write.js';
import type { ObjectKind } from './object-kind.js';

/** For each key the writes that count. */
export type HeldWrites = Readonly<Record<string, readonly Write[]>>;

/** The objects of a leader. Each is what its writes make together. */
export class Objects {
  readonly #kinds: ReadonlyMap<string, ObjectKind>;
  readonly #applied: (write: Write) => void;
  readonly #held = new Map<string, readonly Write[]>();

  /**
   * @param kinds kinds of objects by the operations that change them
   * @param applied called after each write that arrives
   */
  constructor(kinds: ReadonlyMap<string, ObjectKind>, applied: (write: Write) => void) {
    this.#kinds = kinds;
    this.#applied = applied;
  }

  /** Returns the writes of a key that count. */
  held(key: string): readonly Write[] {
    return this.#held.get(key) ?? [];
  }

  /** Returns the versions of a key from which a client can choose. */
  versions(key: string): readonly unknown[] {
    const held = this.held(key);
    const [first] = held;
    return first ? (this.#kinds.get(first.f)?.versions?.(held) ?? [this.#valueOf(held)]) : [];
  }

  /** Returns what clients read of a key; null if it was never written. */
  value(key: string): unknown {
    const held = this.#held.get(key);
    return held ? this.#valueOf(held) : null;
  }

  apply(write: Write): void {
    const kind = this.#kinds.get(write.f) as ObjectKind;
    this.#held.set(write.key, kind.take(this.held(write.key), write));
    this.#applied(write);
  }

  /**
   * Takes in the state of another leader. A write that only one of the two holds was either unknown to the other, or the
   * other had replaced it (Almeida, Shoker and Baquero, "Delta state replicated data types", JPDC 2018, section 7).
   * @param mine everything that this leader had seen
   * @param theirs everything that the other one had seen
   */
  join(state: HeldWrites, mine: VersionVector, theirs: VersionVector): void {
    for (const [key, foreign] of Object.entries(state)) {
      const { kept, news } = compared(this.held(key), foreign, mine, theirs);
      this.#held.set(key, kept);
      for (const write of news) this.apply(write);
    }
  }

  /** Returns the part of another leader's state that would change something here. */
  newsIn(state: HeldWrites, mine: VersionVector, theirs: VersionVector): HeldWrites {
    const isNews = ([key, foreign]: [string, readonly Write[]]): boolean => {
      const own = this.held(key);
      const { kept, news } = compared(own, foreign, mine, theirs);
      return news.length > 0 || kept.length < own.length;
    };
    return Object.fromEntries(Object.entries(state).filter(isNews));
  }

  /** Returns the writes that count of all keys. */
  state(): HeldWrites {
    return Object.fromEntries(this.#held);
  }

  /** Returns all values, as `inspect` answers them. */
  all(): Readonly<Record<string, { readonly value: unknown }>> {
    return Object.fromEntries([...this.#held.keys()].map((key) => [key, { value: this.value(key) }]));
  }

  #valueOf(held: readonly Write[]): unknown {
    const [first] = held;
    return first ? this.#kinds.get(first.f)?.value(held) : null;
  }
}

/** Compares the writes of a key that two leaders hold. */
function compared(
  own: readonly Write[],
  foreign: readonly Write[],
  mine: VersionVector,
  theirs: VersionVector,
): { readonly kept: readonly Write[]; readonly news: readonly Write[] } {
  const isHeldThere = ({ origin, number }: Write): boolean =>
    foreign.some((one) => one.origin === origin && one.number === number);
  return {
    kept: own.filter((write) => isHeldThere(write) || !includes(theirs, write)),
    news: foreign.filter((write) => !includes(mine, write)),
  };
}
