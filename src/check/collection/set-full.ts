import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName } from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { setOrLog } from '../register/linearizability.js';
import { becameKnown, element, isLookedFor, isLost, missedBy, proofOfMiss } from './known-elements.js';
import {
  adding,
  isSetHistory,
  reading,
  removing,
  type SetElement,
  type SetHistory,
  setsOf,
} from './set-elements.js';
import { SetSummary } from './set-summary.js';

/**
 * Sets lose no elements and invent none (Jepsen's `checker/set-full`). An element is known once its add was
 * acknowledged, or once a read that shows it has ended. A known element is lost if a read that began later lacks it,
 * and so does every read that ended after that read had begun. No read shows an element twice, or one whose add had not
 * begun, or one of which all adds failed.
 *
 *     p1  ├─ add 7 ─┤
 *     p2              ├─ read {7} ─┤
 *     p3                              ├─ read {} ─┤
 *
 * An element that is missing for a while and then comes back is stale, not lost: see `set-recency`. Elements that any
 * client removes are not checked. Each key is a separate set.
 */
export const setFull = defineChecker({
  guarantee: 'set-full',
  title: 'Set full',
  needsQuiescence: true,
  meaning: 'A set loses no element that was added, and shows none twice or that nobody added.',
  operations: [...adding, ...removing, ...reading],
  dataTypes: ['set', 'append-log'],
  appliesTo: isSetHistory,
  what: 'elements known before a read began',
  find(history): Findings {
    const anomalies: Anomaly[] = [];
    const summary = new SetSummary();
    let checked = 0;
    for (const set of setsOf(history)) {
      for (const element of set.elements) {
        summary.count(element);
        if (isLookedFor(element, set)) checked++;
        const missed = missedBy(element);
        if (missed && isLost(element)) anomalies.push(lost(element, missed, set));
        anomalies.push(...surplusOf(element, set));
      }
    }
    return { anomalies, checked, facts: summary.facts() };
  },
  anomalies: {
    /** An element that was definitely in a set is missing from all later reads. */
    'lost-element': {
      object: setOrLog,
      headline: (key) => `Element of ${key} lost`,
      explain(explainer) {
        const missed = explainer.operations.at(-1);
        if (!missed || explainer.operations.length < 2) return undefined;
        const lastSeen = explainer.fact('lastSeenNs');
        const seen =
          typeof lastSeen === 'number'
            ? `the last read that showed it had begun at ${explainer.at(lastSeen)}`
            : 'no read ever showed it';
        return {
          sentence: say`${becameKnown(explainer)} At ${explainer.at(missed.invokedAt)} ${actorName(missed)} began to read ${explainer.key}, and ${element(explainer)} was not there, nor in any read that ended later (${seen}): ${strong('it was lost.')}`,
        };
      },
    },
    /** A read returned one element more than once. */
    'duplicate-element': {
      object: setOrLog,
      headline: (key) => `Element twice in ${key}`,
      explain(explainer) {
        const [read] = explainer.operations;
        const copies = explainer.fact('copies');
        if (!read || typeof copies !== 'number') return undefined;
        return {
          sentence: say`At ${explainer.at(read.invokedAt)} ${actorName(read)} began to read ${explainer.key}, and ${element(explainer)} was in it ${copies} times: ${strong('a set has each element once.')}`,
        };
      },
    },
    /** A read returned an element that nobody can have added. */
    'unexpected-element': {
      object: setOrLog,
      headline: (key) => `Element of ${key} out of thin air`,
      explain(explainer) {
        const [read] = explainer.operations;
        if (!read) return undefined;
        const [added, failed] = [explainer.fact('addedNs'), explainer.fact('failedNs')];
        const why =
          typeof added === 'number'
            ? say`It was added only at ${explainer.at(added)}: ${strong('nobody had begun to add it yet.')}`
            : typeof failed === 'number'
              ? say`The only adds of it failed, at ${explainer.at(failed)} for one: ${strong('what failed took effect.')}`
              : say`${strong('Nobody ever added it.')}`;
        return {
          sentence: say`At ${explainer.at(read.completedAt)} ${actorName(read)}'s read of ${explainer.key} ended, and showed ${element(explainer)}. ${why}`,
        };
      },
    },
  },
});

/** Returns the anomalies of an element that a read showed twice, or without anybody having added it. */
export function surplusOf(element: SetElement, set: SetHistory): Anomaly[] {
  return [
    ...(element.repeated ? [duplicate(element, element.repeated, set)] : []),
    ...(element.unexpected ? [unexpected(element, element.unexpected, set)] : []),
  ];
}

function lost(element: SetElement, missed: Operation, { about }: SetHistory): Anomaly {
  const { lastSeenBegun: seen, value } = element;
  return proofOfMiss(element, missed).anomaly({
    kind: 'lost-element',
    guarantee: 'set-full',
    ...about,
    facts: { element: value, lastSeenNs: seen?.invokedAt ?? null },
  });
}

function duplicate(
  { value }: SetElement,
  { read, copies }: { readonly read: Operation; readonly copies: number },
  { about }: SetHistory,
): Anomaly {
  return new Witness().add(read).anomaly({
    kind: 'duplicate-element',
    guarantee: 'set-full',
    ...about,
    facts: { element: value, copies },
  });
}

function unexpected({ add, failed, value }: SetElement, read: Operation, { about }: SetHistory): Anomaly {
  return new Witness().add(read).anomaly({
    kind: 'unexpected-element',
    guarantee: 'set-full',
    ...about,
    // An add that begins only later explains more than one that failed.
    facts: {
      element: value,
      addedNs: add?.invokedAt ?? null,
      failedNs: add ? null : (failed?.completedAt ?? null),
    },
  });
}
