import type { LinkImpairment } from '../../api/cluster.js';
import type { Draws, DrawsOf } from '../../base/random.js';

/** All faults that a link can have. */
export interface Troubles extends LinkImpairment {
  /** True if the link drops all messages. */
  readonly cut: boolean;
}

/** The present faults of a directed link. Losses and latencies of the plan's network come on top of them. */
export class LinkTrouble<Held> implements Required<Troubles> {
  readonly #drawsOf: DrawsOf;
  readonly #name: string;
  #random: Draws | undefined;
  /** Number of active faults that cut the link. */
  cuts = 0;
  clogged: false | 'at-once' | 'spread' = false;
  latencyFactor = 1;
  loss = 0;
  corruption = 0;
  /** Messages that a clogged link holds back, in the order of arrival. */
  held: Held[] = [];

  constructor(drawsOf: DrawsOf, name: string) {
    this.#drawsOf = drawsOf;
    this.#name = name;
  }

  get cut(): boolean {
    return this.cuts > 0;
  }

  /** True if no message gets through. */
  get stops(): boolean {
    return this.cut || this.clogged !== false;
  }

  /** Draws for these faults alone, so that a run without a fault makes the same random choices elsewhere. */
  get random(): Draws {
    this.#random ??= this.#drawsOf(`trouble/${this.#name}`);
    return this.#random;
  }

  /** Draws whether the next message is lost; true if it is. */
  loses(): boolean {
    return this.loss > 0 && this.random.unit('loss') < this.loss;
  }

  /** Draws whether the next message is damaged; true if it is. */
  corrupts(): boolean {
    return this.corruption > 0 && this.random.unit('damage') < this.corruption;
  }
}
