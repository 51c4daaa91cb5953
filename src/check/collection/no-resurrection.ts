import type { Scalar } from 'porcupine-ts';
import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, capitalizedActor } from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { scalarOf } from '../core/values.js';
import { Witness } from '../core/witness.js';
import { element } from './known-elements.js';
import { adding, elementsOf, reading, removing, type SetHistory, setsOf } from './set-elements.js';

/**
 * Removed elements do not come back by themselves (the specification of the observed-remove set; Shapiro and others, "A
 * comprehensive study of convergent and commutative replicated data types", 2011; the shopping cart of Amazon's
 * Dynamo). An element is gone if its removal was acknowledged, and no client added it during the removal or later. A
 * read that still shows it may be stale. But once a read that began after the removal lacks it, no later read shows it,
 * and none of the final reads does.
 *
 *     p1  ├─ remove 7 ─┤
 *     p2                 ├─ read {} ─┤ ├─ read {7} ─┤
 *
 * Nothing is proven for an element with an add of unknown outcome, which may still take effect. Each key is a separate
 * set.
 */
export const noResurrection = defineChecker({
  guarantee: 'no-resurrection',
  title: 'No resurrection',
  meaning: 'What was removed from a set does not come back unless it is added again.',
  summary: 'an element that was removed from a set does not come back unless it is added again',
  operations: [...adding, ...removing, ...reading],
  dataTypes: ['set'],
  appliesTo: ({ operations }) => operations.some(({ f }) => removing.includes(f)),
  what: 'elements removed before a read began',
  find(history): Findings {
    const anomalies: Anomaly[] = [];
    let checked = 0;
    for (const set of setsOf(history)) {
      const { firstWithout } = new ReadsByEnd(set);
      for (const { value, gone, lastSeenBegun: seen } of set.elements) {
        if (!gone || gone.completedIndex > (set.reads.at(-1)?.index ?? -1)) continue;
        checked++;
        if (!seen || seen.index < gone.completedIndex) continue;
        const witness = new Witness().add(gone);
        if (seen.final) witness.relate(gone, seen, 'real time');
        else {
          const lacking = firstWithout(scalarOf(value), gone);
          if (!lacking || lacking.completedIndex > seen.index) continue;
          witness.add(lacking).relate(gone, lacking, 'real time').relate(lacking, seen, 'real time');
        }
        anomalies.push(
          witness.add(seen).anomaly({
            kind: 'resurrected-element',
            guarantee: 'no-resurrection',
            ...set.about,
            facts: { element: value },
          }),
        );
      }
    }
    return { anomalies, checked };
  },
  anomalies: {
    /** An element was removed and not added again, but a later read returned it. */
    'resurrected-element': {
      object: 'the set',
      headline: (key) => `Removed element of ${key} came back`,
      explain(explainer) {
        const [removal, lacking] = explainer.operations;
        const seen = explainer.operations.at(-1);
        if (!removal || !lacking || !seen || removal === seen) return undefined;
        const removed = say`${capitalizedActor(removal)} removed ${{ ...element(explainer), operation: removal.index }} from ${explainer.key}, acknowledged at ${explainer.at(removal.completedAt)}, and nobody added it while that was under way or later. `;
        const shown = say`${actorName(seen)} began to read ${explainer.key}, and ${element(explainer)} was there`;
        return {
          sentence:
            lacking === seen
              ? say`${removed}In the end, at ${explainer.at(seen.invokedAt)}, ${shown}: ${strong('it had come back.')}`
              : say`${removed}${capitalizedActor(lacking)}'s read at ${explainer.at(lacking.invokedAt)} lacked it. But at ${explainer.at(seen.invokedAt)} ${shown}: ${strong('it had come back.')}`,
        };
      },
    },
  },
});

/** The reads of a set in the order in which they ended. */
class ReadsByEnd {
  readonly #reads: readonly Operation[];
  readonly #shown = new Map<Operation, ReadonlySet<Scalar>>();

  constructor({ reads }: SetHistory) {
    this.#reads = [...reads].sort((a, b) => a.completedIndex - b.completedIndex);
  }

  /**
   * Returns the read without an element that ended first, of those that began after its removal. The reads that it
   * skips either show the element or overlap the removal.
   */
  readonly firstWithout = (
    element: Scalar,
    { completedIndex: removed }: Operation,
  ): Operation | undefined => {
    for (let i = this.#firstEndedAfter(removed); i < this.#reads.length; i++) {
      const read = this.#reads[i] as Operation;
      if (read.index > removed && !this.#shownBy(read).has(element)) return read;
    }
    return undefined;
  };

  #firstEndedAfter(index: number): number {
    let [low, high] = [0, this.#reads.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#reads[middle] as Operation).completedIndex > index) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #shownBy(read: Operation): ReadonlySet<Scalar> {
    let shown = this.#shown.get(read);
    if (!shown) this.#shown.set(read, (shown = new Set(elementsOf(read).map(scalarOf))));
    return shown;
  }
}
