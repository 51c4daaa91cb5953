import { Turns } from '../parts/turns.js';
import type { Outcome } from './answers.js';
import type { LeaderlessBug } from './bugs.js';
import { joinSiblings } from './siblings.js';
import { siblingsIn } from './cell.js';
import { type Change, type Changed, changed } from './changes.js';
import { type Coordinator, joined } from './coordinator.js';
import type { LeaderlessOptions } from './options.js';
import type { Storage } from './storage.js';

/**
 * Carries out clients' changes of pages, sets and counters. A replica of the key does it, because it must know all writes
 * that it has numbered: it joins its own state with that of a read quorum, changes it, stores it, and sends it to the others.
 */
export class Changing {
  readonly #node: string;
  readonly #options: LeaderlessOptions;
  readonly #bugs: ReadonlySet<LeaderlessBug>;
  readonly #storage: Storage;
  readonly #coordinator: Coordinator;
  /** Each change begins from what the last one left. */
  readonly #turns = new Turns();

  constructor(
    node: string,
    options: LeaderlessOptions,
    bugs: ReadonlySet<LeaderlessBug>,
    storage: Storage,
    coordinator: Coordinator,
  ) {
    this.#node = node;
    this.#options = options;
    this.#bugs = bugs;
    this.#storage = storage;
    this.#coordinator = coordinator;
  }

  change(key: string, change: Change, done: (outcome: Outcome<Changed>) => void): void {
    if (!this.#coordinator.mayBegin(done)) return;
    this.#turns.take(key, (finish) => {
      this.#coordinator.query(key, this.#options.r, (found) => {
        if (!found) {
          finish();
          done({ ok: false, why: 'no-quorum' });
          return;
        }
        const own = siblingsIn(this.#storage.get(key));
        const object = joinSiblings(own, siblingsIn(joined(found)));
        const { versions } = this.#options;
        const next = changed(object, change, { node: this.#node, versions, bugs: this.#bugs });
        if (!next) {
          finish();
          done({ ok: false, why: 'not-there' });
          return;
        }
        // The next change must not use the same number, so it waits until this one is stored.
        this.#storage.store(key, next.object, () => {
          finish();
          this.#coordinator.spread(key, next.object, this.#options.w, (stored) =>
            done(stored ? { ok: true, result: next } : { ok: false, why: 'indefinite' }),
          );
        });
      });
    });
  }
}
