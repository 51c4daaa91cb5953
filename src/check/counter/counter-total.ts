import type { Integer } from 'porcupine-ts';
import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, type Explainer, type Narrative } from '../../api/explainer.js';
import { enumerate, say, strong } from '../../base/sentence.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { counterOperations, reading, readsOutOfBounds } from './counter-bounds.js';

/**
 * No increment is lost or invented permanently: at the end, after healing, a counter includes everything that was
 * acknowledged, and no more than what clients had begun to add. The greatest of the final reads counts, because the
 * others may be behind.
 *
 *     p1  ├─ increment x ─┤
 *     p2                    ├─ final read x: 0 ─┤
 */
export const counterTotal = defineChecker({
  guarantee: 'counter-total',
  title: 'Counter total',
  needsQuiescence: true,
  meaning: 'In the end a counter holds all that was acknowledged, and nothing that nobody added.',
  summary: 'after healing, a counter holds all that was acknowledged, and nothing that nobody added',
  operations: counterOperations,
  dataTypes: ['counter'],
  what: 'final reads of counters that were changed',
  find({ operations }: History, { maxAnomalies }): Findings {
    const changes = operations.filter(({ f }) => !reading.includes(f));
    const changed = new Set(changes.flatMap(({ type, key }) => (type === 'ok' ? [key] : [])));
    const reads = operations.filter(({ f, final, key }) => final && reading.includes(f) && changed.has(key));
    const answered = reads.filter(({ type }) => type === 'ok');
    const greatest = new Map<string | undefined, Operation>();
    for (const read of answered) {
      const known = greatest.get(read.key);
      if (!known || (read.output ?? 0) > (known.output ?? 0)) greatest.set(read.key, read);
    }
    const asked = [...changes, ...greatest.values()].sort((a, b) => a.index - b.index);
    const { anomalies, count = anomalies.length } = readsOutOfBounds(asked, maxAnomalies);
    const told = anomalies.map(named);
    const silent = unanswered(reads);
    const found = { anomalies: told, count, checked: answered.length };
    if (silent === 0) return found;
    const made = told.filter(({ kind }) => kind === 'surplus-increment');
    const why = `${silent} final reads were never answered: what looks lost may still be there.`;
    return { ...found, anomalies: made, count: made.length, why };
  },
  anomalies: {
    'lost-increment': {
      object: 'the counter',
      headline: (key) => `Acknowledged increments of ${key} lost`,
      explain: wrongCount,
    },
    'surplus-increment': {
      object: 'the counter',
      headline: (key) => `${key} counts more than anybody added`,
      explain: wrongCount,
    },
  },
});

/** Returns the number of questions that were never answered, however often they were repeated. */
function unanswered(reads: readonly Operation[]): number {
  const placeOf = ({ node, key }: Operation): string => formatJson([node, key]);
  const answered = new Set(reads.filter(({ type }) => type === 'ok').map(placeOf));
  return new Set(reads.map(placeOf).filter((place) => !answered.has(place))).size;
}

/** Number of changes that are shown as proof; they are the last ones that must be included. */
const SHOWN_CHANGES = 3;

function named({ operations, relations, ...anomaly }: Anomaly): Anomaly {
  const { value, least } = anomaly.facts;
  const shown = operations.slice(-SHOWN_CHANGES - 1);
  return {
    ...anomaly,
    kind: (value as Integer) < (least as Integer) ? 'lost-increment' : 'surplus-increment',
    guarantee: 'counter-total',
    operations: shown,
    relations: relations.filter(({ from }) => shown.includes(from)),
  };
}

/** At the end a counter held less than had definitely been added, or more than anybody had begun to add. */
function wrongCount(explainer: Explainer): Narrative | undefined {
  const read = explainer.operations.at(-1);
  const [value, least, most] = ['value', 'least', 'most'].map((name) => explainer.fact(name));
  if (!read || typeof value !== 'number' || typeof least !== 'number' || typeof most !== 'number') {
    return undefined;
  }
  const end = say`In the end, at ${explainer.at(read.invokedAt)}, ${actorName(read)} began to read ${explainer.key} and got ${explainer.pair(value, read)}; nobody got more. `;
  const changes = explainer.operations.slice(0, -1).map((change) => explainer.whose(change));
  const last = changes.length > 0 ? say` (the last were ${enumerate(changes)})` : [];
  return {
    sentence:
      value < least
        ? say`${end}But what had been acknowledged makes at least ${explainer.value(least)}${last}: ${strong(`${least - value} of it was lost.`)}`
        : say`${end}But all that anybody had begun to add makes at most ${explainer.value(most)}: ${strong(`${value - most} was counted that nobody added, or counted twice.`)}`,
  };
}
