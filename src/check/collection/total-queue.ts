import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, capitalizedActor, type Explainer } from '../../api/explainer.js';
import { formatTimes } from '../../base/format.js';
import { memoize } from '../../base/memoize.js';
import { enumerate, say, type Sentence, strong } from '../../base/sentence.js';
import { showValue } from '../../history/describe.js';
import type { History, Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import {
  dequeuing,
  draining,
  enqueuing,
  type QueueHistory,
  type QueueItem,
  queuesOf,
} from './queue-items.js';

/**
 * Each item that goes into a queue comes out, once (Jepsen's `checker/total-queue`), in any order. An item is missing
 * if its enqueue was acknowledged and no operation removed it, although a dequeue that began later found the queue
 * empty, or a drain emptied it. No item comes out more often than its enqueues had begun.
 *
 *     p1  ├─ enqueue 7 ─┤
 *     p2                  ├─ dequeue: empty ─┤
 *
 * A dequeue of unknown outcome may have removed an item, whenever it began. So an item is only certainly lost if there
 * are more missing items than such dequeues. Each key is a separate queue. The result is unknown while an acknowledged
 * item may still be in its queue.
 */
export const totalQueue = defineChecker({
  guarantee: 'total-queue',
  title: 'Total queue',
  meaning: 'What goes into a queue comes out, once, and nothing else does.',
  operations: [...enqueuing, ...dequeuing, ...draining],
  dataTypes: ['queue', 'unordered-queue'],
  what: 'items taken out',
  implies: ['at-most-once'],
  find(history): Findings {
    const { anomalies, summary, afterUnknownDrain, remaining } = analyze(history);
    const findings = { anomalies, checked: summary.taken, facts: summary.facts(), ...afterUnknownDrain };
    return remaining && anomalies.length === 0 && !afterUnknownDrain
      ? { ...findings, ...notDrained(remaining) }
      : findings;
  },
  anomalies: {
    /** Acknowledged items were never taken out, although the queue was empty at the end. */
    'lost-item': {
      object: 'the queue',
      headline: (key) => `Item of ${key} lost`,
      explain(explainer) {
        const empty = explainer.operations.at(-1);
        const enqueues = explainer.operations.filter(({ input }) => input !== null);
        const [first] = enqueues;
        const [taken, missing, unknown] = ['taken', 'missing', 'unknown'].map((name) => explainer.fact(name));
        if (!empty || !first || typeof unknown !== 'number' || typeof missing !== 'number') return undefined;
        const looked =
          empty.f === 'drain'
            ? say`At ${explainer.at(empty.invokedAt)} ${actorName(empty)} began to drain it (${explainer.what(empty)})`
            : say`At ${explainer.at(empty.invokedAt)} ${actorName(empty)} began a ${explainer.what(empty)}, and it was empty`;
        if (unknown > 0) {
          return {
            sentence: say`${named(explainer, enqueues, missing)} were put into ${explainer.key} and acknowledged, and never came out. ${looked}. Only ${unknown} ${unknown === 1 ? 'dequeue has an outcome' : 'dequeues have outcomes'} that nobody knows: ${strong('at least one item was lost.')}`,
          };
        }
        const never =
          typeof taken !== 'number' || taken === 0
            ? say`Nothing ever took it out`
            : say`It had been put in ${formatTimes(enqueues.length)}, and came out only ${formatTimes(taken)}`;
        return {
          sentence: say`${capitalizedActor(first)} put ${explainer.pair(explainer.fact('item'), first)} into ${explainer.key}, acknowledged at ${explainer.at(first.completedAt)}. ${looked}. ${never}: ${strong('it was lost.')}`,
        };
      },
    },
    /** An item was taken out more often than it had been put in. */
    'duplicate-item': {
      object: 'the queue',
      headline: (key) => `Item came out of ${key} too often`,
      explain(explainer) {
        const [enqueued, taken] = [explainer.fact('enqueued'), explainer.fact('taken')];
        if (typeof enqueued !== 'number' || typeof taken !== 'number') return undefined;
        const [enqueue] = explainer.operations;
        const takers = explainer.operations.slice(enqueued);
        const last = takers.at(-1);
        if (!enqueue || !last) return undefined;
        const names = enumerate(takers.slice(0, MAX_NAMED).map((taker) => explainer.whose(taker)));
        const rest = takers.length > MAX_NAMED ? say` and ${takers.length - MAX_NAMED} more` : [];
        const hint =
          explainer.anomaly.guarantee === 'total-queue'
            ? ' To allow redelivery, check at-least-once instead.'
            : '';
        return {
          sentence: say`By ${explainer.at(last.completedAt)} ${explainer.pair(explainer.fact('item'), enqueue)} had been put into ${explainer.key} ${formatTimes(enqueued)}, by ${actorName(enqueue)}${enqueued > 1 ? ' first' : ''}. But it came out ${formatTimes(taken)}, by ${names}${rest}: ${strong('it was delivered too often.')}${hint}`,
        };
      },
    },
    /** An item was taken out that nobody can have put in. */
    'unexpected-item': {
      object: 'the queue',
      headline: (key) => `Item of ${key} out of thin air`,
      explain(explainer) {
        const [taker] = explainer.operations;
        if (!taker) return undefined;
        const [enqueued, failed] = [explainer.fact('enqueuedNs'), explainer.fact('failedNs')];
        const why =
          typeof enqueued === 'number'
            ? say`It was put in only at ${explainer.at(enqueued)}: ${strong('nobody had begun to put it in yet.')}`
            : typeof failed === 'number'
              ? say`The only enqueues of it failed, at ${explainer.at(failed)} for one: ${strong('what failed took effect.')}`
              : say`${strong('Nobody ever put it in.')}`;
        return {
          sentence: say`At ${explainer.at(taker.completedAt)} ${actorName(taker)} had taken ${explainer.pair(explainer.fact('item'), taker)} out of ${explainer.key}. ${why}`,
        };
      },
    },
  },
});

/** The analysis that all guarantees of queues share. */
const analyze = memoize((history: History) => {
  const anomalies: Anomaly[] = [];
  const summary = new QueueSummary();
  let afterUnknownDrain: { why: string } | undefined;
  /** An acknowledged item that may still be in its queue. */
  let remaining: QueueItem | undefined;
  for (const queue of queuesOf(history)) {
    const missing = queue.items.flatMap((item) => missingOf(item, queue));
    summary.countMissing(missing.length, queue.unknownTakers);
    for (const anomaly of lost(missing, queue)) anomalies.push(anomaly);
    if (missing[0] && queue.unknownTakers === Infinity) {
      afterUnknownDrain = {
        why: `Item ${showValue(missing[0].item.value, 32)} never came out, but a drain with an unknown outcome may have removed it.`,
      };
    }
    for (const item of queue.items) {
      const surplus = surplusOf(item);
      summary.countItem(item, surplus);
      if (surplus) anomalies.push(tooOften(item, surplus, queue));
      const acknowledged = item.enqueues.filter(({ type }) => type === 'ok');
      const emptyIndex = queue.lastEmpty?.index ?? -1;
      if (
        acknowledged.length > item.takers.length &&
        acknowledged.some((op) => op.completedIndex > emptyIndex)
      )
        remaining ??= item;
    }
  }
  return { anomalies, summary, afterUnknownDrain, remaining };
});

/** A queue that was not emptied has no evidence against loss. */
const notDrained = ({ value }: QueueItem): Pick<Findings, 'checked' | 'why'> => ({
  checked: 0,
  why: `Item ${showValue(value, 32)} never came out, and its queue was not found empty afterward. End the history by draining every queue.`,
});

/** Finds the violations of at-least-once delivery in a history of queues. */
export function findQueueLosses(history: History): Findings {
  const { anomalies, summary, afterUnknownDrain, remaining } = analyze(history);
  const violations = anomalies.filter(({ kind }) => kind !== 'duplicate-item');
  if (remaining) return { anomalies: violations, ...notDrained(remaining) };
  return { anomalies: violations, checked: summary.delivered, facts: summary.facts(), ...afterUnknownDrain };
}

/** Finds the violations of at-most-once delivery in a history of queues. */
export function findQueueDuplicates(history: History): Findings {
  const { anomalies, summary } = analyze(history);
  return { anomalies: anomalies.filter(({ kind }) => kind !== 'lost-item'), checked: summary.taken };
}

interface Missing {
  readonly item: QueueItem;
  readonly enqueue: Operation;
  /** All acknowledged enqueues of the item before the queue was found empty. */
  readonly due: readonly Operation[];
}

/** Returns the acknowledged enqueues of an item that was never removed, although the queue was later found empty. */
function missingOf(item: QueueItem, { lastEmpty }: QueueHistory): Missing[] {
  if (!lastEmpty) return [];
  const due = item.enqueues.filter(({ completedIndex }) => completedIndex < lastEmpty.index);
  return due.slice(item.takers.length).map((enqueue) => ({ item, enqueue, due }));
}

/**
 * Returns the anomalies of missing items. If no removal has an unknown outcome, each item is one anomaly. Otherwise one
 * anomaly holds as many items as cannot all have been removed by such operations.
 */
function lost(missing: readonly Missing[], { about, lastEmpty, unknownTakers }: QueueHistory): Anomaly[] {
  if (!lastEmpty || missing.length <= unknownTakers) return [];
  const needed = unknownTakers + 1;
  const groups = unknownTakers === 0 ? missing.map((one) => [one]) : [missing.slice(0, needed)];
  return groups.map((group) => {
    // If some copies did come out, the same number of enqueues is accounted for.
    const enqueues = group.flatMap(({ item, enqueue, due }) => [
      ...due.slice(0, item.takers.length),
      enqueue,
    ]);
    const takers = group.flatMap(({ item }) => item.takers);
    const witness = new Witness().add(...enqueues, ...takers, lastEmpty);
    for (const enqueue of enqueues) witness.relate(enqueue, lastEmpty, 'real time');
    const [{ item }] = group as [Missing];
    return witness.anomaly({
      kind: 'lost-item',
      guarantee: 'total-queue',
      ...about,
      facts: { item: item.value, taken: item.takers.length, missing: missing.length, unknown: unknownTakers },
    });
  });
}

/** An item whose copies came out more often than its enqueues had begun by then. */
interface Surplus {
  readonly enqueues: readonly Operation[];
  readonly takers: readonly Operation[];
}

/**
 * Returns the surplus of an item, if there is one. Its removals are taken in the order in which they ended; each needs
 * its own enqueue that began before.
 */
function surplusOf({ enqueues, takers }: QueueItem): Surplus | undefined {
  const ended = [...takers].sort((a, b) => a.completedIndex - b.completedIndex);
  for (const [before, taker] of ended.entries()) {
    if ((enqueues[before]?.index ?? Infinity) < taker.completedIndex) continue;
    return { enqueues: enqueues.slice(0, before), takers: ended.slice(0, before + 1) };
  }
  return undefined;
}

function tooOften(
  { value, enqueues: all, failed }: QueueItem,
  { enqueues, takers }: Surplus,
  { about }: QueueHistory,
): Anomaly {
  const witness = new Witness();
  if (enqueues.length > 0) {
    witness.add(...enqueues, ...takers);
    for (const taker of takers) witness.relate(enqueues[0], taker, 'wr');
    const facts = { item: value, enqueued: enqueues.length, taken: takers.length };
    return witness.anomaly({ kind: 'duplicate-item', guarantee: 'total-queue', ...about, facts });
  }
  return witness.add(takers[0]).anomaly({
    kind: 'unexpected-item',
    guarantee: 'total-queue',
    ...about,
    // An enqueue that begins only later explains more than one that failed.
    facts: {
      item: value,
      enqueuedNs: all[0]?.invokedAt ?? null,
      failedNs: all[0] ? null : (failed?.completedAt ?? null),
    },
  });
}

/** Counts the items of queues by their fate, like Jepsen's `checker/total-queue`. */
class QueueSummary {
  taken = 0;
  /** Number of acknowledged items that came out. */
  delivered = 0;
  #attempts = 0;
  #acknowledged = 0;
  #lost = 0;
  #perhapsLost = 0;
  #duplicated = 0;
  #unexpected = 0;
  #recovered = 0;

  countMissing(missing: number, unknownTakers: number): void {
    this.#lost += Math.max(0, missing - unknownTakers);
    this.#perhapsLost += Math.min(missing, unknownTakers);
  }

  countItem({ enqueues, takers }: QueueItem, surplus: Surplus | undefined): void {
    const acknowledged = enqueues.filter(({ type }) => type === 'ok').length;
    this.#attempts += enqueues.length;
    this.#acknowledged += acknowledged;
    this.taken += takers.length;
    this.delivered += Math.min(acknowledged, takers.length);
    this.#recovered += Math.max(0, Math.min(takers.length, enqueues.length) - acknowledged);
    const extra = Math.max(surplus ? 1 : 0, takers.length - enqueues.length);
    if (surplus?.enqueues.length === 0) this.#unexpected += extra;
    else this.#duplicated += extra;
  }

  /**
   * Returns the number of items of each kind. `perhapsLost`: missing, but possibly removed by dequeues of unknown
   * outcome. `recovered`: removed although their enqueue was never answered.
   */
  facts(): { readonly [name: string]: number } {
    return {
      attempts: this.#attempts,
      acknowledged: this.#acknowledged,
      taken: this.taken,
      lost: this.#lost,
      perhapsLost: this.#perhapsLost,
      duplicated: this.#duplicated,
      unexpected: this.#unexpected,
      recovered: this.#recovered,
    };
  }
}

const MAX_NAMED = 4;

function named(explainer: Explainer, enqueues: readonly Operation[], missing: number): Sentence {
  const shown = enqueues.slice(0, MAX_NAMED);
  const names = enumerate(shown.map(({ input, index }) => ({ ...explainer.value(input), operation: index })));
  return missing > shown.length ? say`${missing} items, among them ${names},` : names;
}
