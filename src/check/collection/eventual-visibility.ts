import type { Anomaly } from '../../api/anomaly.js';
import { type CheckSettings, defineChecker, type Findings } from '../../api/checker.js';
import { capitalizedActor } from '../../api/explainer.js';
import { showName } from '../../base/escape.js';
import { enumerate, say, type Sentence, strong, valuePart } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { scalarOf } from '../core/values.js';
import { counterOperations, readsOutOfBounds } from '../counter/counter-bounds.js';
import { knownBy, proofOfMiss } from './known-elements.js';
import { adding, elementsOf, reading, removing, type SetElement, setsOf } from './set-elements.js';

/**
 * Eventual visibility (Burckhardt, "Principles of Eventual Consistency", 2014): after healing and a quiet period, every
 * node shows everything that was acknowledged or seen by any client before the node was asked. For a set these are its
 * elements, for a counter its sum.
 *
 *     p1  ├─ add 7 at n1 ─┤
 *     p2                     ├─ final read at n1: {7} ─┤
 *     p3                     ├─ final read at n2: {} ──┤
 */
export const eventualVisibility = defineChecker({
  guarantee: 'eventual-visibility',
  title: 'Eventual visibility',
  needsQuiescence: true,
  meaning: 'After healing and quiet, every node shows all that was acknowledged.',
  operations: [...new Set([...adding, ...removing, ...reading, ...counterOperations])],
  dataTypes: ['set', 'counter'],
  // If there are several objects, this is checked by asking replicas for their state.
  appliesTo: ({ operations }) =>
    operations.some(({ final }) => final) && operations.every(({ key }) => key === undefined),
  what: 'final looks of nodes at what was acknowledged',
  find({ operations }, settings): Findings {
    const reads = operations.filter(({ f, final }) => final && reading.includes(f));
    const answered = reads.filter(({ type }) => type === 'ok');
    const isSet = answered.some(({ output }) => Array.isArray(output));
    const before = answered.filter(({ output }) => !isSet || output !== null);
    const found = isSet ? missingElements(operations, before) : wrongSums(operations, before, settings);
    const asked = new Set(reads.map(({ node }) => node));
    for (const { node } of answered) asked.delete(node);
    const silent = [...asked].join(', ');
    return {
      ...found,
      ...(silent !== '' && {
        why: `Of ${silent} nobody knows what they show in the end: no final read was answered.`,
      }),
    };
  },
  anomalies: {
    /** At the end some nodes do not have an element that one node had acknowledged. */
    'missing-element': {
      object: 'the set',
      headline: () => 'An acknowledged element never reached every node',
      explain(explainer) {
        const [add] = explainer.operations;
        const read = explainer.operations.at(-1);
        const [lackedBy, shownBy] = [explainer.fact('lackedBy'), explainer.fact('shownBy')];
        if (!add || !read || add === read || !Array.isArray(lackedBy) || !Array.isArray(shownBy))
          return undefined;
        const element = { ...explainer.value(explainer.fact('element')), operation: add.index };
        const at = add.node === undefined ? [] : say` at ${valuePart(showName(add.node))}`;
        const outcome =
          add.type === 'ok'
            ? `acknowledged at ${explainer.at(add.completedAt)}`
            : `not acknowledged, but later read`;
        const others =
          shownBy.length > 0 ? say`, though ${nodesIn(shownBy)} did` : say`, and neither did any other`;
        return {
          sentence: say`${capitalizedActor(add)} added ${element}${at}, ${outcome}. After every fault had healed and some quiet had passed, ${nodesIn(lackedBy)} did not show it${others}: ${strong(shownBy.length > 0 ? 'it was lost on the way.' : 'it was lost.')}`,
        };
      },
    },
    /** At the end a node has a sum that no acknowledged changes explain. */
    'wrong-sum': {
      object: 'the counter',
      headline: () => 'A node shows a wrong sum in the end',
      explain(explainer) {
        const read = explainer.operations.at(-1);
        const [value, least, most] = ['value', 'least', 'most'].map((name) => explainer.fact(name));
        if (!read || typeof value !== 'number' || typeof least !== 'number' || typeof most !== 'number')
          return undefined;
        const at = read.node === undefined ? say`a node` : say`${valuePart(showName(read.node))}`;
        const bounds =
          least === most
            ? say`${explainer.value(least)}`
            : say`between ${explainer.value(least)} and ${explainer.value(most)}`;
        return {
          sentence: say`After every fault had healed and some quiet had passed, ${at} showed ${{ ...explainer.value(value), operation: read.index }}. But what had been acknowledged, with or without what nobody knows the outcome of, makes ${bounds}: ${strong(value < least ? `${least - value} is missing.` : `${value - most} is too much.`)}`,
        };
      },
    },
  },
});

/** Returns the elements that some nodes lack at the end, each with the first read without it. */
function missingElements(operations: readonly Operation[], reads: readonly Operation[]): Findings {
  const shown = new Map(reads.map((read) => [read, new Set(elementsOf(read).map(scalarOf))]));
  const history = { operations, faults: [], endedAt: 0, events: 0 };
  const anomalies: Anomaly[] = [];
  let checked = 0;
  for (const element of setsOf(history).flatMap(({ elements }) => elements)) {
    const known = element.isRemoved ? undefined : knownBy(element);
    if (!known) continue;
    const due = reads.filter(({ index }) => known.completedIndex < index);
    const lacking = due.filter((read) => !shown.get(read)?.has(scalarOf(element.value)));
    checked += due.length;
    if (lacking.length > 0) anomalies.push(missing(element, lacking, due));
  }
  return { anomalies, checked };
}

function missing(element: SetElement, lacking: readonly Operation[], due: readonly Operation[]): Anomaly {
  const nodes = (reads: readonly Operation[]): string[] => [
    ...new Set(reads.flatMap(({ node }) => node ?? [])),
  ];
  return proofOfMiss(element, lacking[0] as Operation).anomaly({
    kind: 'missing-element',
    guarantee: 'eventual-visibility',
    facts: {
      element: element.value,
      lackedBy: nodes(lacking),
      shownBy: nodes(due.filter((read) => !lacking.includes(read))),
    },
  });
}

/** Number of changes that are shown as proof of a sum; they are the last ones that it must contain. */
const SHOWN_CHANGES = 3;

function wrongSums(
  operations: readonly Operation[],
  reads: readonly Operation[],
  { maxAnomalies }: CheckSettings,
): Findings {
  const changes = operations.filter(({ f }) => !reading.includes(f));
  const asked = [...changes, ...reads].sort((a, b) => a.index - b.index);
  const { anomalies, ...found } = readsOutOfBounds(asked, maxAnomalies);
  return {
    ...found,
    // Each read could have lacked each change.
    checked: reads.length * changes.filter(({ type }) => type === 'ok').length,
    anomalies: anomalies.map(({ operations: all, relations, ...anomaly }) => {
      const shownOnes = all.slice(-SHOWN_CHANGES - 1);
      return {
        ...anomaly,
        kind: 'wrong-sum' as const,
        guarantee: 'eventual-visibility' as const,
        operations: shownOnes,
        relations: relations.filter(({ from }) => shownOnes.includes(from)),
      };
    }),
  };
}

/** Lists the names of nodes in a sentence. */
function nodesIn(value: Value): Sentence {
  return Array.isArray(value) ? enumerate(value.map((node) => valuePart(showName(String(node))))) : [];
}
