import type { Asked } from '../parts/gather.js';
import { placeOf } from '../parts/place-of.js';
import type { LeaderlessOptions } from './options.js';
import { type Placement, Ring } from './ring.js';

/** Says which replicas of a key a coordinator asks, and whose answers count. */
export class Quorums {
  readonly #options: LeaderlessOptions;
  readonly #members: () => readonly string[];
  readonly #place: string;
  readonly #salt: string;
  #ring: Ring;
  #onRing: readonly string[];

  /**
   * @param members returns the present members of the cluster, the same list until they change
   * @param near a node in the coordinator's place
   * @param salt for a planted bug: a text with which the coordinator has a ring of its own
   */
  constructor(options: LeaderlessOptions, members: () => readonly string[], near: string, salt = '') {
    this.#options = options;
    this.#members = members;
    this.#place = placeOf(near);
    this.#salt = salt;
    this.#onRing = members();
    this.#ring = new Ring(this.#onRing, options.replicationFactor, salt);
  }

  /** Returns the nodes that have a key, and those that may stand in for them. */
  placementOf(key: string): Placement {
    const members = this.#members();
    if (members !== this.#onRing) {
      this.#onRing = members;
      this.#ring = new Ring(members, this.#options.replicationFactor, this.#salt);
    }
    return this.#ring.placementOf(key);
  }

  /** Returns whom to ask for a key, if `need` answers suffice. */
  toRead(key: string, need: number): Asked {
    const { quorums } = this.#options;
    const { homes, standIns } = this.placementOf(key);
    if (quorums === 'all') return this.#withStandIns({ nodes: homes, need }, standIns);
    return { nodes: homes.filter((node) => placeOf(node) === this.#place), need };
  }

  /** Returns who gets a write of a key, if `need` replicas must have stored it. */
  toWrite(key: string, need: number): Asked {
    const { quorums } = this.#options;
    const { homes, standIns } = this.placementOf(key);
    if (quorums === 'all') return this.#withStandIns({ nodes: homes, need }, standIns);
    const regions = quorums === 'local' ? [this.#place] : [...new Set(homes.map(placeOf))];
    const groups = regions.map((place) => homes.filter((node) => placeOf(node) === place));
    return { nodes: homes, need, groups };
  }

  #withStandIns(asked: Asked, standIns: readonly string[]): Asked {
    return this.#options.handoff === 'sloppy-quorum' ? { ...asked, standIns } : asked;
  }
}
