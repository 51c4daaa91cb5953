import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { openingActor, theActor } from '../../api/explainer.js';
import { groupBy } from '../../base/collections.js';
import { say, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { Operation } from '../../history/operation.js';
import { isList } from '../core/values.js';
import { Witness } from '../core/witness.js';

const OPEN = 'open';
const SAVE = 'save';

/**
 * A saved version disappears only if a user who had seen it saves another one. Otherwise an update is lost: two users open
 * the same page, both save, and one of the two versions is gone.
 *
 *     p1  ├─ open: [1] ─┤   ├─ save 2 ─┤
 *     p2  ├─ open: [1] ─┤      ├─ save 3 ─┤
 *     p3                                     ├─ final open: [3] ─┤
 *
 * An `open` answers the versions that there are, in a list; several of them are a conflict that nobody has resolved yet.
 * Saved values are unique.
 */
export const informedOverwrites = defineChecker({
  guarantee: 'informed-overwrites',
  title: 'Informed overwrites',
  needsQuiescence: true,
  meaning: 'What was saved disappears only if somebody who had seen it saved something else.',
  operations: [OPEN, SAVE],
  dataTypes: ['pages'],
  what: 'saves that are gone in the end',
  find(history): Findings {
    const pages = [...groupBy(history.operations, ({ key }) => key).values()].map(checked);
    const silent = pages.some(({ isSilent }) => isSilent);
    return {
      anomalies: pages.flatMap(({ anomalies }) => anomalies),
      checked: pages.reduce((sum, { checked }) => sum + checked, 0),
      ...(silent && { why: 'Some pages were not opened in the end, so nobody knows what became of them.' }),
    };
  },
  anomalies: {
    /** A save is gone, and who replaced it had not seen it. */
    'uninformed-overwrite': {
      object: 'the page',
      headline: (key) => `A save of ${key} was overwritten unseen`,
      explain(explainer) {
        const [lost] = explainer.operations;
        const last = explainer.operations.at(-1);
        const other = explainer.operations.length > 2 ? explainer.operations[1] : undefined;
        if (!lost || !last || lost === last) return undefined;
        const instead = other
          ? say`, but ${explainer.value(other.input)}, which ${theActor(other)} had saved without having seen it`
          : [];
        return {
          sentence: say`${openingActor(lost)} saved ${explainer.value(lost.input)} in ${explainer.key}, acknowledged at ${explainer.at(lost.completedAt)}. Nobody who had seen it saved anything. In the end ${explainer.key} no longer held it${instead}: ${strong('an update is lost.')}`,
        };
      },
    },
  },
});

/** Judges the operations on one page. */
function checked(operations: readonly Operation[]): Findings & { readonly isSilent: boolean } {
  const about = operations.filter(({ f }) => f === OPEN || f === SAVE);
  const last = about.filter(({ f, type, final }) => f === OPEN && type === 'ok' && final);
  const [first] = last;
  const shown = new Set(last.flatMap(versionsOf).map((value) => formatJson(value)));
  /** Versions that each process has seen, and those that somebody replaced who had seen them. */
  const seen = new Map<number, Set<string>>();
  const replaced = new Set<string>();
  /** Versions that processes had seen that got no answer. Others go on in their place, and may know them. */
  const inherited = new Set<string>();
  for (const operation of about) {
    const { process, f, type, input } = operation;
    const known = seen.get(process) ?? new Set(inherited);
    seen.set(process, known);
    if (f === OPEN) {
      if (type === 'ok') for (const value of versionsOf(operation)) known.add(formatJson(value));
    } else if (type !== 'fail') {
      for (const value of known) replaced.add(value);
      known.clear();
      known.add(formatJson(input));
    }
    if (type === 'info') for (const value of known) inherited.add(value);
  }
  const gone = about.filter(
    ({ f, type, input, completedIndex }) =>
      f === SAVE &&
      type === 'ok' &&
      completedIndex < (first?.index ?? Infinity) &&
      !shown.has(formatJson(input)),
  );
  if (last.length === 0) return { anomalies: [], checked: 0, isSilent: gone.length > 0 };
  const final = last.at(-1) as Operation;
  const winner = about.find(({ f, input }) => f === SAVE && shown.has(formatJson(input)));
  return {
    anomalies: gone
      .filter(({ input }) => !replaced.has(formatJson(input)))
      .map((save): Anomaly =>
        new Witness().add(save, winner, final).anomaly({
          kind: 'uninformed-overwrite',
          guarantee: 'informed-overwrites',
          ...(save.key !== undefined && { key: save.key }),
          facts: {},
        }),
      ),
    checked: gone.length,
    isSilent: false,
  };
}

const versionsOf = ({ output }: Operation): readonly Value[] =>
  isList(output) ? output : output === null ? [] : [output];
